#include "ledger/contracts/job_terms.hpp"

#include <algorithm>

namespace nexa::ledger {
namespace {

core::Error wrong(std::string message, std::string hint) {
  return {.code = core::ErrorCode::invalid_argument,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = {}};
}

core::Result<void> check_times(const JobTerms& terms) {
  // A century, so that an instant plus a few of them stays in range.
  constexpr core::Duration longest = core::seconds(std::int64_t{36'525} * 86'400);
  const auto [low, high] =
      std::minmax({terms.hold_timeout, terms.stream_grace, terms.dispute_timeout,
                   terms.vesting.dispute_window, terms.vesting.longest});
  if (low >= core::Duration{} && high <= longest) return {};
  const core::Duration bad = low < core::Duration{} ? low : high;
  return wrong(
      "the job's contract has an invalid duration of " + std::to_string(bad.count()) + " us",
      "durations must be from zero to 100 years");
}

core::Result<void> check_stream(const JobTerms& terms) {
  if (terms.stream == StreamMode::none) return {};
  const auto rate = terms.price->stream_rate();
  if (rate.has_value()) return check(*rate);
  return wrong("price policy '" + std::string(terms.price->name()) + "' has no price per second",
               "use posted_stream, or disable streaming");
}

core::Result<void> check_terms(const JobTerms& terms) {
  if (terms.price == nullptr || terms.reward == nullptr) {
    return wrong("the job has no price policy or no reward policy", "specify one of each");
  }
  if (terms.max_replicas == 0) return wrong("the job allows no replicas", "allow at least one");
  if (terms.limits.empty()) {
    return wrong("the job has no limits", "specify the maximum usage of a replica on each tier");
  }
  if (terms.fee > basis_points) {
    return wrong("invalid fee of " + std::to_string(terms.fee) + " basis points",
                 "a fee must be from 0 to 10000 basis points of the charge");
  }
  for (const PriceView& view : terms.limits) {
    if (is_negative(view.usage) || view.work < 0) {
      return wrong("a limit of the job is negative", "usage and work must be zero or more");
    }
  }
  if (terms.vesting.by_word && terms.vesting.vest_jobs != 0) {
    return wrong("rewards cannot vest both on the validator's confirmation and after " +
                     std::to_string(terms.vesting.vest_jobs) + " further results",
                 "choose one: with by_word, vest_jobs must be 0");
  }
  if (auto status = check(terms.refunds); !status) return status;
  if (auto status = check_times(terms); !status) return status;
  return check_stream(terms);
}

}  // namespace

core::Result<Quote> quote(const JobTerms& terms) {
  if (auto status = check_terms(terms); !status) return status.error();
  Quote quote;
  for (const PriceView& view : terms.limits) {
    quote.replica = std::max(quote.replica, terms.price->price(view, {}));
  }
  if (terms.highest_price_ppm != whole_price && quote.replica < price_limit) {
    quote.replica = multiply_divide(quote.replica, terms.highest_price_ppm, whole_price);
  }
  quote.most = terms.reward->most(quote.replica);
  Amount bounties = 0;
  bool in_range = quote.most < price_limit && terms.arbitration_reserve < price_limit;
  for (const BountyPledge& pledge : terms.bounties) {
    in_range = in_range && pledge.amount < price_limit && bounties < price_limit;
    bounties += pledge.amount;
  }
  if (!in_range) {
    return core::Error{.code = core::ErrorCode::limit_exceeded,
                       .message = "the amount of " + to_decimal(quote.most) +
                                  " micro-credits for a replica, reserve or bounty is too large",
                       .hint = "the amounts of a job must be below " + to_decimal(price_limit),
                       .where = {}};
  }
  quote.job = quote.most * terms.max_replicas + terms.arbitration_reserve;
  return quote;
}

}  // namespace nexa::ledger
