#include "cli/slurm/slurm_job.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <functional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "base/os/posix_file.hpp"
#include "base/text/values.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/slurm/slurm_request.hpp"
#include "cli/slurm/slurm_rerun.hpp"
#include "cli/slurm/slurm_result.hpp"
#include "cli/slurm/slurm_submission.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/warning_signal.hpp"

namespace nexa::cli {
namespace {

using core::Result;

/// Runs a shell script in which `$0` is the job, and `update SETTING` changes it. Slurm refuses
/// that for a moment while it enters the job into the accounting database.
Result<std::string> change_job(const SlurmJob& job, const std::string& script,
                               std::vector<std::string> arguments) {
  constexpr const char* update = R"(update() {
    for try in $(seq 60); do
      error=$(scontrol update jobid="$0" "$1" 2>&1) && return
      case $error in *"DB index"*) sleep 0.5 ;; *) break ;; esac
    done
    echo "$error" >&2
    return 1
  }
  )";
  arguments.insert(arguments.begin(), {"sh", "-c", update + script, job.name()});
  return ask_slurm(std::move(arguments));
}

/// Runs twice in the life of a job of Slurm: first it asks nexad for the job, and has Slurm begin
/// its own again much later, so that this takes no cores from the replicas. When nexad has decided,
/// it has Slurm begin it at once, and this brings the result.
class SlurmJobCommand {
 public:
  SlurmJobCommand(SlurmJob job, const GlobalOptions& options)
      : job_(std::move(job)), options_(options) {}

  int run() {
    if (job_.script.empty() || job_.name().empty() || job_.wish("SUBMISSION").empty()) {
      return report_error(core::make_error(core::ErrorCode::invalid_argument,
                                           "not running in a job submitted by 'sbatch --nexa-…'",
                                           "use 'nexa submit' to submit a job directly"),
                          options_);
    }
    rejoin_shared_log();
    // The signal of --signal is meant for the script. A plugin of 0.3.0 has not ignored it yet.
    const auto warning = isolation::native::parse_warning_signal(job_.wish("SBATCH_SIGNAL"));
    if (warning) std::signal(warning->number, SIG_IGN);
    // Whoever has said --no-requeue wants no work done twice, and it is not.
    const auto allowed = change_job(job_, "update requeue=1", {});
    if (!allowed) return report_error(allowed.error(), options_);
    const auto done = go_on();
    if (done) return *done;
    if (done.error().code != core::ErrorCode::unreachable) {
      return report_call_error(done.error(), options_);
    }
    return try_later(done.error());
  }

 private:
  Result<int> go_on() {
    auto link = connect_daemon(socket_path(""));
    if (!link) return std::move(link).error();
    protocol::Client& client = link->client;
    erase_requeue_notes(job_);
    if (auto found = find_last_run(client); !found) return found.error();
    const auto known = find_verified_job(client, job_);
    if (!known && known.error().code != core::ErrorCode::not_found) return known.error();
    if (!known) {
      // The tasks of `--array=…%1` build on each other's files, but Slurm starts the next one while
      // the last waits for its replicas.
      const bool is_chain = core::value_in_request(job_.wish("REQUEST"), "throttle") == "1";
      return submit_in_turn(client, is_chain,
                            [&] { return find_or_submit(client, job_, options_); });
    }
    if (!known->is_decided) return wait_for(known->number);
    const auto ending = bring_result(client, known->number, job_);
    if (!ending) return ending.error();
    if (ending->outdated.empty()) return ending->status;
    // Tasks that have missed each other's changes twice run one after another.
    return submit_in_turn(client, job_.run > 1, [&] {
      return submit_again(client, job_, known->number, ending->outdated);
    });
  }

  Result<void> find_last_run(protocol::Client& client) {
    for (SlurmJob next = job_; ++next.run <= most_runs; job_.run = next.run) {
      const auto found = find_verified_job(client, next);
      if (found) continue;
      if (found.error().code != core::ErrorCode::not_found) return found.error();
      break;
    }
    return {};
  }

  Result<int> submit_in_turn(protocol::Client& client, bool follows_previous,
                             const std::function<Result<VerifiedJob>()>& submit) {
    const auto previous = follows_previous ? earlier_task(1) : std::string();
    if (!previous) return previous.error();
    if (!previous->empty())
      return defer("for task " + *previous, "dependency=afterany:" + *previous);
    // The user's last open job may end between a refusal and the count.
    for (int tries = 1;; ++tries) {
      const auto submitted = submit();
      if (submitted) return wait_for(submitted->number);
      if (client.error_pointer() != credits_pointer) return submitted.error();
      const auto open = count_open_jobs(client);
      if (!open) return open.error();
      if (*open != 0) return wait_for_credits(*open);
      if (tries == 2) return submitted.error();
    }
  }

  /// The ID of the task of this array that is `places` open tasks before this one; empty if there
  /// is none.
  [[nodiscard]] Result<std::string> earlier_task(std::size_t places) const {
    const auto own = base::parse_integer(job_.variable("SLURM_ARRAY_TASK_ID"));
    if (!own) return std::string();
    const std::string array = job_.variable("SLURM_ARRAY_JOB_ID");
    const auto open = ask_squeue(job_, {"--array", "--job=" + array, "--format=%K"});
    if (!open) return open.error();
    std::vector<std::int64_t> earlier;
    std::istringstream tasks(*open);
    for (std::int64_t task = 0; tasks >> task;) {
      if (task < *own) earlier.push_back(task);
    }
    if (earlier.size() < places) return std::string();
    std::sort(earlier.rbegin(), earlier.rend());
    return array + '_' + std::to_string(earlier[places - 1]);
  }

  /// The credits suffice for `open` jobs at a time, so a task takes the place of the one that is so
  /// many before it. Any other job tries again after a pause that doubles.
  Result<int> wait_for_credits(std::size_t open) {
    constexpr const char* reason = "for credits that your other jobs have reserved";
    const auto task = earlier_task(open);
    if (!task) return task.error();
    if (!task->empty()) return defer(reason, "dependency=afterany:" + *task);
    const std::int64_t restarts =
        base::parse_integer(job_.variable("SLURM_RESTART_COUNT")).value_or(0);
    const int pause_s = 10 << std::clamp<std::int64_t>(restarts, 0, 6);
    return defer(reason, "starttime=now+" + std::to_string(pause_s));
  }

  /// Returns to the queue. `until` is a setting for `scontrol update`.
  Result<int> defer(const std::string& reason, const std::string& until) {
    fmt::print(stderr, "nexapod: {} {}\n", waiting_note, reason);
    constexpr const char* script =
        "trap '' TERM; scontrol requeue \"$0\" && "
        "{ [ -z \"$2\" ] || update stdout=\"$2\" || :; } && "
        "update \"$1\"";
    const auto deferred = change_job(job_, script, {until, stand_in_log()});
    if (!deferred) return deferred.error();
    return exit_done;
  }

  /// Slurm ends this process as soon as the job is in the queue again, but gives it some seconds. A
  /// hold would do as well, but Slurm takes that of a requeued job for an administrator's. Where
  /// all else fails, the job looks by itself after a day.
  Result<int> wait_for(std::uint32_t number) {
    fmt::print(stderr,
               "nexapod: job {0} runs the script on several nodes, and {1} for its result; "
               "'nexa explain {0}' shows its progress\n",
               number, waiting_note);
    constexpr const char* script =
        "trap '' TERM; scontrol requeue \"$0\" && "
        "{ [ -z \"$2\" ] || update stdout=\"$2\" || :; } && "
        "update starttime=now+24hours && "
        "{ update timelimit=\"$1\" || :; }";
    const auto deferred = change_job(job_, script, {minutes_to_deliver(), stand_in_log()});
    if (!deferred) return deferred.error();
    return exit_done;
  }

  [[nodiscard]] std::string stand_in_suffix() const { return ".nexapod-log-" + job_.name(); }

  /// Slurm truncates the output file for the second run, which would erase what other tasks have
  /// delivered to it. So that run gets this file instead. Empty if there is no need.
  [[nodiscard]] std::string stand_in_log() const {
    const std::string log = isolation::native::link_target("/proc/self/fd/1");
    const bool is_file = isolation::native::entry_at(log).kind == isolation::native::FileKind::file;
    return job_.shares_log() && is_file ? log + stand_in_suffix() : std::string();
  }

  void rejoin_shared_log() const {
    const std::string stand_in = isolation::native::link_target("/proc/self/fd/1");
    if (!stand_in.ends_with(stand_in_suffix())) return;
    const std::string path = stand_in.substr(0, stand_in.size() - stand_in_suffix().size());
    const base::FileDescriptor log(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666));
    if (!log.is_open()) return;
    if (isolation::native::link_target("/proc/self/fd/2") == stand_in)
      ::dup2(log.get(), STDERR_FILENO);
    ::dup2(log.get(), STDOUT_FILENO);
    ::unlink(stand_in.c_str());
  }

  /// A short limit lets backfill start the second run early. Slurm refuses to raise a limit.
  [[nodiscard]] std::string minutes_to_deliver() const {
    constexpr std::int64_t most_minutes = 60;
    const std::string request = job_.wish("REQUEST");
    const auto own = base::parse_integer(core::value_in_request(request, "time_limit"));
    return std::to_string(std::min(own.value_or(most_minutes), most_minutes));
  }

  /// Slurm starts the job again after some minutes, and nothing is lost meanwhile.
  int try_later(const core::Error& error) {
    fmt::print(stderr, "nexapod: {}; this job is requeued until nexad responds\n", error.message);
    const auto queued = ask_slurm({"scontrol", "requeue", job_.name()});
    return queued ? exit_code_of(error.code) : report_error(queued.error(), options_);
  }

  SlurmJob job_;
  const GlobalOptions& options_;
};

void add_slurm_check_command(CLI::App& root, CommandContext& context) {
  CLI::App* command = root.add_subcommand(
      "slurm-check", "Check whether nexad would accept a job from 'sbatch --nexa-…'");
  command->group("");  // Slurm's plugin calls it, and no person
  command->footer(
      "Reads the options from the environment. On exit code 3 or 4, sbatch submits nothing.\n\n"
      "Examples:\n"
      "  nexa slurm-check\n"
      "  nexa slurm-check --json");
  command->callback([&context] {
    const auto checked = check_wishes(this_job({}));
    if (!checked) context.exit_code = report_error(checked.error(), context.options);
  });
}

}  // namespace

void add_slurm_job_command(CLI::App& root, CommandContext& context) {
  add_slurm_check_command(root, context);
  CLI::App* command = root.add_subcommand(
      "slurm-job", "Run in place of the script of a job submitted by 'sbatch --nexa-…'");
  command->group("");  // Slurm's plugin calls it, and no person
  command->footer(
      "Runs twice in that job: to request replicas from nexad, and to fetch their result.\n\n"
      "Examples:\n"
      "  nexa slurm-job /var/spool/slurmd/job00012/slurm_script\n"
      "  nexa slurm-job /tmp/script.sh --steps 100");
  command->prefix_command();  // all that follows is the script's, also what looks like an option
  command->callback([command, &context] {
    context.exit_code = SlurmJobCommand(this_job(command->remaining()), context.options).run();
  });
}

}  // namespace nexa::cli
