#include "cli/slurm/check.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include <cstdlib>
#include "base/os/atomic_file.hpp"
#include "base/os/run_program.hpp"
#include "base/text/shell.hpp"
#include "base/text/values.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/wait_notices.hpp"
#include "cli/slurm/check_directory.hpp"
#include "cli/slurm/check_text.hpp"
#include "cli/slurm/slurm_submission.hpp"
#include "formats/results/output_guard.hpp"

namespace nexa::cli {
namespace {

/// A node reports a job within so many seconds of its end.
constexpr std::int64_t report_delay_s = 30;

struct CheckArguments {
  DaemonChoice daemon;
  std::vector<std::string> jobs;
  bool wait = false;
  bool report = false;
  std::string attestation;
  std::string repeat_on;
};

struct QueuedTask {
  std::string name;
  std::string state;
  bool has_ended = false;
  bool is_overdue = false;  ///< nexad should know it by now
  std::int64_t submitted_s = 0;
  std::int64_t restarts = 0;
};

/// Empty where Slurm does not know the job, or is not installed. Errors: `unreachable` if slurmctld
/// may answer later.
core::Result<std::vector<QueuedTask>> tasks_in_slurm(const std::string& job) {
  if (base::find_in_path("squeue", base::PathFolders::all).empty())
    return std::vector<QueuedTask>();
  const auto lines = ask_squeue(
      this_job({}), {"--array", "--states=all", "--jobs=" + job,
                     "--Format=JobArrayID:60,State:20,EndTime:20,SubmitTime:20,RestartCnt:10"});
  const auto says = [&](const char* words) {
    return lines.error().message.find(words) != std::string::npos;
  };
  if (!lines && !says("Invalid job id")) {
    const bool may_pass = says("Unable to contact") || says("timed out") || says("Zero Bytes");
    return core::make_error(
        may_pass ? core::ErrorCode::unreachable : core::ErrorCode::io,
        "cannot ask Slurm whether job " + job + " has ended: " + lines.error().message);
  }
  std::vector<QueuedTask> tasks;
  std::istringstream words(lines.value_or(std::string()));
  std::int64_t submitted_s = 0;
  std::int64_t restarts = 0;
  for (std::string name, state, end; words >> name >> state >> end >> submitted_s >> restarts;) {
    const std::vector<std::string> open{"PENDING",     "RUNNING",   "SUSPENDED",    "COMPLETING",
                                        "CONFIGURING", "REQUEUED",  "REQUEUE_HOLD", "RESIZING",
                                        "SIGNALING",   "STAGE_OUT", "STOPPED"};
    const bool has_ended = std::count(open.begin(), open.end(), state) == 0;
    // Only the first component of a heterogeneous job has a script.
    if (name.find('+') != std::string::npos && !name.ends_with("+0")) continue;
    tasks.push_back(
        {name.substr(0, name.find('+')), state, has_ended,
         has_ended && std::time(nullptr) - base::parse_integer(end).value_or(0) > report_delay_s,
         submitted_s, restarts});
  }
  return tasks;
}

Answered unreported_row(const QueuedTask& task) {
  if (!task.has_ended) {
    return {{"job", task.name},
            {"outcome", "pending"},
            {"reason", "the job is " + task.state + " in Slurm"}};
  }
  if (!task.is_overdue) {
    return {{"job", task.name},
            {"outcome", "pending"},
            {"reason", "the job has ended, and its node has not reported it yet"}};
  }
  return {{"job", task.name},
          {"outcome", "unchecked"},
          {"reason",
           "nexad has no record of it: it was not submitted with --nexa-check, never ran, belongs "
           "to another user, or its node cannot reach nexad"},
          {"obstacle", "not_observed"}};
}

/// Not if the job has been requeued since, or Slurm has given its ID to another.
bool is_about_last_run(const Answered& row, const QueuedTask& task) {
  constexpr std::int64_t clock_skew_s = 300;
  const bool is_of_earlier_job =
      task.restarts == 0 &&
      task.submitted_s > number_in(row, "ended_us").value_or(0) / 1'000'000 + clock_skew_s;
  return !is_of_earlier_job && number_in(row, "runs").value_or(1) > task.restarts;
}

/// Adds what nexad and Slurm know of one job. Slurm is asked first, so that no task is missed.
core::Result<void> add_checks(protocol::Client& client, const std::string& job, Answered& answer) {
  const auto tasks = tasks_in_slurm(job);
  if (!tasks && tasks.error().code != core::ErrorCode::unreachable) return tasks.error();
  if (!tasks) {
    answer["checks"].push_back(
        {{"job", job}, {"outcome", "pending"}, {"reason", tasks.error().message}});
    return {};
  }
  const auto listed = client.call("check.list", Answered{{"slurm_job", job.empty() ? " " : job}});
  if (!listed) return listed.error();
  Answered rows = rows_in(listed->result, "checks");
  std::map<std::string, std::size_t> known;
  for (const Answered& row : rows) known.emplace(text_in(row, "job"), known.size());
  bool is_complete = true;
  for (const QueuedTask& task : *tasks) {
    const auto found = known.find(task.name);
    const bool is_reported = found != known.end() && is_about_last_run(rows[found->second], task);
    is_complete = is_complete && task.has_ended && (is_reported || task.is_overdue);
    if (found == known.end()) {
      rows.push_back(unreported_row(task));
    } else if (!is_reported && text_in(rows[found->second], "outcome") != "wrong") {
      rows[found->second] = unreported_row(task);
    }
  }
  if (rows.empty()) rows.push_back(unreported_row({job, "", true, true}));
  // Slurm forgets a job some minutes after its end.
  const std::int64_t size = number_in(listed->result, "array_size").value_or(0);
  if (const std::int64_t missing = size - std::ssize(rows); missing > 0) {
    rows.push_back({{"job", job},
                    {"outcome", "unchecked"},
                    {"reason", fmt::format("nexad has no record of {} of its {} tasks: they have "
                                           "not run, or their nodes cannot reach nexad",
                                           missing, size)},
                    {"obstacle", "not_observed"}});
  }
  answer["checks"].insert(answer["checks"].end(), rows.begin(), rows.end());
  if (Answered sample = member(listed->result, "sample"); sample.is_object() && is_complete) {
    sample["job"] = job;
    answer["samples"].push_back(std::move(sample));
  }
  return {};
}

/// A repeat needs the chosen nodes, so it waits for as long as one of them is drained.
void explain_pending_repeats(const Answered& answer, WaitNotices& notices) {
  for (const Answered& row : rows_in(answer, "checks")) {
    for (const Answered& repeat : rows_in(row, "repeats")) {
      if (text_in(repeat, "outcome") != "pending") continue;
      notices.update(
          fmt::format("repeat of job {} on {}:", cell(row, "job"), cell(repeat, "nodes")),
          text_in(repeat, "reason"));
    }
  }
}

core::Result<Answered> checks_of(protocol::Client& client, const CheckArguments& given,
                                 const GlobalOptions& options) {
  WaitNotices notices;
  std::chrono::steady_clock::time_point last_pending = std::chrono::steady_clock::now();
  // Each look is a request to slurmctld.
  for (std::chrono::milliseconds pause{100};;
       pause = std::min<std::chrono::milliseconds>(pause + pause / 8, std::chrono::seconds(30))) {
    Answered answer{{"checks", Answered::array()}};
    for (const std::string& job : given.jobs) {
      if (auto added = add_checks(client, job, answer); !added) return added.error();
    }
    const auto any = [&](const auto& holds) {
      return std::any_of(answer["checks"].begin(), answer["checks"].end(), holds);
    };
    const auto is_pending = [](const Answered& row) {
      return text_in(row, "outcome") == "pending";
    };
    if (any([&](const Answered& row) {
          return is_pending(row) || std::ranges::any_of(rows_in(row, "repeats"), is_pending);
        })) {
      last_pending = std::chrono::steady_clock::now();
    } else if (!any([](const Answered& row) { return flag_in(row, "notice_pending"); }) ||
               std::chrono::steady_clock::now() - last_pending > std::chrono::seconds(30)) {
      return answer;
    }
    if (!given.wait) return answer;
    if (!options.quiet && !options.json) explain_pending_repeats(answer, notices);
    for (const auto end = std::chrono::steady_clock::now() + pause;
         std::chrono::steady_clock::now() < end;
         std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
      if (StopSignals::stop_wanted())
        return core::make_error(core::ErrorCode::conflict, "interrupted; the checks continue");
    }
  }
}

core::Result<void> save_attestation(protocol::Client& client, const CheckArguments& given,
                                    const GlobalOptions& options) {
  if (given.jobs.size() != 1) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "--attestation needs exactly one job");
  }
  const auto bundle = client.call("check.attestation", Answered{{"slurm_job", given.jobs.front()}});
  if (!bundle) return bundle.error();
  auto written = base::write_file(given.attestation, text_in(bundle->result, "text"));
  if (!written || options.quiet) return written;
  std::string keys;
  for (const Answered& key : member(bundle->result, "node_keys")) {
    if (key.is_string()) keys += " --key " + key.get<std::string>();
  }
  base::print_note("note", "to verify it: nexa attest verify " +
                               base::shell_word(given.attestation) + keys + " --verifier " +
                               text_in(bundle->result, "verifier_key"));
  return {};
}

/// Returns the numbers of the new checks. With --wait, it first waits for the job's own check.
core::Result<Answered> ask_for_repeats(protocol::Client& client, const CheckArguments& given,
                                       const GlobalOptions& options) {
  if (given.repeat_on.empty()) return Answered::array();
  if (given.jobs.size() != 1)
    return core::make_error(core::ErrorCode::invalid_argument, "--repeat-on needs exactly one job");
  if (const auto waited = checks_of(client, given, options); !waited) return waited.error();
  const auto asked = client.call(
      "check.repeat", Answered{{"slurm_job", given.jobs.front()}, {"nodes", given.repeat_on}});
  if (!asked) return asked.error();
  return member(asked->result, "checks");
}

/// Only the repeats with the numbers `new_repeats` count.
int exit_code_of_checks(const Answered& rows, const Answered& new_repeats, bool has_waited) {
  const auto is_good = [&](const Answered& repeat) {
    return std::ranges::count(new_repeats, member(repeat, "check")) == 0 || !has_waited ||
           text_in(repeat, "outcome") == "same";
  };
  int code = exit_done;
  for (const Answered& row : rows) {
    const std::string outcome = text_in(row, "outcome");
    if ((outcome != "confirmed" && outcome != "partly") ||
        !std::ranges::all_of(rows_in(row, "repeats"), is_good))
      return exit_failed;
    if (outcome == "partly") code = exit_partly;
  }
  return code;
}

int show_directory(const CheckArguments& given, const GlobalOptions& options) {
  if (given.jobs.size() != 1 || given.wait || !given.attestation.empty() ||
      !given.repeat_on.empty()) {
    return report_error(
        core::make_error(core::ErrorCode::invalid_argument,
                         "a directory cannot be combined with jobs, or with the options for jobs"),
        options);
  }
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  const auto answer = checked_files_in(link->client, given.jobs.front());
  if (!answer) return report_call_error(answer.error(), options);
  const int code = print_answer(
      {.call = "check.files",
       .schema = "nexa.checked_files/1",
       .needs = {"files"},
       .text = [&](const Answered& files) { return checked_files_text(files, options); }},
      *answer, options);
  if (code != exit_done) return code;
  const Answered files = rows_in(*answer, "files");
  const int of_files =
      files.empty() ? exit_failed : exit_code_of_checks(files, Answered::array(), false);
  return of_files == exit_done && number_in(*answer, "other_files") != 0 ? exit_partly : of_files;
}

int show_checks(const CheckArguments& given, const GlobalOptions& options) {
  for (const std::string& job : given.jobs) {
    if (job.find_first_not_of("0123456789_") == std::string::npos) continue;
    if (std::error_code ignored; std::filesystem::is_directory(job, ignored))
      return show_directory(given, options);
    const bool is_file = job.ends_with(".yaml") || job.ends_with(".yml") || job.ends_with(".json");
    return report_error(
        core::make_error(core::ErrorCode::invalid_argument,
                         '\'' + shown(job) + "' is not a Slurm job ID or a directory",
                         is_file ? "did you mean 'nexa submit --dry-run'?"
                                 : "specify one such as 1234 or 1234_7"),
        options);
  }
  const auto safe =
      formats::check_replaceable({{given.attestation, formats::OutputKind::attestations}});
  if (!safe) return report_error(safe.error(), options);
  if (given.report) {
    return ask_daemon(
        given.daemon,
        {.call = "check.report",
         .schema = "nexa.check_report/1",
         .needs = {"nodes"},
         .text = [&](const Answered& answer) { return check_report_text(answer, options); }},
        options);
  }
  const Question question{.call = "check.list",
                          .schema = "nexa.checks/1",
                          .needs = {"checks"},
                          .text = [&](const Answered& answer) {
                            return checks_text(answer, !given.jobs.empty(), options);
                          }};
  if (given.jobs.empty()) return ask_daemon(given.daemon, question, options);
  ::setenv("SLURM_TIME_FORMAT", "%s", 1);  // NOLINT(concurrency-mt-unsafe): there is one thread
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  const auto repeats = ask_for_repeats(link->client, given, options);
  if (!repeats) return report_call_error(repeats.error(), options);
  const auto answer = checks_of(link->client, given, options);
  if (!answer) return report_call_error(answer.error(), options);
  if (auto saved = given.attestation.empty() ? core::Result<void>()
                                             : save_attestation(link->client, given, options);
      !saved)
    return report_call_error(saved.error(), options);
  const int code = print_answer(question, *answer, options);
  return code != exit_done ? code
                           : exit_code_of_checks(member(*answer, "checks"), *repeats, given.wait);
}

}  // namespace

void add_check_command(CLI::App& root, CommandContext& context) {
  CLI::App* command = add_command(
      root, "check", "Show whether a Slurm job's result was confirmed",
      "For jobs of 'sbatch --nexa-check', and those that the site has sampled. The outcome is\n"
      "confirmed, partly, wrong, differs, derived, varies, unchecked or pending. The exit code is\n"
      "0 if every job and task is confirmed, 6 if some are only partly confirmed, and otherwise "
      "1.\n"
      "For a directory, it lists the files that checked jobs have written there. With other files\n"
      "beside them, the code is 6 at best. Without an argument, it lists your latest checks.\n\n"
      "Examples:\n"
      "  nexa check 1234 --wait\n"
      "  nexa check results/");
  const auto given = std::make_shared<CheckArguments>();
  CLI::Option* jobs =
      command
          ->add_option("job", given->jobs, "Slurm's IDs of jobs, arrays or tasks, or a directory")
          ->type_name("SLURM_JOB");
  command->add_flag("--wait", given->wait, "Wait until none is pending")->needs(jobs);
  command->add_option("--attestation", given->attestation, "Write the signed statements to a file")
      ->type_name("FILE")
      ->needs(jobs);
  command
      ->add_option("--repeat-on", given->repeat_on,
                   "Run the job again on each of these nodes, and compare")
      ->type_name("NODES")
      ->needs(jobs);
  command->add_flag("--report", given->report, "Show totals by node and by program")
      ->excludes(jobs);
  add_daemon_options(*command, given->daemon);
  command->callback(
      [given, &context] { context.exit_code = show_checks(*given, context.options); });
}

}  // namespace nexa::cli
