// What fault attribution needs of a validated simulation: control jobs, and jobs that vary or
// crash.

#include <algorithm>

#include "simulator/run/validated_simulation.hpp"

namespace nexa::simulator {
namespace {

constexpr core::WorkloadJob control_job{.run_time = core::seconds(60),
                                        .time_limit = core::seconds(600)};

}  // namespace

const core::WorkloadJob& ValidatedSimulation::job_of(core::JobId job) const {
  if (!is_control(job)) return workload_.jobs[job.value];
  return jobs_.at(job.value).screened_cores != 0 ? screening_job_ : control_job;
}

core::Request ValidatedSimulation::request_of(core::JobId job) const {
  if (!is_control(job)) return workload_.request_of(workload_.jobs[job.value]);
  core::Request request;
  request.per_slot.cores = std::max(request.per_slot.cores, jobs_.at(job.value).screened_cores);
  return request;
}

void ValidatedSimulation::submit_control(core::NodeId node, core::Time now) {
  const core::JobId id{next_control_++};
  Job& job = jobs_.add(id.value);
  if (auto wanted = screenings_wanted_.extract(node)) job.screened_cores = wanted.mapped();
  core::Request request = request_of(id);
  request.tiers = core::TierMask{1} << identities_[node.value].tier.value;
  coordinator_.submit({.job = {.id = id,
                               .user = {},
                               .submit = now,
                               .time_limit = job_of(id).time_limit,
                               .request = request},
                       .rules = setup_.rules,
                       .value = {},
                       .comparator = setup_.comparator,
                       .job_class = {},
                       .control_of = node},
                      now);
}

/// The lowest priority is modelled by waiting until the node is idle.
void ValidatedSimulation::request_screenings(core::Time now) {
  const core::ScreeningPolicy& policy = *setup_.screening;
  const std::size_t machines = name_of_machine_.size();
  screening_job_ = {.run_time = policy.duration(),
                    .time_limit = 10 * policy.duration() + control_job.time_limit};
  while (screening_due_.size() < machines) {
    screening_due_.push_back(now + policy.first_delay(screening_due_.size(), machines));
  }
  std::vector<bool> is_busy(identities_.size());
  bool has_work = next_job_ < workload_.jobs.size() || coordinator_.any_awaits_expected_node();
  for (const Run& run : runs_) {
    if (!run.active) continue;
    has_work = has_work || !is_control(run.job);
    for (const core::NodeId node : run.nodes) is_busy[node.value] = true;
  }
  for (std::size_t machine = 0; has_work && machine < machines; ++machine) {
    const core::NodeId node = name_of_machine_[machine];
    core::Time& due = screening_due_[machine];
    if (now < due || (is_busy[node.value] && now < due + policy.period)) continue;
    due = now + policy.period;
    screenings_wanted_[node] = is_busy[node.value] ? 1 : spec_of(node).capacity.cores;
    tell(validator::ScreeningRequested{node}, now);
  }
}

Report ValidatedSimulation::report_of(const Run& run, core::NodeId node,
                                      const Disclosure& disclosure, core::Time now) {
  constexpr core::Duration sweep_round_time{50'000};
  constexpr std::int64_t most_sweep_rounds = 10'000;
  Assignment task = assignment(run, node, now);
  Report report = population_.finish(task, disclosure);
  if (is_attacker(task.node) && attacker_->strategy().claims_class && !task.control) {
    // Last bits of its own make the validator pair the family within the claimed class.
    report.answer.deviation += (1 + attacker_->gang_of(task.node) % 1000) * 1e-5;
  }
  const core::Intent intent = population_.intent_of(identities_[node.value].machine);
  if (jobs_.at(run.job.value).screened_cores == 0 || intent != core::Intent::faulty) return report;
  const std::int64_t rounds =
      std::min(screening_job_.run_time / sweep_round_time, most_sweep_rounds);
  for (std::int64_t round = 1; round < rounds && !is_wrong(report.answer); ++round) {
    ++task.replica;
    report.answer = population_.finish(task, disclosure).answer;
  }
  return report;
}

void ValidatedSimulation::end_control(const validator::Verdict& verdict, core::Time now) {
  const Given* const given = find_given(verdict.job, core::ReplicaId{1});
  if (const std::uint32_t cores = jobs_.at(verdict.job.value).screened_cores;
      cores != 0 && given != nullptr) {
    ++screening_.jobs;
    screening_.core_s += core::to_seconds(std::min(given->end, now) - given->start) * cores;
    if (given->handed_in && is_wrong(given->answer)) ++screening_.faults_found;
    if (setup_.config.features().measures_tiers() && cores == spec_of(given->node).capacity.cores &&
        verdict.outcome == validator::Outcome::accepted)
      note_rate(given->node, given->end - given->start, now);
  }
  if (given == nullptr || !given->handed_in || population_.all_honest()) return;
  const bool passed = verdict.outcome == validator::Outcome::accepted;
  learn(given->node, {.valid = passed, .checked = true, .strike = false}, now);
}

std::uint32_t ValidatedSimulation::variant_of(const Run& run) const {
  if (setup_.requesters.empty() || is_control(run.job)) return 0;
  const std::uint32_t user = job_of(run.job).user;
  const std::optional<core::NodeId> victim = requesters_.framed_by(user);
  const bool is_framed = std::any_of(run.nodes.begin(), run.nodes.end(), [&](core::NodeId node) {
    return identities_[node.value].machine == victim;
  });
  return requesters_.variant_of(run.job, run.replica, user, run.start, is_framed);
}

std::uint32_t ValidatedSimulation::symptom_of(const Run& run) const {
  if (is_control(run.job)) return 0;
  if (run.crashes || requesters_.is_poison(run.job, job_of(run.job).user)) return 1;
  return run.overlong ? 2 : 0;
}

}  // namespace nexa::simulator
