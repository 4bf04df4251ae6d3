#pragma once

#include <cstdint>
#include <vector>

#include "core/containers/interval_set.hpp"
#include "core/resources.hpp"
#include "scheduler/command.hpp"

namespace nexa::scheduler {

/// The resources that a job needs, and over how many nodes they may be spread.
struct JobShape {
  core::Resources per_slot;
  core::Resources per_node;
  std::uint32_t slots = 1;
  std::uint32_t min_nodes = 1;
  std::uint32_t max_nodes = UINT32_MAX;
  std::uint32_t max_slots_per_node = UINT32_MAX;
  /// From 1, for jobs whose cores on a node count together for the next two.
  std::uint32_t pool = 0;
  std::uint32_t jobs_per_core = 1;
  std::uint32_t max_pool_cores = UINT32_MAX;
  bool is_shared = false;  ///< a node runs only such jobs, or none of them
  bool is_exclusive = false;
  bool prefers_least_loaded = false;
};

/// What each of some equal nodes has room for.
struct NodeOffer {
  core::Interval nodes;
  std::uint32_t slots = 0;
  std::uint32_t cores = 0;  ///< free
  std::uint32_t weight = 0;
};

/// Sorted. The nodes of one entry have equal hardware.
using Selection = std::vector<NodeShare>;

/// Selects nodes as select/cons_tres does without a topology: by weight, then the smallest run of
/// neighbouring nodes that holds the job, and within it the fullest node that does.
class NodeSelector {
 public:
  /// Forgets the offers.
  void clear();
  /// In the order of the nodes.
  void add(const NodeOffer& offer) {
    offers_.push_back(offer);
    nodes_ += offer.nodes.size();
    slots_ += std::uint64_t{offer.slots} * offer.nodes.size();
  }
  /// False if the job does not fit.
  bool select(const JobShape& shape, Selection& out);

 private:
  /// Offers of neighbouring nodes of one weight.
  struct Run {
    std::uint32_t first = 0;
    std::uint32_t count = 0;
    std::uint32_t nodes = 0;
    std::uint32_t weight = 0;
    std::uint64_t slots = 0;
    std::uint64_t cores = 0;  ///< for the least loaded nodes, those of one
  };
  struct Remainder {
    std::uint32_t slots = 0;
    std::uint32_t min_nodes = 0;
    std::uint32_t max_nodes = 0;
  };

  bool fill(const JobShape& shape, Selection& out);
  Run* best_run(const JobShape& shape, const Remainder& left);
  void take_from(const Run& run, Remainder& left, Selection& out) const;
  static void take_from(const NodeOffer& offer, Remainder& left, Selection& out);

  std::vector<NodeOffer> offers_;
  std::uint32_t nodes_ = 0;
  std::uint64_t slots_ = 0;
  std::vector<Run> runs_;
};

}  // namespace nexa::scheduler
