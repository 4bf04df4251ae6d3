// What fault attribution needs of a validated simulation: control jobs, and jobs that vary or
// crash.

#include <algorithm>

#include "simulator/validated_simulation.hpp"

namespace nexa::simulator {
namespace {

constexpr core::WorkloadJob control_job{.run_time = core::seconds(60),
                                        .time_limit = core::seconds(600)};

}  // namespace

const core::WorkloadJob& ValidatedSimulation::job_of(core::JobId job) const {
  return is_control(job) ? control_job : workload_.jobs[job.value];
}

core::Request ValidatedSimulation::request_of(core::JobId job) const {
  return is_control(job) ? core::Request{} : workload_.request_of(workload_.jobs[job.value]);
}

void ValidatedSimulation::submit_control(core::NodeId node, core::Time now) {
  const core::JobId id{static_cast<std::uint32_t>(jobs_.size())};
  jobs_.emplace_back();
  core::Request request = request_of(id);
  request.tiers = core::TierMask{1} << spec_of(node).tier.value;
  coordinator_.submit({.job = {.id = id,
                               .user = {},
                               .submit = now,
                               .time_limit = control_job.time_limit,
                               .request = request},
                       .rules = setup_.rules,
                       .value = {},
                       .comparator = setup_.comparator,
                       .job_class = {},
                       .control_of = node},
                      now);
}

void ValidatedSimulation::end_control(const validator::Verdict& verdict, core::Time now) {
  const Given* const given = find_given(verdict.job, core::ReplicaId{1});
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
