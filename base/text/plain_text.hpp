#pragma once

#include <string>
#include <string_view>

/// Names, messages and logs come from users and their jobs. These functions keep such text from
/// being executed by a terminal or a spreadsheet.
namespace nexa::base {

/// Replaces with `?` every control character (tabs and line breaks too), every character that
/// overrides the direction of text, and every byte that is not UTF-8.
std::string plain_line(std::string_view text);

/// The same for text of several lines: keeps tabs, line feeds and the carriage return before a line
/// feed, turns other carriage returns into line feeds, and removes colour codes.
std::string plain_lines(std::string_view text);

/// `plain_line`, with an apostrophe in front if a spreadsheet would evaluate it as a formula.
/// Numbers and a lone `-` stay as they are.
std::string plain_cell(std::string_view text);

}  // namespace nexa::base
