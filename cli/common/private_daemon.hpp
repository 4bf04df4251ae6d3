#pragma once

#include <optional>
#include <string>

#include "base/os/posix_file.hpp"
#include "base/os/subprocess.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"

namespace nexa::cli {

struct PrivateDaemonOptions {
  std::string state;       ///< folder; empty: the user's own, or a new one where that is in use
  std::string cluster;     ///< file; empty: the one of the state, at first that of nexapod
  bool keep = false;       ///< what a folder that was made for this run holds
  bool only_asks = false;  ///< for a moment, in a folder that `nexa run` has left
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

/// A nexad of one command's own.
///
/// Its state lies in `own_private_state`, so that credits, keys and what is known of nodes live on
/// from run to run. One run at a time has that folder; another one meanwhile gets a new one below
/// `$XDG_RUNTIME_DIR` or `/tmp`, which is removed at its end. It ends with this process, however
/// that ends.
class PrivateDaemon {
 public:
  /// Starts it and waits until it listens. Errors: `not_found` where there is no program nexad or
  /// no cluster file; `conflict` for a named folder that is in use; where it does not come up, with
  /// what it said, `invalid_argument` for a wrong cluster file and `unreachable` for all else.
  static core::Result<PrivateDaemon> start(const PrivateDaemonOptions& options);

  PrivateDaemon(PrivateDaemon&& other) noexcept;
  PrivateDaemon& operator=(PrivateDaemon&&) = delete;
  /// Stops it if `stop` was not called.
  ~PrivateDaemon();

  [[nodiscard]] const std::string& socket() const { return socket_; }
  [[nodiscard]] const std::string& state() const { return state_; }
  /// True for a folder that will be removed.
  [[nodiscard]] bool is_temporary() const { return temporary_; }
  /// True where the user's own folder was in use.
  [[nodiscard]] bool own_folder_was_in_use() const { return in_use_; }

  /// Asks it to end, and waits; what does not end is killed, which its journal survives.
  void stop();

 private:
  PrivateDaemon() = default;
  /// The cluster file that the state has, which is the one that came with nexapod if it has none. A
  /// later nexapod may come with another one, by whose rules the state would not go on.
  core::Result<std::string> keep_default_cluster();
  core::Result<void> keep_cluster(const std::string& file);
  core::Result<void> choose_state(const PrivateDaemonOptions& options);
  core::Result<void> lock_state();
  core::Result<void> launch(const std::string& program, const std::string& cluster);
  core::Result<void> wait_until_ready();
  [[nodiscard]] bool has_ended();

  std::string state_;
  std::string socket_;
  bool temporary_ = false;
  bool in_use_ = false;
  bool keep_ = false;
  base::FileDescriptor lock_;
  std::optional<base::Subprocess> process_;
  int status_ = 0;  ///< as it ended
};

/// The program nexad: beside this program, in `../sbin` of its folder or where it was built, or in
/// $PATH. Errors: `not_found`.
core::Result<std::string> find_nexad();

}  // namespace nexa::cli
