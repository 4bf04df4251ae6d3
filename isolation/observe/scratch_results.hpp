#pragma once

#include <string>
#include <vector>

#include "core/result.hpp"
#include "isolation/native/view.hpp"
#include "isolation/observe/trace.hpp"

// Directories that may hold scratch files or results. All of this runs as the job's user.

namespace nexa::isolation::observe {

/// The job's TMPDIR if it has outlasted the job, as with `TMPDIR=$SCRATCH`; otherwise empty.
std::string lasting_tmpdir(const Launch& launch);
/// The same for a working directory and a value of TMPDIR.
std::string lasting_tmpdir(const std::string& directory, const std::string& named);

/// The files that a run has left behind, and that are no results.
class ScratchFiles {
 public:
  /// After a replica has ended. A `native::JobScratch` directory counts if the site gives each job
  /// one. The user may have moved any other with results in it, so it becomes a directory of
  /// `view`. Errors: `io`.
  static core::Result<ScratchFiles> separate(native::View& view, const Launch& launch);

  [[nodiscard]] bool holds(const std::string& path) const;

 private:
  std::vector<std::string> of_site_;
};

}  // namespace nexa::isolation::observe
