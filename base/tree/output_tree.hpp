#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/result.hpp"

namespace nexa::base {

enum class TreeEntryKind : std::uint8_t { file, folder, link };

constexpr const char* name_of(TreeEntryKind kind) {
  return kind == TreeEntryKind::file ? "file" : kind == TreeEntryKind::folder ? "folder" : "link";
}

/// Something in a tree of outputs.
struct TreeEntry {
  std::string name;  ///< path from the tree's root with '/' between its parts
  TreeEntryKind kind = TreeEntryKind::file;
  bool executable = false;  ///< of a file, by its owner; other bits of the mode do not count
  std::uint64_t bytes = 0;  ///< of a file
  core::Digest sha256;      ///< of a file's bytes, or of a link's target; zeros for a folder
  friend bool operator==(const TreeEntry&, const TreeEntry&) = default;
};

/// All that is below some paths of a folder, and the digest that stands for it.
struct OutputTree {
  std::vector<TreeEntry> entries;  ///< by name, as bytes
  core::Digest digest;
  std::uint64_t bytes = 0;
  friend bool operator==(const OutputTree&, const OutputTree&) = default;
};

struct TreeLimits {
  std::uint64_t entries = 1'000'000;
  std::uint64_t bytes = std::uint64_t{1} << 40;  ///< of all files, with their holes
  unsigned threads = 0;                          ///< zero: as many as processors
};

/// Hashes what is at and below `paths` of `folder`, with several threads. The digest is
///
///   SHA-256("nexapod/tree/v1" 0x00, for each entry in the order of its name:
///           kind as one byte (`f`, `x` for an executable file, `d`, `l`), lp(name), sha256)
///
/// with lp(x) the length of x as 4 bytes big-endian, then x. Names are ordered as bytes. Neither
/// the folder itself nor folders above the paths are entries; what two paths share counts once; the
/// path `.` is all of the folder. Sparse files are hashed as the bytes that a reader gets, names of
/// one file (hard links) as files of their own.
///
/// Links are never followed, not as parts of `paths` either. A link may lead to something at or
/// below the paths, which need not be there: its target is relative, and goes up only before it
/// goes down, so that no other link can bend it outwards.
///
/// Errors: `invalid_argument` for a path that is absolute or goes up; `not_found` for one that is
/// not there; `unsupported` for devices, sockets, pipes, other links, and names and targets that
/// are not UTF-8 or contain control characters; `conflict` for a file or folder that changed
/// meanwhile; `limit_exceeded`, also for more than 128 levels or a name of more than 3,840 bytes;
/// `io`.
core::Result<OutputTree> hash_tree(const std::string& folder, const std::vector<std::string>& paths,
                                   const TreeLimits& limits = {});

/// The digest alone, of entries that are sorted.
core::Digest digest_of(const std::vector<TreeEntry>& entries);

}  // namespace nexa::base
