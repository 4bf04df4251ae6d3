#include "scheduler/slurm/node_table.hpp"

#include <algorithm>
#include <utility>

namespace nexa::scheduler {
namespace {

template <class Number>
Number left_of(Number total, Number used) {
  return total - std::min(total, used);
}

}  // namespace

void NodeTable::reset(std::vector<NodeBlock> blocks, std::uint32_t node_limit, std::size_t pools) {
  blocks_ = std::move(blocks);
  // One more, so that every holding has a range behind it. Jobs may still hold removed nodes.
  const auto size = std::max(node_limit + 1, static_cast<std::uint32_t>(ranges_.size()));
  ranges_.resize(size);
  pool_cores_.assign(pools, std::vector<std::uint32_t>(pools == 0 ? 0 : size));
  starts_.grow(size);
  starts_.clear();
  starts_.insert(0);
  ranges_[0] = {};
  ranges_[0].last = size - 1;
  ranges_[0].borders = 1;
  free_cores_ = 0;
  knows_free_nodes_ = false;
  for (std::uint32_t index = 0; index < blocks_.size(); ++index) {
    const NodeBlock& block = blocks_[index];
    add_border(block.nodes.first);
    add_border(block.nodes.last + 1);
    ranges_[block.nodes.first].capacity = block.capacity;
    ranges_[block.nodes.first].block = index;
    free_cores_ += std::int64_t{block.capacity.cores} * block.nodes.size();
  }
}

void NodeTable::add_border(std::uint32_t node) {
  if (const std::uint32_t first = starts_.at_or_below(node); first != node) {
    starts_.insert(node);
    ranges_[node] = ranges_[first];
    ranges_[node].borders = 0;
    ranges_[first].last = node - 1;
    for (std::vector<std::uint32_t>& cores : pool_cores_) cores[node] = cores[first];
  }
  ++ranges_[node].borders;
}

void NodeTable::remove_border(std::uint32_t node) {
  if (--ranges_[node].borders != 0) return;
  starts_.erase(node);
  ranges_[starts_.at_or_below(node)].last = ranges_[node].last;
}

void NodeTable::take(const Holding& holding) {
  add_border(holding.nodes.first);
  add_border(holding.nodes.last + 1);
  for (auto at = holding.nodes.first; at <= holding.nodes.last; at = ranges_[at].last + 1) {
    ranges_[at].used += holding.amount;
    if (holding.is_shared) ranges_[at].shared_cores += holding.amount.cores;
    if (holding.pool != 0) pool_cores_[holding.pool - 1][at] += holding.amount.cores;
  }
  free_cores_ -= std::int64_t{holding.amount.cores} * holding.nodes.size();
  knows_free_nodes_ = false;
}

void NodeTable::give_back(const Holding& holding) {
  for (auto at = holding.nodes.first; at <= holding.nodes.last; at = ranges_[at].last + 1) {
    ranges_[at].used -= holding.amount;
    if (holding.is_shared) ranges_[at].shared_cores -= holding.amount.cores;
    if (holding.pool != 0) pool_cores_[holding.pool - 1][at] -= holding.amount.cores;
  }
  remove_border(holding.nodes.first);
  remove_border(holding.nodes.last + 1);
  free_cores_ += std::int64_t{holding.amount.cores} * holding.nodes.size();
  knows_free_nodes_ = false;
}

const NodeSet& NodeTable::with_free_cores() {
  if (std::exchange(knows_free_nodes_, true)) return with_free_cores_;
  with_free_cores_.clear();
  for (std::uint32_t at = 0; at < ranges_.size(); at = ranges_[at].last + 1) {
    const Range& range = ranges_[at];
    if (range.used.cores < range.capacity.cores) with_free_cores_.append({at, range.last});
  }
  return with_free_cores_;
}

/// Calls `visit(range, part)` for the parts of `nodes` that lie in one range.
template <class Visit>
void NodeTable::for_each_part(const NodeSet& nodes, Visit visit) const {
  for (const core::Interval& some : nodes) {
    for (auto at = starts_.at_or_below(some.first); at <= some.last; at = ranges_[at].last + 1) {
      visit(at, core::Interval{std::max(at, some.first), std::min(ranges_[at].last, some.last)});
    }
  }
}

inline NodeTable::Use NodeTable::use_of(std::uint32_t range, std::uint32_t pool) const {
  return {ranges_[range].used, pool == 0 ? 0 : pool_cores_[pool - 1][range],
          ranges_[range].shared_cores};
}

[[gnu::always_inline]] inline NodeOffer NodeTable::offer_of(const JobShape& shape,
                                                            const Range& range, const Use& use) {
  if (!shape.is_shared && use.all.cores + shape.per_slot.cores > range.capacity.cores) return {};
  if (use.shared_cores != (shape.is_shared ? use.all.cores : 0)) return {};
  core::Resources free = range.capacity - use.all;
  free.cores = left_of(range.capacity.cores, use.all.cores);
  if (shape.pool != 0) {
    // Jobs share only the cores that no job outside their pool holds.
    const std::uint64_t cores = left_of(range.capacity.cores, use.all.cores - use.pool_cores);
    const std::uint64_t most =
        std::min<std::uint64_t>(cores * shape.jobs_per_core, shape.max_pool_cores);
    free.cores =
        static_cast<std::uint32_t>(std::min(cores, left_of<std::uint64_t>(most, use.pool_cores)));
  }
  NodeOffer offer{.nodes = {}, .cores = free.cores};
  if (!free.contains(shape.per_slot + shape.per_node)) return offer;
  if (shape.is_exclusive) {
    offer.slots = use.all.cores == 0 || free.cores == range.capacity.cores ? 1 : 0;
  } else if (shape.max_slots_per_node == 1) {
    offer.slots = 1;
  } else {
    offer.slots = std::min(core::slots_that_fit(free - shape.per_node, shape.per_slot),
                           shape.max_slots_per_node);
  }
  return offer;
}

bool NodeTable::select(const JobShape& shape, const NodeSet& nodes, Load load, Selection& out) {
  if (shape.jobs_per_core > 1) {
    JobShape alone = shape;
    alone.jobs_per_core = 1;
    if (select_as(alone, nodes, load, out)) return true;
  }
  return select_as(shape, nodes, load, out);
}

bool NodeTable::select_as(const JobShape& shape, const NodeSet& nodes, Load load, Selection& out) {
  selector_.clear();
  for_each_part(nodes, [&](std::uint32_t at, core::Interval part) {
    const Range& range = ranges_[at];
    if (load == Load::trial && range.trial_slots == 0) return;
    NodeOffer offer = offer_of(shape, range,
                               load == Load::trial     ? range.trial_use
                               : load == Load::current ? use_of(at, shape.pool)
                                                       : Use{});
    if (offer.slots == 0) return;
    offer.nodes = part;
    offer.weight = blocks_[range.block].weight;
    selector_.add(offer);
  });
  return selector_.select(shape, out);
}

void NodeTable::begin_trial(const JobShape& shape, const NodeSet& nodes) {
  ++trial_;
  trial_shape_ = shape;
  trial_slots_ = 0;
  for_each_part(nodes, [&](std::uint32_t at, core::Interval part) {
    Range& range = ranges_[at];
    if (std::exchange(range.trial, trial_) != trial_) {
      range.trial_nodes = 0;
      range.trial_use = use_of(at, shape.pool);
      range.trial_slots = offer_of(shape, range, range.trial_use).slots;
    }
    range.trial_nodes += part.size();
    trial_slots_ += std::uint64_t{range.trial_slots} * part.size();
  });
}

bool NodeTable::change_trial(const Holding& holding, bool removes) {
  const std::uint32_t of_pool =
      holding.pool != 0 && holding.pool == trial_shape_.pool ? holding.amount.cores : 0;
  const std::uint32_t shared = holding.is_shared ? holding.amount.cores : 0;
  bool is_in_trial = false;
  for (auto at = holding.nodes.first; at <= holding.nodes.last; at = ranges_[at].last + 1) {
    Range& range = ranges_[at];
    if (range.trial != trial_) continue;
    is_in_trial = true;
    Use& use = range.trial_use;
    use = removes
              ? Use{use.all - holding.amount, use.pool_cores - of_pool, use.shared_cores - shared}
              : Use{use.all + holding.amount, use.pool_cores + of_pool, use.shared_cores + shared};
    trial_slots_ -= std::uint64_t{range.trial_slots} * range.trial_nodes;
    range.trial_slots = offer_of(trial_shape_, range, use).slots;
    trial_slots_ += std::uint64_t{range.trial_slots} * range.trial_nodes;
  }
  return is_in_trial;
}

}  // namespace nexa::scheduler
