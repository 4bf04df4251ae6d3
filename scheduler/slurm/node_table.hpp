#pragma once

#include <cstdint>
#include <vector>

#include "core/time.hpp"
#include "scheduler/containers/node_runs.hpp"
#include "scheduler/queue/job_table.hpp"
#include "scheduler/slurm/node_selection.hpp"
#include "scheduler/slurm/node_set.hpp"

namespace nexa::scheduler {

/// Neighbouring nodes of one class that are all up or all down.
struct NodeBlock {
  core::Interval nodes;
  std::uint32_t node_class = 0;
  std::uint32_t first_in_class = 0;
  core::Resources capacity;
  std::uint32_t weight = 1;
  std::uint16_t group = 0;
  bool is_up = true;
};

/// What a running job holds on each of some nodes.
struct Holding {
  core::Time end{};
  JobSlot slot = 0;
  std::uint32_t pool = 0;  ///< see `JobShape`
  core::Interval nodes;
  core::Resources amount;
  bool is_shared = false;  ///< by OverSubscribe
};

/// What is in use on the nodes, by ranges of one block that run the same jobs. The cost of an
/// operation grows with the ranges that it touches, and not with their nodes.
class NodeTable {
 public:
  /// The use of the nodes on which a selection is based.
  enum class Load : std::uint8_t { none, current, trial };

  /// Makes all nodes idle. IDs are below `node_limit`, and pools at most `pools`.
  void reset(std::vector<NodeBlock> blocks, std::uint32_t node_limit, std::size_t pools);
  [[nodiscard]] const std::vector<NodeBlock>& blocks() const { return blocks_; }
  /// The node must exist.
  [[nodiscard]] const NodeBlock& block_of(std::uint32_t node) const {
    return blocks_[ranges_[starts_.at_or_below(node)].block];
  }

  void take(const Holding& holding);
  void give_back(const Holding& holding);
  [[nodiscard]] const NodeSet& with_free_cores();
  /// Negative where jobs share cores.
  [[nodiscard]] std::int64_t free_cores() const { return free_cores_; }

  /// Cores are shared only if the job does not fit otherwise. False if it does not fit.
  bool select(const JobShape& shape, const NodeSet& nodes, Load load, Selection& out);

  /// Begins a copy of the current load of these nodes, from which holdings can be removed.
  void begin_trial(const JobShape& shape, const NodeSet& nodes);
  /// False if the holding has none of those nodes.
  bool remove_in_trial(const Holding& holding) { return change_trial(holding, true); }
  void restore_in_trial(const Holding& holding) { change_trial(holding, false); }
  /// The slots of that shape for which the nodes then have room.
  [[nodiscard]] std::uint64_t slots_in_trial() const { return trial_slots_; }

 private:
  struct Use {
    core::Resources all;
    std::uint32_t pool_cores = 0;
    std::uint32_t shared_cores = 0;
  };
  struct Range {
    core::Resources capacity;
    core::Resources used;
    std::uint32_t shared_cores = 0;
    std::uint32_t last = 0;
    std::uint32_t block = 0;
    std::uint32_t borders = 0;  ///< blocks and holdings that begin here or end just before
    std::uint32_t trial_nodes = 0;
    std::uint32_t trial_slots = 0;  ///< on each
    std::uint64_t trial = 0;        ///< the last one that had nodes here
    Use trial_use;
  };

  void add_border(std::uint32_t node);
  void remove_border(std::uint32_t node);
  [[nodiscard]] Use use_of(std::uint32_t range, std::uint32_t pool) const;
  [[nodiscard]] static NodeOffer offer_of(const JobShape& shape, const Range& range,
                                          const Use& use);
  bool select_as(const JobShape& shape, const NodeSet& nodes, Load load, Selection& out);
  bool change_trial(const Holding& holding, bool removes);
  template <class Visit>
  void for_each_part(const NodeSet& nodes, Visit visit) const;

  std::vector<NodeBlock> blocks_;
  MarkedNumbers starts_;
  std::vector<Range> ranges_;                           ///< by first node
  std::vector<std::vector<std::uint32_t>> pool_cores_;  ///< by pool - 1, and likewise
  std::int64_t free_cores_ = 0;
  NodeSet with_free_cores_;
  bool knows_free_nodes_ = false;
  NodeSelector selector_;

  std::uint64_t trial_ = 0;
  JobShape trial_shape_;
  std::uint64_t trial_slots_ = 0;
};

}  // namespace nexa::scheduler
