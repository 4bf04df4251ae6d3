#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "core/time.hpp"
#include "isolation/sandbox/job_stage.hpp"
#include "isolation/sandbox/usage.hpp"

namespace nexa::isolation {

/// What all processes of a job may use together, unless it says otherwise.
struct JobSandboxLimits {
  core::Duration wall{};
  std::uint64_t cpu_s = 0;  ///< of each process
  /// Of their resident memory and `/dev/shm`. The sum is sampled more often the nearer it comes,
  /// and the job is killed beyond it, so it may be exceeded for some milliseconds. Address space
  /// is not limited: Java and OpenBLAS reserve much more than they use. `/work` and `/tmp` count
  /// as disk.
  std::uint64_t memory_bytes = 0;
  std::uint64_t disk_bytes = 0;     ///< of `/work` and `/tmp`; also the size of each file
  std::uint64_t files = 0;          ///< and folders there
  std::uint64_t processes = 0;      ///< and threads, at a time
  std::uint64_t open_files = 1024;  ///< of each process
  std::uint64_t log_bytes = 0;      ///< kept of each of what it prints; the rest is counted
};

/// The time between SIGTERM at a job's time limit and SIGKILL: a tenth of the limit, within bounds.
inline core::Duration grace_period(core::Duration wall) {
  return std::clamp(wall / 10, core::seconds(2), core::seconds(30));
}

/// A job and what it sees: a root of its own with this machine's `/usr`, or with all that is in an
/// image; `/input` (read-only), `/work` (empty, its working folder and HOME), `/tmp`, `/dev/shm`, a
/// minimal `/dev`, `/proc` of its own processes, the files of `sandbox/system_files.hpp` and its
/// software directories; no network unless asked for, no other
/// process, and no environment but this one, PATH and a few variables that are the same everywhere.
/// What it sees depends on nothing but this record and the machine.
struct JobRun {
  std::vector<std::string> command;  ///< a name is looked for in PATH
  std::string script;                ///< one of the two; see `job_command`
  std::vector<std::pair<std::string, std::string>> environment;
  std::vector<StageInput> inputs;
  std::string root;  ///< an image's files in place of this machine's `/usr`, see `OciImage`
  JobSandboxLimits limits;
  bool network = false;
  std::vector<std::string> devices{};  ///< of this machine, that it can use as its user can
  std::string output_file;             ///< gets what it prints
  std::string error_file;
  int cancel_fd = -1;                         ///< the job is killed as soon as this can be read
  std::vector<std::string> used;              ///< absolute paths that this process goes on to use
  std::vector<SoftwareDirectory> software{};  ///< read-only; each one's `bin` is added to PATH
  std::vector<std::string> secrets{};         ///< paths that no software directory may contain
  std::vector<core::JobOutput> outputs{};     ///< that must not be cut short at its end
};

enum class JobEnd : std::uint8_t {
  exited,
  signalled,
  wall_limit,
  memory_limit,
  disk_limit,
  cancelled
};

struct SandboxedRun {
  JobEnd end = JobEnd::exited;
  int status = 0;  ///< exit status, or the number of the signal
  Usage usage;
  core::Time started;  ///< of the job itself; since the Unix epoch
  std::uint64_t output_bytes = 0;
  std::uint64_t error_bytes = 0;
  std::string last_words;        ///< the last line of its standard error that is not empty, cut
  std::string error_tail;        ///< the end of its standard error
  DiskFull disk = DiskFull::no;  ///< which limit a `disk_limit` was
};

/// A job that has run. Its working folder is there as long as this process.
struct JobResult {
  SandboxedRun outcome;
  JobStage stage;
};

/// Runs a job by bubblewrap and waits for its end; then no process of it is left, and none outlives
/// this process, however that ends. Never runs it outside of a sandbox. A caller who is root runs
/// it as the user `nobody`. The process must have one thread, and gets a mount namespace of its
/// own for good (`JobStage::enter`).
///
/// Errors: `unsupported` where bubblewrap is missing or the kernel forbids what it needs; `io`,
/// `not_found` for inputs and files of what it prints; `refused` for software directories.
core::Result<JobResult> run_job_sandboxed(const JobRun& run);

/// Does the work that all sandboxes have in common, for the processes that this one will fork. The
/// result is used for a second. `cache` is the directory of a `CachedEtc`. Not for a process with
/// threads.
void prepare_job_sandboxes(const std::string& cache);

}  // namespace nexa::isolation
