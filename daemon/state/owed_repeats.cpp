#include "daemon/state/owed_repeats.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/state/cluster.hpp"
#include "daemon/state/job_family.hpp"

namespace nexa::daemon {
namespace {

constexpr std::size_t most_owed_repeats = 3;

/// A control job is judged by one digest, and gets only stored inputs.
bool can_be_control(const JobRecord& job) {
  const core::JobDescription& asked = job.description;
  const auto is_exact = [](const core::JobOutput& output) {
    return output == core::JobOutput{.path = output.path, .optional = output.optional};
  };
  return !job.control && job.phase() == JobPhase::accepted && !job.purged && !asked.is_native() &&
         asked.after.empty() && !asked.network && !asked.outputs.empty() &&
         std::ranges::all_of(asked.outputs, is_exact) &&
         std::ranges::all_of(asked.inputs,
                             [](const core::JobInput& one) { return one.sha256.has_value(); });
}

/// Once a node is known to be faulty, it is the likely cause of these, even if they ran on further
/// nodes or only `differ`.
std::vector<core::JobId> outvoted_checks(const Cluster& cluster, core::NodeId node,
                                         core::Time since) {
  std::vector<core::JobId> found;
  for (const auto& [id, check] : cluster.checks().records()) {
    if (check.is_outvoted() && !check.repeat && check.decided > since &&
        std::ranges::count(check.nodes, node) != 0 &&
        !cluster.checks().history().family(check.job.family).has_varied)
      found.push_back(id);
  }
  return found;
}

/// The strongest evidence comes last.
std::vector<core::JobId> newly_owed(const Cluster& cluster, const NodeRecord& node,
                                    FenceStage next) {
  const NodeScreening& screening = node.screening;
  if (screening.fence.stage == FenceStage::testing) return {};
  // A check can be decided after the drain.
  if (next == FenceStage::drained || next == FenceStage::testing)
    return outvoted_checks(cluster, node.id, screening.fence.since);
  if (next != FenceStage::to_drain) return {};
  std::vector<core::JobId> wrong =
      outvoted_checks(cluster, node.id, screening.pardon ? screening.pardon->time : core::Time{});
  const std::vector<core::JobId>& checked =
      cluster.checks().history().estimates().of(node.id).wrong_jobs;
  wrong.insert(wrong.end(), node.wrong_in.begin(), node.wrong_in.end());
  wrong.insert(wrong.end(), checked.begin(), checked.end());
  return wrong;
}

}  // namespace

bool is_drained_as_suspect(const Cluster& cluster, core::NodeId node) {
  const auto& settings = cluster.setup().screening;
  return settings && settings->drain_suspects &&
         cluster.checks().history().estimates().of(node).is_suspect;
}

core::Time first_wrong_result(const Cluster& cluster, const NodeRecord& node) {
  const auto checked = cluster.checks().history().node(node.id);
  core::Time first = checked.wrong_in ? checked.wrong_since : core::never;
  const auto known = cluster.coordinator().validator().standing(node.id)->attribution;
  if (known.fault.evidence == validator::Evidence::mismatch_rate)
    first = std::min(first, known.fault.time);
  for (const validator::Loss& loss : known.losses) {
    if (loss.evidence == validator::Evidence::outvoted) first = std::min(first, loss.time);
  }
  return first;
}

void add_owed_repeats(const Cluster& cluster, const NodeRecord& node, FenceStage next,
                      std::vector<core::JobId>& owed) {
  std::vector<core::JobId> wrong = newly_owed(cluster, node, next);
  if (wrong.empty()) return;
  wrong.insert(wrong.end(), owed.rbegin(), owed.rend());
  owed.clear();
  std::set<std::uint64_t> programs;
  for (auto id = wrong.rbegin(); id != wrong.rend() && owed.size() < most_owed_repeats; ++id) {
    const CheckRecord* const check = cluster.checks().find(*id);
    const JobRecord* const job = validator::checks::is_check(*id) ? nullptr : cluster.find(*id);
    if (check == nullptr && (job == nullptr || !can_be_control(*job))) continue;
    if (programs.insert(check != nullptr ? check->job.family : program_of(job->description).value)
            .second)
      owed.push_back(*id);
  }
}

const CheckRecord* owed_check(const Cluster& cluster, const NodeScreening& screening) {
  for (const core::JobId id : screening.owed_repeats) {
    if (const CheckRecord* const check = cluster.checks().find(id)) return check;
  }
  return nullptr;
}

const JobRecord* owed_job(const Cluster& cluster, const NodeScreening& screening) {
  for (const core::JobId id : screening.owed_repeats) {
    const JobRecord* const job = validator::checks::is_check(id) ? nullptr : cluster.find(id);
    if (job != nullptr && can_be_control(*job)) return job;
  }
  return nullptr;
}

bool has_failed_repeat(const Cluster& cluster, core::JobId check,
                       const std::vector<core::NodeId>& nodes) {
  return std::ranges::any_of(cluster.checks().records(), [&](const auto& entry) {
    const std::optional<CheckRepeat>& repeat = entry.second.repeat;
    return repeat && repeat->of == check && repeat->nodes == nodes && repeat->is_right == false;
  });
}

RetestObstacle retest_obstacle(const Cluster& cluster, const NodeRecord& node) {
  if (is_drained_as_suspect(cluster, node.id))
    return {"ordinary jobs have made the node a suspect, so it needs a pardon before its retest"};
  const JobRecord* const job = owed_job(cluster, node.screening);
  if (job == nullptr) return {};
  return {fmt::format("job {} could not be repeated", job->id.value), job->id};
}

core::Digest accepted_digest(const JobRecord& job) {
  return job.find(job.canonical())->digest.value_or(core::Digest{});
}

void count_repeat(const Cluster& cluster, const CheckRecord& repeat, NodeScreening& screening,
                  core::Time now) {
  using validator::checks::Obstacle;
  // Any other obstacle lies in the job or its files, and will stay.
  constexpr std::array passing{Obstacle::no_node, Obstacle::expired, Obstacle::cancelled,
                               Obstacle::replica_failed, Obstacle::view};
  const bool has_failed = repeat.repeat->is_right == false;
  // A result that is not known to be right may be wrong.
  const bool is_unknown = !repeat.repeat->is_right &&
                          repeat.replicas.size() > repeat.repeat->inherited &&
                          repeat.replicas.back().report.finding.has_run;
  const bool failed_before = has_failed_repeat(cluster, repeat.repeat->of, repeat.repeat->nodes);
  if (repeat.repeat->is_right.value_or(!is_unknown && !failed_before) &&
      std::ranges::count(passing, repeat.obstacle) == 0) {
    std::erase(screening.owed_repeats, repeat.repeat->of);
    screening.last_summary += repeat.repeat->is_right
                                  ? fmt::format("; job {} was right", repeat.job.slurm_name())
                                  : fmt::format("; job {} can no longer be repeated: {}",
                                                repeat.job.slurm_name(), repeat.reason);
    return;
  }
  // A job that only differs may depend on its node, which no repair would change. On several
  // nodes, a partner may be the cause.
  const CheckRecord* const original = cluster.checks().find(repeat.repeat->of);
  const bool is_shared = repeat.job.nodes.size() > 1;
  const bool may_be_waived =
      !has_failed || is_shared ||
      (original != nullptr && original->outcome == validator::checks::Outcome::differs);
  end_retest(screening, has_failed,
             fmt::format("the repeat of job {}{}: {}{}{}", repeat.job.slurm_name(),
                         has_failed ? "" : " is inconclusive", repeat.reason,
                         has_failed && is_shared ? "; the next retest prefers other partners" : "",
                         may_be_waived ? "; a pardon waives the repeat" : ""),
             now);
  if (may_be_waived) screening.blocked_repeat = repeat.repeat->of;
}

}  // namespace nexa::daemon
