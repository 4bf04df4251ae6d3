// `/metrics`. No label has the name of a job, a node or a user, so their number is bounded.

#include <algorithm>
#include <string>
#include <utility>

#include "base/metrics/metric_sheet.hpp"
#include "core/build_info.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/health.hpp"

namespace nexa::daemon {
namespace {

template <class Number>
double sample(Number number) {
  return static_cast<double>(number);
}

void add_node_metrics(base::MetricSheet& sheet, const Cluster& cluster) {
  for (const NodeRecord& node : cluster.nodes()) {
    const base::MetricSheet::Labels kind{{"tier", node.node.tier},
                                         {"kind", node.agent ? "agent" : "site"}};
    const std::string state(state_word(node));
    sheet.add("nodes", "Nodes by state.", 1, {kind[0], kind[1], {"state", state}});
    const bool offers_cores = state == "up" || node.running > 0;
    sheet.add("cores", "Cores of nodes that are up or busy.",
              offers_cores ? node.spec.capacity.cores : 0, kind);
    sheet.add("cores_busy", "Cores of running replicas.", 0, kind);
    const char* const controls = "Control jobs by outcome.";
    sheet.add("control_jobs_total", controls, sample(node.screening.passed),
              {{"outcome", "passed"}});
    sheet.add("control_jobs_total", controls, sample(node.screening.failed),
              {{"outcome", "failed"}});
    const auto standing = cluster.coordinator().validator().standing(node.id);
    if (!standing) continue;
    for (const auto& [outcome, count] : {std::pair("valid", standing->valid),
                                         {"invalid", standing->invalid},
                                         {"error", standing->errors.total},
                                         {"late", standing->late.total}}) {
      // A revised verdict moves a result between outcomes, so this is no counter.
      sheet.add("results", "Results of replicas so far, by outcome.", sample(count),
                {{"outcome", outcome}});
    }
  }
}

void add_job_metrics(base::MetricSheet& sheet, const Cluster& cluster, const Load& load) {
  for (const auto& [id, job] : cluster.jobs()) {
    if (job.decided) continue;
    for (const ReplicaRecord& replica : job.replicas) {
      if (replica.phase != ReplicaPhase::on_node) continue;
      const NodeRecord& node = cluster.nodes()[replica.node.value];
      sheet.add("cores_busy", "", sample(job.plan.request.cores()),
                {{"tier", node.node.tier}, {"kind", node.agent ? "agent" : "site"}});
    }
  }
  for (const auto& [state, count] :
       {std::pair("held", load.held), {"waiting", load.waiting}, {"running", load.running}}) {
    sheet.add("jobs", "Jobs without a verdict.", sample(count), {{"state", state}});
  }
  sheet.add("jobs_submitted_total", "Jobs, including control jobs.", cluster.job_ids().count());
  sheet.add("oldest_waiting_job_seconds", "Age of the oldest waiting job.",
            sample((load.time - std::min(load.time, load.oldest_waiting)).count()) / 1e6);
  sheet.add("credits_held", "Credits held for jobs without a verdict.",
            sample(load.credits_held) / 1e6);
  const auto& disputes = cluster.disputes();
  sheet.add("disputes_open", "Undecided disputes.",
            sample(std::count_if(disputes.begin(), disputes.end(),
                                 [](const auto& one) { return !one.second.decided; })));
}

void add_check_metrics(base::MetricSheet& sheet, const CheckState& checks) {
  using validator::checks::Outcome;
  const CheckTally& total = checks.total();
  for (std::size_t i = 1; i < validator::checks::outcome_names.size(); ++i) {
    const auto count = total.outcomes.find(static_cast<Outcome>(i));
    sheet.add("checks_total", "Checks of ordinary Slurm jobs, by outcome.",
              count == total.outcomes.end() ? 0 : sample(count->second),
              {{"outcome", std::string(validator::checks::outcome_names.at(i))}});
  }
  const auto is_pending = [](const auto& one) { return one.second.outcome == Outcome::pending; };
  sheet.add("checks_pending", "Checks without an outcome.",
            sample(std::count_if(checks.records().begin(), checks.records().end(), is_pending)));
  sheet.add("check_core_seconds_total", "Core time of the replicas of checks.",
            sample(total.spent_time.count()) / 1e6);
}

}  // namespace

void call_metrics(Call&& call) {
  const EventSink& events = call.events;
  base::MetricSheet sheet;
  sheet.add("build_info", "The running version.", 1,
            {{"version", std::string(core::build_version())}});
  add_node_metrics(sheet, events.cluster());
  add_job_metrics(sheet, events.cluster(), load_of(events, call.backends));
  add_check_metrics(sheet, events.cluster().checks());
  sheet.add("verdict_seconds", "Time from submission to verdict.", events.verdict_times());
  sheet.add("commit_seconds", "Time to make events durable.", events.commit_times());
  sheet.add("ledger_entries_total", "Entries of the ledger.", sample(events.cluster().entries()));
  sheet.add("database_up", "Whether the database of lists is usable.",
            call.api.lists().is_up() ? 1 : 0);
  sheet.add("database_lag_entries", "Ledger entries that the database lacks.",
            sample(call.api.lists().lag()));
  if (const auto& disk = events.watch().disk()) {
    sheet.add("state_free_bytes", "Free space for the state directory.", sample(disk->bytes.free));
    sheet.add("state_free_inodes", "Free inodes for the state directory.",
              sample(disk->inodes.free));
  }
  for (const protocol::HealthCondition& condition : health_of(call)) {
    sheet.add("health", "By condition: 0 is ok, 1 a warning, 2 a problem.", sample(condition.state),
              {{"condition", condition.name}});
  }
  answer_with(call, {{"text", sheet.text()}});
}

}  // namespace nexa::daemon
