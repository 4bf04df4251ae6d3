#pragma once

#include <optional>
#include <string>
#include <utility>

#include "base/os/posix_file.hpp"
#include "base/os/subprocess.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"

namespace nexa::cli {

struct PrivateDaemonOptions {
  std::string state;    ///< directory; empty: the user's own
  std::string cluster;  ///< file; empty: the one of the state, at first that of nexapod
  std::optional<core::JobDescription> job{};  ///< that the default cluster gets nodes for
};

/// The user's own folder for a cluster file, `$XDG_STATE_HOME/nexapod/private` (by default
/// `~/.local/state/nexapod/private`) for none, since a state goes on with the cluster that founded
/// it. Empty where the environment names no home.
std::string own_private_state(const std::string& cluster);

/// Where the nexad of a run that goes on in a folder listens.
std::string socket_of_run(const std::string& state);

/// The copy of the cluster file that each state of `nexa run` has.
std::string kept_cluster_of(const std::string& state);

/// One command's use of a private nexad.
///
/// A state directory has at most one nexad, which all commands share, so that a job ID means one
/// job. The first command starts it, and it runs until the last one has ended, however that ends.
/// See `protocol/private_locks.hpp`.
class PrivateDaemon {
 public:
  /// Starts the nexad unless it runs, and waits until it listens. Errors: `not_found` where there
  /// is no program nexad, cluster file or home directory; `conflict` if the directory is in use on
  /// another machine or with another cluster file; where it does not come up, with what it logged,
  /// `invalid_argument` for a wrong cluster file and `unreachable` for all else.
  static core::Result<PrivateDaemon> join(const PrivateDaemonOptions& options);

  PrivateDaemon(PrivateDaemon&& other) noexcept = default;
  PrivateDaemon& operator=(PrivateDaemon&&) = delete;
  /// Calls `leave`.
  ~PrivateDaemon();

  [[nodiscard]] std::string socket() const { return socket_of_run(state_); }
  [[nodiscard]] const std::string& state() const { return state_; }

  /// The last user stops the nexad, and waits for its exit.
  void leave();

 private:
  explicit PrivateDaemon(std::string state) : state_(std::move(state)) {}
  /// One attempt. Errors: as of `join`; after `conflict`, a later attempt may succeed.
  core::Result<void> try_to_join(const PrivateDaemonOptions& options);
  core::Result<void> start(const PrivateDaemonOptions& options, base::FileDescriptor lock);
  core::Result<void> share(const PrivateDaemonOptions& options);
  core::Result<void> wait_until_ready();

  std::string state_;
  base::FileDescriptor users_lock_;
  std::optional<base::Subprocess> process_;  ///< if this command has started the nexad
};

/// The program nexad: beside this program, in `../sbin` of its folder or where it was built, or in
/// $PATH. Errors: `not_found`.
core::Result<std::string> find_nexad();

}  // namespace nexa::cli
