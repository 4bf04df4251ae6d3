#include <algorithm>

#include "scheduler/node_formula.hpp"
#include "scheduler/policy_descriptor.hpp"

namespace nexa::scheduler {
namespace {

struct FormulaFilter {
  static constexpr bool ignores_domains = true;
  using Params = NodeFormula;
  Params params;

  void filter(const RequestView& request, NodeClasses classes, std::span<bool> accepted) const {
    constexpr std::uint8_t trusted = 2;
    const auto passes = [&](const NodeClassView& one) {
      return core::is_true(params.of(request, one.spec));
    };
    // A formula may choose among the trusted nodes, but must not end all checks by them.
    const auto can_check = [&](const NodeClassView& one) {
      const bool has_gpu = request.per_slot.gpus == 0 || request.gpu_type == core::GpuTypeId{} ||
                           request.gpu_type == one.spec.gpu_type;
      return has_gpu && one.nodes != 0 && one.spec.trust_bucket >= trusted &&
             core::slots_that_fit(one.spec.capacity, request.per_slot) != 0 && passes(one);
    };
    if (request.min_trust >= trusted && std::ranges::none_of(classes, can_check)) return;
    for (std::size_t i = 0; i < classes.size(); ++i) {
      if (!passes(classes[i])) accepted[i] = false;
    }
  }
};

}  // namespace
}  // namespace nexa::scheduler

NEXA_POLICY(formula_filter, nexa::scheduler::FormulaFilter,
            "Use only the nodes for which a formula is true.")
