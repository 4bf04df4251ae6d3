#include "cli/manual/command_reference.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <sstream>
#include <vector>

namespace nexa::cli {
namespace {

using base::CommandDoc;
using base::OptionDoc;

/// An option that so many commands have in the same form is described once.
constexpr int least_shared = 3;
using RowCounts = std::map<std::string, int>;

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
  if (!option.choices.empty())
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
  return command.description.find("; same as '") != std::string::npos;
}

void count_options(const CommandDoc& group, RowCounts& counts) {
  for (const CommandDoc& command : group.commands) {
    if (is_alias(command)) continue;
    for (const OptionDoc& option : command.options) {
      if (!option.names.empty() && !is_help(option)) ++counts[option_row(option)];
    }
    count_options(command, counts);
  }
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

std::string command_sections(const CommandDoc& group, const RowCounts& counts,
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
      const auto count = counts.find(option_row(option));
      if (count != counts.end() && count->second >= least_shared) {
        shared.push_back(option.names.back());
      } else {
        rows += option_row(option);
      }
    }
    text += option_table(rows);
    if (!shared.empty())
      text +=
          fmt::format("\n[Shared options](#shared-options): `{}`.\n", fmt::join(shared, "`, `"));
    text += command_sections(command, counts, heading + '#');
  }
  return text;
}

}  // namespace

std::string command_reference(const CommandDoc& root) {
  RowCounts counts;
  count_options(root, counts);
  std::string global;
  for (const OptionDoc& option : root.options) global += option_row(option);
  std::string shared;
  for (const auto& [row, count] : counts) {
    if (count >= least_shared) shared += row;
  }
  return "<!-- Generated from the commands' option tables; see docs/dev/testing.md. -->\n"
         "# The command `nexa`\n\n"
         "Every command and option. `nexa help COMMAND` adds examples, and [output.md](output.md) "
         "has "
         "the exit codes and the JSON documents.\n\n"
         "## Global options\n\nEvery command accepts these, before or after its name.\n" +
         option_table(global) +
         "\n## Shared options\n\nEach command lists those that it accepts.\n" +
         option_table(shared) + command_sections(root, counts, "##");
}

}  // namespace nexa::cli
