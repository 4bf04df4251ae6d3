#include "base/text/man_page.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <sstream>
#include <vector>

namespace nexa::base {
namespace {

/// Text on one line, in which nothing is markup.
std::string roff(std::string_view text) {
  std::string escaped = "\\&";
  for (const char c : text) {
    if (c == '\\') {
      escaped += "\\e";
    } else if (c == '-') {
      escaped += "\\-";
    } else if (c == '\'') {
      escaped += "\\(aq";
    } else if (c != '`') {
      escaped += c == '\n' ? ' ' : c;
    }
  }
  return escaped;
}

std::string roff_head(const std::string& name, int section, std::string_view summary,
                      std::string_view version) {
  std::string title = name;
  for (char& c : title) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return fmt::format(".TH {} {} \"\" \"nexapod {}\"\n.nh\n.ad l\n.SH NAME\n{} \\- {}\n", title,
                     section, version, roff(name).substr(2), roff(summary).substr(2));
}

std::string roff_synopsis(const CommandDoc& command) {
  std::string text = "\\fB" + roff(command.name) + "\\fR [\\fIOPTION\\fR...]";
  if (!command.commands.empty()) text += " \\fICOMMAND\\fR";
  for (const OptionDoc& option : command.options) {
    if (!option.names.empty() && !option.is_required) continue;
    std::string word = "\\fI" + roff(option.value) + "\\fR" + (option.is_repeated ? "..." : "");
    if (!option.names.empty()) word = roff(option.names.back()) + ' ' + word;
    text += option.is_required ? ' ' + word : " [" + word + ']';
  }
  return ".SH SYNOPSIS\n" + text + '\n';
}

std::string roff_option(const OptionDoc& option) {
  std::string text = ".TP\n\\fB" + roff(fmt::format("{}", fmt::join(option.names, ", "))) + "\\fR";
  if (!option.value.empty()) {
    text += (option.names.empty() ? "\\fI" : " \\fI") + roff(option.value) + "\\fR";
  }
  text += '\n' + roff(option.description) + '\n';
  if (!option.choices.empty()) {
    text += ".br\nOne of: " + roff(fmt::format("{}", fmt::join(option.choices, ", "))) + '\n';
  }
  if (!option.default_value.empty()) text += ".br\nDefault: " + roff(option.default_value) + '\n';
  return text;
}

/// Indented lines keep their layout.
std::string roff_footer(const std::string& footer) {
  std::string text;
  std::istringstream lines(footer);
  for (std::string line; std::getline(lines, line);) {
    if (line == "Examples:") {
      text += ".SH EXAMPLES\n";
    } else if (line.empty()) {
      text += ".sp\n";
    } else {
      if (text.empty()) text = ".SH NOTES\n";
      text += line.starts_with(' ') ? ".nf\n" + roff(line) + "\n.fi\n" : roff(line) + '\n';
    }
  }
  return text;
}

std::vector<std::string> table_cells(std::string_view row) {
  constexpr std::string_view bar = " | ";
  row = row.substr(2, row.size() - 4);
  std::vector<std::string> cells;
  for (std::size_t end = row.find(bar); end != std::string_view::npos; end = row.find(bar)) {
    cells.emplace_back(row.substr(0, end));
    row.remove_prefix(end + bar.size());
  }
  cells.emplace_back(row);
  return cells;
}

std::string roff_key(const std::vector<std::string>& cells) {
  std::string text = ".TP\n\\fB" + roff(cells.at(0)) + "\\fR";
  if (cells.at(2) == "required") {
    text += " (required)";
  } else if (!cells.at(2).empty()) {
    text += " (default: " + roff(cells.at(2)) + ')';
  }
  return text + '\n' + roff(cells.at(3)) + "\n.br\nValue: " + roff(cells.at(1)) + '\n';
}

}  // namespace

std::string man_page_name(const CommandDoc& command) {
  std::string name = command.name;
  std::replace(name.begin(), name.end(), ' ', '-');
  return name;
}

std::string command_man_page(const CommandDoc& command, int section, std::string_view version,
                             std::string_view see_also) {
  const std::string summary = command.description.substr(0, command.description.find(". "));
  std::string page = roff_head(man_page_name(command), section, summary, version);
  page += roff_synopsis(command) + ".SH DESCRIPTION\n" + roff(command.description) + '\n';
  if (!command.commands.empty()) page += ".SH COMMANDS\n";
  for (const CommandDoc& sub : command.commands) {
    page += fmt::format(".TP\n\\fB{}\\fR\n{}; see {}({}).\n", roff(sub.last_word()),
                        roff(sub.description), roff(man_page_name(sub)), section);
  }
  page += ".SH OPTIONS\n";
  for (const OptionDoc& option : command.options) page += roff_option(option);
  return page + roff_footer(command.footer) + ".SH SEE ALSO\n" + roff(see_also) + '\n';
}

std::string file_man_page(const std::string& name, std::string_view summary,
                          const std::string& reference, std::string_view version) {
  std::string page = roff_head(name, 5, summary, version) +
                     ".SH DESCRIPTION\nA YAML file. Each section lists the keys of one mapping.\n";
  std::istringstream lines(reference);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("## ")) {
      page += ".SS " + roff(line.substr(3)) + '\n';
    } else if (line.starts_with("| `")) {
      page += roff_key(table_cells(line));
    } else if (!line.empty() && !line.starts_with('|')) {
      page += ".PP\n" + roff(line) + '\n';
    }
  }
  return page + ".SH SEE ALSO\nnexa(1), nexad(8)\n";
}

}  // namespace nexa::base
