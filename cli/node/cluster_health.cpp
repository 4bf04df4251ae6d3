#include "cli/node/cluster_health.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "cli/common/ask.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/nexad_health.hpp"
#include "cli/common/table.hpp"

namespace nexa::cli {
namespace {

using protocol::HealthCondition;

struct HealthArguments {
  DaemonChoice daemon;
  bool confirms = false;
  bool no_downtime = false;
};

std::string health_text(const std::vector<HealthCondition>& conditions,
                        const GlobalOptions& options) {
  Table table({"CONDITION", "STATE", "FOUND"});
  std::string help;
  for (const HealthCondition& condition : conditions) {
    const auto state = HealthCondition::state_names.at(static_cast<std::size_t>(condition.state));
    table.add({shown(condition.name), std::string(state), shown(condition.found)});
    if (!condition.help.empty()) help += shown(condition.name + ": " + condition.help) + '\n';
  }
  return table.text(options) + (options.parsable || help.empty() ? "" : '\n' + help);
}

/// `only` names the one condition that the text shows, and that `--confirm` applies to; empty: all.
int show_health(const HealthArguments& given, const std::string& only,
                const GlobalOptions& options) {
  const std::string call = given.confirms ? only + ".confirm" : "health.list";
  Answered with = Answered::object();
  if (given.no_downtime) with["no_downtime"] = true;
  auto link = connect_daemon(given.daemon, options);
  const auto answer = link ? link->client.call(call, std::move(with)) : link.error();
  if (!answer) return report_call_error(answer.error(), options);
  auto conditions = conditions_in(answer->result);
  if (!conditions) return report_error(conditions.error(), options);
  std::erase_if(*conditions, [&](const auto& one) { return !only.empty() && one.name != only; });
  const bool has_problem = std::ranges::any_of(*conditions, [](const HealthCondition& condition) {
    return condition.state == HealthCondition::State::problem;
  });
  const Question question{
      .call = call.c_str(), .schema = "nexa.health/1", .needs = {}, .text = [&](const Answered&) {
        return health_text(*conditions, options);
      }};
  const int code = print_answer(question, answer->result, options);
  return has_problem ? exit_failed : code;
}

}  // namespace

void add_cluster_health_commands(CLI::App& cluster, CommandContext& context) {
  const auto given = std::make_shared<HealthArguments>();
  CLI::App* health = add_command(cluster, "health",
                                 "Show the state of nexad's disk, clock, certificates and billing",
                                 "The exit code is 1 if a condition has a problem.\n\n"
                                 "Examples:\n  nexa cluster health\n  nexa cluster health --json");
  add_daemon_options(*health, given->daemon);
  health->callback(
      [given, &context] { context.exit_code = show_health(*given, "", context.options); });
  CLI::App* clock = add_command(
      cluster, "clock", "Show nexad's clock, or confirm it after a jump",
      "After a large jump, retention and billing wait until the clock is right again, or until "
      "NTP\n"
      "or an administrator confirms it. A confirmed jump forward counts as downtime, so results\n"
      "may be deleted and tokens may expire at once.\n\n"
      "Examples:\n  nexa cluster clock\n  nexa cluster clock --confirm");
  CLI::Option* const confirm = clock->add_flag("--confirm", given->confirms, "The date is right");
  clock
      ->add_flag("--no-downtime", given->no_downtime,
                 "The clock was behind, so the jump ages nothing")
      ->needs(confirm);
  add_daemon_options(*clock, given->daemon);
  clock->callback(
      [given, &context] { context.exit_code = show_health(*given, "clock", context.options); });
  CLI::App* restore = add_command(
      cluster, "restore", "Show what a restore has suspended, or let it work again",
      "A restore suspends all tokens and agents, because some may have been revoked after the\n"
      "backup. Revoke those again, and then confirm the others.\n\n"
      "Examples:\n  nexa cluster restore\n  nexa cluster restore --confirm");
  restore->add_flag("--confirm", given->confirms, "The remaining tokens and agents may work again");
  add_daemon_options(*restore, given->daemon);
  restore->callback(
      [given, &context] { context.exit_code = show_health(*given, "restore", context.options); });
}

}  // namespace nexa::cli
