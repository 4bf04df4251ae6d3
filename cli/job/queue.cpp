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
#include "cli/job/array_report.hpp"
#include "cli/job/assurance_report.hpp"
#include "cli/job/job_control.hpp"
#include "cli/job/job_selection.hpp"
#include "cli/job/verdict_report.hpp"

namespace nexa::cli {
namespace {

struct QueueArguments {
  DaemonChoice daemon;
  bool all = false;
  bool tasks = false;
  std::string user;
  std::string array;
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
  const Answered arrays = rows_in(answer, "arrays");
  auto array = arrays.begin();
  const auto add_arrays_before = [&](std::int64_t id) {
    for (; array != arrays.end() && number_in(*array, "array") < id; ++array) {
      table.add(columns({cell(*array, "array") + "_all", cell(*array, "name"), cell(*array, "user"),
                         "array", "-", "-", "-", time_cell(*array, "submitted_us"), "-",
                         counts_text(*array)}));
    }
  };
  for (const Answered& job : rows_in(answer, "jobs")) {
    add_arrays_before(number_in(job, "job").value_or(0));
    const bool has_values = job.contains("values") && !options.parsable;
    const std::string name =
        cell(job, "name") + (has_values ? " (" + cell(job, "values") + ')' : "");
    table.add(columns({job_cell(job), name, cell(job, "user"), cell(job, "state"),
                       cell(job, "cores"), cell(job, "tier"), replicas_cell(job),
                       time_cell(job, "submitted_us"), assurance_cell(job), cell(job, "reason")}));
  }
  add_arrays_before(INT64_MAX);
  if (shows_assurance && !options.quiet) fmt::print(stderr, "{}", uncompared_note(answer));
  return table.text(options);
}

/// In pages, since the rows of a large array do not fit into one response.
core::Result<Answered> list_jobs(protocol::Client& client, const QueueArguments& given,
                                 const GlobalOptions& options) {
  constexpr int rows_per_page = 1000;
  Answered with{{"all", given.all}, {"user", given.user}, {"limit", rows_per_page}};
  if (!given.array.empty()) {
    // A nexad up to 0.2.0 would ignore the selector.
    if (auto known = show_array(client, given.array); !known) return known.error();
    with["tasks"] = given.array;
  } else if (!given.tasks && !options.json && !options.parsable) {
    with["group_arrays"] = true;
  }
  auto list = client.call("job.list", with);
  if (!list && with.erase("group_arrays") != 0 &&
      list.error().code == core::ErrorCode::invalid_argument &&
      !server_url(given.daemon.socket).empty()) {
    list = client.call("job.list", with);  // its HTTP API refuses the parameter
  }
  if (!list) return list.error();
  if (list->result.contains("arrays")) with["group_arrays"] = true;
  Answered& all = list->result;
  for (std::string cursor = text_in(all, "next_cursor"); !cursor.empty();) {
    with["cursor"] = cursor;
    const auto page = client.call("job.list", with);
    if (!page) return page.error();
    for (Answered& job : rows_in(page->result, "jobs")) all["jobs"].push_back(std::move(job));
    cursor = text_in(page->result, "next_cursor");
  }
  all.erase("next_cursor");
  return std::move(all);
}

int show_queue(const QueueArguments& given, const GlobalOptions& options) {
  auto link = connect_daemon(given.daemon, options);
  const auto list = link ? list_jobs(link->client, given, options) : link.error();
  if (!list) return report_call_error(list.error(), options);
  const bool all = given.all || !given.array.empty();
  return print_answer(
      {.call = "job.list",
       .schema = "nexa.queue/1",
       .needs = {"jobs"},
       .text = [&](const Answered& answer) { return queue_text(answer, all, options); }},
      *list, options);
}

void add_queue(CLI::App& root, CommandContext& context) {
  CLI::App* queue =
      add_command(root, "queue", "List waiting and running jobs",
                  "An array is one row, except with --tasks, --parsable or --json.\n\n"
                  "Examples:\n"
                  "  nexa queue 17_failed\n"
                  "  nexa queue --all --user alice --json");
  const auto given = std::make_shared<QueueArguments>();
  queue->add_option("array", given->array, "List these tasks of an array, also finished ones")
      ->check(job_or_tasks())
      ->type_name("TASKS");
  queue->add_flag("--tasks", given->tasks, "List each task of an array");
  queue->add_flag("--all", given->all, "Include finished jobs");
  queue->add_option("--user", given->user, "List only this user's jobs")->type_name("USER");
  add_daemon_options(*queue, given->daemon);
  queue->callback([given, &context] { context.exit_code = show_queue(*given, context.options); });
}

struct ExplainArguments {
  DaemonChoice daemon;
  std::string job;
};

int explain_job(const ExplainArguments& given, const GlobalOptions& options) {
  auto link = connect_daemon(given.daemon, options);
  const auto job = link ? selected_job(link->client, given.job) : link.error();
  if (!job) return report_call_error(job.error(), options);
  const Answered with{{"job", *job}};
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
  const auto given = std::make_shared<ExplainArguments>();
  explain->add_option("job", given->job, "Job ID, or a task such as 17_3")
      ->required()
      ->check(job_or_tasks())
      ->type_name("JOB");
  add_daemon_options(*explain, given->daemon);
  explain->callback(
      [given, &context] { context.exit_code = explain_job(*given, context.options); });
}

}  // namespace

void add_queue_commands(CLI::App& root, CommandContext& context) {
  add_queue(root, context);
  add_explain(root, context);
  add_job_control_commands(root, context);
}

}  // namespace nexa::cli
