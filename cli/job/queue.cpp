#include "cli/job/queue.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "cli/job/assurance_report.hpp"
#include "cli/job/verdict_report.hpp"
#include "cli/sim/scenario_options.hpp"

namespace nexa::cli {
namespace {

struct QueueArguments {
  DaemonChoice daemon;
  bool all = false;
  std::string user;
};

/// `1/2`: replicas that have committed to a result or failed, of those that were started.
std::string replicas_cell(const Answered& job) {
  const Answered& replicas = member(job, "replicas");
  const auto running = number_in(replicas, "running").value_or(0);
  const auto committed = number_in(replicas, "committed").value_or(0);
  const auto ended = number_in(replicas, "ended").value_or(0);
  return fmt::format("{}/{}", committed + ended, running + committed + ended);
}

std::string job_cell(const Answered& job) {
  const Answered& array = member(job, "array");
  if (array.is_null()) return cell(job, "job");
  return fmt::format("{} [{}]", cell(job, "job"), cell(array, "index"));
}

std::string queue_text(const Answered& answer, bool all, const GlobalOptions& options) {
  if (!options.quiet) fmt::print(stderr, "{}", replaced_warning(answer));
  // Scripts rely on the columns of --parsable.
  const bool shows_assurance = all && !options.parsable;
  const auto columns = [&](std::vector<std::string> row) {
    if (!shows_assurance) row.erase(row.end() - 2);
    return row;
  };
  Table table(columns({"JOB", "NAME", "USER", "STATE", "CORES", "TIER", "REPLICAS", "SUBMITTED",
                       "ASSURANCE", "REASON"}));
  for (const Answered& job : rows_in(answer, "jobs")) {
    table.add(columns({job_cell(job), cell(job, "name"), cell(job, "user"), cell(job, "state"),
                       cell(job, "cores"), cell(job, "tier"), replicas_cell(job),
                       time_cell(job, "submitted_us"), assurance_cell(job), cell(job, "reason")}));
  }
  if (shows_assurance && !options.quiet) fmt::print(stderr, "{}", uncompared_note(answer));
  return table.text(options);
}

int show_queue(const QueueArguments& given, const GlobalOptions& options) {
  const Question question{
      .call = "job.list",
      .with = Answered{{"all", given.all}, {"user", given.user}},
      .schema = "nexa.queue/1",
      .needs = {"jobs"},
      .text = [&](const Answered& answer) { return queue_text(answer, given.all, options); }};
  return ask_daemon(given.daemon, question, options);
}

void add_queue(CLI::App& root, CommandContext& context) {
  CLI::App* queue = add_command(root, "queue", "List waiting and running jobs",
                                "Examples:\n"
                                "  nexa queue\n"
                                "  nexa queue --all --user alice --json");
  const auto given = std::make_shared<QueueArguments>();
  queue->add_flag("--all", given->all, "Include finished jobs");
  queue->add_option("--user", given->user, "List only this user's jobs")->type_name("USER");
  add_daemon_options(*queue, given->daemon);
  queue->callback([given, &context] { context.exit_code = show_queue(*given, context.options); });
}

struct JobsArguments {
  DaemonChoice daemon;
  std::vector<std::uint32_t> jobs;
};

int explain_job(const JobsArguments& given, const GlobalOptions& options) {
  const Answered with{{"job", given.jobs.front()}};
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  auto explained = link->client.call("job.explain", with);
  if (!explained) return report_call_error(explained.error(), options);
  if (text_in(explained->result, "state") == "failed") {
    auto decided = link->client.call("job.verdict", with);
    if (!decided) return report_call_error(decided.error(), options);
    const std::string failures = verdict_failures(decided->result);
    // The reason of such a job repeats what its replicas say.
    if (!failures.empty()) decided->result.erase("reason");
    explained->result["text"] = verdict_line(decided->result) + failures;
  }
  const Question question{.call = "job.explain",
                          .schema = "nexa.explain/1",
                          .needs = {"text"},
                          .text = [](const Answered& answer) {
                            // Its lines are nexad's; names in them are other people's.
                            std::string text;
                            const std::string lines = text_in(answer, "text");
                            for (std::size_t at = 0; at < lines.size();) {
                              const std::size_t end = lines.find('\n', at);
                              text += shown(lines.substr(at, end - at)) + '\n';
                              at = end == std::string::npos ? lines.size() : end + 1;
                            }
                            return text;
                          }};
  return print_answer(question, explained->result, options);
}

void add_explain(CLI::App& root, CommandContext& context) {
  CLI::App* explain = add_command(root, "explain", "Explain why a job is waiting, or how it ended",
                                  "Examples:\n"
                                  "  nexa explain 17\n"
                                  "  nexa explain 17 --json");
  const auto given = std::make_shared<JobsArguments>();
  explain->add_option("job", given->jobs, "Job ID")
      ->required()
      ->expected(1)
      ->check(whole_number(0, UINT32_MAX))
      ->type_name("JOB");
  add_daemon_options(*explain, given->daemon);
  explain->callback(
      [given, &context] { context.exit_code = explain_job(*given, context.options); });
}

/// One after another, up to the first that cannot be cancelled.
int cancel_jobs(const JobsArguments& given, const GlobalOptions& options) {
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  Answered cancelled = Answered::array();
  for (const std::uint32_t job : given.jobs) {
    const auto answer = link->client.call("job.cancel", Answered{{"job", job}});
    if (!answer) return report_call_error(answer.error(), options);
    cancelled.push_back(Answered{{"job", job}, {"state", member(answer->result, "state")}});
    if (!options.json && !options.quiet) {
      base::print(fmt::format("job {}: {}\n", job, cell(answer->result, "state")));
    }
  }
  if (options.json) {
    base::print(
        document_text(Answered{{"schema", "nexa.cancel/1"}, {"jobs", std::move(cancelled)}}));
  }
  return exit_done;
}

void add_cancel(CLI::App& root, CommandContext& context) {
  CLI::App* cancel = add_command(root, "cancel", "Cancel waiting or running jobs",
                                 "Only the submitter or an administrator can cancel a job.\n\n"
                                 "Examples:\n"
                                 "  nexa cancel 17\n"
                                 "  nexa cancel 17 18 19");
  const auto given = std::make_shared<JobsArguments>();
  cancel->add_option("job", given->jobs, "Job IDs")
      ->required()
      ->check(whole_number(0, UINT32_MAX))
      ->type_name("JOB…");
  add_daemon_options(*cancel, given->daemon);
  cancel->callback([given, &context] { context.exit_code = cancel_jobs(*given, context.options); });
}

}  // namespace

void add_queue_commands(CLI::App& root, CommandContext& context) {
  add_queue(root, context);
  add_explain(root, context);
  add_cancel(root, context);
}

}  // namespace nexa::cli
