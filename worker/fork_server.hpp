#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/os/posix_file.hpp"
#include "base/os/subprocess.hpp"
#include "core/result.hpp"

namespace nexa::worker {

/// The first word of a fork server's command line.
inline constexpr std::string_view fork_server_mode = "--fork-server";

/// Starts the many short processes that nexad needs by forking one that is loaded already. To load
/// the program anew for each replica and each examination would cost more than all else that they
/// do by themselves; nexad itself cannot fork, since it has threads.
///
/// The server is a process of nexad and ends with it. What it forks are children of nexad, not of
/// the server, as if nexad had started them (CLONE_PARENT). One that is gone is started anew.
class ForkServer {
 public:
  /// `program` becomes the server when it is called with `fork_server_mode`.
  explicit ForkServer(std::string program) : program_(std::move(program)) {}
  ForkServer(const ForkServer&) = delete;
  ForkServer& operator=(const ForkServer&) = delete;
  ~ForkServer();

  /// Starts `run_child` in a session of its own, with nothing as its input and `output` (appended
  /// to) as what it prints. It goes on when this process ends. For a child that runs a job,
  /// `sandbox_cache` is the directory for `isolation::prepare_job_sandboxes`. Errors: `io`.
  core::Result<base::Subprocess> start(std::string_view mode, const std::string& folder,
                                       const std::string& output,
                                       const std::string& sandbox_cache = {});

  /// Starts the server without waiting for it. `start` does this when necessary. Errors: `io`.
  core::Result<void> open();

 private:
  void close();

  std::string program_;
  base::FileDescriptor socket_;
  std::optional<base::Subprocess> server_;
};

/// Returns the exit status of a forked process; nothing for an unknown mode.
using ChildMain = std::optional<int> (*)(std::string_view mode, const std::string& folder);

/// What the server does until nexad ends; and in what it forks, `run_child`. The exit status.
/// `arguments` are those of `main`, and are overwritten in children, so that a list of processes
/// tells which replica each of them is for.
int serve_forks(int count, char** arguments, ChildMain run_child);

}  // namespace nexa::worker
