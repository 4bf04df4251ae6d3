#include "cli/job/dispute.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdint>
#include <memory>
#include <string>

#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "cli/sim/scenario_options.hpp"

namespace nexa::cli {
namespace {

struct DisputeArguments {
  DaemonChoice daemon;
  std::uint32_t job = 0;
};

int open_dispute(const DisputeArguments& given, const GlobalOptions& options) {
  const Question question{.call = "dispute.open",
                          .with = Answered{{"job", given.job}},
                          .schema = "nexa.dispute/1",
                          .needs = {"bond"},
                          .text = [&](const Answered& answer) {
                            return fmt::format(
                                "job {} is disputed; a bond of {} is held until {}\n", given.job,
                                cell(answer, "bond"), time_cell(answer, "deadline_us"));
                          }};
  return ask_daemon(given.daemon, question, options);
}

std::string disputes_text(const Answered& answer, const GlobalOptions& options) {
  Table table({"JOB", "BY", "STATE", "OPENED"});
  for (const Answered& each : rows_in(answer, "disputes")) {
    table.add(
        {cell(each, "job"), cell(each, "by"), cell(each, "state"), time_cell(each, "opened_us")});
  }
  return table.text(options);
}

int list_disputes(const DisputeArguments& given, const GlobalOptions& options) {
  const Question question{
      .call = "dispute.list",
      .schema = "nexa.disputes/1",
      .needs = {"disputes"},
      .text = [&](const Answered& answer) { return disputes_text(answer, options); }};
  return ask_daemon(given.daemon, question, options);
}

}  // namespace

void add_dispute_commands(CLI::App& root, CommandContext& context) {
  CLI::App* dispute = root.add_subcommand("dispute", "Dispute job results");
  dispute->require_subcommand(1);
  dispute->fallthrough();
  dispute->footer(
      "Examples:\n"
      "  nexa dispute open 17\n"
      "  nexa dispute list");
  const auto given = std::make_shared<DisputeArguments>();
  CLI::App* open = add_command(*dispute, "open", "Rerun a job on a trusted node",
                               "Requires a bond, which is refunded if the result was wrong.\n\n"
                               "Examples:\n"
                               "  nexa dispute open 17\n"
                               "  nexa dispute open 17 --json");
  open->add_option("job", given->job, "Job ID")
      ->required()
      ->check(whole_number(0, UINT32_MAX))
      ->type_name("JOB");
  add_daemon_options(*open, given->daemon);
  open->callback([given, &context] { context.exit_code = open_dispute(*given, context.options); });
  CLI::App* list = add_command(*dispute, "list", "List open disputes",
                               "Examples:\n"
                               "  nexa dispute list\n"
                               "  nexa dispute list --json");
  add_daemon_options(*list, given->daemon);
  list->callback([given, &context] { context.exit_code = list_disputes(*given, context.options); });
}

}  // namespace nexa::cli
