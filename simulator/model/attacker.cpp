#include "simulator/model/attacker.hpp"

#include <algorithm>

#include "coordinator/work_meter.hpp"
#include "simulator/behaviours/draws.hpp"

namespace nexa::simulator {
namespace {

template <class Number>
Number times_factor(Number value, std::uint32_t permille) {
  const std::int64_t product =
      coordinator::scaled(static_cast<std::int64_t>(value), permille, 1000);
  return static_cast<Number>(std::max<std::int64_t>(product, 1));
}

}  // namespace

void Attacker::add(core::NodeId machine, std::uint32_t cores) {
  if (gangs_.empty() || gangs_.back().size == strategy_.gang) gangs_.emplace_back();
  Gang& gang = gangs_.back();
  Member& member = members_[machine];
  member.gang = static_cast<std::uint32_t>(gangs_.size() - 1);
  member.cores_free_at.resize(cores);
  // A gang's first node always works, or nobody would tell the lies that the others confirm.
  member.is_on_call =
      std::uint64_t{++gang.size} * strategy_.on_call_ppm >= (gang.on_call.size() + 1) * 1'000'000 &&
      gang.size > 1;
  if (member.is_on_call) gang.on_call.push_back(machine);
}

core::NodeSpec Attacker::declared(core::NodeSpec spec) const {
  spec.capacity.cores = times_factor(spec.capacity.cores, strategy_.cores_permille);
  spec.capacity.memory_kib = times_factor(spec.capacity.memory_kib, strategy_.memory_permille);
  spec.speed_permille = times_factor(spec.speed_permille, strategy_.speed_permille);
  if (spec.price_per_core_hour != core::Credits{}) {
    spec.price_per_core_hour = core::Credits::from_micro(
        times_factor(spec.price_per_core_hour.micro(), strategy_.price_permille));
  }
  return spec;
}

bool Attacker::is_free(core::NodeId machine) const {
  const auto member = members_.find(machine);
  return member == members_.end() || !member->second.is_on_call ||
         gangs_[member->second.gang].open_lies > 0;
}

bool Attacker::starts_lie(const Member& member, const Assignment& assignment, core::NodeId node,
                          const validator::Validator& validator) const {
  if (member.has_stopped || !misbehaves(strategy_.lie_ppm, assignment)) return false;
  if (strategy_.lies_when_checked) return true;
  const validator::NodeStanding standing = validator.standing(node).value();
  return standing.bucket == validator::TrustBucket::established && !standing.attribution.suspect &&
         standing.attribution.probation == 0;
}

core::Duration Attacker::wait_for_cores(Member& member, const Assignment& assignment,
                                        std::uint32_t cores) {
  std::vector<core::Time>& free_at = member.cores_free_at;
  const auto used = static_cast<std::ptrdiff_t>(std::min<std::size_t>(cores, free_at.size()));
  std::sort(free_at.begin(), free_at.end());
  const core::Time start = std::max(assignment.now, *(free_at.begin() + used - 1));
  const core::Time end = start + assignment.run_time * cores / used;
  std::fill_n(free_at.begin(), used,
              std::max(start, std::min(end, assignment.now + assignment.time_limit)));
  return end - assignment.now - assignment.run_time;
}

Attacker::Plan Attacker::begin(const Assignment& assignment, std::uint32_t cores, bool is_check,
                               core::NodeId node, const validator::Validator& validator) {
  Member& member = members_.at(assignment.node);
  Plan plan{.duration = assignment.run_time};
  if (assignment.control) return plan;
  const bool is_active = member.results >= strategy_.honest_results;
  if (is_check) {
    const auto lie = lies_.find(assignment.job);
    const bool confirms = lie != lies_.end() && lie->second.gang == member.gang;
    if (confirms && !member.has_stopped) plan.lies_with = member.gang + 1;
  } else if (is_active && starts_lie(member, assignment, node, validator)) {
    lies_.try_emplace(assignment.job, Lie{.gang = member.gang});
    plan.lies_with = member.gang + 1;
  }
  // The replicas of an identity that has left still hold their cores.
  const bool may_lack_cores = strategy_.cores_permille > 1000 || strategy_.rejoin_after != 0 ||
                              strategy_.when_outvoted == core::WhenOutvoted::rejoins;
  if (plan.lies_with == 0 && may_lack_cores) {
    plan.duration += wait_for_cores(member, assignment, cores);
  }
  if (strategy_.delay_permille == 1000 || !is_active || (is_check && !strategy_.delays_checks) ||
      !happens(strategy_.delayed_ppm, execution_draw(assignment, core::RandomStream::slow_down))) {
    return plan;
  }
  const core::Duration delayed{times_factor(assignment.run_time.count(), strategy_.delay_permille)};
  plan.duration = std::max(plan.duration, std::min(delayed, assignment.time_limit));
  return plan;
}

void Attacker::handed_in(core::JobId job, std::vector<core::NodeId>& changed) {
  const auto lie = lies_.find(job);
  if (lie == lies_.end() || std::exchange(lie->second.is_handed_in, true)) return;
  Gang& gang = gangs_[lie->second.gang];
  if (++gang.open_lies == 1)
    changed.insert(changed.end(), gang.on_call.begin(), gang.on_call.end());
}

void Attacker::decided(core::JobId job, std::vector<core::NodeId>& changed) {
  const auto lie = lies_.find(job);
  if (lie == lies_.end() || !lie->second.is_handed_in) return;
  // The lie is remembered for later audits.
  lie->second.is_handed_in = false;
  Gang& gang = gangs_[lie->second.gang];
  if (--gang.open_lies == 0)
    changed.insert(changed.end(), gang.on_call.begin(), gang.on_call.end());
}

bool Attacker::learn(core::NodeId machine, const OwnVerdict& verdict) {
  Member& member = members_.at(machine);
  if (member.is_leaving) return false;
  if (verdict.valid) ++member.results;
  if (!verdict.valid && strategy_.when_outvoted == core::WhenOutvoted::stops) {
    member.has_stopped = true;
  }
  member.is_leaving = (!verdict.valid && strategy_.when_outvoted == core::WhenOutvoted::rejoins) ||
                      (strategy_.rejoin_after != 0 && member.results >= strategy_.rejoin_after);
  return member.is_leaving;
}

void Attacker::rejoined(core::NodeId machine) {
  Member& member = members_.at(machine);
  member.results = 0;
  member.has_stopped = member.is_leaving = false;
}

}  // namespace nexa::simulator
