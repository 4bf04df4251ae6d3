#include "cli/job/submit.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/job/array_report.hpp"
#include "cli/job/job_selection.hpp"
#include "cli/job/job_submission.hpp"
#include "cli/job/job_wait.hpp"
#include "cli/job/workflow_run.hpp"

namespace nexa::cli {
namespace {

struct SubmitArguments {
  std::string file;
  std::string socket;
  bool dry_run = false;
  bool wait = false;
  bool compare = false;
  std::uint32_t rerun = 0;
  std::vector<std::string> forced;
};

std::string quote_text(const Answered& answer) {
  const Answered& quote = member(answer, "quote");
  if (!quote.is_object()) return "";
  return base::labelled_line("maximum cost", cell(quote, "worst_case")) +
         base::labelled_line("per replica", cell(quote, "per_replica"));
}

std::string dry_run_text(const Answered& answer, bool is_refused) {
  std::string text = flag_in(answer, "possible") ? "the job can run here\n"
                     : is_refused                ? "the job would be refused\n"
                                                 : "the job cannot run here\n";
  for (const Answered& reason : rows_in(answer, "reasons")) {
    text += "  " + cell(reason, "text") + '\n';
  }
  return text + quote_text(answer);
}

std::string submitted_text(const std::vector<std::uint32_t>& jobs, std::uint32_t array,
                           const GlobalOptions& options) {
  if (options.parsable) return fmt::format("{}\n", fmt::join(jobs, "\n"));
  if (options.quiet) return "";
  const std::string text =
      jobs.size() == 1 ? fmt::format("Submitted batch job {}\n", jobs.front())
                       : fmt::format("Submitted batch jobs {} to {}\n", jobs.front(), jobs.back());
  return array == 0 ? text : text + fmt::format("The whole array is {}_all\n", array);
}

int submit_workflow(DaemonLink& link, const formats::WorkflowFile& workflow,
                    const SubmitArguments& given, const GlobalOptions& options) {
  if (given.rerun != 0) {
    return report_error(
        core::make_error(core::ErrorCode::unsupported, "--rerun does not apply to a workflow"),
        options);
  }
  const auto connect = [&given] { return connect_client(given.socket); };
  return run_workflow(link, workflow,
                      {.file = given.file,
                       .compare = given.compare,
                       .is_dry_run = given.dry_run,
                       .forced = given.forced,
                       .waits = given.wait,
                       .connect = connect},
                      options);
}

int submit_job(const SubmitArguments& given, const GlobalOptions& options) {
  JobSubmission submission(given.file, options, given.rerun);
  if (!submission.load()) return report_errors(submission.diagnostics(), options);
  auto link = connect_daemon(given.socket);
  if (!link) {
    core::Error error = link.error();
    if (error.code == core::ErrorCode::unreachable) {
      error.hint += "; 'nexa run' works without a running nexad and waits for the job";
    }
    return report_call_error(error, options);
  }
  if (submission.workflow()) return submit_workflow(*link, *submission.workflow(), given, options);
  if (!given.forced.empty()) return report_error(force_without_workflow(), options);
  if (given.compare) submission.demand_comparison(link->hello);
  if (given.dry_run) return try_job(submission, link->client, options);
  auto answer = submission.submit(link->client);
  if (!answer) return submission.report(answer.error());
  const std::vector<std::uint32_t> jobs = submitted_jobs(*answer);
  if (jobs.empty()) {
    return report_error(
        core::make_error(core::ErrorCode::corrupt, "invalid response from nexad: missing job ID"),
        options);
  }
  const auto array = static_cast<std::uint32_t>(number_in(*answer, "array").value_or(0));
  if (!options.json) base::print(submitted_text(jobs, array, options));
  if (!given.wait) {
    if (options.json) base::print(document_text(document_of("nexa.submit/1", *answer)));
    return exit_done;
  }
  const auto waited =
      wait_for_jobs(link->client, jobs, options, [&given] { return connect_client(given.socket); });
  if (!waited) return report_call_error(waited.error(), options);
  if (options.json) {
    (*answer)["ended"] = rows_in(*waited, "jobs");
    base::print(document_text(document_of("nexa.submit/1", *answer)));
  } else if (!options.quiet && !(options.parsable && all_accepted(*waited))) {
    const auto text = ended_jobs_text(link->client, *waited, array);
    if (!text) return report_call_error(text.error(), options);
    fmt::print(options.parsable ? stderr : stdout, "{}", *text);
  }
  return all_accepted(*waited) ? exit_done : exit_failed;
}

}  // namespace

int try_job(JobSubmission& submission, protocol::Client& client, const GlobalOptions& options) {
  const auto answer = submission.try_out(client);
  if (!answer) return submission.report(answer.error());
  const auto refusal = submission.refusal_of(*answer);
  const bool is_refused = refusal == core::ErrorCode::refused;
  const int printed =
      print_answer({.call = "job.submit",
                    .schema = "nexa.submit_dry_run/1",
                    .needs = {"possible"},
                    .text = [&](const Answered& got) { return dry_run_text(got, is_refused); }},
                   *answer, options);
  if (printed != exit_done || !refusal) return printed;
  return exit_code_of(*refusal);
}

void add_submit_command(CLI::App& root, CommandContext& context) {
  CLI::App* submit = add_command(
      root, "submit", "Submit a job to nexad and upload its inputs",
      "Exit codes: 1 job failed (with --wait), 2 invalid job file, 3 job can never run here,\n"
      "4 refused (for example, insufficient credits), 5 nexad is unreachable.\n"
      "With --parsable, only the job ID is printed.\n\n"
      "Examples:\n"
      "  nexa submit job.yaml\n"
      "  nexa submit job.yaml --wait --json");
  const auto given = std::make_shared<SubmitArguments>();
  submit->add_option("file", given->file, "Job file or workflow file")
      ->required()
      ->type_name("JOB.yaml");
  CLI::Option* dry =
      submit->add_flag("--dry-run", given->dry_run, "Only report what would run, and its cost");
  submit->add_flag("--wait", given->wait, "Wait for the verdict")->excludes(dry);
  submit->add_flag("--compare", given->compare,
                   "Accept the result only if an independent one agrees");
  add_rerun_option(*submit, given->rerun);
  add_force_option(*submit, given->forced);
  add_socket_option(*submit, given->socket);
  submit->callback([given, &context] { context.exit_code = submit_job(*given, context.options); });
}

}  // namespace nexa::cli
