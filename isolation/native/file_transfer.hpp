#pragma once

#include <cstdint>
#include <string>

#include "core/result.hpp"

// Moving and comparing single files and links of a user.

namespace nexa::isolation::native {

enum class IfPresent : bool { fail, replace };

/// The target appears atomically, also on another mount. Errors: `conflict` for `IfPresent::fail`;
/// `io`, `not_found`.
core::Result<void> move_file(const std::string& from, const std::string& to, IfPresent if_present);

/// Appends the bytes of `from` after `offset` to `to` under flock(), and deletes `from`.
/// Errors: `io`, `not_found`.
core::Result<void> move_tail(const std::string& from, std::uint64_t offset, const std::string& to);

/// Whether both are files with equal bytes, or links with equal targets.
bool has_same_content(const std::string& left, const std::string& right);

/// Whether both are files whose first `bytes` bytes exist and are equal.
bool has_same_start(const std::string& left, const std::string& right, std::uint64_t bytes);

}  // namespace nexa::isolation::native
