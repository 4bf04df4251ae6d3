#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "core/result.hpp"

namespace nexa::base {

/// One zstd frame with a checksum.
std::string compress(std::string_view bytes);

/// Whether the bytes begin as such a frame does.
bool is_compressed(std::string_view bytes);

/// The first frame in the bytes whose end can be found; empty if there is none. Its checksum is not
/// verified.
std::string_view find_frame(std::string_view bytes);

/// Errors: `corrupt`, also for a frame of more than `most_bytes`.
core::Result<std::string> decompress(std::string_view frame, std::size_t most_bytes);

}  // namespace nexa::base
