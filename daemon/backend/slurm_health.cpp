#include "daemon/backend/slurm_health.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <set>

#include <fmt/ranges.h>
#include "base/os/read_file.hpp"
#include "base/text/plain_text.hpp"
#include "daemon/backend/slurm_checks.hpp"
#include "daemon/backend/tier_features.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/events/screening_request.hpp"
#include "daemon/state/owed_repeats.hpp"
#include "daemon/verify/node_assessment.hpp"
#include "daemon/verify/retest.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {

namespace {

constexpr core::Duration between_health_passes{500'000};
constexpr core::Duration repeat_drain_after = core::seconds(10);

/// Control jobs that crash say nothing about the hardware: the installation may be incomplete.
bool has_wrong_results(const NodeRecord& node, const validator::AttributionStanding& standing) {
  const validator::Evidence evidence = standing.fault.evidence;
  return (node.quarantine || standing.spared) && (evidence == validator::Evidence::wrong_control ||
                                                  evidence == validator::Evidence::mismatch_rate);
}

bool is_fenced_off(const NodeRecord& node) {
  const FenceStage stage = node.screening.fence.stage;
  return stage != FenceStage::none && stage != FenceStage::noted;
}

}  // namespace

void SlurmHealth::node_changed(const SlurmNode* before, const SlurmNode& node) {
  is_unsettled_ = true;
  if (before == nullptr || !before->is_out_of_service() || node.is_out_of_service()) return;
  const NodeRecord* const record = events_.cluster().find_node(node.name);
  if (record == nullptr || is_fenced_off(*record) || !events_.cluster().setup().screening) return;
  if (before->is_drained_by_nexad()) return;  // it has just passed
  // A screening may have taken it down, and would do so after each reboot.
  const Cluster& cluster = events_.cluster();
  if (before->state == "down" &&
      !cluster.controls().accusing_tests(*record, cluster.setup()).empty())
    return spdlog::warn("node {} is up again, and has yet to pass a failed test", node.name);
  spdlog::info("node {} has returned to service; screening it", node.name);
  static_cast<void>(request_screening(events_, *record, "return to service").has_value());
}

void SlurmHealth::job_decided(const JobRecord& job) {
  std::set<core::NodeId> nodes;
  for (const ReplicaRecord& replica : job.replicas) {
    if (replica.verdict.state == validator::ReplicaState::invalid)
      nodes.insert(replica.other_nodes.begin(), replica.other_nodes.end());
  }
  for (const core::NodeId id : nodes) {
    const NodeRecord& node = events_.cluster().nodes()[id.value];
    static_cast<void>(request_screening(events_, node, "outvoted replica").has_value());
  }
}

std::optional<core::Time> SlurmHealth::next_event() const {
  if (!is_unsettled_ && !hooks_.is_running() && seen_ == events_.cluster().time())
    return std::nullopt;
  return next_pass_;
}

void SlurmHealth::advance(core::Time now, const std::map<core::ReplicaAttempt, SlurmJob>& jobs,
                          SlurmChecks& checks) {
  const auto due = next_event();
  if (!due || now < *due) return;
  next_pass_ = now + between_health_passes;
  is_unsettled_ = false;
  hooks_.collect(now);
  const Cluster& cluster = events_.cluster();
  std::set<core::NodeId> retests = checks.waiting_retests();
  for (const auto& [key, slurm] : jobs) {
    const JobRecord* const job =
        slurm.state == SlurmState::pending ? cluster.find(key.job) : nullptr;
    if (job != nullptr && job->control && !job->decided &&
        job->description.name == protocol::retest_name) {
      retests.insert(job->control->node);
    }
  }
  seen_ = cluster.time();
  for (const NodeRecord& node : cluster.nodes()) {
    const SlurmNode* const known = gateway_.nodes().find(node.node.name);
    if (known == nullptr || node.removed || node.agent) continue;
    // The standing of a node is expensive, and most nodes have never failed.
    if (node.quarantine || node.screening.failed != 0 ||
        node.screening.fence.stage != FenceStage::none) {
      look_for_fault(node);
    }
    if (node.screening.fence.stage == FenceStage::none) drain_if_suspect(node);
    follow_stage(node, *known, retests.contains(node.id));
    replace_stuck_retest(node, retests.contains(node.id) && known->state == "idle");
    if (!node.revisions.empty()) follow_tier(node, *known, now);
  }
  reserve_faulty_nodes();
  checks.stop_waiting_for_drained_nodes();
}

void SlurmHealth::reserve_faulty_nodes() {
  std::vector<std::string> drained;
  std::vector<std::string> retested;
  for (const NodeRecord& node : events_.cluster().nodes()) {
    const FenceStage stage = node.screening.fence.stage;
    if (node.removed || !node.screening.fence.is_closed()) continue;
    (stage == FenceStage::testing ? retested : drained).push_back(node.node.name);
  }
  gateway_.reserve(drained, retested);
}

void SlurmHealth::follow_tier(const NodeRecord& node, const SlurmNode& known, core::Time now) {
  const std::vector<std::string> wanted = with_effective_tier(node, known.features);
  if (std::ranges::is_permutation(wanted, known.features))
    return void(features_sent_.erase(node.id));
  is_unsettled_ = true;
  if (now < features_sent_[node.id] + repeat_drain_after) return;
  features_sent_[node.id] = now;
  gateway_.set_features(known.name, fmt::format("{}", fmt::join(wanted, ",")));
}

void SlurmHealth::look_for_fault(const NodeRecord& node) {
  const auto standing = events_.cluster().coordinator().validator().standing(node.id)->attribution;
  const NodeFence& fence = node.screening.fence;
  if (!has_wrong_results(node, standing)) {
    if (fence.stage == FenceStage::noted) move_to(node, FenceStage::none);
    return;
  }
  const bool is_known = standing.fault.job == fence.evidence;
  if (is_known && fence.stage != FenceStage::noted) return;
  const auto& settings = events_.cluster().setup().screening;
  const bool may_drain = (!settings || settings->drain) &&
                         (!standing.spared || events_.cluster().features().adds_up_evidence());
  const bool drains = is_fenced_off(node) || (may_drain && breaker_allows(node, standing.spared));
  if (is_known && !drains) return;
  const NodeFenced fact{node.node.name, drains ? FenceStage::to_drain : FenceStage::noted,
                        standing.fault.job,
                        std::string(is_drained_for_repair(node) ? repair_prefix : "") +
                            reason_for(node, standing.fault)};
  if (!events_.tell(fact)) return;
  spdlog::warn("node {} is {} in Slurm: {}", fact.node, drains ? "drained" : "not drained",
               fact.reason);
  notify(node, drains ? "drained" : "faulty");
}

void SlurmHealth::drain_if_suspect(const NodeRecord& node) {
  if (!is_drained_as_suspect(events_.cluster(), node.id) || !breaker_allows(node)) return;
  const NodeFenced fact{node.node.name, FenceStage::to_drain, node.screening.fence.evidence,
                        fmt::format("{}; see nexa node report {}",
                                    estimate_text(events_.cluster(), node), node.node.name)};
  if (!events_.tell(fact)) return;
  spdlog::warn("node {} is drained in Slurm: {}", fact.node, fact.reason);
  notify(node, "drained");
}

/// The validator's own breaker closes when quarantines end, but those nodes stay drained. A node
/// that it has spared is drained once both have room.
bool SlurmHealth::breaker_allows(const NodeRecord& node, bool was_spared) const {
  std::uint64_t size = 0;
  std::uint64_t drained = 0;
  for (const NodeRecord& other : events_.cluster().nodes()) {
    if (other.removed || other.agent || other.node.tier != node.node.tier) continue;
    ++size;
    if (other.screening.fence.is_closed() || (was_spared && other.quarantine)) ++drained;
  }
  const std::uint64_t share_ppm = events_.cluster().setup().validation.breaker_ppm;
  return drained < std::max<std::uint64_t>(1, size * share_ppm / 1'000'000);
}

std::string SlurmHealth::reason_for(const NodeRecord& node, const validator::Loss& fault) const {
  std::string reason = evidence_text(events_.cluster(), fault.evidence, fault.job);
  const JobRecord* const job = events_.cluster().find(fault.job);
  if (job != nullptr && job->control && !job->replicas.empty()) {
    constexpr std::size_t longest_output = 4096;
    const std::string file =
        events_.folder_of(*job, job->replicas.back()) + "/outputs/" + protocol::control_output;
    const auto core = protocol::wrong_core_in(base::read_file(file, longest_output).value_or(""));
    if (core) reason += fmt::format(" on core {}", *core);
    const auto tests = job->control->reading.value_or(core::NodeReading()).tests;
    const auto failed = std::ranges::find_if(tests, &core::TestResult::is_conclusive);
    if (!core && job->control->tests && failed != tests.end())
      reason += " in " + base::plain_line(test_text(*failed).substr(0, 150));
    if (job->control->repeats != core::JobId{})
      reason += fmt::format(", a repeat of job {}", job->control->repeats.value);
  }
  return fmt::format("{}; see nexa node report {}", reason, node.node.name);
}

bool SlurmHealth::follow_retest(const NodeRecord& node) {
  const Cluster& cluster = events_.cluster();
  const NodeScreening& screening = node.screening;
  if (screening.retest_ended > screening.fence.since) {
    move_to(node, FenceStage::to_drain);
    return false;
  }
  if (screening.last_clean <= screening.fence.since) {
    if (continue_retest(events_, node)) return true;
    spdlog::warn("the retest of node {} could not run: {}", node.node.name, screening.last_problem);
    move_to(node, FenceStage::to_drain);
    return false;
  }
  if (open_repeat(cluster, node) != nullptr) return true;
  if (const CheckRecord* const check = owed_check(cluster, screening)) {
    const auto told =
        events_.tell(CheckRepeatAsked{check->id, check->job.slurm_job, {node.node.name}, {}});
    if (!told) spdlog::error("{}", told.error().message);
    return true;
  }
  notify(node, "restored");
  move_to(node, FenceStage::passed);
  return false;
}

/// Its partition or its reservation may have changed. The validator asks for a few more attempts,
/// and then the retest ends.
void SlurmHealth::replace_stuck_retest(const NodeRecord& node, bool should_start) {
  constexpr core::Duration longest_wait = core::seconds(300);
  if (!should_start) return void(open_since_.erase(node.id));
  if (events_.now() - open_since_.try_emplace(node.id, events_.now()).first->second < longest_wait)
    return;
  open_since_.erase(node.id);
  if (const auto job = events_.cluster().coordinator().validator().control_job_of(node.id)) {
    static_cast<void>(
        events_.tell(JobWithdrawn{*job, "nexad, since Slurm did not start it"}).has_value());
  }
}

void SlurmHealth::follow_stage(const NodeRecord& node, const SlurmNode& known, bool retest_waits) {
  const NodeScreening& screening = node.screening;
  const NodeFence& fence = screening.fence;
  const std::string reason = std::string(drain_reason_prefix) + fence.reason;
  switch (fence.stage) {
    case FenceStage::none:
    case FenceStage::noted:
      return;
    case FenceStage::to_drain:
      return known.is_out_of_service() ? move_to(node, FenceStage::drained)
                                       : drain(known.name, reason);
    case FenceStage::drained: {
      const bool is_pardoned = screening.pardon && screening.pardon->time > fence.since;
      if (is_pardoned || !known.is_out_of_service()) move_to(node, FenceStage::testing);
      return;
    }
    case FenceStage::testing: {
      if (!follow_retest(node)) return;
      // Slurm starts nothing on a drained node, so it is opened for just as long as that takes.
      is_unsettled_ = true;
      const bool is_empty = known.state == "idle" || known.state == "drained";
      if (retest_waits && is_empty) {
        if (known.is_drained_by_nexad()) drain(known.name, {});
      } else if (!known.is_out_of_service()) {
        drain(known.name, reason);
      }
      return;
    }
    case FenceStage::passed:
      if (known.is_drained_by_nexad()) return drain(known.name, {});
      // A drain may still be on its way to Slurm.
      is_unsettled_ = true;
      if (events_.now() - fence.since > repeat_drain_after) move_to(node, FenceStage::none);
      return;
  }
}

void SlurmHealth::move_to(const NodeRecord& node, FenceStage stage) {
  const NodeFence& fence = node.screening.fence;
  if (stage == FenceStage::passed) spdlog::info("node {} has passed its retest", node.node.name);
  const auto told =
      stage == FenceStage::testing
          ? start_retest(events_, node)
          : events_.tell(NodeFenced{node.node.name, stage, fence.evidence, fence.reason});
  if (!told) spdlog::error("{}", told.error().message);
}

void SlurmHealth::drain(const std::string& node, const std::string& reason) {
  is_unsettled_ = true;
  Command& last = commands_[node];
  if (last.reason == reason && events_.now() - last.sent < repeat_drain_after) return;
  // The stage must be on disk first, or after a crash nothing would resume the node.
  if (!events_.commit()) return;
  last = {reason, events_.now()};
  gateway_.drain(node, reason);
}

void SlurmHealth::notify(const NodeRecord& node, const char* event) {
  const auto& settings = events_.cluster().setup().screening;
  if (!settings || settings->notify.empty()) return;
  hooks_.start({settings->notify, node.node.name, event, node.screening.fence.reason},
               events_.now());
}

}  // namespace nexa::daemon
