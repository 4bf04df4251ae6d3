#include "ledger/fixed_point.hpp"
#include "ledger/policy_descriptor.hpp"

namespace nexa::ledger {
namespace {

using core::field;
using core::Range;

/// floor(rate work). The work of a replica is its measured core time times the speed that the
/// operator has configured for its node, so a job costs the same on a slow node as on a fast one.
struct WorkUnit {
  struct Params {
    std::int64_t rate = 300;
    static constexpr auto fields() {
      return std::tuple{field("rate", &Params::rate, Range{0, 1e12, "micro-credits per unit"},
                              "price per core-second at reference speed")};
    }
  } params;

  Amount price(const PriceView& view, Factors factors) const {
    const auto rate = static_cast<Amount>(params.rate);
    const auto work = static_cast<Amount>(view.work);
    factors.add("rate", rate, "micro-credits per unit");
    factors.add("work", work, "millionths of a unit");
    return multiply_divide(rate, work, static_cast<Amount>(fixed_one));
  }
};

}  // namespace
}  // namespace nexa::ledger

NEXA_PRICE_POLICY(work_unit, nexa::ledger::WorkUnit,
                  "A rate per unit of work: core time, weighted by the speed of the node.")
