#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/time.hpp"
#include "validator/checks/check_verdict.hpp"

namespace nexa::protocol {

/// A version of a file, without its path; see `mark_of`.
struct FileMark {
  std::uint64_t name = 0;  ///< hash of its path and size
  std::int64_t modified_ns = 0;
  std::uint64_t content = 0;  ///< the start of its digest; zero: it was not hashed
};

/// What a job has read and written, apart from the system's files and caches.
struct UsedFiles {
  std::vector<FileMark> read{};
  std::vector<FileMark> written{};
};
/// In each list. The newest files come first.
inline constexpr std::size_t most_file_marks = 10'000;

/// What a node tells nexad about an ordinary Slurm job that has ended. The event log stores it, so
/// it holds no paths or output but for `reason`. Digests name files that come with it.
struct ObservedJob {
  std::string token;  ///< 32 random hexadecimal digits
  std::uint32_t slurm_job = 0;
  std::uint32_t array_job = 0;  ///< zero: it is no task of an array
  std::uint32_t array_task = 0;
  std::uint32_t array_size = 0;  ///< zero: not known
  std::uint32_t restart = 0;
  std::uint32_t uid = 0;
  std::string user;
  std::string name;
  std::string program;  ///< that ran longest
  std::uint64_t family = 0;
  std::uint32_t share_ppm =
      0;  ///< of its array that the user wants checked; zero: the site drew it
  std::vector<std::string> nodes;  ///< that of the script comes first
  core::JobSlurmWishes wishes;
  std::string mail_user;   ///< empty: it has asked for no mail
  core::Duration ended{};  ///< since the Unix epoch
  core::Duration ran{};
  bool has_steps = false;
  bool asks_slurm = false;  ///< so it may depend on its time limit
  validator::checks::Obstacle obstacle = validator::checks::Obstacle::none;
  std::string reason;  ///< of the obstacle
  std::string trace;   ///< digest of its `JobTrace`
  std::uint32_t exit_status = 0;
  UsedFiles files{};  ///< where its node has observed them

  [[nodiscard]] bool is_drawn() const { return share_ppm == 0; }
  /// As squeue shows it: `12` or `12_3`.
  [[nodiscard]] std::string slurm_name() const {
    return array_job == 0 ? std::to_string(slurm_job)
                          : std::to_string(array_job) + '_' + std::to_string(array_task);
  }
};

/// How a replica of a check has ended.
struct CheckReport {
  validator::checks::Finding finding;
  bool may_retry = false;  ///< it has not run, for a reason that may pass
  std::string reason;      ///< what agrees or differs, or the obstacle
  std::string result;      ///< digest of its `RunResult`; empty: it has none
  core::Duration ran{};
  /// Hashes of versions of files that it has reproduced, and that only one job can have written.
  std::vector<std::string> claims{};
  std::string notes{};  ///< digest of its `RunNotes`
  UsedFiles files{};    ///< of the first replica: those of the job that its node could not observe
};
inline constexpr std::size_t most_claims = 16;
inline constexpr std::size_t claim_digits = 15;

/// The replica with this number runs no script. It tells the user the outcome.
inline constexpr std::uint32_t notice_replica = 9;

struct CheckTask {
  ObservedJob job;
  std::string first_result;  ///< that of the first replica; empty for that one
  std::string notice;        ///< for `notice_replica`
  core::Duration time_limit{};
  bool is_on_own_nodes = false;
  std::vector<std::string> notes{};  ///< of the earlier replicas that have any
  std::string lessons{};             ///< digest of those of the job's family; empty: it has none
};

}  // namespace nexa::protocol
