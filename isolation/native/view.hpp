#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <array>
#include "core/result.hpp"
#include "isolation/native/stage.hpp"

// The file systems as a native replica sees them. The SPANK plugin includes this too.

namespace nexa::isolation::native {

/// Carries a `View` to the replica's steps. srun passes `SLURM_` variables whatever --export says.
inline constexpr const char* view_variable = "SLURM_NEXA_VIEW";
/// The ID of the replica's own Slurm job. Its script sees that of the submitting job instead, so
/// that all replicas derive the same file names from it.
inline constexpr const char* replica_job_variable = "SLURM_NEXA_REPLICA_JOB_ID";
inline constexpr const char* submitting_job_variable = "SLURM_NEXA_SUBMITTING_JOB_ID";

/// How the SPANK plugin describes a replica's Slurm job to `nexad --node-replica`. Each variable of
/// that job is passed with the prefix.
inline constexpr std::string_view step_prefix = "NEXA_STEP_";
inline constexpr const char* uid_variable = "NEXA_JOB_UID";
inline constexpr const char* gid_variable = "NEXA_JOB_GID";
inline constexpr const char* scratch_variable = "NEXA_JOB_SCRATCH";
inline constexpr const char* task_prolog_variable = "NEXA_TASK_PROLOG";

/// In the environment of a stage: the file of `sbatch --input`.
inline constexpr const char* stdin_variable = "SLURM_NEXA_STDIN";

/// In the environment of a check's stage: the job's working directory.
inline constexpr const char* directory_variable = "SLURM_NEXA_DIRECTORY";

/// Each replica has its own, in which only directories of root remain visible.
inline constexpr std::array<const char*, 3> temporary_directories{"/dev/shm", "/var/tmp", "/tmp"};

/// Where a replica finds its inputs, and where one without a snapshot works.
inline constexpr const char* input_path = "/tmp/.nexapod-input";
inline constexpr const char* wrappers_name = "/.nexapod-bin";  ///< below `input_path`
inline constexpr const char* empty_work_path = "/tmp/.nexapod-work";

struct View {
  std::string stage;  ///< the name of a `Stage` in each directory
  std::uint32_t replica = 0;
  bool has_snapshot = true;
  std::vector<std::string> directories;  ///< absolute; the first is the working directory
  /// Of a check, see `Stage`. Its directories need not include the working directory.
  std::string store{};
  friend bool operator==(const View&, const View&) = default;

  /// Whether a path lies in one of `directories`.
  [[nodiscard]] bool has_copy_of(std::string_view path) const;
  [[nodiscard]] bool is_check() const { return !store.empty(); }
  [[nodiscard]] Stage stage_of(const std::string& directory) const {
    return {directory, stage, store};
  }
  /// The stage with the environment, the logs and the records about the whole replica.
  [[nodiscard]] Stage main_stage() const { return stage_of(is_check() ? "" : directories.front()); }
};

std::string to_text(const View& view);
std::optional<View> parse_view(std::string_view text);

struct JobUser {
  uid_t uid = 0;
  gid_t gid = 0;
  std::vector<gid_t> groups{};
};

/// Moves the calling thread, which must be root's, into a new mount namespace. There the replica's
/// copies replace the directories, /tmp, /var/tmp and /dev/shm are private, and all else but /dev,
/// /proc, /sys and `slurmd_spool` (which may be empty) is read-only. The caller must hold the
/// view's `MountPins`.
///
/// `view` is untrusted: every path is opened with the user's privileges, and only what the user
/// could replace anyway is covered by a mount. Errors: `refused`, `not_found`, `io`; the thread may
/// then be in an incomplete view.
core::Result<void> enter_view(const View& view, const JobUser& user, const std::string& scratch,
                              const std::string& slurmd_spool);

/// Whether a path is the directory or lies below it. Both must be normal.
bool is_within(std::string_view path, std::string_view directory);

}  // namespace nexa::isolation::native
