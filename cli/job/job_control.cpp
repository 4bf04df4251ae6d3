#include "cli/job/job_control.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/job/array_report.hpp"
#include "cli/job/job_selection.hpp"
#include "cli/job/job_wait.hpp"
#include "formats/job/task_selector.hpp"

namespace nexa::cli {
namespace {

struct SelectionArguments {
  DaemonChoice daemon;
  std::vector<std::string> jobs;
};

/// Adds the cancelled jobs to `cancelled`, and returns the line that reports them.
core::Result<std::string> cancel_selection(protocol::Client& client, const std::string& argument,
                                           Answered& cancelled) {
  if (is_task_selector(argument)) {
    const auto answer = client.call("array.cancel", Answered{{"tasks", argument}});
    if (!answer) return answer.error();
    const Answered jobs = rows_in(answer->result, "jobs");
    cancelled.insert(cancelled.end(), jobs.begin(), jobs.end());
    return fmt::format("{}: {} cancelled\n", argument, base::counted(jobs.size(), "task"));
  }
  const auto job = selected_job(client, argument);
  const auto answer = job ? client.call("job.cancel", Answered{{"job", *job}}) : job.error();
  if (!answer) return answer.error();
  cancelled.push_back(Answered{{"job", *job}, {"state", member(answer->result, "state")}});
  return fmt::format("job {}: {}\n", *job, cell(answer->result, "state"));
}

/// Goes on after an error, and then exits with the first.
int cancel_jobs(const SelectionArguments& given, const GlobalOptions& options) {
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  const bool speaks = !options.json && !options.quiet;
  Answered cancelled = Answered::array();
  std::vector<core::Error> errors;
  for (const std::string& argument : given.jobs) {
    const auto line = cancel_selection(link->client, argument, cancelled);
    if (line && speaks) base::print(*line);
    if (line) continue;
    if (line.error().code == core::ErrorCode::unreachable || StopSignals::stop_wanted()) {
      return report_call_error(line.error(), options);
    }
    errors.push_back(line.error());
  }
  if (given.jobs.size() == 1) note_first_task(link->client, given.jobs.front(), options);
  for (std::size_t i = 1; speaks && i < errors.size(); ++i) {
    base::print_note("note", shown(errors[i].message));
  }
  if (!errors.empty()) return report_call_error(errors.front(), options);
  if (options.json) {
    base::print(
        document_text(Answered{{"schema", "nexa.cancel/1"}, {"jobs", std::move(cancelled)}}));
  }
  return exit_done;
}

int wait_for_selection(const SelectionArguments& given, const GlobalOptions& options) {
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  const auto jobs = selected_jobs(link->client, given.jobs);
  if (!jobs) return report_call_error(jobs.error(), options);
  if (given.jobs.size() == 1) note_first_task(link->client, given.jobs.front(), options);
  std::function<core::Result<protocol::Client>()> reconnect;
  if (!link->own) reconnect = [&given] { return connect_client(given.daemon.socket); };
  const auto waited = jobs->empty() ? Answered{{"jobs", Answered::array()}}
                                    : wait_for_jobs(link->client, *jobs, options, reconnect);
  if (!waited) return report_call_error(waited.error(), options);
  if (options.json) {
    base::print(document_text(document_of("nexa.wait/1", *waited)));
  } else if (!options.quiet && !jobs->empty()) {
    const bool is_array = given.jobs.size() == 1 && may_select_several(given.jobs.front());
    const auto text = ended_jobs_text(
        link->client, *waited,
        is_array ? formats::job::parse_task_selector(given.jobs.front())->array : 0);
    if (!text) return report_call_error(text.error(), options);
    base::print(*text);
  }
  return jobs->empty() || all_accepted(*waited) ? exit_done : exit_failed;
}

void add_selection_command(CLI::App* command, CommandContext& context,
                           int (*action)(const SelectionArguments&, const GlobalOptions&)) {
  const auto given = std::make_shared<SelectionArguments>();
  command->add_option("job", given->jobs, "Job IDs, or tasks of arrays")
      ->required()
      ->check(job_or_tasks())
      ->type_name("JOB");
  add_daemon_options(*command, given->daemon);
  command->callback(
      [given, action, &context] { context.exit_code = action(*given, context.options); });
}

}  // namespace

void add_job_control_commands(CLI::App& root, CommandContext& context) {
  add_selection_command(add_command(root, "cancel", "Cancel waiting or running jobs",
                                    "Only the submitter or an administrator can cancel a job.\n\n"
                                    "Examples:\n"
                                    "  nexa cancel 17 18 20_all\n"
                                    "  nexa cancel '20_[1-5,9]'"),
                        context, cancel_jobs);
  add_selection_command(
      add_command(root, "wait", "Wait until jobs have a verdict",
                  "Exits with 1 unless all were accepted. Interrupting it cancels "
                  "nothing.\n\n"
                  "Examples:\n"
                  "  nexa wait 17 18\n"
                  "  nexa wait 20_all"),
      context, wait_for_selection);
}

}  // namespace nexa::cli
