#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/model/cluster_setup.hpp"
#include "core/model/node_reading.hpp"
#include "core/result.hpp"
#include "core/time.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/view.hpp"
#include "isolation/readings/record_format.hpp"
#include "isolation/sandbox/software_directory.hpp"
#include "verify/attest/statement.hpp"

// What passes between nexad and the executor of one replica, as files of the replica's folder:
//
//   task.json      nexad → executor: what to run; there before the executor starts
//   lock           held (flock) by the executor as long as it lives; its pid as text
//   commit.json    executor → nexad: it has ended, and commits to its result
//   reveal.json    executor → nexad: the result. nexad opens it when all replicas of the job that
//                  were started have committed or failed
//   failed.json    executor → nexad, in place of both: how it failed
//   outputs/       the declared outputs, copied out of the sandbox; of a failed job, what it left
//   stdout, stderr what the job printed, each cut to `log_bytes`
//
// Files appear whole under their names (written under another name and renamed). An executor that
// no longer holds its lock and left neither commit nor failure was killed.

namespace nexa::base {
class JsonRecord;
}

namespace nexa::protocol {

/// A file or folder that the job finds at `/input/<name>`.
struct TaskInput {
  std::string name;
  std::string path;  ///< on this machine, readable
  core::Digest sha256;
  bool executable = false;
  bool from_job = false;  ///< a stored output of another job; the executor checks its digest
  bool packed = false;    ///< the executor unpacks it into a directory
  friend bool operator==(const TaskInput&, const TaskInput&) = default;
};

struct TaskOutput {
  std::string path;
  bool optional = false;
  bool compare = true;
  friend bool operator==(const TaskOutput&, const TaskOutput&) = default;
};

struct TaskLimits {
  core::Duration wall{};
  std::uint32_t cores = 1;
  std::uint32_t gpus = 0;
  std::uint64_t memory_bytes = 0;
  std::uint64_t disk_bytes = 0;
  std::uint32_t processes = 0;
  std::uint32_t files = 0;
  std::uint64_t log_bytes = std::uint64_t{1} << 20;
  friend bool operator==(const TaskLimits&, const TaskLimits&) = default;
};

/// How much of each log of a native replica is compared. Its user gets all of it.
inline constexpr std::uint64_t native_log_bytes = std::uint64_t{16} << 20;

/// What a native replica needs besides.
struct NativeTask {
  isolation::native::View view;
  isolation::native::ComparedChanges compared;      ///< only with a snapshot
  std::optional<isolation::readings::Mode> mode{};  ///< none: it runs untouched
  std::uint32_t replayed = 0;                       ///< the replica whose record an experiment uses
  friend bool operator==(const NativeTask&, const NativeTask&) = default;
};

/// One execution of a job on one virtual node.
struct ReplicaTask {
  verify::Invocation invocation;
  verify::JobBinding binding;
  std::string node_name;
  std::string node_uri;
  std::string node_key_file;
  std::string build_type;  ///< URI of the kind of job
  std::vector<std::string> command;
  std::string script;     ///< one of the two is not empty
  std::string container;  ///< image; empty: the node's own /usr
  std::string images;     ///< folder that keeps the files of images
  std::vector<std::pair<std::string, std::string>> environment;
  std::vector<TaskInput> inputs;
  std::vector<TaskOutput> outputs;
  TaskLimits limits;
  bool network = false;
  core::VirtualMisbehaviour misbehaviour;
  std::string
      copy_from;  ///< folder of another replica, for a node that copies or replays; or empty
  std::vector<isolation::SoftwareDirectory> software{};
  std::string unavailable{};  ///< why the replica cannot run, such as a missing input; or empty
  std::optional<NativeTask> native{};
  bool has_gpus_assigned = false;  ///< by Slurm; otherwise the executor chooses them
  /// Only of a control job on one of the site's nodes. These run outside of any sandbox.
  std::optional<core::TestPlan> tests{};

  [[nodiscard]] bool has_packed_input() const {
    return std::any_of(inputs.begin(), inputs.end(), [](const auto& one) { return one.packed; });
  }
  friend bool operator==(const ReplicaTask&, const ReplicaTask&) = default;
};

/// `commit.json`: no digest of the result can be read from it.
struct ReplicaCommit {
  core::Digest commitment;
  isolation::Usage usage;
  std::string boot;  ///< `base::boot_id` of when it was written
  std::optional<core::NodeReading> reading{};
  friend bool operator==(const ReplicaCommit&, const ReplicaCommit&) = default;
};

/// `reveal.json`.
struct ReplicaReveal {
  core::Digest result;  ///< digest of the tree of outputs
  std::array<std::uint8_t, 32> salt{};
  std::string envelope;  ///< the node's signed statement, one line
  int exit_status = 0;
  isolation::Usage usage;
  friend bool operator==(const ReplicaReveal&, const ReplicaReveal&) = default;
};

enum class FailedHow : std::uint8_t {
  exit_status,  ///< the job ended with another exit status than 0
  signal,       ///< it was killed, not by us
  wall_limit,
  memory_limit,
  disk_limit,      ///< bytes or files of its working folder
  output_missing,  ///< a declared output is not there
  output_refused,  ///< an output is no plain file or folder, leads out, or has an unusable name
  sandbox,         ///< the sandbox could not be set up: no fault of the job
  cancelled,       ///< SIGTERM of nexad
  image,           ///< the container image is not to be had, or is another one
  machine,         ///< this machine could not read or write, as with a full disk: it may pass
  unavailable,     ///< a software directory or an output of an earlier job cannot be provided
};

std::string_view to_text(FailedHow how);
/// Whether the word names an end of the job itself, so that its message may quote the job.
bool is_failure_of_job(std::string_view how);

/// `failed.json`.
struct ReplicaFailure {
  FailedHow how = FailedHow::exit_status;
  int exit_status = 0;  ///< of the job, or the number of the signal
  std::string message;  ///< for a person, starting in lower case
  std::string hint;
  isolation::Usage usage;
  bool is_of_input = false;  ///< what nexad had to provide was missing or damaged
  friend bool operator==(const ReplicaFailure&, const ReplicaFailure&) = default;
};

/// The members of an output with all its rules.
void output_fields(base::JsonRecord& json, core::JobOutput& output);

/// JSON of each, one document with a schema, and back. Errors: `corrupt` with what is wrong.
std::string to_json(const ReplicaTask& task);
std::string to_json(const ReplicaCommit& commit);
std::string to_json(const ReplicaReveal& reveal);
std::string to_json(const ReplicaFailure& failure);
core::Result<ReplicaTask> parse_replica_task(std::string_view json, const std::string& file);
core::Result<ReplicaCommit> parse_replica_commit(std::string_view json, const std::string& file);
core::Result<ReplicaReveal> parse_replica_reveal(std::string_view json, const std::string& file);
core::Result<ReplicaFailure> parse_replica_failure(std::string_view json, const std::string& file);

}  // namespace nexa::protocol
