#include "cli/manual/command_reference.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <vector>

namespace nexa::cli {
namespace {

using base::CommandDoc;
using base::OptionDoc;

/// By the name of an option: how many commands have each row for it.
using RowCounts = std::map<std::string, std::map<std::string, int>>;

std::string in_cell(const std::string& text) {
  std::string escaped;
  for (const char c : text) escaped += c == '|' ? "\\|" : std::string(1, c == '\n' ? ' ' : c);
  return escaped;
}

std::string option_row(const OptionDoc& option) {
  std::string usage = fmt::format("{}", fmt::join(option.names, ", "));
  if (!usage.empty() && !option.value.empty()) usage += ' ';
  usage += option.value + (option.is_repeated ? "…" : "");
  std::string meaning = option.description;
  if (!option.choices.empty() && meaning.find(option.choices.back()) == std::string::npos)
    meaning += fmt::format("; one of {}", fmt::join(option.choices, ", "));
  if (!option.default_value.empty()) meaning += "; default: " + option.default_value;
  if (option.is_required) meaning += "; required";
  return fmt::format("| `{}` | {} |\n", in_cell(usage), in_cell(meaning));
}

std::string option_table(const std::string& rows) {
  return rows.empty() ? "" : "\n| option | meaning |\n|---|---|\n" + rows;
}

bool is_help(const OptionDoc& option) {
  return !option.names.empty() && option.names.back() == "--help";
}

bool is_alias(const CommandDoc& command) {
  return command.description.starts_with("Same as '");
}

void count_options(const CommandDoc& group, RowCounts& counts) {
  for (const CommandDoc& command : group.commands) {
    if (is_alias(command)) continue;
    for (const OptionDoc& option : command.options) {
      if (!option.names.empty() && !is_help(option))
        ++counts[option.names.back()][option_row(option)];
    }
    count_options(command, counts);
  }
}

/// The rows that are printed once: of each option the commonest, if three commands have it.
std::set<std::string> shared_rows(const CommandDoc& root) {
  RowCounts counts;
  count_options(root, counts);
  std::set<std::string> shared;
  for (const auto& [name, rows] : counts) {
    const auto most = std::max_element(
        rows.begin(), rows.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
    if (most->second >= 3) shared.insert(most->first);
  }
  return shared;
}

/// The footer of a command's help, without its examples and the global options.
std::string footer_notes(const std::string& footer) {
  std::string notes;
  std::istringstream lines(footer);
  for (std::string line; std::getline(lines, line) && line != "Examples:";) {
    if (line.empty() || line.starts_with("Global options:")) continue;
    notes += line.starts_with(' ') ? '`' + line.substr(line.find_first_not_of(' ')) + "`\n"
                                   : line + '\n';
  }
  return notes;
}

std::string command_sections(const CommandDoc& group, const std::set<std::string>& common,
                             const std::string& heading) {
  std::string text;
  for (const CommandDoc& command : group.commands) {
    text += fmt::format("\n{} `{}`\n\n{}.\n", heading, command.name, command.description);
    if (is_alias(command)) continue;
    text += footer_notes(command.footer);
    std::string rows;
    std::vector<std::string> shared;
    for (const OptionDoc& option : command.options) {
      if (is_help(option)) continue;
      if (common.contains(option_row(option))) {
        shared.push_back(option.names.back());
      } else {
        rows += option_row(option);
      }
    }
    text += option_table(rows);
    if (!shared.empty()) {
      text +=
          fmt::format("\n[Shared options](#shared-options): `{}`.\n", fmt::join(shared, "`, `"));
    }
    text += command_sections(command, common, heading + '#');
  }
  return text;
}

}  // namespace

std::string command_reference(const CommandDoc& root) {
  const std::set<std::string> common = shared_rows(root);
  std::string global;
  for (const OptionDoc& option : root.options) global += option_row(option);
  std::string shared;
  for (const std::string& row : common) shared += row;
  return "<!-- Generated from the commands' option tables; see docs/dev/testing.md. -->\n"
         "# The command `nexa`\n\n"
         "Every command and option. `nexa help COMMAND` adds examples, and [output.md](output.md) "
         "has "
         "the exit codes and the JSON documents.\n\n"
         "## Global options\n\nEvery command accepts these, before or after its name.\n" +
         option_table(global) +
         "\n## Shared options\n\nEach command lists those that it accepts.\n" +
         option_table(shared) + command_sections(root, common, "##");
}

}  // namespace nexa::cli
