#include "cli/sim/tune_audits.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>
#include <nlohmann/json.hpp>

#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "experiment/run/audit_plan.hpp"

namespace nexa::cli {
namespace {

core::Result<experiment::AuditPlan> checked_plan(const experiment::AuditGoal& goal) {
  const auto is_share = [](double value, double below) { return value > 0 && value < below; };
  if (!is_share(goal.error_rate, 1)) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "--error-rate must be between 0 and 1",
                            "write 0.0001 for one wrong result in 10,000");
  }
  if (!is_share(goal.hostile, 0.5)) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "--hostile must be between 0 and 0.5",
                            "audits cannot outvote half of the nodes");
  }
  const experiment::AuditPlan plan = experiment::plan_audits(goal, {});
  if (plan.is_reachable) return plan;
  return core::make_error(
      core::ErrorCode::unsatisfiable,
      fmt::format("no audit rate reaches an error rate below {:.2g} with {} per node",
                  plan.error_rate, base::counted(goal.results_per_node, "result")),
      "compare every result with 'min_quorum: 2', or run the jobs on trusted nodes");
}

int print_audit_plan(const experiment::AuditGoal& goal, const GlobalOptions& options) {
  const auto plan = checked_plan(goal);
  if (!plan) return report_error(plan.error(), options);
  const double audit_min = plan->audit_min_ppm / 1e6;
  // Audits revise no result that has vested.
  const std::uint64_t window = goal.results_per_node;
  if (options.json) {
    const nlohmann::ordered_json document{
        {"schema", "nexa.audits/1"},      {"error_rate", plan->error_rate},
        {"check_rate", plan->check_rate}, {"p_min", audit_min},
        {"vest_results", window},         {"replicas_per_job", plan->replicas_per_job}};
    base::print(document.dump(2) + '\n');
    return exit_done;
  }
  const auto line = [](const char* label, const std::string& text) {
    base::print(base::labelled_line(label, text));
  };
  line("wrong", fmt::format("about {:.2g} of all results at the worst lie rate, by a formula",
                            plan->error_rate));
  line("", "more if an attacker can get new accounts");
  line("audits", fmt::format("{:.1f} % of an established node's results", 100 * plan->check_rate));
  line("cost", fmt::format("{:.2f} replicas per job with honest nodes", plan->replicas_per_job));
  line("setting", fmt::format("validation: {{policy: arbitrated, target_nresults: 1, p_min: {}, "
                              "vest_results: {}}}, and a trusted_tier",
                              audit_min, window));
  return exit_done;
}

}  // namespace

void add_tune_audits(CLI::App& tune, CommandContext& context) {
  CLI::App* command =
      add_command(tune, "audits", "Compute the audit rate and cost for an accepted error rate",
                  "Examples:\n"
                  "  nexa tune audits --error-rate 0.0005 --results-per-node 1000\n"
                  "  nexa tune audits --error-rate 1e-5 --results-per-node 20000 --hostile 0.05");
  const auto goal = std::make_shared<experiment::AuditGoal>();
  command->add_option("--error-rate", goal->error_rate, "Share of results that may stay wrong")
      ->type_name("SHARE")
      ->required();
  command
      ->add_option("--results-per-node", goal->results_per_node,
                   "Results that an average node returns before it leaves")
      ->check(CLI::Range(1, 1'000'000).description(""))
      ->type_name("N")
      ->required();
  command->add_option("--hostile", goal->hostile, "Share of nodes that lie (default: 0.2)")
      ->type_name("SHARE");
  command->callback(
      [goal, &context] { context.exit_code = print_audit_plan(*goal, context.options); });
}

}  // namespace nexa::cli
