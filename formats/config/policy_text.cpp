#include "formats/config/policy_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "core/policy_component.hpp"
#include "core/suggest.hpp"

namespace nexa::formats {
namespace {

struct Slot {
  std::string_view key;
  std::string_view doc;
};

constexpr std::array<Slot, 4> policy_slots{
    {{"order", "policy that orders the queue"},
     {"backfill", "policy that selects the jobs that may start ahead of the head job"},
     {"filter", "policy that excludes nodes for a job"},
     {"score", "policy that ranks the nodes for a job"}}};

constexpr std::array<std::string_view, 5> file_keys{"name", "description", "provenance",
                                                    "validation", "credits"};

constexpr std::string_view expected_policy =
    "a policy such as fcfs+easy, the name of a policy file, or a mapping of order, backfill, "
    "filter and score";
constexpr std::string_view expected_component =
    "the name of a policy, a mapping with its name and parameters, or a list of those";

base::Shape text_shape(std::string_view expected) {
  base::Shape shape;
  shape.expected = std::string(expected);
  return shape;
}

base::Shape component_shape() {
  const base::Shape single = single_component_shape("the name of a policy");
  base::Shape list;
  list.kind = base::ShapeKind::list;
  list.parts = {single};
  base::Shape shape;
  shape.kind = base::ShapeKind::one_of;
  shape.expected = std::string(expected_component);
  shape.parts = {single.parts[0], single.parts[1], list};
  return shape;
}

base::Shape mapping_shape() {
  base::Shape shape;
  shape.kind = base::ShapeKind::mapping;
  for (const Slot& slot : policy_slots) {
    shape.fields.push_back(
        {std::string(slot.key), std::string(slot.doc), {}, false, component_shape()});
  }
  return shape;
}

bool is_slot(std::string_view key) {
  return std::any_of(policy_slots.begin(), policy_slots.end(),
                     [&](const Slot& slot) { return slot.key == key; });
}

/// `easy:order=saf,depth=100`, or nothing after an error.
std::string with_parameters(const base::Cursor& at) {
  std::string name;
  std::string parameters;
  for (const base::YamlEntry& entry : at.node().entries) {
    const base::Cursor below = at.entry(entry);
    const std::string* value = base::scalar_text(below, "text or a number");
    if (value == nullptr) continue;
    // The text form has no quotes, so its separators cannot be part of a value.
    const std::size_t separator = core::find_separator(*value, "+,:=");
    if (separator != std::string::npos) {
      below.error(fmt::format("{} must not contain '{}'", base::in_quotes(below.path()),
                              (*value)[separator]),
                  "enclose a formula in parentheses");
    } else if (entry.key == "name") {
      name = *value;
    } else {
      parameters += fmt::format("{}{}={}", parameters.empty() ? ":" : ",", entry.key, *value);
    }
  }
  const auto is_name = [](const base::YamlEntry& entry) { return entry.key == "name"; };
  const auto& entries = at.node().entries;
  if (std::none_of(entries.begin(), entries.end(), is_name)) {
    at.missing_key("name", "name of the policy");
  }
  return name.empty() ? name : name + parameters;
}

/// Reads what the mapping form consists of into the text form.
class MappingReader {
 public:
  explicit MappingReader(PolicyText& policy) : policy_(policy) {}

  /// `in_file`: the keys that describe a policy file are allowed too.
  void read(const base::Cursor& at, bool in_file) {
    if (at.node().kind != base::YamlKind::mapping) {
      at.mismatch("a mapping of order, backfill, filter and score");
      return;
    }
    const std::size_t errors_before = at.diagnostics().count();
    std::vector<std::string_view> known;
    for (const Slot& slot : policy_slots) known.push_back(slot.key);
    if (in_file) known.insert(known.end(), file_keys.begin(), file_keys.end());
    for (const base::YamlEntry& entry : at.node().entries) {
      if (std::find(known.begin(), known.end(), entry.key) == known.end()) {
        at.unknown_key(entry, known);
      } else if (is_slot(entry.key)) {
        read_slot(at.entry(entry), entry.key);
      }
    }
    if (!policy_.components.empty() || at.diagnostics().count() != errors_before) return;
    policy_.has_only_sections = std::ranges::any_of(at.node().entries, [](const auto& entry) {
      return entry.key == "validation" || entry.key == "credits";
    });
    if (!policy_.has_only_sections)
      return at.error("the policy specifies no order, backfill, filter or score");
    policy_.text = default_policy().text;
    policy_.components = default_policy().components;
  }

 private:
  void read_slot(const base::Cursor& at, const std::string& slot) {
    if (at.node().kind != base::YamlKind::sequence) {
      read_component(at, slot);
      return;
    }
    for (std::size_t i = 0; i < at.node().items.size(); ++i) read_component(at.item(i), slot);
  }

  void read_component(const base::Cursor& at, const std::string& slot) {
    PolicyComponent component{slot, component_text(at, slot, expected_component), at.place()};
    if (core::find_separator(component.text, "+") != std::string::npos) {
      at.error(fmt::format("{} names several policies", base::in_quotes(at.path())),
               "write them as a list");
      return;
    }
    if (component.text.empty()) return;
    if (!policy_.text.empty()) policy_.text += '+';
    policy_.text += component.text;
    policy_.components.push_back(std::move(component));
  }

  PolicyText& policy_;
};

core::Result<PolicyText> load_policy_file(const std::string& file, base::Diagnostics& diagnostics) {
  const auto source = base::read_source(file, base::YamlLimits{}.bytes);
  if (!source) {
    diagnostics.add(source.error());
    return source.error();
  }
  return decode_policy(*source, diagnostics);
}

}  // namespace

base::Shape single_component_shape(std::string_view expected) {
  base::Shape named;
  named.kind = base::ShapeKind::mapping;
  named.fields.push_back(
      {"name", "name of the policy", {}, true, text_shape("the name of a policy")});
  named.open = true;
  named.parts = {text_shape("the value of a parameter")};
  base::Shape single;
  single.kind = base::ShapeKind::one_of;
  single.parts = {text_shape(expected), named};
  return single;
}

std::string policy_name_in(std::string_view slot, std::string_view name) {
  const bool has_formula =
      slot == "filter" || slot == "score" || slot == "price" || slot == "reward";
  return has_formula && name == "formula" ? fmt::format("formula_{}", slot) : std::string(name);
}

std::string component_text(const base::Cursor& at, std::string_view slot,
                           std::string_view expected) {
  std::string text;
  if (at.node().kind == base::YamlKind::mapping) {
    text = with_parameters(at);
  } else if (const std::string* written = base::scalar_text(at, expected)) {
    text = *written;
  }
  const std::string_view name = core::policy_name_of(text);
  return policy_name_in(slot, name) + text.substr(name.size());
}

bool is_policy_file(std::string_view text) {
  return text.ends_with(".yaml") || text.ends_with(".yml");
}

PolicyText split_policy(std::string_view text, const base::Place& place) {
  PolicyText policy;
  policy.text = std::string(text);
  policy.place = place;
  // A text that is quoted or folded does not stand in the file as it is: only the whole is marked.
  const bool verbatim = static_cast<std::size_t>(place.width) == base::character_count(text);
  for (const std::string_view part : core::split_policy(text, '+')) {
    PolicyComponent component{{}, std::string(part), place};
    if (verbatim) {
      const auto begin = static_cast<std::size_t>(part.data() - text.data());
      component.place.column += static_cast<int>(base::character_count(text.substr(0, begin)));
      component.place.width = static_cast<int>(base::character_count(component.text));
    }
    policy.components.push_back(std::move(component));
  }
  return policy;
}

PolicyText default_policy() {
  return split_policy("fcfs+easy", base::Place{});
}

core::Result<PolicyText> decode_policy(const base::SourcePtr& source,
                                       base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  auto document = base::parse_yaml(source, diagnostics);
  if (!document) return diagnostics.first_error();
  PolicyText policy;
  policy.document = std::make_shared<const base::YamlDocument>(std::move(*document));
  const base::Cursor root(*policy.document, diagnostics);
  policy.place = root.place();
  MappingReader(policy).read(root, true);
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return policy;
}

core::Result<PolicyText> load_policy(const std::string& text_or_file,
                                     base::Diagnostics& diagnostics) {
  if (is_policy_file(text_or_file)) return load_policy_file(text_or_file, diagnostics);
  return split_policy(text_or_file, base::Place{});
}

void check_policy(const PolicyText& policy, const PolicyCheck& check,
                  base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  for (const PolicyComponent& component : policy.components) {
    if (const auto status = check(component); !status) {
      diagnostics.add(component.place, status.error());
    }
  }
  if (diagnostics.count() != errors_before) return;
  if (const auto status = check({{}, policy.text, policy.place}); !status) {
    diagnostics.add(policy.place, status.error());
  }
}

base::Codec<PolicyText> policy_codec() {
  base::Codec<PolicyText> codec;
  codec.shape.kind = base::ShapeKind::one_of;
  codec.shape.expected = std::string(expected_policy);
  codec.shape.parts = {text_shape(expected_policy), mapping_shape()};
  codec.decode = [](const base::Cursor& at, PolicyText& out) {
    out = PolicyText{};
    out.place = at.place();
    if (at.node().kind == base::YamlKind::mapping) {
      MappingReader(out).read(at, false);
    } else if (const std::string* text = base::scalar_text(at, expected_policy)) {
      if (is_policy_file(*text)) {
        out.file = *text;
      } else {
        out = split_policy(*text, at.place());
      }
    }
  };
  codec.print = [](const PolicyText& policy) { return policy.text; };
  return codec;
}

base::Shape policy_file_shape() {
  base::Shape shape = mapping_shape();
  shape.fields.push_back({"name", "name of the policy", {}, false, text_shape("text")});
  shape.fields.push_back({"description", "purpose of the policy", {}, false, text_shape("text")});
  base::Shape provenance = text_shape("");
  base::Shape mapping;
  mapping.kind = base::ShapeKind::mapping;
  mapping.open = true;
  mapping.parts = {text_shape("")};
  provenance.kind = base::ShapeKind::one_of;
  provenance.parts = {text_shape(""), mapping};
  shape.fields.push_back({"provenance", "origin of the parameter values", {}, false, provenance});
  return shape;
}

}  // namespace nexa::formats
