#include "cli/job/job.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "cli/job/array_results.hpp"
#include "cli/job/assurance_report.hpp"
#include "cli/job/diagnosis_report.hpp"
#include "cli/job/job_log.hpp"
#include "cli/job/job_outputs.hpp"
#include "cli/job/job_purge.hpp"
#include "cli/job/job_selection.hpp"
#include "cli/job/verdict_report.hpp"
#include "cli/sim/scenario_options.hpp"
#include "formats/results/output_guard.hpp"

namespace nexa::cli {
namespace {

struct JobArguments {
  DaemonChoice daemon;
  std::string selector;
  std::uint32_t job = 0;  ///< that the selector names
  std::string output;
  std::vector<std::string> files;
  std::string archive;
  bool with_environment = false;
  std::uint32_t replica = 0;
  bool standard_error = false;
  bool follows = false;
};

std::string failure_cell(const Answered& replica) {
  const Answered& failure = member(replica, "failure");
  if (failure.is_object()) return cell(failure, "message");
  const auto status = number_in(replica, "exit_status");
  return status ? fmt::format("exit status {}", *status) : "-";
}

std::string task_lines(const Answered& job) {
  const Answered& array = member(job, "array");
  if (!array.is_object()) return "";
  std::string text = base::labelled_line("task", cell(array, "first") + '_' + cell(array, "index"));
  const Answered& variables = member(member(job, "description"), "environment");
  for (const auto& variable : variables.items()) {
    const std::string& name = variable.key();
    text += base::labelled_line("", shown(name) + '=' + cell(variables, name.c_str()));
  }
  return text;
}

std::string job_text(const Answered& job, const GlobalOptions& options) {
  Table table({"REPLICA", "NODE", "OWNER", "TIER", "PURPOSE", "STATE", "STARTED", "END"});
  for (const Answered& replica : rows_in(job, "replicas")) {
    table.add({cell(replica, "replica"), cell(replica, "node"), cell(replica, "owner"),
               cell(replica, "tier"), cell(replica, "purpose"), cell(replica, "state"),
               time_cell(replica, "started_us"), failure_cell(replica)});
  }
  if (options.parsable) return table.text(options);
  std::string text =
      base::labelled_line("job", fmt::format("{} ({}, {})", cell(job, "job"), cell(job, "name"),
                                             cell(job, "user"))) +
      base::labelled_line("state", text_in(job, "reason").empty()
                                       ? cell(job, "state")
                                       : cell(job, "state") + ": " + cell(job, "reason")) +
      assurance_lines(job) + base::labelled_line("submitted", time_cell(job, "submitted_us"));
  for (const auto& [label, name] :
       {std::pair("started", "started_us"), std::pair("ended", "ended_us")}) {
    if (number_in(job, name)) text += base::labelled_line(label, time_cell(job, name));
  }
  text += base::labelled_line("cores", cell(job, "cores")) +
          base::labelled_line("tier", cell(job, "tier")) +
          base::labelled_line("contract", cell(job, "contract")) +
          base::labelled_line("maximum cost", cell(member(job, "quote"), "worst_case"));
  text += task_lines(job);
  const std::string money = money_text(job);
  if (!money.empty()) text += base::labelled_line("credits", money);
  return text + purged_line(job) + table.text(options);
}

int ask_about_job(protocol::Client& client, const Question& question,
                  const GlobalOptions& options) {
  const auto answer = client.call(question.call, question.with);
  if (!answer) return report_call_error(answer.error(), options);
  return print_answer(question, answer->result, options);
}

int show_job(protocol::Client& client, const JobArguments& given, const GlobalOptions& options) {
  return ask_about_job(client,
                       {.call = "job.show",
                        .with = Answered{{"job", given.job}},
                        .schema = "nexa.job/1",
                        .needs = {"job", "state"},
                        .text = [&](const Answered& job) { return job_text(job, options); }},
                       options);
}

int show_verdict(protocol::Client& client, const JobArguments& given,
                 const GlobalOptions& options) {
  return ask_about_job(client,
                       {.call = "job.verdict",
                        .with = Answered{{"job", given.job}},
                        .schema = "nexa.job_verdict/1",
                        .needs = {"job", "outcome"},
                        .text = [&](const Answered& got) { return verdict_text(got, options); }},
                       options);
}

/// The files of a verified result that were not compared completely, a line each.
std::string partly_verified_text(const Answered& result) {
  std::string text;
  if (!flag_in(result, "verified")) return text;
  for (const Answered& file : rows_in(result, "files")) {
    if (text_in(file, "unverified_part").empty() || text_in(file, "kind") == "folder") continue;
    text +=
        fmt::format("not verified: {}: {}\n", cell(file, "name"), cell(file, "unverified_part"));
  }
  return text;
}

std::string files_text(const Answered& result, const GlobalOptions& options) {
  fmt::print(stderr, "{}", listing_warning(result) + warnings_text(result));
  Table table({"KIND", "BYTES", "SHA256", "NAME"});
  for (const Answered& file : rows_in(result, "files")) {
    table.add({cell(file, "kind"), cell(file, "bytes"), cell(file, "sha256"), cell(file, "name")});
  }
  return table.text(options) +
         (options.parsable ? "" : assurance_lines(result) + partly_verified_text(result));
}

void add_verification(Answered& document, const Answered& listing) {
  for (const char* key : {"replica", "verified", "damage", "assurance", "warnings"}) {
    if (listing.contains(key)) document[key] = listing[key];
  }
  for (const Answered& file : rows_in(listing, "files")) {
    if (text_in(file, "unverified_part").empty()) continue;
    document["unverified"].push_back(
        {{"path", text_in(file, "name")}, {"part", text_in(file, "unverified_part")}});
  }
}

/// Lists the files, or writes them, or the archive, or both.
int fetch_result(protocol::Client& client, const JobArguments& given,
                 const GlobalOptions& options) {
  if (given.output.empty() && given.archive.empty()) {
    return ask_about_job(client,
                         {.call = "job.result",
                          .with = result_request(given.job, given.replica),
                          .schema = "nexa.job_result/1",
                          .needs = {"files"},
                          .text = [&](const Answered& got) { return files_text(got, options); }},
                         options);
  }
  Answered document{{"schema", "nexa.job_result/1"}, {"job", given.job}};
  std::string text;
  if (!given.output.empty()) {
    const auto written = write_outputs(client, given.job, given.output, given.replica, given.files);
    if (!written) return report_call_error(written.error(), options);
    document["output"] = written->folder;
    document["files"] = written->names;
    add_verification(document, written->listing);
    if (!options.json) fmt::print(stderr, "{}", listing_warning(written->listing));
    const bool is_unverified = is_unverified_listing(written->listing);
    text += fmt::format(
                "wrote {} to {}\n",
                base::counted(written->names.size(), is_unverified ? "unverified file" : "file"),
                written->folder) +
            assurance_lines(written->listing) + partly_verified_text(written->listing);
  }
  if (!given.archive.empty()) {
    const auto written =
        write_result_archive(client, given.job, given.archive, given.with_environment);
    if (!written) return report_call_error(written.error(), options);
    document["archive"] = given.archive;
    document["signature"] = given.archive + ".minisig";
    text += fmt::format("wrote {} and {}.minisig\n", given.archive, given.archive);
    if (given.output.empty()) {
      add_verification(document, *written);
      text += assurance_lines(*written);
    }
  }
  if (!options.json) fmt::print(stderr, "{}", warnings_text(document));
  base::print(options.json ? document_text(document) : text);
  return exit_done;
}

core::Result<std::string> read_log(protocol::Client& client, JobArguments& given) {
  if (given.replica == 0) {
    const auto replica = replica_to_show(client, given.job);
    if (!replica) return replica.error();
    given.replica = *replica;
  }
  return read_job_log(client, given.job, given.replica, given.standard_error ? "stderr" : "stdout");
}

int show_log(protocol::Client& client, const JobArguments& named, const GlobalOptions& options) {
  if (named.follows && options.json) {
    return report_error(
        core::make_error(core::ErrorCode::invalid_argument, "--follow prints text, not JSON"),
        options);
  }
  if (named.follows) {
    return follow_job_log(client, named.job, named.replica,
                          named.standard_error ? "stderr" : "stdout", named.daemon.socket, options);
  }
  JobArguments given = named;
  const auto text = read_log(client, given);
  if (!text) {
    core::Error error = text.error();
    if (error.code == core::ErrorCode::conflict) error.hint = "--follow prints the log as it grows";
    return report_call_error(error, options);
  }
  if (options.json) {
    base::print(document_text(Answered{{"schema", "nexa.job_log/1"},
                                       {"job", given.job},
                                       {"replica", given.replica},
                                       {"stream", given.standard_error ? "stderr" : "stdout"},
                                       {"text", *text}}));
  } else {
    base::print(*text);
  }
  return exit_done;
}

using JobAction = int (*)(protocol::Client&, const JobArguments&, const GlobalOptions&);

int act_on_job(JobArguments given, JobAction action, const GlobalOptions& options) {
  if (auto safe = formats::check_archive_replaceable(given.archive); !safe)
    return report_error(safe.error(), options);
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  if (may_select_several(given.selector) && !given.output.empty() && given.archive.empty()) {
    return fetch_task_results(link->client, given.selector, given.output, given.files,
                              given.replica, options);
  }
  auto job = selected_job(link->client, given.selector);
  if (!job) {
    core::Error error = std::move(job).error();
    if (action == fetch_result && may_select_several(given.selector)) {
      error.hint += "; --output DIR alone fetches all their results";
    }
    return report_call_error(error, options);
  }
  given.job = *job;
  if (action == fetch_result) note_first_task(link->client, given.selector, options);
  return action(link->client, given, options);
}

/// A command about one job.
CLI::App* add_job_command(CLI::App& group, CommandContext& context, const char* name,
                          const char* doc, const char* footer,
                          const std::shared_ptr<JobArguments>& given, JobAction action) {
  CLI::App* command = add_command(group, name, doc, footer);
  command->add_option("job", given->selector, "Job ID, or a task such as 17_3")
      ->required()
      ->check(job_or_tasks())
      ->type_name("JOB");
  add_daemon_options(*command, given->daemon);
  command->callback([given, action, &context] {
    context.exit_code = act_on_job(*given, action, context.options);
  });
  return command;
}

}  // namespace

void add_job_commands(CLI::App& root, CommandContext& context) {
  CLI::App* job = root.add_subcommand("job", "List and show jobs, their verdicts and results");
  job->require_subcommand(1);
  job->fallthrough();
  job->footer(
      "Examples:\n"
      "  nexa job verdict 17\n"
      "  nexa job result 17 --output pi");
  const auto given = std::make_shared<JobArguments>();
  add_job_command(*job, context, "show", "Show a job and the state of its replicas",
                  "Examples:\n"
                  "  nexa job show 17\n"
                  "  nexa job show 17 --json",
                  given, show_job);
  add_job_command(*job, context, "verdict", "Show a job's verdict, evidence and payments",
                  "Examples:\n"
                  "  nexa job verdict 17\n"
                  "  nexa job verdict 17 --json",
                  given, show_verdict);
  CLI::App* result = add_job_command(
      *job, context, "result", "List or fetch the result of a job",
      "The archive contains everything for an offline 'nexa attest verify'.\n"
      "The stored files are verified against the digests of the verdict first.\n"
      "The tasks of an array are written to DIR/INDEX; it exits with 1 if one has no result.\n\n"
      "Examples:\n"
      "  nexa job result 17 --archive 17.tar\n"
      "  nexa job result 20_all --file fit.csv --output fits",
      given, fetch_result);
  CLI::Option* output =
      result
          ->add_option("-o,--output,--out", given->output,
                       "Write the files to a new directory, or to s3://BUCKET/PREFIX")
          ->type_name("DIR");
  result->add_option("--file", given->files, "Write only this output; may be repeated")
      ->needs(output)
      ->allow_extra_args(false)
      ->type_name("PATH");
  result
      ->add_option("--archive", given->archive,
                   "Write a signed archive of files, attestations and receipts")
      ->type_name("FILE.tar");
  result
      ->add_flag("--with-environment", given->with_environment,
                 "Put the values of the job's variables into the archive")
      ->needs("--archive");
  result->add_option("--replica", given->replica, "Use this replica's outputs, even if unverified")
      ->check(whole_number(1, UINT32_MAX))
      ->excludes("--archive")
      ->type_name("N");
  CLI::App* log = add_job_command(*job, context, "log", "Print or follow a replica's log",
                                  "Examples:\n"
                                  "  nexa job log 17 --follow\n"
                                  "  nexa job log 17 --replica 2 --stderr",
                                  given, show_log);
  log->add_option("--replica", given->replica, "Replica (default: the canonical one)")
      ->check(whole_number(0, UINT32_MAX))
      ->type_name("N");
  log->add_flag("--stderr", given->standard_error,
                "Print standard error instead of standard output");
  log->add_flag("-f,--follow", given->follows, "Print it, unverified, while the replica runs");
  add_job_purge_command(*job, context);
}

}  // namespace nexa::cli
