#pragma once

#include "core/result.hpp"
#include "verify/compare/content/block_channel.hpp"

namespace nexa::verify::compare {

/// These two load their library. Errors: `unsupported`, with the package in the message.
core::Result<ContentReader> netcdf_reader();
core::Result<ContentReader> fits_reader();

core::Result<void> read_sheet(const ResultFile& file, BlockWriter& out);
core::Result<void> read_sqlite(const ResultFile& file, BlockWriter& out);
core::Result<void> read_npy(const ResultFile& file, BlockWriter& out);
core::Result<void> read_safetensors(const ResultFile& file, BlockWriter& out);

/// The bytes of an array, or the largest number if that overflows.
inline std::uint64_t array_bytes(const Extent& size, std::uint64_t value_bytes) {
  std::uint64_t bytes = value_bytes;
  for (const std::uint64_t count : size) {
    if (count == 0) return 0;
    if (__builtin_mul_overflow(bytes, count, &bytes)) bytes = UINT64_MAX;
  }
  return bytes;
}

/// Compression rarely reaches this. A few bytes can declare more values than could ever be read.
inline std::uint64_t most_inflated_bytes(const ResultFile& file) {
  return (std::uint64_t{1} << 30) + 2048 * file.size;
}

inline std::string descriptor_path(const ResultFile& file) {
  return "/proc/self/fd/" + std::to_string(file.descriptor.get());
}

}  // namespace nexa::verify::compare
