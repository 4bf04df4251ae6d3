#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "isolation/native/view.hpp"
#include "protocol/replica_task.hpp"

// The user of a native replica, and the environment in which that user's script runs.

namespace nexa::worker {

using Variables = std::map<std::string, std::string>;

/// The Slurm job in which this process runs, as the SPANK plugin has described it.
struct ReplicaJob {
  isolation::native::JobUser user{};
  std::string user_name{};
  std::string home{};
  std::string scratch{};
  std::string task_prolog{};  ///< empty if the site has none
  Variables variables{};      ///< empty in a rehearsal
  /// In a rehearsal, where `user` is the root of a user namespace: who the script seems to be.
  std::optional<isolation::native::JobUser> shown_as{};

  /// Of its allocation; `own` is that of this node.
  [[nodiscard]] std::vector<std::string> node_names(const std::string& own) const;
};

/// Errors: `unsupported` outside of such a job, or if the node does not know its user.
core::Result<ReplicaJob> this_replica_job();

/// Drops root's privileges for good. Errors: `io`.
core::Result<void> become(const isolation::native::JobUser& user);

/// Runs `work` in a child process with the user's privileges, and returns its result.
core::Result<void> run_as(const isolation::native::JobUser& user,
                          const std::function<core::Result<void>()>& work);

/// The same for work that returns a text.
core::Result<std::string> ask_as(const isolation::native::JobUser& user,
                                 const std::function<core::Result<std::string>()>& work);

/// `NAME=value`, each followed by NUL.
std::string to_records(const Variables& variables);
Variables variables_in(const std::vector<std::string>& records);

/// Reads `Stage::environment`.
Variables read_variables(const std::string& file);

/// The environment of the script: `exported`, which the submitting job had, with what Slurm says
/// about the replica's own allocation.
Variables script_environment(Variables exported, const ReplicaJob& job,
                             const protocol::ReplicaTask& task);

/// Replaces the environment of this process, which must have one thread.
void set_environment(const Variables& variables);

/// Applies the umask and the resource limits that sbatch has recorded in the environment.
void apply_limits(const Variables& environment);

}  // namespace nexa::worker
