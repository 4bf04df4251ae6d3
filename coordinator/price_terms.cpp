#include "coordinator/price_terms.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <utility>

#include "coordinator/replica_use.hpp"
#include "coordinator/work_meter.hpp"

namespace nexa::coordinator {

ledger::JobTerms price_terms(const PricedJob& job, const ledger::CreditRules& rules,
                             std::shared_ptr<const ledger::PricePolicy> price,
                             std::shared_ptr<ledger::RewardPolicy> reward) {
  const auto amount = [](core::Credits credits) {
    return static_cast<ledger::Amount>(std::max<std::int64_t>(credits.micro(), 0));
  };
  ledger::JobTerms terms;
  terms.price = std::move(price);
  terms.reward = std::move(reward);
  terms.about.job = job.id;
  const ledger::Usage usage = usage_of(job.request, job.cores_held, job.time_limit);
  const std::int64_t most_work = time_of_cores(job.time_limit, job.request.cores()).count();
  terms.limits.reserve(static_cast<std::size_t>(std::popcount(job.tiers)));
  for (core::TierMask rest = job.tiers; rest != 0; rest &= rest - 1) {
    const auto tier = static_cast<std::uint8_t>(std::countr_zero(rest));
    terms.limits.push_back({.tier = core::TierId{tier}, .work = most_work, .usage = usage});
  }
  terms.max_replicas = job.max_replicas;
  terms.fee = rules.fee;
  terms.refunds = rules.refunds;
  terms.vesting = {.dispute_window = rules.dispute_window, .longest = rules.longest_vesting};
  terms.vesting.by_word = job.vests_by_word;
  terms.stake_per_replica = amount(rules.stake_per_replica);
  terms.stream = rules.stream;
  terms.stream_grace = rules.stream_grace;
  terms.bond = amount(rules.bond);
  terms.dispute_timeout = rules.dispute_timeout;
  if (job.nodes_set_prices) {
    terms.highest_price_ppm = rules.highest_price * (ledger::whole_price / ledger::basis_points);
    terms.about.estimated_flop =
        static_cast<std::uint64_t>(scaled(most_work, reference_flops / 1'000'000, 1));
  }
  if (const auto quote = ledger::quote(terms)) {
    terms.arbitration_reserve = quote->replica * rules.arbitration_copies;
  }
  return terms;
}

core::Credits rate_of(const ledger::PricePolicy& price, core::TierId tier) {
  const core::Duration hour = core::seconds(3600);
  const ledger::Amount amount = price.price(
      {.tier = tier, .work = hour.count(), .usage = {.elapsed = hour, .core_time = hour}}, {});
  return core::Credits::from_micro(
      static_cast<std::int64_t>(std::min<ledger::Amount>(amount, INT64_MAX)));
}

PriceRange::PriceRange(const ledger::CreditRules& rules, core::Credits rate)
    : rate_(rate),
      lowest_(core::Credits::from_micro(
          scaled(rate.micro(), rules.lowest_price, ledger::basis_points))),
      highest_(core::Credits::from_micro(
          scaled(rate.micro(), rules.highest_price, ledger::basis_points))) {}

core::Credits PriceRange::listed(core::Credits own) const {
  return own == core::Credits{} ? rate_ : std::max(own, lowest_);
}

std::uint32_t PriceRange::paid_ppm(core::Credits listed, core::Credits cap) const {
  core::Credits paid = std::min(listed, highest_);
  if (cap != core::Credits{}) paid = std::min(paid, cap);
  if (paid == rate_) return ledger::whole_price;
  return static_cast<std::uint32_t>(scaled(paid.micro(), ledger::whole_price, rate_.micro()));
}

std::vector<ledger::Partner> partners_of(std::span<const NodePart> parts) {
  std::map<core::OwnerId, ledger::Partner> others;
  std::uint32_t all_slots = 0;
  for (const NodePart& part : parts) {
    all_slots += part.slots;
    if (part.owner == parts.front().owner) continue;
    others.try_emplace(part.owner, ledger::Partner{part.node}).first->second.slots += part.slots;
  }
  std::vector<ledger::Partner> partners;
  if (others.size() > ledger::most_partners) return partners;
  for (const auto& [owner, partner] : others) {
    partners.push_back({partner.node, partner.slots, all_slots});
  }
  return partners;
}

}  // namespace nexa::coordinator
