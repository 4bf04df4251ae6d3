#include "coordinator/price_terms.hpp"

#include <algorithm>
#include <utility>

#include "coordinator/replica_use.hpp"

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
  for (std::uint8_t tier = 0; tier < core::max_tiers; ++tier) {
    if ((job.tiers >> tier & 1) == 0) continue;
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
  if (const auto quote = ledger::quote(terms)) {
    terms.arbitration_reserve = quote->replica * rules.arbitration_copies;
  }
  return terms;
}

}  // namespace nexa::coordinator
