#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "core/result.hpp"

// A small file of nexad that no other digest covers. Its first line is `nexa.checked/1` and the
// SHA-256 of the rest.

namespace nexa::daemon {

/// The content of such a file.
std::string checked_text(std::string_view bytes);

/// The reverse. Bytes without that line are from an earlier release, and are returned as they are.
/// Errors: `corrupt`.
core::Result<std::string> parse_checked_text(std::string_view text, const std::string& path);

/// Errors also: those of `base::read_all`.
core::Result<std::string> read_checked_file(const std::string& path, std::size_t most_bytes);

/// The error for a stored file that is not as it was written.
core::Error damage_in(const std::string& file, std::string message, std::string hint = {});

}  // namespace nexa::daemon
