#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/result.hpp"

namespace nexa::io::compare {

enum class ContentFormat : std::uint8_t {
  text,
  binary,  ///< of no known format
  archive,
  hdf5,
  netcdf,
  fits,
  npy,
  safetensors,
  sqlite,
};

/// By the first bytes of the file. Errors: those of `open_result_file`.
core::Result<ContentFormat> format_of(const std::string& path);

/// For messages: `a NetCDF file`.
std::string_view description_of(ContentFormat format);

/// Whether an attribute or a header keyword records when and how its file was written.
bool is_history(std::string_view name);

/// Whether a member of a zip archive holds the dates and the author of an office document.
bool is_document_history(std::string_view member);

}  // namespace nexa::io::compare
