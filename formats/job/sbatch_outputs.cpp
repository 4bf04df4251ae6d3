#include "formats/job/sbatch_outputs.hpp"

#include <algorithm>
#include <cctype>
#include <ranges>

namespace nexa::formats::job {
namespace {

constexpr const char* printed_path = "stdout.txt";

bool has_path(const std::vector<std::string>& list, const std::string& path) {
  return std::find(list.begin(), list.end(), path) != list.end();
}

core::JobOutput compared_output(const JobVariables& variables, const std::string& path) {
  core::JobOutput output{.path = path};
  if (const auto comparator = sbatch_wish(variables, "COMPARATOR"); !comparator.empty())
    output.comparator = comparator;
  const std::vector<std::string> only = sbatch_wishes(variables, "IGNORE_LINES_IN");
  const std::string pattern = sbatch_wish(variables, "IGNORE_LINES");
  if (!pattern.empty() && (only.empty() || has_path(only, path))) output.ignore_lines = {pattern};
  return output;
}

/// By path, from `--nexa-print=PATH=COMMAND;;PATH=COMMAND`.
std::map<std::string, std::string> print_commands_of(const JobVariables& variables) {
  std::map<std::string, std::string> commands;
  for (std::string rest = sbatch_wish(variables, "PRINT"); !rest.empty();) {
    const std::string entry = rest.substr(0, rest.find(";;"));
    rest.erase(0, entry.size() + 2);
    commands[entry.substr(0, entry.find('='))] = entry.substr(entry.find('=') + 1);
  }
  return commands;
}

/// As sbatch reads them: a backslash is dropped between quotes too, and `#` starts a comment.
std::vector<std::string> words_of_directive(std::string_view line) {
  std::vector<std::string> words(1);
  char quote = '\0';
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (c == '\\') {
      words.back() += line.substr(++at, 1);
    } else if (quote == '\0' ? c == '"' || c == '\'' : c == quote) {
      quote = quote == '\0' ? c : '\0';
    } else if (quote == '\0' && c == '#') {
      break;
    } else if (quote != '\0' || std::isspace(static_cast<unsigned char>(c)) == 0) {
      words.back() += c;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  return words;
}

}  // namespace

JobVariables wishes_in_script(std::string_view script) {
  constexpr std::string_view directive = "#SBATCH";
  constexpr std::string_view option = "--nexa-";
  std::vector<std::string> words;
  for (const auto part : script | std::views::split('\n')) {
    const std::string_view line(part);
    const std::size_t first = line.find_first_not_of(" \t\r");
    if (first != std::string_view::npos && line[first] != '#') break;
    if (line.starts_with(directive))
      words.append_range(words_of_directive(line.substr(directive.size())));
  }
  std::erase(words, "");
  JobVariables wishes;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (!word.starts_with(option)) continue;
    const std::size_t equals = std::min(word.find('='), word.size());
    std::string name = wish_prefix;
    for (const char c : word.substr(option.size(), equals - option.size()))
      name += c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    if (equals != word.size()) {
      wishes[name] = word.substr(equals + 1);
    } else if (word != "--nexa-check" && i + 1 < words.size()) {
      wishes[name] = words[++i];
    }
  }
  return wishes;
}

std::string sbatch_wish(const JobVariables& variables, const std::string& name) {
  const auto found = variables.find(wish_prefix + name);
  return found == variables.end() ? std::string() : found->second;
}

std::vector<std::string> sbatch_wishes(const JobVariables& variables, const std::string& name) {
  const std::string list = sbatch_wish(variables, name);
  std::vector<std::string> parts;
  for (std::size_t begin = 0; begin < list.size();) {
    const std::size_t end = std::min(list.find(',', begin), list.size());
    parts.push_back(list.substr(begin, end - begin));
    begin = end + 1;
  }
  return parts;
}

std::vector<core::JobOutput> sbatch_outputs(const JobVariables& variables, bool is_native) {
  const std::vector<std::string> named = sbatch_wishes(variables, "OUTPUT");
  std::vector<std::string> paths = named;
  std::vector<core::JobOutput> outputs;
  if (is_native) {
    outputs.push_back(paths.empty() ? compared_output(variables, ".")
                                    : core::JobOutput{.path = ".", .compare = false});
    outputs.push_back({.path = ".nexapod", .optional = true});
  } else if (paths.empty()) {
    paths.emplace_back(printed_path);
  }
  const std::vector<std::string> unpacked = sbatch_wishes(variables, "UNPACK");
  const std::vector<std::string> excluded = sbatch_wishes(variables, "NO_COMPARE");
  const std::vector<std::string> ignored = sbatch_wishes(variables, "IGNORE");
  const std::vector<std::string> filtered = sbatch_wishes(variables, "IGNORE_LINES_IN");
  for (const std::vector<std::string>* list : {&filtered, &unpacked, &excluded, &ignored}) {
    for (const std::string& path : *list) {
      if (!has_path(paths, path)) paths.push_back(path);
    }
  }
  const std::map<std::string, std::string> commands = print_commands_of(variables);
  for (const auto& [path, command] : commands) {
    if (!has_path(paths, path)) paths.push_back(path);
  }
  for (const std::string& path : paths) {
    const bool is_compared = !has_path(excluded, path) && !has_path(ignored, path);
    core::JobOutput& output =
        outputs.emplace_back(is_compared ? compared_output(variables, path)
                                         : core::JobOutput{.path = path, .compare = false});
    output.unpack = is_compared && has_path(unpacked, path);
    if (is_compared && commands.contains(path)) output.print = commands.at(path);
    // What a native job prints is no file.
    output.optional =
        has_path(ignored, path) || (is_native && path == printed_path && !has_path(named, path));
  }
  return outputs;
}

}  // namespace nexa::formats::job
