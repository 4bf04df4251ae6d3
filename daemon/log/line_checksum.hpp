#pragma once

#include <cstdint>
#include <string>

// The last member of a line of JSON: `"sum"`, the first 16 digits of the SHA-256 of the line's
// number in decimal and the bytes before `,"sum"`. The number binds the line to its place.

namespace nexa::daemon {

/// `line` is an object with at least one member, and ends with a line break.
std::string with_line_checksum(std::string line, std::uint64_t number);

enum class LineChecksum : std::uint8_t { none, right, wrong };

/// Removes the member from a line without its line break, if it is right.
LineChecksum take_line_checksum(std::string& line, std::uint64_t number);

}  // namespace nexa::daemon
