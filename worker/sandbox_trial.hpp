#pragma once

#include <string>
#include <string_view>

#include "core/result.hpp"
#include "worker/fork_server.hpp"

namespace nexa::worker {

/// The first word of the command line of a process that tries the sandbox.
inline constexpr std::string_view try_sandbox_mode = "--try-sandbox";

/// Runs `true` as a job of this process, which is one of its own for that. Errors: those of
/// `isolation::run_job_sandboxed`.
core::Result<void> try_sandbox(const std::string& folder);

/// Finds out whether jobs can be run on this machine at all, before any is taken.
class SandboxTrial {
 public:
  /// `folder` is for what the trial writes.
  explicit SandboxTrial(std::string folder) : folder_(std::move(folder)) {}

  /// Tries it in a process of its own and waits for that, some 10 ms; no more once it has worked.
  /// Errors: `unsupported`, with what is in the way and what to do.
  core::Result<void> run(ForkServer& fork_server);

  /// For `ForkServer::start`, so that jobs run as the trial did.
  [[nodiscard]] std::string sandbox_cache() const { return folder_ + "/cache"; }

 private:
  std::string folder_;
  bool has_worked_ = false;
};

}  // namespace nexa::worker
