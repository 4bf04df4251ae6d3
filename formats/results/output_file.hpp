#pragma once

#include <string>

#include "base/os/atomic_file.hpp"
#include "core/result.hpp"
#include "formats/results/handle.hpp"

namespace nexa::formats::hdf5 {

/// A new HDF5 file, which gets its name only by `commit`.
struct OutputFile {
  base::PartialPath partial;  ///< first, so that the file is closed before it is removed
  Handle file;

  static core::Result<OutputFile> create(const std::string& path);
  /// Sets the attribute `complete`. Nothing in the file may be open any more.
  core::Result<void> commit(bool complete);
  /// An error of the library, with the file's name.
  [[nodiscard]] core::Error located(const core::Error& error) const;
};

/// The attribute `format` of a file that nexapod has written; empty for any other file.
std::string format_of_file(const std::string& path);

}  // namespace nexa::formats::hdf5
