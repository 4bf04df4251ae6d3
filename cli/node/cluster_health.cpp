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

/// With `only_clock`, the text leaves out the other conditions.
int show_health(const HealthArguments& given, bool only_clock, const GlobalOptions& options) {
  const char* const call = given.confirms ? "clock.confirm" : "health.list";
  Answered with = Answered::object();
  if (given.confirms) with["no_downtime"] = given.no_downtime;
  auto link = connect_daemon(given.daemon, options);
  const auto answer = link ? link->client.call(call, std::move(with)) : link.error();
  if (!answer) return report_call_error(answer.error(), options);
  auto conditions = conditions_in(answer->result);
  if (!conditions) return report_error(conditions.error(), options);
  std::erase_if(*conditions, [&](const auto& one) { return only_clock && one.name != "clock"; });
  const bool has_problem = std::ranges::any_of(*conditions, [](const HealthCondition& condition) {
    return condition.state == HealthCondition::State::problem;
  });
  const Question question{
      .call = call, .schema = "nexa.health/1", .needs = {}, .text = [&](const Answered&) {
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
      [given, &context] { context.exit_code = show_health(*given, false, context.options); });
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
      [given, &context] { context.exit_code = show_health(*given, true, context.options); });
}

}  // namespace nexa::cli
