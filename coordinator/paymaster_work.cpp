// What a replica is paid for: its work, its node's price and its node's record.

#include <algorithm>

#include "coordinator/paymaster.hpp"

namespace nexa::coordinator {
namespace {

std::uint64_t cores_of(const ledger::Usage& usage) {
  return static_cast<std::uint64_t>(
      usage.elapsed > core::Duration{} ? usage.core_time / usage.elapsed : 1);
}

Timing timing_of(const PaidCopy& copy) {
  const ReplicaUse& use = *copy.use;
  return {
      .node = copy.node,
      .owner = use.owner,
      .elapsed = use.held,
      .speed_permille = use.speed_permille,
      .is_reference = copy.trusted || use.is_paid_by_time,
      .was_alone = copy.was_alone,
      .was_unusual = copy.was_unusual,
      .cores =
          static_cast<std::uint32_t>(std::clamp<std::uint64_t>(cores_of(use.usage), 1, UINT32_MAX)),
      .slowest_speed_ppm = use.slowest_speed_ppm,
      .owners = use.owners.has_value() ? std::span(*use.owners) : std::span<const OwnerCores>()};
}

/// Only a result that could have stood alone has a chance of an audit. Any other is always
/// compared.
std::uint32_t check_ppm_of(const PaidCopy& copy, const validator::Draw& draw) {
  const bool was_drawn = draw.replica == copy.replica && draw.audit_below > draw.spot_check_below &&
                         draw.value < draw.audit_below;
  return static_cast<std::uint32_t>(
      was_drawn ? (draw.audit_below * 1'000'000 - 1) / validator::every_draw + 1 : 1'000'000);
}

ledger::Usage scaled_usage(const ledger::Usage& usage, std::int64_t numerator,
                           std::int64_t denominator) {
  const auto scale = [&](std::int64_t amount) { return scaled(amount, numerator, denominator); };
  return {.elapsed = core::Duration{scale(usage.elapsed.count())},
          .core_time = core::Duration{scale(usage.core_time.count())},
          .gpu_time = core::Duration{scale(usage.gpu_time.count())},
          .gib_seconds = scale(usage.gib_seconds)};
}

}  // namespace

PayRules pay_rules(const ledger::CreditRules& credits, validator::RuleSet rules,
                   validator::ProgramId program) {
  const validator::RuleFeatures features(rules);
  if (!features.nodes_set_prices()) return {};
  const PayBasis work = features.pays_unbiased_work() ? PayBasis::estimated_work : PayBasis::work;
  return {credits.pays_for == ledger::PaysFor::work ? work : PayBasis::time, credits.unverified,
          program};
}

const WorkModel& Paymaster::model_for(const Pay& pay) const {
  if (pay.basis == PayBasis::work) return meter_;
  return estimator_;
}

WorkModel& Paymaster::model_for(const Pay& pay) {
  if (pay.basis == PayBasis::work) return meter_;
  return estimator_;
}

std::optional<std::int64_t> Paymaster::speed_ppm(core::NodeId node) const {
  const auto speed = estimator_.speed_ppm(node);
  return speed ? speed : meter_.speed_ppm(node);
}

bool Paymaster::requests_check(const Pay& pay, Copy& copy) {
  if (!pay.is_for_work() || pay.decision || copy.use->ending != ReplicaEnding::result) return false;
  const auto has_ended = [](const Copy& one) { return one.use.has_value(); };
  if (pay.basis == PayBasis::estimated_work && std::ranges::all_of(pay.copies, has_ended)) {
    timings_.clear();
    for (const Copy& one : pay.copies) {
      if (one.use->ending == ReplicaEnding::result) timings_.push_back(timing_of(one));
    }
    if (estimator_.requests_measurement(timings_)) return true;
  }
  copy.was_unusual = model_for(pay).is_unusual(pay.family, timing_of(copy));
  return copy.was_unusual;
}

void Paymaster::measure(Pay& pay, const validator::Verdict& verdict) {
  if (!pay.is_for_work()) return;
  WorkModel& model = model_for(pay);
  const bool is_accepted = pay.decision->outcome == validator::Outcome::accepted;
  const auto counted =
      is_accepted ? ledger::ReplicaOutcome::valid : ledger::ReplicaOutcome::user_error;
  const auto counts = [&](const Copy& copy) {
    return copy.use && !copy.is_apart &&
           outcome_of(copy.state, copy.use->ending, *pay.decision) == counted;
  };
  timings_.clear();
  for (const Copy& copy : pay.copies) {
    if (!counts(copy)) continue;
    Timing& timing = timings_.emplace_back(timing_of(copy));
    timing.job = verdict.job;
    if (verdict.draw) timing.check_ppm = check_ppm_of(copy, *verdict.draw);
  }
  if (timings_.empty()) return;
  const bool is_alone = timings_.size() == 1;
  if (is_accepted && !is_alone) model.compare(pay.family, timings_);
  // A replica without an agreed result may have stopped at once, so the fastest proves nothing.
  const auto bound = timings_.begin() + (is_accepted ? 0 : (std::ssize(timings_) - 1) / 2);
  std::nth_element(timings_.begin(), bound, timings_.end(), [&](const auto& a, const auto& b) {
    return model.bound_by(a) < model.bound_by(b);
  });
  pay.most_work = is_alone ? model.unchecked_work_of(*bound) : model.bound_by(*bound);
  if (!is_accepted) return;
  const core::Duration work =
      is_alone ? model.pay_unchecked(*bound) : model.agreed_work_of(timings_);
  for (Copy& copy : pay.copies) {
    if (counts(copy) && !timing_of(copy).is_reference) copy.work = work;
  }
}

void Paymaster::measure_again(Pay& pay) {
  if (!pay.is_for_work()) return;
  const auto is_valid = [](const Copy& copy) {
    return copy.use && !copy.is_apart && copy.state == validator::ReplicaState::valid;
  };
  timings_.clear();
  for (const Copy& copy : pay.copies) {
    if (is_valid(copy)) timings_.push_back(timing_of(copy));
  }
  if (timings_.empty()) return;
  pay.most_work = model_for(pay).agreed_work_of(timings_);
  for (Copy& copy : pay.copies) {
    if (is_valid(copy) && !timing_of(copy).is_reference) copy.work = pay.most_work;
  }
}

void Paymaster::share_proven_time(Pay& pay, const validator::Validator& validator) {
  if (!validator::RuleFeatures(validator.config().rule_set).shares_proven_time()) return;
  const auto has_agreed = [](const Copy& copy) {
    return copy.work && copy.state == validator::ReplicaState::valid &&
           copy.use->usage.elapsed > core::Duration{} && copy.use->held > core::Duration{};
  };
  for (Copy& copy : pay.copies) {
    if (!has_agreed(copy) || copy.use->usage.elapsed >= copy.use->held) continue;
    ReplicaUse& use = *copy.use;
    const std::int64_t own = use.usage.elapsed.count();
    std::int64_t proven = own;
    for (const Copy& other : pay.copies) {
      if (!has_agreed(other)) continue;
      proven = std::max(proven, scaled(use.held.count(), other.use->usage.elapsed.count(),
                                       other.use->held.count()));
    }
    use.usage = scaled_usage(use.usage, proven, own);
    if (use.work) use.work = scaled(*use.work, proven, own);
  }
}

void Paymaster::fix_work(const Pay& pay, Copy& copy) const {
  const Timing timing = timing_of(copy);
  if (!pay.is_for_work() || timing.is_reference || copy.work) return;
  copy.work =
      std::min(model_for(pay).claim_of(timing), pay.most_work.value_or(core::Duration::max()));
}

bool Paymaster::is_unverified(const Pay& pay, const Copy& copy) {
  return copy.work && copy.use->ending == ReplicaEnding::result &&
         pay.decision->why == validator::FailedBecause::nondeterministic;
}

void Paymaster::discount_unverified(Pay& pay, const validator::Validator& validator) {
  for (Copy& copy : pay.copies) {
    if (!copy.use || !is_unverified(pay, copy)) continue;
    const std::uint32_t share = validator.is_doubted(copy.node) ? 0 : pay.unverified;
    copy.work = core::Duration{scaled(copy.work->count(), share, ledger::basis_points)};
  }
}

void Paymaster::release_unverified(core::NodeId id, core::Time now) {
  for (const auto& [job, replica] : std::exchange(node(id).unverified, {})) {
    release(job, replica, now);
  }
}

ledger::ReplicaReport Paymaster::report_on(const Pay& pay, const Copy& copy,
                                           const JobDecision& decision) {
  const ReplicaUse& use = *copy.use;
  ledger::ReplicaReport report;
  report.replica = copy.replica;
  report.outcome = outcome_of(copy.state, use.ending, decision);
  report.tier = use.tier;
  report.usage = use.usage;
  report.work = use.work;
  if (pay.basis == PayBasis::released) return report;
  report.quality = copy.quality;
  report.valid_in_a_row = copy.valid_in_a_row;
  report.price_ppm = use.price_ppm;
  report.overrides_stream = copy.work || use.price_ppm != ledger::whole_price;
  const std::uint64_t cores = cores_of(use.usage);
  report.claimed_flops = cores * reference_flops / 1000 * (copy.work ? 1000 : use.speed_permille);
  if (!copy.work || use.held == core::Duration{}) return report;
  report.usage = scaled_usage(use.usage, copy.work->count(), use.held.count());
  if (use.work) {
    report.work =
        scaled(scaled(*use.work, 1000, use.speed_permille), copy.work->count(), use.held.count());
  }
  return report;
}

}  // namespace nexa::coordinator
