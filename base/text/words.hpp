#pragma once

#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"

/// Small pieces of text that several commands print.
namespace nexa::base {

/// "a, b, c".
std::string comma_separated(const std::vector<std::string>& words);
/// "1 node", "2 nodes".
std::string counted(std::uint64_t count, std::string_view noun);
/// One line of a summary: a label, and its value in a column of its own.
std::string labelled_line(std::string_view label, const std::string& value);
/// An instant, as the time since the beginning.
std::string time_text(core::Time time);
/// Writes the bytes unchanged to a file or pipe, and without control characters to a terminal.
void print(const std::string& text, std::FILE* stream = stdout);
/// Writes `kind: text` to standard error, as one line without control characters.
void print_note(std::string_view kind, std::string_view text);

/// `0:38`, `12:05`, `3:00:09`.
std::string clock_text(double seconds);

/// `950`, `12.3 k`, `2.1 M`.
std::string short_count(double count);

}  // namespace nexa::base
