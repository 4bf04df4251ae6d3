#include "worker/sandbox_trial.hpp"

#include <poll.h>
#include <unistd.h>

#include <cerrno>

#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "isolation/sandbox/job_sandbox.hpp"

namespace nexa::worker {
namespace {

using core::Result;

constexpr std::size_t longest_report = 4096;
constexpr int longest_trial_ms = 30'000;

bool ends_in_time(const base::Subprocess& process) {
  pollfd polled{process.handle(), POLLIN, 0};
  int ready = 0;
  do {
    ready = ::poll(&polled, 1, longest_trial_ms);
  } while (ready < 0 && errno == EINTR);
  return ready > 0;
}

/// What the trial printed: what is wrong, and in the next line what to do.
core::Error unable(const std::string& report) {
  const std::size_t end = std::min(report.find('\n'), report.size());
  std::string hint = report.substr(std::min(end + 1, report.size()));
  while (hint.ends_with('\n')) hint.pop_back();
  const std::string why =
      end == 0 ? "the sandbox test exited without a message" : report.substr(0, end);
  return core::make_error(core::ErrorCode::unsupported, "cannot run jobs on this machine: " + why,
                          hint);
}

}  // namespace

Result<void> try_sandbox(const std::string& folder) {
  isolation::JobRun run;
  run.command = {"true"};
  run.output_file = folder + "/stdout";
  run.error_file = folder + "/stderr";
  run.used = {folder};
  run.limits.wall = core::seconds(20);
  run.limits.cpu_s = 20;
  run.limits.memory_bytes = std::uint64_t{256} << 20;
  run.limits.disk_bytes = std::uint64_t{1} << 20;
  run.limits.files = 16;
  run.limits.processes = 16;
  run.limits.log_bytes = longest_report;
  const auto ran = isolation::run_job_sandboxed(run);
  if (!ran) return ran.error();
  if (ran->outcome.end == isolation::JobEnd::exited && ran->outcome.status == 0) return {};
  return core::make_error(core::ErrorCode::unsupported,
                          "'true' failed in a sandbox: " + ran->outcome.last_words);
}

Result<void> SandboxTrial::run(ForkServer& fork_server) {
  if (has_worked_) return {};
  if (auto made = base::make_folder(folder_); !made) return made;
  const std::string report = folder_ + "/report";
  ::unlink(report.c_str());
  const auto process = fork_server.start(try_sandbox_mode, folder_, report, sandbox_cache());
  if (!process) return process.error();
  if (!ends_in_time(*process)) {
    process->kill();
    return unable("the sandbox test timed out after 30 seconds");
  }
  if (process->reap() == 0) {
    has_worked_ = true;
    return {};
  }
  const auto text = base::read_file(report, longest_report);
  return unable(text ? *text : std::string());
}

}  // namespace nexa::worker
