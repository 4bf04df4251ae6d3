#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "protocol/observed_job.hpp"

namespace nexa::protocol {

/// In one call of `check.files`.
inline constexpr std::size_t most_asked_files = 1000;

/// `path` is absolute and has no links. `digest` is hexadecimal, or empty if it is not known.
FileMark mark_of(std::string_view path, std::uint64_t bytes, std::int64_t modified_ns,
                 std::string_view digest = {});

}  // namespace nexa::protocol
