#include "cli/common/yaml_edit.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "core/policy_component.hpp"

namespace nexa::cli {
namespace {

std::string flow_mapping(const FlowKeys& keys, const char* separator = ", ") {
  std::vector<std::string> parts;
  for (const auto& [key, value] : keys) parts.push_back(nlohmann::json(key).dump() + ": " + value);
  return fmt::format("{{{}}}", fmt::join(parts, separator));
}

std::string flow_text(const base::YamlNode& node) {
  if (node.kind == base::YamlKind::null) return "null";
  if (node.kind == base::YamlKind::mapping) return flow_mapping(flow_keys(node));
  if (node.kind == base::YamlKind::scalar) {
    const bool is_bare =
        node.plain && (nlohmann::json::accept(node.text) ||
                       node.text.find_first_not_of("0123456789._") == std::string::npos);
    return is_bare ? node.text : nlohmann::json(node.text).dump();
  }
  std::vector<std::string> parts;
  for (const base::YamlNode* const item : node.items) parts.push_back(flow_text(*item));
  // The length of a line is limited.
  return fmt::format("[{}]", fmt::join(parts, parts.size() > 20 ? ",\n      " : ", "));
}

/// Empty if it is not YAML.
std::string content_of_yaml(const std::string& text) {
  base::Diagnostics diagnostics;
  const auto document =
      base::parse_yaml(std::make_shared<const base::Source>("", text), diagnostics);
  return document && diagnostics.ok() ? flow_text(document->root()) : "";
}

/// It takes each item to begin on the line of its dash. The caller checks the result.
std::string with_block_items(const std::string& text, const base::YamlNode& list,
                             const std::vector<std::vector<FlowKeys>>& items) {
  std::vector<std::string> lines;
  for (const std::string_view line : core::split(text, '\n'))
    lines.push_back(std::string(line) + '\n');
  if (lines.back() == "\n") lines.pop_back();
  for (std::size_t i = items.size(); i-- > 0;) {
    const FlowKeys before = flow_keys(*list.items[i]);
    const auto first = static_cast<std::size_t>(list.items[i]->mark.line - 1);
    if (first >= lines.size()) return {};
    const std::size_t dash = lines[first].find_first_not_of(' ');
    if (dash == std::string::npos || lines[first][dash] != '-') return {};
    const char* const end = lines[first].ends_with("\r\n") ? "\r\n" : "\n";
    const bool is_kept = !items[i].empty() && items[i][0] == before;
    std::size_t last = first;
    for (std::size_t at = first; at < lines.size(); ++at) {
      const std::size_t indent = lines[at].find_first_not_of(" \r\n");
      if (indent == std::string::npos || lines[at][indent] == '#') continue;
      if (at != first && indent <= dash) break;
      last = at;
      if (is_kept) continue;
      const std::size_t comment = lines[at].find(" #");
      lines[at] = comment == std::string::npos
                      ? ""
                      : std::string(dash, ' ') + lines[at].substr(comment + 1);
    }
    std::vector<std::string> added;
    for (std::size_t item = is_kept ? 1 : 0; item < items[i].size(); ++item) {
      for (const auto& entry : items[i][item]) {
        added.push_back(fmt::format("{}{} {}: {}{}", std::string(dash, ' '),
                                    &entry == items[i][item].data() ? '-' : ' ', entry.first,
                                    entry.second, end));
      }
    }
    lines.insert(lines.begin() + static_cast<std::ptrdiff_t>(last + 1), added.begin(), added.end());
  }
  return fmt::format("{}", fmt::join(lines, ""));
}

}  // namespace

FlowKeys flow_keys(const base::YamlNode& mapping) {
  FlowKeys keys;
  for (const base::YamlEntry& entry : mapping.entries)
    keys.emplace_back(entry.key, flow_text(*entry.value));
  return keys;
}

void set_flow_key(FlowKeys& keys, const std::string& key, const std::string& value) {
  auto found = std::ranges::find(keys, key, &FlowKeys::value_type::first);
  if (found == keys.end()) found = keys.insert(found, {key, ""});
  found->second = value;
  if (value.empty()) keys.erase(found);
}

std::string with_top_key(const base::YamlDocument& document, const std::string& key,
                         const std::string& value) {
  FlowKeys keys = flow_keys(document.root());
  set_flow_key(keys, key, value);
  return flow_mapping(keys, ",\n ") + '\n';
}

std::string with_list_items(const base::YamlDocument& document, const std::string& key,
                            const std::vector<std::vector<FlowKeys>>& items) {
  std::vector<std::string> all;
  for (const std::vector<FlowKeys>& some : items) {
    for (const FlowKeys& item : some) all.push_back(flow_mapping(item));
  }
  const std::string whole =
      with_top_key(document, key, fmt::format("[\n  {}]", fmt::join(all, ",\n  ")));
  const auto list = std::ranges::find(document.root().entries, key, &base::YamlEntry::key);
  const std::string edited = with_block_items(document.source()->text(), *list->value, items);
  return !edited.empty() && content_of_yaml(edited) == content_of_yaml(whole) ? edited : whole;
}

}  // namespace nexa::cli
