#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/result.hpp"

namespace nexa::daemon {

/// The first line of a file of the state directory, with its line break. It names the format and
/// the build that wrote it: `{"schema":"nexa.facts/2","version":"0.1.0","commit":"…"}`. The
/// `members`, each after a comma, and a checksum follow.
std::string format_header(std::string_view format, unsigned version, std::string_view members = {});

/// The version in such a line. Errors: `corrupt` if it is damaged or not a header of this format;
/// `unsupported`, with the build that wrote it, for a version above `newest`.
core::Result<unsigned> read_format_header(std::string_view line, std::string_view format,
                                          unsigned newest, const std::string& path);

/// Bytes with their SHA-256 in front, and the reverse. Errors: `corrupt`.
std::string with_checksum(std::string_view bytes);
core::Result<std::string_view> without_checksum(std::string_view bytes);

}  // namespace nexa::daemon
