#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/json_members.hpp"
#include "cli/common/command.hpp"
#include "core/result.hpp"

/// What nexad answers, as people and programs get to see it. What is missing in an answer is shown
/// as missing; only what a command cannot do without is an error.
namespace nexa::cli {

using Answered = nlohmann::ordered_json;

/// Text without control characters, which could do things to a terminal: names and messages come
/// from other users and from their jobs. Each of them becomes a `?`.
std::string shown(std::string_view text);

/// A member as the cell of a table: text, number, `yes` or `no`; `-` where it is missing or null.
std::string cell(const Answered& object, const char* name);
/// Microseconds since the Unix epoch as local time with its offset; `-` where it is missing.
std::string time_cell(const Answered& object, const char* name);

using base::flag_in;
using base::member;
using base::number_in;
using base::text_in;

/// The objects of an array; an empty array where it is missing.
Answered rows_in(const Answered& object, const char* name);

/// Nothing to complain about if each of the members is there. Errors: `corrupt`.
core::Result<void> need(const Answered& answer, const std::vector<const char*>& names);

/// The answer as a document of a command: the schema's name first, times as text in UTC (`ended_us`
/// becomes `ended`), lengths of time in seconds (`wall_us` becomes `wall_s`).
Answered document_of(const char* schema, const Answered& answer);

/// The document as text with a line break.
std::string document_text(const Answered& document);

}  // namespace nexa::cli
