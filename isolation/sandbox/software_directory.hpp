#pragma once

#include <string>
#include <vector>

#include "base/os/posix_file.hpp"
#include "core/bytes/digest.hpp"
#include "core/result.hpp"

namespace nexa::isolation {

/// A directory of the node that a job has asked for.
struct SoftwareDirectory {
  std::string path;     ///< absolute; the job sees it at the same path
  std::string allowed;  ///< the directory that the operator allows, and that contains `path`
  friend bool operator==(const SoftwareDirectory&, const SoftwareDirectory&) = default;
};

struct OpenSoftware {
  base::FileDescriptor directory;  ///< opened with O_PATH
  std::string real_path;           ///< without symbolic links
};

/// Opens a software directory on behalf of a job. The caller may have more privileges than the
/// submitter, so symbolic links must stay inside `allowed`, and every user must be able to enter
/// each directory below `allowed` on the way. The directory must not contain one of `secrets`.
/// Errors: `refused`.
core::Result<OpenSoftware> open_software(const SoftwareDirectory& software,
                                         const std::vector<std::string>& secrets);

/// Identifies an installation without reading its files: the SHA-256 of what
/// `find . ! -type d -printf '%P %s %Ts\n' | LC_ALL=C sort` prints in `directory`. `name` is for
/// messages. Errors: `refused` for more than a million files, or if it cannot be listed.
/// `is_precise` adds the fractions of seconds, which copies on several nodes may not share.
core::Result<core::Digest> software_listing_digest(const std::string& directory,
                                                   const std::string& name,
                                                   bool is_precise = false);

}  // namespace nexa::isolation
