#include "cli/commands/slurm_job.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/answer.hpp"
#include "cli/ask.hpp"
#include "cli/daemon_link.hpp"
#include "cli/errors.hpp"
#include "cli/job_inputs.hpp"
#include "cli/job_submission.hpp"
#include "cli/slurm_request.hpp"
#include "cli/slurm_result.hpp"
#include "core/error_names.hpp"
#include "io/job_file.hpp"
#include "io/run_program.hpp"

namespace nexa::cli {
namespace {

using core::Result;

Result<std::string> ask_slurm(std::vector<std::string> words) {
  constexpr core::Duration longest = core::seconds(900);  // Slurm's own patience with slurmctld
  return io::run_program({.words = std::move(words), .folder = {}, .longest = longest});
}

SlurmJob this_job(const std::vector<std::string>& words) {
  SlurmJob job;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::size_t equals = text.find('=');
    if (equals == std::string_view::npos) continue;
    job.variables.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  if (words.empty()) return job;
  job.script = words.front();
  job.arguments.assign(words.begin() + 1, words.end());
  return job;
}

/// The job file is nothing that the user has ever seen.
core::Error without_place(core::Error error) {
  error.where = {};
  return error;
}

Result<io::JobFile> decoded_file_of(const SlurmJob& job, io::Diagnostics& diagnostics) {
  const auto text = job_file_of(job);
  if (!text) return text.error();
  auto file = io::decode_job(std::make_shared<const io::Source>("sbatch", *text), diagnostics);
  if (!file) return without_place(file.error());
  return file;
}

/// Runs twice in the life of a job of Slurm: first it asks nexad for the job, and has Slurm begin
/// its own again much later, so that this takes no cores from the replicas. When nexad has decided,
/// it has Slurm begin it at once, and this brings the result.
class SlurmJobCommand {
 public:
  SlurmJobCommand(SlurmJob job, const GlobalOptions& options)
      : job_(std::move(job)), options_(options) {
    asked_by_ = {{"id", std::strtoul(job_.variable("SLURM_JOB_ID").c_str(), nullptr, 10)},
                 {"submission", job_.wish("SUBMISSION")}};
  }

  int run() {
    if (job_.script.empty() || job_.name().empty() || job_.wish("SUBMISSION").empty()) {
      return report_error(core::make_error(core::ErrorCode::invalid_argument,
                                           "this is no job that 'sbatch --nexa-…' has submitted",
                                           "'nexa submit' submits jobs from anywhere"),
                          options_);
    }
    // Whoever has said --no-requeue wants no work done twice, and it is not.
    const auto allowed = ask_slurm({"scontrol", "update", "jobid=" + job_.name(), "requeue=1"});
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
    auto link = connect_daemon("");
    if (!link) return std::move(link).error();
    const auto found = link->client.call("job.find", Answered{{"batch_job", asked_by_}});
    if (!found && found.error().code != core::ErrorCode::not_found) return found.error();
    if (!found) return submit(link->client);
    const auto number = static_cast<std::uint32_t>(number_in(found->result, "job").value_or(0));
    const std::string state = text_in(found->result, "state");
    const bool is_decided = state == "accepted" || state == "failed" || state == "cancelled";
    if (is_decided) return bring_result(link->client, number, job_);
    return wait_for(number);
  }

  Result<int> submit(daemon::Client& client) {
    const std::string format = std::string("--format=") + squeue_format;
    if (auto line = ask_slurm({"squeue", "--noheader", "--job=" + job_.name(), format})) {
      job_.take_from_squeue(*line);
    }
    io::Diagnostics diagnostics;
    const auto file = decoded_file_of(job_, diagnostics);
    if (!file) return file.error();
    auto prepared = find_inputs(*file, "", true, options_, diagnostics);
    if (!prepared) return without_place(prepared.error());
    if (auto sent = send_inputs(client, *prepared, *file, diagnostics); !sent) {
      return without_place(sent.error());
    }
    const auto answer = client.call(
        "job.submit", Answered{{"description", Answered::parse(io::to_json(prepared->description))},
                               {"batch_job", asked_by_}});
    if (!answer) return answer.error();
    const std::vector<std::uint32_t> jobs = submitted_jobs(answer->result);
    if (!jobs.empty()) return wait_for(jobs.front());
    return core::make_error(core::ErrorCode::corrupt,
                            "nexad does not say which job it has made of it");
  }

  /// Slurm ends this process as soon as the job is in the queue again, but gives it some seconds. A
  /// hold would do as well, but Slurm takes that of a requeued job for an administrator's. Where
  /// all else fails, the job looks by itself after a day.
  Result<int> wait_for(std::uint32_t number) {
    fmt::print(
        stderr,
        "nexapod: job {} runs the script on several nodes, and this one waits for its result; "
        "'nexa explain {}' says how far it is\n",
        number, number);
    const auto deferred = ask_slurm({"sh", "-c",
                                     "trap '' TERM; scontrol requeue \"$0\" && "
                                     "exec scontrol update jobid=\"$0\" starttime=now+24hours",
                                     job_.name()});
    if (!deferred) return deferred.error();
    return exit_done;
  }

  /// Slurm starts the job again after some minutes, and nothing is lost meanwhile.
  int try_later(const core::Error& error) {
    fmt::print(stderr, "nexapod: {}; this job is started again until nexad answers\n",
               error.message);
    const auto queued = ask_slurm({"scontrol", "requeue", job_.name()});
    return queued ? exit_code_of(error.code) : report_error(queued.error(), options_);
  }

  SlurmJob job_;
  const GlobalOptions& options_;
  Answered asked_by_;
};

/// Whether nexad takes the smallest job that sbatch's options can stand for: cores, memory and time
/// are not known before Slurm has started it, and its inputs may not be there yet.
Result<void> check_wishes(SlurmJob job) {
  job.make_smallest();
  io::Diagnostics diagnostics;
  auto file = decoded_file_of(job, diagnostics);
  if (!file) return file.error();
  // Without a digest nexad would ask for the file.
  for (core::JobInput& input : file->job.inputs) input.sha256 = core::Digest{};
  auto link = connect_daemon("");
  if (!link) return core::make_error(core::ErrorCode::unreachable, link.error().message);
  const auto answer = link->client.call(
      "job.submit",
      Answered{{"description", Answered::parse(io::to_json(file->job))}, {"dry_run", true}});
  if (!answer) return answer.error();
  const Answered reasons = rows_in(answer->result, "reasons");
  if (reasons.empty()) return {};
  const Answered& why = reasons.front();
  return core::make_error(
      core::error_code_of(text_in(why, "code")).value_or(core::ErrorCode::internal),
      text_in(why, "text"), text_in(why, "hint"));
}

void add_slurm_check_command(CLI::App& root, CommandContext& context) {
  CLI::App* command = root.add_subcommand(
      "slurm-check", "Says whether nexad can take what 'sbatch --nexa-…' is about to submit");
  command->group("");  // Slurm's plugin calls it, and no person
  command->footer(
      "The options are in its environment. sbatch submits nothing after the exit codes 3 and 4.\n\n"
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
      "slurm-job", "Stands for the script of a job that 'sbatch --nexa-…' has submitted");
  command->group("");  // Slurm's plugin calls it, and no person
  command->footer(
      "It runs in that job, once to ask nexad for replicas, and once to bring their result.\n\n"
      "Examples:\n"
      "  nexa slurm-job /var/spool/slurmd/job00012/slurm_script\n"
      "  nexa slurm-job /tmp/script.sh --steps 100");
  command->prefix_command();  // all that follows is the script's, also what looks like an option
  command->callback([command, &context] {
    context.exit_code = SlurmJobCommand(this_job(command->remaining()), context.options).run();
  });
}

}  // namespace nexa::cli
