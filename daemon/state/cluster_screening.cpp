// Passes control jobs, checks, fences and pardons on to the coordinator.

#include <algorithm>
#include <utility>

#include "daemon/state/cluster.hpp"
#include "daemon/state/owed_repeats.hpp"
#include "validator/evidence/doubted_period.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

/// A retest is a clean screening too, but says nothing about the jobs before the repair.
void note_fault(NodeScreening& screening, core::Time first_wrong, core::Time now) {
  const core::Time since = validator::evidence::doubted_since(screening.last_clean, first_wrong);
  const FenceStage stage = screening.fence.stage;
  const bool is_new = stage == FenceStage::none || stage == FenceStage::passed;
  screening.doubted_since = is_new ? since : std::min(since, screening.doubted_since);
  screening.last_fault = now;
}

/// Only rates of equal work can be compared. Older nodes time other work, on one core at a time,
/// and a site may skip a test.
std::string timed_work_of(const core::NodeReading& reading) {
  if (reading.tests.empty()) return {};
  std::string work = " on all cores";
  for (const std::string_view name : core::timed_tests) {
    const auto test = std::ranges::find(reading.tests, name, &core::TestResult::name);
    if (test == reading.tests.end() || test->round == core::Duration{})
      (work += " without ") += name;
  }
  return work;
}

core::Error unknown_node(const std::string& name) {
  return core::make_error(core::ErrorCode::not_found, "unknown node '" + name + '\'',
                          "'nexa node list' shows all nodes");
}

}  // namespace

std::string Cluster::submitter_name(core::UserId user) const {
  const auto found = std::find_if(users_.begin(), users_.end(),
                                  [&](const auto& known) { return known.second == user; });
  return found == users_.end() ? std::string() : found->first;
}

// --- control jobs

void Cluster::on(const validator::ControlWanted& wanted, core::Time /*now*/) {
  // The validator asks again at each request for a screening.
  if (!std::ranges::contains(controls_.wanted, wanted.node))
    controls_.wanted.push_back(wanted.node);
}

Result<void> Cluster::on(const ControlAsked& fact, core::Time now) {
  const NodeRecord* node = find_node(fact.node);
  if (node == nullptr) return unknown_node(fact.node);
  if (fact.job != next_job())
    return core::make_error(core::ErrorCode::conflict, "the control job does not have the next ID");
  // The node need not be there: in a log of 0.4.0, each repeated request has a job of its own.
  controls_.take_wanted(node->id);
  job_ids_.last = fact.job.value;
  JobRecord& job = jobs_[fact.job];
  job.id = fact.job;
  job.user = fact.user;
  job.description = fact.description;
  job.plan = control_plan(fact, *node, setup_.name);
  job.submitted = now;
  job.control = ControlRecord{
      .node = node->id, .answer = fact.answer, .tests = fact.tests, .repeats = fact.repeats};
  if (takes_whole_node(job)) nodes_[node->id.value].screening.last_screening = now;
  coordinator_->submit({.job = {.id = job.id,
                                .user = {},
                                .submit = now,
                                .time_limit = job.plan.limit,
                                .request = job.plan.request},
                        .rules = job.plan.rules,
                        .value = {},
                        .comparator = validator::ComparatorKind::exact,
                        .job_class = {},
                        .program = {},
                        .control_of = node->id},
                       now);
  return {};
}

bool Cluster::excuses_control(JobRecord& job, const ReplicaRecord& replica, core::Time now) {
  if (!controls_.excuses(job, replica)) return false;
  coordinator_->cancel(job.id, now);
  return true;
}

void Cluster::note_reading(const JobRecord& job, core::Time now) {
  const std::optional<core::NodeReading>& reading = job.control->reading;
  if (!reading || job.phase() != JobPhase::accepted) return;
  NodeRecord& node = nodes_[job.control->node.value];
  if (reading->memory_kib != 0) {
    core::Resources& largest = node.size.largest;
    node.size.last = {0, reading->gpus, reading->memory_kib};
    largest = {0, std::max(largest.gpus, reading->gpus),
               std::max(largest.memory_kib, reading->memory_kib)};
  }
  // Beside other jobs, a rate says more about them than about the node.
  if (takes_whole_node(job) && reading->round > core::Duration{}) {
    core::NodeSpec declared = node.spec;
    declared.tier = tiers_.rank_in(tiers_.edition(), node.as_declared().tier);
    const std::string kind = tier::kind_of(declared) + ' ' + reading->processor;
    rates_.add(node.id, kind + timed_work_of(*reading), {now, tier::rate_of(reading->round)});
    const auto gpu = std::ranges::find(reading->tests, "gpu", &core::TestResult::name);
    if (gpu != reading->tests.end() && gpu->outcome == core::TestOutcome::passed &&
        gpu->round > core::Duration{}) {
      controls_.gpu_rates.add(node.id, kind, {now, tier::rate_of(gpu->round)});
    } else if (node.as_declared().capacity.gpus == 0) {
      controls_.gpu_rates.forget(node.id);
    }
  }
  changing_agents_.insert(node.id);
}

Result<void> Cluster::on(const ScreeningAsked& fact, core::Time now) {
  const NodeRecord* node = find_node(fact.node);
  if (node == nullptr) return unknown_node(fact.node);
  controls_.requested.insert(node->id);
  coordinator_->tell(validator::ScreeningRequested{node->id}, now);
  return {};
}

Result<void> Cluster::on(const NodesRanked& fact, core::Time now) {
  for (const NodesRanked::Change& change : fact.changes) {
    const NodeRecord* node = find_node(change.node);
    if (node != nullptr && checks_.set_finding(node->id, change.finding, now))
      coordinator_->tell(validator::ScreeningRequested{node->id}, now);
  }
  return {};
}

// --- checks

CheckState::Surroundings Cluster::around_checks(core::Time now) {
  return {.settings = setup_.checks,
          .nodes = nodes_,
          .secret = secret_,
          .now = now,
          .number_of_user = [this](const std::string& user) { return user_number(user); },
          .tell = [this, now](const validator::Fact& fact) { coordinator_->tell(fact, now); },
          .effects = effects_,
          .rules = features(),
          .retest_ended =
              [this, now](const CheckRecord& repeat) {
                count_repeat(*this, repeat, nodes_[repeat.repeat->nodes.front().value].screening,
                             now);
              }};
}

// --- conclusions

void Cluster::on(const validator::NodeAssessed& assessed, core::Time /*now*/) {
  note_reputation(assessed.node);
  if (assessed.status == validator::NodeStatus::suspect)
    handovers_.suspect(assessed.node, assessed.job);
  if (assessed.status == validator::NodeStatus::cleared ||
      assessed.status == validator::NodeStatus::pardoned)
    handovers_.end_suspicion(assessed.node, assessed.status == validator::NodeStatus::pardoned);
  if (assessed.status == validator::NodeStatus::pardoned) {
    nodes_[assessed.node.value].quarantine.reset();
  }
}

Result<void> Cluster::on(const NodeFenced& fact, core::Time now) {
  const NodeRecord* found = find_node(fact.node);
  if (found == nullptr) return unknown_node(fact.node);
  NodeRecord& node = nodes_[found->id.value];
  if (features().adds_up_evidence())
    add_owed_repeats(*this, node, fact.stage, node.screening.owed_repeats);
  if (fact.stage == FenceStage::to_drain || fact.stage == FenceStage::noted)
    note_fault(node.screening, first_wrong_result(*this, node), now);
  if (fact.stage == FenceStage::passed && features().adds_up_evidence())
    checks_.note_repair(node.id);
  node.screening.fence = next_fence(node.screening.fence, fact, now);
  if (fact.stage != FenceStage::testing) return {};
  // A quarantined node gets no control job. The host keeps other replicas off it until it passes.
  const bool is_spared = features().adds_up_evidence() &&
                         coordinator_->validator().standing(node.id)->attribution.spared;
  if (node.quarantine || is_spared) coordinator_->tell(validator::NodePardoned{node.id}, now);
  step(now);
  coordinator_->tell(validator::ScreeningRequested{node.id}, now);
  return put_up_stake(node, now);
}

Result<void> Cluster::on(const PardonGranted& fact, core::Time now) {
  const NodeRecord* found = find_node(fact.node);
  if (found == nullptr) return unknown_node(fact.node);
  NodeRecord& node = nodes_[found->id.value];
  // Only what is missing: the end of a quarantine restores the stake too.
  const core::Credits refund = missing_stake(node) + handovers_.slashed(node.id);
  if (auto done = put_up_stake(node, now, ledger::Reason::refund); !done) return done;
  node.screening.pardon =
      PardonRecord{.time = now, .by = fact.by, .reason = fact.reason, .refund = refund};
  ledger_.note(pardon_note(node), now);
  checks_.pardon(node.id);
  // A node that is drained in Slurm has to pass them in its retest.
  NodeScreening& screening = node.screening;
  if (screening.fence.stage <= FenceStage::noted) {
    screening.failed_tests.clear();
    screening.owed_repeats.clear();
    controls_.tests.pardon(node.id);
  } else if (screening.is_retest_blocked) {
    screening.failed_tests.clear();
    controls_.tests.waive_untested(node.id);
  }
  screening.is_retest_blocked = false;
  std::erase(screening.owed_repeats, std::exchange(screening.blocked_repeat, {}));
  watch_stakes(now);
  coordinator_->tell(validator::NodePardoned{node.id}, now);
  return {};
}

}  // namespace nexa::daemon
