#include "cli/job/run.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/private_daemon.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/job/array_report.hpp"
#include "cli/job/assurance_report.hpp"
#include "cli/job/class_report.hpp"
#include "cli/job/diagnosis_report.hpp"
#include "cli/job/job_outputs.hpp"
#include "cli/job/job_selection.hpp"
#include "cli/job/job_submission.hpp"
#include "cli/job/job_wait.hpp"
#include "cli/job/run_directories.hpp"
#include "cli/job/stderr_notes.hpp"
#include "cli/job/submit.hpp"
#include "cli/job/task_listing.hpp"
#include "cli/job/verdict_report.hpp"
#include "cli/job/workflow_run.hpp"
#include "formats/config/unused_settings.hpp"
#include "formats/results/output_guard.hpp"

namespace nexa::cli {
namespace {

struct RunArguments {
  std::string file;
  std::string socket;
  std::string output;
  std::string archive;
  bool with_environment = false;
  bool compare = false;
  std::uint32_t rerun = 0;
  bool is_dry_run = false;
  std::vector<std::string> forced;
  PrivateDaemonOptions own;
};

/// One call of `nexa run`.
class RunCommand {
 public:
  RunCommand(const RunArguments& given, const GlobalOptions& options)
      : given_(given), options_(options), submission_(given.file, options, given.rerun) {}

  int run() {
    if (!submission_.load()) return report_errors(submission_.diagnostics(), options_);
    if (submission_.workflow()) return run_steps(*submission_.workflow());
    if (!given_.forced.empty()) return report_error(force_without_workflow(), options_);
    const bool several = submission_.job().array.has_value();
    if (several && !given_.archive.empty()) {
      return report_error(
          core::make_error(core::ErrorCode::unsupported, "--archive does not support job arrays",
                           "fetch each archive with 'nexa job result JOB --archive FILE'"),
          options_);
    }
    if (given_.rerun != 0 && given_.output.empty()) {
      return report_error(
          core::make_error(core::ErrorCode::invalid_argument, "--rerun needs --output",
                           "the whole array is fetched into that new directory"),
          options_);
    }
    // Found out before hours of work, rather than after.
    if (auto safe = formats::check_archive_replaceable(given_.archive); !safe)
      return report_error(safe.error(), options_);
    if (!given_.output.empty()) {
      if (auto is_free = check_is_free(given_.output); !is_free) {
        return report_error(is_free.error(), options_);
      }
    }
    StopSignals::install();
    auto link = reach_daemon(submission_.job());
    if (!link) return report_call_error(link.error(), options_);
    if (given_.compare) submission_.demand_comparison(link->hello);
    const int code =
        given_.is_dry_run ? try_job(submission_, link->client, options_) : run_with(link->client);
    if (own_) own_->leave();
    return code;
  }

 private:
  int run_steps(const formats::WorkflowFile& workflow) {
    if (given_.rerun != 0 || !given_.archive.empty()) {
      return report_error(core::make_error(core::ErrorCode::unsupported,
                                           "--rerun and --archive do not apply to a workflow"),
                          options_);
    }
    const std::string output =
        given_.output.empty() ? free_folder(workflow.name + "-results") : given_.output;
    if (auto is_free = check_is_free(output); !is_free && !given_.is_dry_run)
      return report_error(is_free.error(), options_);
    StopSignals::install();
    auto link = reach_daemon(largest_step(workflow));
    if (!link) return report_call_error(link.error(), options_);
    const auto connect = [this] { return connect_client(own_ ? own_->socket() : given_.socket); };
    const int code = run_workflow(*link, workflow,
                                  {.file = given_.file,
                                   .compare = given_.compare,
                                   .is_dry_run = given_.is_dry_run,
                                   .forced = given_.forced,
                                   .waits = true,
                                   .output = output,
                                   .connect = connect,
                                   .outlasts_nexad = !own_},
                                  options_);
    if (own_) own_->leave();
    return code;
  }

  /// The nexad that runs, and where there is none the private one.
  core::Result<DaemonLink> reach_daemon(const core::JobDescription& job) {
    const bool wants_own = !given_.own.state.empty() || !given_.own.cluster.empty();
    if (!wants_own || !given_.socket.empty()) {
      auto link = connect_daemon(given_.socket);
      if (link || link.error().code != core::ErrorCode::unreachable || !given_.socket.empty() ||
          !server_url({}).empty()) {
        return link;
      }
      std::error_code ignored;
      const std::string socket = socket_path({});
      const bool is_expected =
          std::getenv("NEXA_SOCKET") != nullptr || std::filesystem::exists(socket, ignored);
      if (is_expected && !options_.quiet) {
        base::print_note("warning", "nexad does not respond at " + socket +
                                        ", so the job runs on this machine, in a private cluster");
      }
    }
    PrivateDaemonOptions wanted = given_.own;
    wanted.job = job;
    auto own = PrivateDaemon::join(wanted);
    if (!own) return std::move(own).error();
    own_.emplace(*std::move(own));
    if (!given_.own.cluster.empty() && given_.own.state.empty() && !options_.quiet) {
      fmt::print(stderr, "note: this cluster's state is kept in {}; pass it to --state\n",
                 own_->state());
    }
    const std::string cluster =
        wanted.cluster.empty() ? kept_cluster_of(own_->state()) : wanted.cluster;
    for (const std::string& line : formats::cluster_file_warnings(cluster)) {
      if (!options_.quiet) base::print_note("warning", line);
    }
    return connect_daemon(own_->socket());
  }

  int run_with(protocol::Client& client) {
    const auto answer = submission_.submit(client);
    if (!answer) return submission_.report(answer.error());
    const std::vector<std::uint32_t> jobs = submitted_jobs(*answer);
    if (jobs.empty()) {
      return report_error(
          core::make_error(core::ErrorCode::corrupt, "invalid response from nexad: missing job ID"),
          options_);
    }
    const auto array = static_cast<std::uint32_t>(number_in(*answer, "array").value_or(0));
    // After a rerun, the outputs are those of the whole array.
    auto table =
        array == 0 ? formats::job::TaskTable{} : fetch_task_table(client, std::to_string(array));
    if (!table)
      return StopSignals::stop_wanted() ? cancel(jobs) : report_call_error(table.error(), options_);
    std::vector<std::uint32_t> all = array == 0 ? jobs : std::vector<std::uint32_t>();
    for (const formats::job::TaskRow& task : table->rows) all.push_back(task.job);
    std::function<core::Result<protocol::Client>()> reconnect;
    if (!own_) reconnect = [this] { return connect_client(given_.socket); };
    const auto waited = wait_for_jobs(client, all, options_, reconnect);
    if (!waited) {
      if (StopSignals::stop_wanted()) return cancel(jobs);
      return report_call_error(waited.error(), options_);
    }
    document_ = Answered{{"schema", "nexa.run/1"}, {"jobs", Answered::array()}};
    RunDirectories places(submission_.job().name, given_.output, array, std::move(*table), *waited);
    auto done = places.write_table_before();
    for (const Answered& job : rows_in(*waited, "jobs")) {
      if (done) done = tell(client, job, places, all.size() > 1);
    }
    if (done) done = places.write_table_after();
    if (!done) return report_call_error(done.error(), options_);
    if (options_.json) base::print(document_text(document_));
    if (!options_.json && !options_.quiet && all.size() > 1) {
      base::print(
          tasks_summary(rows_in(*waited, "jobs"), array) +
          base::labelled_line(
              "outputs", fmt::format("{} in {}", base::counted(files_, "file"), places.pattern())) +
          base::labelled_line("tasks", places.table_path()) +
          base::labelled_line("cost", base::to_text(cost_) + (is_cost_open_ ? " so far" : "")) +
          uncompared_note(*waited));
    }
    return all_accepted(*waited) ? exit_done : exit_failed;
  }

  /// The client's connection ended in the middle of a call, so this takes a new one.
  int cancel(const std::vector<std::uint32_t>& jobs) {
    auto client = connect_client(own_ ? own_->socket() : given_.socket);
    std::size_t cancelled = 0;
    if (client) {
      // From the last, so that no waiting task takes the nodes of a cancelled one.
      for (auto job = jobs.rbegin(); job != jobs.rend(); ++job) {
        if (client->call("job.cancel", Answered{{"job", *job}})) ++cancelled;
      }
    }
    const core::Error error = core::make_error(
        core::ErrorCode::conflict, fmt::format("interrupted; {} of {} cancelled", cancelled,
                                               base::counted(jobs.size(), "job")));
    report_error(error, options_);
    return interrupted_exit_code();
  }

  /// What became of a job: its verdict, and its outputs.
  core::Result<void> tell(protocol::Client& client, const Answered& ended,
                          const RunDirectories& places, bool several) {
    const auto job = static_cast<std::uint32_t>(number_in(ended, "job").value_or(0));
    auto answer = client.call("job.verdict", Answered{{"job", job}});
    if (!answer) return answer.error();
    const Answered& verdict = answer->result;
    Answered row{{"job", job}, {"outcome", text_in(ended, "outcome")}};
    std::string text = verdict_line(verdict);
    if (!several) {
      text += verdict_replicas(verdict, options_) + verdict_comparisons(verdict, false);
    }
    text += differences_text(verdict);
    std::string warnings = warnings_text(verdict);
    if (!options_.quiet) warnings += stderr_notes_.note_on(verdict);
    if (text_in(ended, "outcome") == "accepted") {
      auto written = write_outputs(client, job, places.of_job(job));
      if (!written) return written.error();
      warnings += listing_warning(written->listing);
      row["output"] = written->folder;
      row["files"] = written->names;
      files_ += written->names.size();
      text +=
          written->names.empty()
              ? base::labelled_line("outputs", "none")
              : base::labelled_line(
                    "outputs", fmt::format("{} in {}", base::counted(written->names.size(), "file"),
                                           written->folder));
      if (!given_.archive.empty()) {
        if (auto done = write_result_archive(client, job, given_.archive, given_.with_environment);
            !done) {
          return done.error();
        }
        row["archive"] = given_.archive;
        text += base::labelled_line("archive", given_.archive);
      }
    }
    text += failure_log_line(verdict);
    text += assurance_lines(verdict) + unverified_text(verdict) +
            host_class_text(verdict, SubmittedBy::job_file) +
            base::labelled_line("cost", cost_cell(verdict));
    row["verdict"] = document_of("nexa.job_verdict/1", verdict);
    document_["jobs"].push_back(std::move(row));
    add_cost(cost_cell(verdict));
    // The summary covers the other tasks of an array.
    const bool is_notable = text_in(ended, "outcome") == "failed" || needs_a_change(verdict);
    const bool is_shown =
        !several || options_.verbose || (is_notable && shown_tasks_++ < most_explained_tasks);
    if (!options_.json && !options_.quiet && is_shown) base::print(text);
    std::fflush(stdout);
    if (!options_.json) fmt::print(stderr, "{}", warnings);
    return {};
  }

  void add_cost(const std::string& text) {
    cost_ += base::parse_credits(text.substr(0, text.find(' '))).value_or(core::Credits{});
    is_cost_open_ = is_cost_open_ || text.ends_with(" so far");
  }

  /// The tasks of an array mostly differ alike, so only the first is explained in full.
  std::string differences_text(const Answered& verdict) {
    const Answered& diagnosis = member(verdict, "diagnosis");
    if (!needs_a_change(verdict)) return "";
    if (!explained_.insert(text_in(member(diagnosis, "suggestion"), "yaml")).second) {
      return diagnosis_line(verdict);
    }
    return diagnosis_text(verdict, SubmittedBy::job_file) + replica_outputs_text(verdict);
  }

  const RunArguments& given_;
  const GlobalOptions& options_;
  JobSubmission submission_;
  std::optional<PrivateDaemon> own_;
  Answered document_;
  std::set<std::string> explained_;  ///< the hints that were printed
  std::size_t shown_tasks_ = 0;
  StderrNotes stderr_notes_;
  std::size_t files_ = 0;
  core::Credits cost_;
  bool is_cost_open_ = false;
};

}  // namespace

void add_run_command(CLI::App& root, CommandContext& context) {
  CLI::App* run = add_command(
      root, "run", "Run a job, wait for its verdict and fetch its outputs",
      "If nexad is not running, a private instance is started. Its state, such as credits, is\n"
      "kept in ~/.local/state/nexapod/private, which 'nexa job' and related commands also read.\n"
      "Exit codes: 1 job failed, 2 invalid job file, 3 job can never run here, 4 refused.\n"
      "Interrupting the command cancels the job.\n\n"
      "Examples:\n"
      "  nexa run examples/01-monte-carlo/job.yaml\n"
      "  nexa run job.yaml --output result --archive result.tar");
  const auto given = std::make_shared<RunArguments>();
  run->add_option("file", given->file, "Job file or workflow file")
      ->required()
      ->type_name("JOB.yaml");
  run->add_option("-o,--output,--out", given->output,
                  "New directory or s3:// URL for the outputs (default: NAME-JOB)")
      ->type_name("DIR");
  run->add_option("--archive", given->archive,
                  "Also write a signed archive of the result and its evidence")
      ->type_name("FILE.tar");
  run->add_flag("--with-environment", given->with_environment,
                "Put the values of the job's variables into the archive")
      ->needs("--archive");
  run->add_flag("--compare", given->compare, "Accept the result only if an independent one agrees");
  run->add_option("--cluster", given->own.cluster, "Start a private nexad with this cluster file")
      ->type_name("FILE");
  run->add_option("--state", given->own.state,
                  "State directory of the private nexad (default: per cluster)")
      ->type_name("DIR");
  run->add_flag("--keep")->group("");  // the state is always kept
  add_rerun_option(*run, given->rerun);
  add_force_option(*run, given->forced);
  run->add_flag("--dry-run", given->is_dry_run, "Only report what would run, and its cost");
  add_socket_option(*run, given->socket);
  run->callback(
      [given, &context] { context.exit_code = RunCommand(*given, context.options).run(); });
}

}  // namespace nexa::cli
