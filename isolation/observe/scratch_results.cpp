#include "isolation/observe/scratch_results.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include "base/os/atomic_file.hpp"
#include "isolation/native/capture.hpp"
#include "isolation/native/job_scratch.hpp"
#include "isolation/native/records.hpp"
#include "isolation/observe/access.hpp"

namespace nexa::isolation::observe {
namespace {

/// Moves the content of a scratch directory to where a copy of it would lie.
core::Result<void> stage_scratch(const native::View& view, const std::string& path) {
  const native::Stage stage = view.stage_of(path);
  if (auto made = base::make_folders(stage.work(view.replica)); !made) return made;
  std::error_code error;
  for (const auto& entry :
       std::filesystem::directory_iterator(view.main_stage().replica(view.replica), error)) {
    if (entry.path().native().ends_with('-' + native::short_hash(path)) &&
        std::rename(entry.path().c_str(), stage.work(view.replica).c_str()) != 0)
      return base::system_error("compare", path, errno);
  }
  return native::write_list(stage.baseline(view.replica), {});
}

}  // namespace

std::string lasting_tmpdir(const Launch& launch) {
  return lasting_tmpdir(launch.directory, launch.variable("TMPDIR"));
}

std::string lasting_tmpdir(const std::string& directory, const std::string& named) {
  std::error_code error;
  const std::string path = std::filesystem::canonical(named, error);
  const bool is_lasting = named.starts_with('/') && !error && native::can_stage_in(path) &&
                          !IgnoredPaths(directory, "").is_temporary(child_of(path, "any"));
  return is_lasting ? path : std::string();
}

core::Result<ScratchFiles> ScratchFiles::separate(native::View& view, const Launch& launch) {
  const native::Stage stage = view.main_stage();
  std::vector<std::string> ids = native::read_records(stage.job_ids(view.replica));
  ids.resize(2);
  std::vector<std::string> paths = native::read_records(stage.job_scratch(view.replica));
  std::sort(paths.begin(), paths.end());
  ScratchFiles files;
  IgnoredPaths ignored(launch.directory, "");
  for (const std::string& path : paths) {
    const auto found =
        native::JobScratch::find(path, ids[0], launch.user, native::owner_of_scratch(ids[1]));
    if (ignored.is_temporary(path) || (found && !found->counterpart.empty())) {
      files.of_site_.push_back(path);
    } else if (!view.has_copy_of(path)) {
      if (auto staged = stage_scratch(view, path); !staged) return staged.error();
      view.directories.push_back(path);
    }
  }
  return files;
}

bool ScratchFiles::holds(const std::string& path) const {
  return std::any_of(of_site_.begin(), of_site_.end(),
                     [&](const std::string& one) { return native::is_within(path, one); });
}

}  // namespace nexa::isolation::observe
