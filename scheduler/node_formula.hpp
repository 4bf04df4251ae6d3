#pragma once

#include <cmath>
#include <optional>

#include "scheduler/policy.hpp"
#include "scheduler/policy_fields.hpp"

namespace nexa::scheduler {

/// The parameters of `formula_filter` and `formula_score`: a formula over a slot and a node.
struct NodeFormula : core::FormulaConstants {
  struct Names {
    static constexpr auto all = names_after("cores", "gpus", "memory", "node_cores", "node_gpus",
                                            "node_memory", "tier", "speed", "price", "trust");
  };
  Formula<Names> value = Formula<Names>::of("1");

  static constexpr auto fields() {
    return fields_after(
        field("value", &NodeFormula::value,
              "a formula in parentheses over cores, gpus, memory (of a slot, in GiB), node_cores, "
              "node_gpus, node_memory, tier, speed, price, trust, and a to f"));
  }

  [[nodiscard]] core::Result<void> check_as_a_whole() const {
    return check_constants(value, NodeFormula{}.value);
  }

  [[nodiscard]] double of(const RequestView& request, const core::NodeSpec& node) const {
    // Usually a division by a price of 0, which makes all such nodes alike.
    const auto fault_of = [](double result) {
      return std::isinf(result) ? std::optional(core::FormulaFault::infinite) : std::nullopt;
    };
    constexpr double kib_per_gib = 1 << 20;
    const core::Resources& slot = request.per_slot;
    return evaluate_with(
        fault_of, value, slot.cores, slot.gpus, static_cast<double>(slot.memory_kib) / kib_per_gib,
        node.capacity.cores, node.capacity.gpus,
        static_cast<double>(node.capacity.memory_kib) / kib_per_gib, node.tier.value,
        node.speed_permille / 1000.0, static_cast<double>(node.price_per_core_hour.micro()) / 1e6,
        node.trust_bucket);
  }
};

}  // namespace nexa::scheduler
