#pragma once

#include <memory>
#include <string>

#include "base/os/byte_source.hpp"
#include "core/result.hpp"

namespace nexa::base {

struct TextSource {
  std::unique_ptr<ByteSource> bytes;
  std::string head;  ///< a copy of the first 64 KiB, by which to tell the format
};

/// Like `open_bytes`, for text as people save it: also xz and zstd, UTF-16, a byte order mark, and
/// lines that end with a carriage return alone. The bytes are UTF-8 with line feeds.
core::Result<TextSource> open_text(const std::string& path);
core::Result<TextSource> open_text(std::unique_ptr<ByteSource> source);

}  // namespace nexa::base
