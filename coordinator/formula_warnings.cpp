#include "coordinator/formula_warnings.hpp"

namespace nexa::coordinator {
namespace {

struct FaultText {
  std::string_view kind;
  core::FormulaFault fault;
  std::string_view was;
  std::string_view outcome;
};

constexpr std::array<FaultText, 10> fault_texts{{
    {"order", core::FormulaFault::undefined, "undefined", "such jobs are sorted last"},
    {"filter", core::FormulaFault::undefined, "undefined", "such nodes are excluded"},
    {"score", core::FormulaFault::undefined, "undefined", "such nodes rank last"},
    {"score", core::FormulaFault::infinite, "infinite", "such nodes all rank alike"},
    {"price", core::FormulaFault::undefined, "undefined", "the price is then 0"},
    {"price", core::FormulaFault::negative, "negative", "the price is then 0"},
    {"price", core::FormulaFault::capped, "above 1e9 credits", "the price is then that limit"},
    {"reward", core::FormulaFault::undefined, "undefined", "such replicas earn the price"},
    {"reward", core::FormulaFault::negative, "negative", "such replicas earn nothing"},
    {"reward", core::FormulaFault::capped, "above its 'cap'", "such replicas earn the cap"},
}};

template <class Policy>
void add_warnings(std::string_view kind, const Policy* policy,
                  std::vector<FormulaWarning>& warnings) {
  const core::FormulaFaults* const faults = policy == nullptr ? nullptr : policy->formula_faults();
  if (faults == nullptr) return;
  for (const FaultText& words : fault_texts) {
    const core::FormulaFaults::Tally& tally = faults->of(words.fault);
    if (words.kind != kind || tally.count == 0) continue;
    std::string text =
        "the " + std::string(kind) + " formula " + faults->formula() + " was " +
        std::string(words.was) + ' ' +
        (tally.count == 1 ? std::string("once") : std::to_string(tally.count) + " times");
    if (!tally.example.empty()) text += ", for example with " + tally.example;
    warnings.push_back({kind, tally.count, text + "; " + std::string(words.outcome)});
  }
}

}  // namespace

std::vector<FormulaWarning> formula_warnings(const scheduler::PolicySet& policies,
                                             const ledger::PricePolicy* price,
                                             const ledger::RewardPolicy* reward) {
  std::vector<FormulaWarning> warnings;
  add_warnings("order", policies.order.get(), warnings);
  for (const auto& filter : policies.filters) add_warnings("filter", filter.get(), warnings);
  for (const auto& score : policies.scores) add_warnings("score", score.get(), warnings);
  add_warnings("price", price, warnings);
  add_warnings("reward", reward, warnings);
  return warnings;
}

}  // namespace nexa::coordinator
