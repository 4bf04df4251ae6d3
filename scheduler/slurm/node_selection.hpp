#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "core/resources.hpp"
#include "scheduler/slurm/node_mask.hpp"

namespace nexa::scheduler {

struct SlurmNodeState {
  core::Resources capacity;
  std::uint32_t weight = 1;
  std::uint16_t group = 0;
};

/// The resources that a job needs, and over how many nodes they may be spread.
struct JobShape {
  core::Resources per_slot;
  core::Resources per_node;
  std::uint32_t slots = 1;
  std::uint32_t min_nodes = 1;
  std::uint32_t max_nodes = UINT32_MAX;
  std::uint32_t max_slots_per_node = UINT32_MAX;
  bool is_exclusive = false;
  bool prefers_least_loaded = false;

  [[nodiscard]] std::uint32_t slots_on(const core::Resources& capacity,
                                       const core::Resources& free) const {
    if (!free.contains(per_slot + per_node)) return 0;
    if (is_exclusive) return free == capacity ? 1 : 0;
    if (max_slots_per_node == 1) return 1;
    return std::min(core::slots_that_fit(free - per_node, per_slot), max_slots_per_node);
  }
};

struct SelectedNode {
  std::uint32_t node = 0;
  std::uint32_t slots = 0;
};
using Selection = std::vector<SelectedNode>;

/// Selects nodes as select/cons_tres does without a topology: by weight, then the smallest run of
/// neighbouring nodes that holds the job, and within it the fullest node that does.
class NodeSelector {
 public:
  /// `free` is by node. False if the job does not fit.
  bool select(const JobShape& shape, const NodeMask& allowed, std::span<const SlurmNodeState> nodes,
              std::span<const core::Resources> free, Selection& out);

 private:
  struct Offer {
    std::uint32_t node = 0;
    std::uint32_t slots = 0;
    std::uint32_t cores = 0;  ///< free
  };
  /// Offers of neighbouring nodes of one weight.
  struct Run {
    std::uint32_t first = 0;
    std::uint32_t count = 0;
    std::uint32_t weight = 0;
    std::uint64_t slots = 0;
    std::uint64_t cores = 0;
  };
  struct Remainder {
    std::uint32_t slots = 0;
    std::uint32_t min_nodes = 0;
    std::uint32_t max_nodes = 0;
  };

  bool fill(const JobShape& shape, std::span<const SlurmNodeState> nodes, Selection& out);
  Run* best_run(const JobShape& shape, const Remainder& left);
  void take_from(const Run& run, Remainder& left, Selection& out) const;

  std::vector<Offer> offers_;
  std::vector<Run> runs_;
};

}  // namespace nexa::scheduler
