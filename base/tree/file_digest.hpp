#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <string>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "core/bytes/digest.hpp"
#include "core/result.hpp"

namespace nexa::base {

/// What tells whether a file is still the one that was looked at, as far as its times are fine
/// enough.
struct FileState {
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  std::uint64_t bytes = 0;
  std::int64_t modified_ns = 0;  ///< since the Unix epoch, as the file system says
  std::int64_t changed_ns = 0;   ///< the same, of its owner, mode and names too
  bool sparse = false;           ///< fewer blocks than bytes
  friend bool operator==(const FileState& a, const FileState& b) {
    return a.device == b.device && a.inode == b.inode && a.bytes == b.bytes &&
           a.modified_ns == b.modified_ns && a.changed_ns == b.changed_ns;
  }
};

/// Hashes files, one after another, in one thread.
///
/// A copy of each page on its way to the hash would cost a sixth of the time, so large files are
/// mapped. A mapped file that is cut short kills who reads it; so it is mapped only while a lease
/// keeps all others from opening it for writing, and is read where none is to be had.
class FileHasher {
 public:
  FileHasher();

  /// The digest of a regular file that is open for reading and was in that state when it was
  /// opened. Holes are hashed without being read. `path` is for messages. Errors: `conflict` for a
  /// file that is another afterwards, or ends early; `io`.
  core::Result<core::Digest> hash(const FileDescriptor& file, const FileState& state,
                                  const std::string& path);

 private:
  struct Reading;
  core::Result<void> add(const Reading& reading, std::uint64_t from, std::uint64_t to);
  bool add_mapped(const Reading& reading, std::uint64_t from, std::uint64_t to);
  core::Result<void> add_read(const Reading& reading, std::uint64_t from, std::uint64_t to);
  void add_zeros(std::uint64_t count);

  Sha256Stream stream_;
  std::vector<char> buffer_;
  std::vector<char> zeros_;
  std::uint64_t page_bytes_;
};

/// The state of an open file; errors: `io`. Or of one that was looked at.
FileState state_of(const struct stat& status);
core::Result<FileState> state_of(const FileDescriptor& file, const std::string& path);

/// What is said of a file that changed while it was read.
core::Error changed_meanwhile(const std::string& path);

}  // namespace nexa::base
