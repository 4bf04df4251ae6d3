#pragma once

#include <string>
#include <vector>

#include "base/os/posix_file.hpp"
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

}  // namespace nexa::isolation
