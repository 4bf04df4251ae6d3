#include "cli/slurm/slurm_step.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/os/run_program.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/slurm/slurm_result.hpp"
#include "cli/slurm/slurm_submission.hpp"

namespace nexa::cli {
namespace {

using core::Result;

/// Finds the program as srun would. One below /usr is that of each node, where it finds what
/// belongs to it; any other is sent like a script, unless the replicas are native.
Result<void> locate_program(SlurmJob& job) {
  namespace fs = std::filesystem;
  const bool has_folder = job.script.find('/') != std::string::npos;
  const std::string in_path =
      has_folder ? "" : base::find_in_path(job.script, base::PathFolders::all);
  std::error_code failure;
  const fs::path file = fs::absolute(in_path.empty() ? job.script : in_path, failure);
  if (!base::is_program(file)) {
    return core::make_error(core::ErrorCode::not_found,
                            "cannot find the program '" + job.script + "'",
                            "specify an executable file or a program in $PATH");
  }
  // Its own name stays, also if it is a link: some programs do what that says.
  const std::string place = fs::canonical(file.parent_path(), failure) / file.filename();
  if (place.starts_with("/usr/")) {
    job.script.clear();
    job.arguments.insert(job.arguments.begin(), place);
  } else {
    job.script = fs::canonical(file, failure);
    job.program = place;
  }
  return {};
}

Result<SlurmJob> this_step(const std::vector<std::string>& words) {
  SlurmJob job = this_job(words);
  const std::string step = job.variable("SLURM_STEP_ID");
  if (job.script.empty() || step.empty() || job.wish("SUBMISSION").empty()) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "not running in a step started by 'srun --nexa-…'",
                            "use 'nexa run' to run a job directly");
  }
  if (::isatty(STDIN_FILENO) == 1) {
    return core::make_error(core::ErrorCode::unsupported, "replicas have no terminal",
                            "omit '--pty'");
  }
  job.step = static_cast<std::uint32_t>(std::strtoul(step.c_str(), nullptr, 10));
  if (auto found = locate_program(job); !found) return found.error();
  return job;
}

/// A program that has read nothing may well have succeeded, with another result than was meant.
void warn_of_unread_input() {
  int bytes = 0;
  if (::ioctl(STDIN_FILENO, FIONREAD, &bytes) != 0 || bytes == 0) return;
  fmt::print(
      stderr,
      "nexapod: warning: replicas get no standard input; upload files with '--nexa-input'\n");
}

/// A step cannot go back into Slurm's queue as a script does, so it waits for the verdict where it
/// is. It keeps no connection meanwhile: a user may have few of those, and any number of steps.
class SlurmStepCommand {
 public:
  SlurmStepCommand(SlurmJob job, const GlobalOptions& options)
      : job_(std::move(job)), options_(options) {}

  int run() {
    constexpr int longest_pause_ms = 10'000;
    StopSignals::install_for_repeats();  // scancel sends a step its signal twice
    for (int pause_ms = 100; !StopSignals::stop_wanted();
         pause_ms = std::min(pause_ms + pause_ms / 8, longest_pause_ms)) {
      const auto status = ask_once();
      if (status && *status) {
        warn_of_unread_input();
        return **status;
      }
      if (!status && !bears_with(status.error())) {
        cancel();
        return report_call_error(status.error(), options_);
      }
      ::poll(nullptr, 0, pause_ms);  // a sleep that signals end
    }
    cancel();
    return interrupted_exit_code();
  }

 private:
  /// The program's exit status, once its result has been brought.
  Result<std::optional<int>> ask_once() {
    auto link = connect_daemon(socket_path(""));
    if (!link) return std::move(link).error();
    has_reached_nexad_ = true;
    const auto verified = find_or_submit(link->client, job_, options_);
    if (!verified) return verified.error();
    failures_in_a_row_ = 0;
    if (!std::exchange(has_named_job_, true)) {
      fmt::print(stderr, "nexapod: waiting for job {0}; 'nexa explain {0}' shows its progress\n",
                 verified->number);
    }
    if (!verified->is_decided) return std::optional<int>();
    const auto ending = bring_result(link->client, verified->number, job_);
    if (!ending) return ending.error();
    return std::optional(ending->status);
  }

  /// Replicas go on while nexad starts again. Where it never answered, nothing is lost by failing.
  bool bears_with(const core::Error& error) {
    constexpr int silent_tries = 12;  // some two seconds, at first
    if (error.code != core::ErrorCode::unreachable) return false;
    if (++failures_in_a_row_ != silent_tries) return true;
    if (has_reached_nexad_) fmt::print(stderr, "nexapod: {}; waiting for nexad\n", error.message);
    return has_reached_nexad_;
  }

  /// If this fails, nexad does it when Slurm's job ends.
  void cancel() const {
    auto client = protocol::Client::connect(socket_path(""));
    if (!client) return;
    const auto verified = find_verified_job(*client, job_);
    if (!verified || verified->is_decided) return;
    if (client->call("job.cancel", Answered{{"job", verified->number}})) {
      fmt::print(stderr, "nexapod: job {} was cancelled\n", verified->number);
    }
  }

  SlurmJob job_;
  const GlobalOptions& options_;
  bool has_reached_nexad_ = false;
  bool has_named_job_ = false;
  int failures_in_a_row_ = 0;
};

}  // namespace

void add_slurm_step_command(CLI::App& root, CommandContext& context) {
  CLI::App* command =
      root.add_subcommand("slurm-step", "Run in place of the program of 'srun --nexa-…'");
  command->group("");  // Slurm's plugin calls it, and no person
  command->footer(
      "Runs in that step: requests replicas from nexad, waits, and fetches their result.\n\n"
      "Examples:\n"
      "  nexa slurm-step sort words\n"
      "  nexa slurm-step ./solve --steps 100");
  command->prefix_command();  // all that follows is the program's, also what looks like an option
  command->callback([command, &context] {
    auto step = this_step(command->remaining());
    context.exit_code = step ? SlurmStepCommand(std::move(*step), context.options).run()
                             : report_error(step.error(), context.options);
  });
}

}  // namespace nexa::cli
