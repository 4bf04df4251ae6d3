// Matching by measured speed: a replica keeps off the nodes that would not finish it within its
// time limit, as long as a faster one is in service.

#include <algorithm>
#include <functional>
#include <utility>

#include "coordinator/coordinator_state.hpp"
#include "coordinator/work_meter.hpp"

namespace nexa::coordinator {
namespace {

/// Whether a wide replica still waits for a node that runs it at full speed.
bool may_wait_for_cores(const Contract& contract, core::Duration longest_wait, core::Time now) {
  core::Time since = contract.job.submit;
  for (const Place& place : contract.placed) since = std::max(since, contract.started + place.took);
  return now - since < std::min(contract.run_limit, longest_wait);
}

/// Whether its time says something about the speed of its nodes.
bool is_timed(const Place& place, const validator::Verdict& verdict) {
  const bool is_valid = std::ranges::any_of(verdict.replicas, [&](const auto& one) {
    return one.replica == place.replica && one.state == validator::ReplicaState::valid &&
           one.ground != validator::Ground::host_class;
  });
  return place.took != core::Duration{} && (is_valid || place.timed_out);
}

/// A replica of several cores. It runs at the pace of its slowest node.
struct WideRun {
  const Place* first = nullptr;
  std::vector<SlowNodeFinder::Share> shares{};
  std::uint32_t declared = UINT32_MAX;
  std::uint32_t measured = UINT32_MAX;
  std::uint32_t narrower = UINT32_MAX;  ///< its nodes' speed on narrower jobs; zero: unknown
};

/// Fastest first.
std::vector<WideRun> wide_runs_of(const Contract& contract, const validator::Verdict& verdict,
                                  const SpeedMeter& speeds) {
  const core::Request& request = contract.job.request;
  std::vector<WideRun> runs;
  for (const Place& place : contract.placed) {
    if (!is_timed(place, verdict)) continue;
    if (runs.empty() || runs.back().first->replica != place.replica) runs.push_back({&place});
    WideRun& run = runs.back();
    const std::uint32_t slots = place.slots == 0 ? request.slots : place.slots;
    for (core::NodeId node{place.nodes.first}; node.value <= place.nodes.last; ++node.value) {
      run.shares.push_back({node, slots * request.per_slot.cores});
      run.declared = std::min(run.declared, speeds.declared(node));
      run.measured = std::min(run.measured, speeds.measured(node));
      run.narrower = std::min(run.narrower,
                              speeds.measured_below(node, std::max(run.shares.back().cores, 2U)));
    }
  }
  std::ranges::stable_sort(runs, {}, [](const WideRun& run) { return run.first->took; });
  return runs;
}

}  // namespace

void Coordinator::State::declare_speeds() {
  const bool has_speeds = !speeds.is_empty();
  for (std::uint32_t number = 0; number < nodes_.size(); ++number) {
    const core::NodeId node{number};
    if (!has_speeds) speeds.declare(node, nodes_[number].spec.speed_permille);
    short_speeds.declare(node, speeds.declared(node));
  }
}

void Coordinator::State::follow_speed(core::NodeId id, core::Time now) {
  Node& node = nodes_[id.value];
  const std::uint32_t speed = speed_of(id);
  const WidthLimit* const limit = widths.limit_of(id);
  const std::uint32_t widest = limit == nullptr ? 0 : limit->cores;
  if (node.spec.speed_permille == speed && node.spec.widest_fast_slot == widest) return;
  node.spec.speed_permille = speed;
  node.spec.widest_fast_slot = widest;
  if (node.known) tell_engine(scheduler::NodeChanged{id, node.spec}, now);
}

const WidthLimit* Coordinator::width_limit(core::NodeId node) const {
  return state_->measures_speeds ? state_->widths.limit_of(node) : nullptr;
}

void Coordinator::State::measure_widths(const Contract& contract, const validator::Verdict& verdict,
                                        core::Time now) {
  if (contract.job.request.cores() == 1 || verdict.replicas.size() < 2) return;
  const bool is_short = std::ranges::any_of(contract.placed, [&](const Place& place) {
    return is_timed(place, verdict) && place.took < least_measured_time;
  });
  const std::vector<WideRun> runs =
      wide_runs_of(contract, verdict, is_short ? short_speeds : speeds);
  if (runs.size() < 2 || runs.front().first->timed_out) return;
  for (const WideRun& run : runs) {
    if (is_trusted(nodes_[run.first->nodes.first].spec)) continue;
    const WideRun& partner = runs[&run == runs.data() ? 1 : 0];
    const core::Duration base = partner.first->took;
    const auto time_at = [&](std::uint32_t speed) {
      return core::Duration{speed == 0 ? INT64_MAX : scaled(base.count(), partner.measured, speed)};
    };
    WidthMeter::Run timed{.job = contract.job.id,
                          .node = {},
                          .took = run.first->took,
                          .expected = time_at(run.declared),
                          .usual = time_at(run.narrower)};
    // A peer's speed may be underestimated, so a run that is slow only by that shows nothing.
    if (timed.excess() > core::Duration{} && !is_trusted(nodes_[partner.first->nodes.first].spec)) {
      timed.expected = std::max(timed.expected, base);
      timed.usual = std::max(timed.usual, base);
      if (timed.excess() <= core::Duration{}) continue;
    }
    const auto share = run.shares.size() == 1
                           ? run.shares.front()
                           : slow_nodes.add(run.shares, timed.excess() > core::Duration{});
    if (!share) continue;
    timed.node = share->node;
    timed.cores = share->cores;
    widths.add(timed, now);
    follow_speed(share->node, now);
  }
}

void Coordinator::State::on(const validator::Verdict& verdict, core::Time now) {
  commands.add(verdict);
  const Contract* const contract = measures_speeds ? jobs.find(verdict.job) : nullptr;
  if (contract == nullptr || contract->run_limit == core::Duration{} ||
      verdict.outcome != validator::Outcome::accepted)
    return;
  std::vector<SpeedMeter::Run>& runs = scratch_runs_;
  runs.clear();
  for (const Place& place : contract->placed) {
    if (place.slots != 0 || !is_timed(place, verdict)) continue;
    const auto later =
        std::ranges::upper_bound(runs, place.took, std::greater(), &SpeedMeter::Run::took);
    runs.insert(later, {core::NodeId{place.nodes.first}, place.took, place.timed_out,
                        is_trusted(nodes_[place.nodes.first].spec),
                        static_cast<std::uint32_t>(contract->job.request.cores())});
  }
  measure_widths(*contract, verdict, now);
  speeds.compare(runs, now);
  short_speeds.compare(runs, now);
  std::int64_t need = INT64_MAX;
  for (const SpeedMeter::Run& run : runs) {
    follow_speed(run.node, now);
    if (run.timed_out) continue;
    const core::Duration limit = std::max(contract->run_limit, run.took);
    need = std::min(need, scaled(speed_of(run.node), run.took.count(), limit.count()));
  }
  if (need == INT64_MAX) return;
  needs_.add(contract->family, static_cast<std::uint32_t>(need), runs.size() > 1,
             std::ranges::any_of(runs, &SpeedMeter::Run::timed_out));
  if (speeds.level_for(needs_.of(contract->family)) != 0) plan_review(now);
}

validator::ReplicaFailed Coordinator::State::note_timeout(validator::ReplicaFailed failed,
                                                          core::Time now) {
  Contract* const contract = jobs.find(failed.job);
  if (contract == nullptr || contract->run_limit == core::Duration{}) return failed;
  std::uint32_t speed = UINT32_MAX;
  for (Place& place : contract->placed) {
    if (place.replica != failed.replica) continue;
    place.timed_out = true;
    for (core::NodeId node{place.nodes.first}; node.value <= place.nodes.last; ++node.value)
      speed = std::min({speed, speeds.measured(node), speeds.listed(node)});
  }
  if (speed == UINT32_MAX) return failed;
  // Only once, or a job that is too long for all nodes would try every speed. The bound keeps a
  // node from choosing the next one by running out the time.
  if (contract->min_speed == 0)
    contract->min_speed = std::min(speed + speed / 12, speeds.upper_quartile());
  if (speed >= contract->min_speed) return failed;
  failed.symptom = 0;  // failing alike on two slow nodes says nothing about the job
  plan_review(now);
  return failed;
}

bool Coordinator::State::has_node_for(const core::Request& request,
                                      std::span<const core::FaultDomain> avoid) {
  return delegated ? !delegated->ranked_nodes(request, avoid).empty()
                   : engine.draw_any(request, avoid, 0).has_value();
}

std::uint32_t Coordinator::State::min_speed_for(const Contract& contract,
                                                const WantedReplica& wanted, core::Time now) {
  constexpr core::Duration longest_blind_wait = core::seconds(std::int64_t{6} * 3600);
  if (!measures_speeds || contract.run_limit == core::Duration{}) return 0;
  const bool is_wide = widths.has_limits() && wanted.request.per_slot.cores > 1;
  if (!speeds.is_uneven() && !is_wide) return 0;
  if (std::min(speeds.next_expiry(), widths.next_expiry()) <= now) plan_review(now);
  core::Request request = wanted.request;
  // Any speed above zero also keeps the replica off the nodes with a `WidthLimit`.
  request.min_speed_permille = std::max(
      speeds.level_for(std::max(contract.min_speed, needs_.of(contract.family))),
      is_wide && may_wait_for_cores(contract, validator.config().partner_wait, now) ? 1U : 0U);
  if (request.min_speed_permille == 0) return 0;
  // One fast node does not show that a wide replica, or one in the host's queue, will ever start.
  if ((delegated || request.slots > 1) &&
      now - contract.job.submit > std::max(longest_blind_wait, contract.run_limit))
    return 0;
  std::vector<core::FaultDomain> avoid;
  if (delegated) list_domains_of_placed(contract, request, wanted.purpose, avoid);
  avoid.insert(avoid.end(), wanted.avoid.begin(), wanted.avoid.end());
  if (!has_node_for(request, avoid)) return 0;
  plan_review(now);
  return request.min_speed_permille;
}

/// A review passes over the queue, so a long one is reviewed less often.
void Coordinator::State::plan_review(core::Time now) {
  const auto waiting =
      static_cast<std::int64_t>(delegated ? delegated->queue_length() : engine.queue_length());
  next_review = std::min(next_review, now + core::seconds(30 + waiting / 4));
}

bool Coordinator::State::review_speeds(core::Time now) {
  if (now < next_review) return false;
  next_review = core::never;
  for (const core::NodeId node : widths.expire(now)) follow_speed(node, now);
  for (const core::NodeId node : speeds.expire(now)) follow_speed(node, now);
  for (std::uint32_t node = 0; !measures_speeds && node < nodes_.size(); ++node)
    follow_speed(core::NodeId{node}, now);
  std::vector<core::JobId> waiting = delegated ? delegated->in_order(now) : engine.waiting_jobs();
  std::ranges::sort(waiting);
  for (const core::JobId id : waiting) {
    Contract& contract = *jobs.find(jobs.job_of(id));
    const Task task = *contract.find(jobs.replica_of(id));
    WantedReplica wanted = wishes_of(task);
    const std::uint32_t speed = min_speed_for(contract, wanted, now);
    // Submitting it again would restart its wait for the node that was drawn.
    const Restriction* const restriction = restrictions.find(id);
    if (restriction != nullptr && restriction->node && speed <= speed_of(*restriction->node))
      continue;
    if (speed != wanted.request.min_speed_permille)
      resubmit(contract, task, std::move(wanted), now);
  }
  return true;
}

}  // namespace nexa::coordinator
