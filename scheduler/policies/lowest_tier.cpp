#include "scheduler/policy_descriptor.hpp"

namespace nexa::scheduler {
namespace {

/// One point less per step up in the tier catalogue.
struct LowestTier {
  static constexpr bool ignores_domains = true;

  struct Params {
    double weight = 1;
    static constexpr auto fields() {
      return std::tuple{field("weight", &Params::weight, Range{0, 1000},
                              "weight relative to other score policies")};
    }
  } params;

  void score(const RequestView& /*request*/, NodeClasses classes, std::span<double> scores) const {
    for (std::size_t i = 0; i < classes.size(); ++i) {
      scores[i] -= params.weight * classes[i].spec.tier.value;
    }
  }
};

}  // namespace
}  // namespace nexa::scheduler

NEXA_POLICY(lowest_tier, nexa::scheduler::LowestTier,
            "Fill the lowest suitable tier first, to keep small jobs off expensive nodes.")
