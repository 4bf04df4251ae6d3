#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <string_view>
#include "core/bytes/digest.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/view.hpp"
#include "isolation/readings/record_format.hpp"

// The record of an observed job. It holds paths and output, so only its user and the
// administrators may see it.

namespace nexa::isolation::observe {

/// The state of one path. Digests are hexadecimal, and name files of a `BlobDirectory`.
struct PathState {
  native::FileEntry entry;
  std::string digest{};  ///< of a file; empty: it was not read
  std::string link{};
};
/// By absolute path.
using PathStates = std::map<std::string, PathState>;

/// What a job or a replica has produced.
struct RunResult {
  int exit_status = 0;
  PathStates files;
  std::string log{};                 ///< digest of the printed output; empty: it is not available
  std::vector<std::string> hosts{};  ///< the names of its nodes
  std::int64_t begin_s = 0;          ///< Unix time; zero: not known
  std::int64_t end_s = 0;
  std::string errors{};  ///< as `log`, of a standard error that has a file of its own
};

/// What a run has read from clocks and random sources, and what a replica passes on to the next.
/// It is apart from `RunResult`, which nodes of release 0.3 read too.
struct RunNotes {
  isolation::readings::Mode mode = isolation::readings::Mode::record;
  std::set<std::int64_t> ids{};  ///< of its processes and its Slurm job
  std::string readings{};        ///< digest of `Record::streams`; empty: there is none
  std::string result{};          ///< digest of its `RunResult`
  isolation::readings::Mode next = isolation::readings::Mode::shift;
  /// Why a difference that experiments leave would prove nothing: an `Obstacle` and its reason.
  std::uint8_t obstacle = 0;
  std::string doubt{};
};

/// How a job was started.
struct Launch {
  native::JobUser user;
  std::string directory;
  std::string script;                  ///< its path on the job's node
  std::vector<std::string> arguments;  ///< after the script
  std::map<std::string, std::string> variables;
  std::string input, output, errors;  ///< the standard streams; empty unless they are files
  std::vector<core::JobOutput> rules{};
  std::vector<std::string> writable{};  ///< absolute; kept whatever their size
  std::vector<std::string> network{};   ///< `HOST`, `HOST:PORT` or `all`, which a replica may reach

  /// Empty if there is no such variable.
  [[nodiscard]] std::string variable(const std::string& name) const;
};

/// A job's start and end by the clock of one file system.
struct JobClock {
  std::int64_t started_ns = 0;  ///< earlier changes have lower times, and later ones do not
  std::int64_t ended_ns = 0;    ///< later changes have no lower times
  std::int64_t step_ns = 0;
};

/// What was around a job's working directory at its start.
struct Survey {
  std::map<std::string, JobClock> clocks;  ///< by a directory of each file system
  std::set<std::string> entries;           ///< paths that existed
  std::set<std::string> listed;            ///< directories whose entries are all among those
};

/// All that a replica needs in order to repeat a job and to compare its result.
struct JobTrace {
  Launch launch;
  std::string script;  ///< digest
  std::string inputs;  ///< digest of the records of the files that it has only read
  std::int64_t started_ns = 0;
  std::int64_t ended_ns = 0;
  std::set<std::string> listed;  ///< directories whose entries are all in `before`
  PathStates before;             ///< at the start
  PathStates after;              ///< what had changed at the end, by this job or others
  /// Files outside those directories that it has changed, and that it has created.
  std::set<std::string> overwritten;
  std::set<std::string> created;
  std::set<std::string> written_directories;
  std::set<std::string> read_first;  ///< files that it has read before it wrote them
  std::string contended;         ///< one of those that another task may have changed; empty: none
  RunResult result;              ///< the files that it is known to have written
  std::uint64_t log_offset = 0;  ///< where its own output begins
  std::uint64_t errors_offset = 0;
  bool shares_log = false;
  bool is_parallel = false;        ///< its lines may come in any order
  std::set<std::string> programs;  ///< the names of those that it has run
  std::string doubt;               ///< why a replica may differ from it; empty: no known reason
  /// Mount points without events. What the job read and wrote below them is not known.
  std::set<std::string> unobserved;
  RunNotes notes;  ///< under `--nexa-check=replay`
  Survey survey;   ///< see `read_survey`
  /// Only the user can read it. Its key encrypts the variables, and the readings of all runs.
  std::string key_file;
  std::string sealed_variables;  ///< in place of `launch.variables`, while the trace is stored
  core::Digest key;              ///< not stored

  [[nodiscard]] bool is_observed(const std::string& path) const;
  /// For an entry of `after`: whether it is a file that the job may have written unobserved.
  [[nodiscard]] bool may_have_written(const std::string& path, const PathState& state) const;
  /// Whether it ran a container runtime of a known name. This only saves a replica a first attempt.
  [[nodiscard]] bool ran_container() const;
  /// Whether `before` says if the path existed.
  [[nodiscard]] bool knows(const std::string& path) const;
};

std::string to_bytes(const JobTrace& trace);
std::string to_bytes(const RunResult& result);
std::string to_bytes(const RunNotes& notes);
/// Errors: those of `core::Serializer::read`.
core::Result<JobTrace> parse_trace(std::string_view bytes);
core::Result<RunResult> parse_run_result(std::string_view bytes);
core::Result<RunNotes> parse_run_notes(std::string_view bytes);

/// Whether both look like one version of a file, link or directory. The times of directories do not
/// count.
bool is_unchanged(const native::FileEntry& before, const native::FileEntry& after);
PathState state_at(const std::string& path);

}  // namespace nexa::isolation::observe
