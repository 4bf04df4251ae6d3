#include "scheduler/slurm/node_selection.hpp"

#include <tuple>

namespace nexa::scheduler {

bool NodeSelector::select(const JobShape& shape, const NodeMask& allowed,
                          std::span<const SlurmNodeState> nodes,
                          std::span<const core::Resources> free, Selection& out) {
  offers_.clear();
  std::uint64_t total = 0;
  allowed.for_each([&](std::uint32_t node) {
    const std::uint32_t slots = shape.slots_on(nodes[node].capacity, free[node]);
    if (slots != 0) offers_.push_back({node, slots, free[node].cores});
    total += slots;
  });
  if (total < shape.slots || offers_.size() < shape.min_nodes) return false;
  if (fill(shape, nodes, out)) return true;
  // The limit on the node count was hit, so only the largest offers can do.
  if (offers_.size() <= shape.max_nodes) return false;
  std::sort(offers_.begin(), offers_.end(), [](const Offer& a, const Offer& b) {
    return std::tie(b.slots, a.node) < std::tie(a.slots, b.node);
  });
  offers_.resize(shape.max_nodes);
  return fill(shape, nodes, out);
}

bool NodeSelector::fill(const JobShape& shape, std::span<const SlurmNodeState> nodes,
                        Selection& out) {
  runs_.clear();
  for (std::uint32_t index = 0; index < offers_.size(); ++index) {
    const Offer& offer = offers_[index];
    const std::uint32_t weight = nodes[offer.node].weight;
    const bool continues = index != 0 && offers_[index - 1].node + 1 == offer.node &&
                           runs_.back().weight == weight && !shape.prefers_least_loaded;
    if (!continues) runs_.push_back({.first = index, .weight = weight});
    ++runs_.back().count;
    runs_.back().slots += offer.slots;
    runs_.back().cores += offer.cores;
  }
  out.clear();
  Remainder left{shape.slots, shape.min_nodes, shape.max_nodes};
  while (left.slots != 0 && left.max_nodes != 0) {
    Run* const run = best_run(shape, left);
    if (run == nullptr) break;
    take_from(*run, left, out);
    run->count = 0;
  }
  return left.slots == 0;
}

NodeSelector::Run* NodeSelector::best_run(const JobShape& shape, const Remainder& left) {
  const auto cost_of = [&](const Run& run) {
    const bool suffices =
        run.slots >= left.slots && run.count >= left.min_nodes && !shape.prefers_least_loaded;
    return std::tuple(run.weight, !suffices, suffices ? run.cores : ~run.cores);
  };
  Run* best = nullptr;
  for (Run& run : runs_) {
    if (run.count != 0 && (best == nullptr || cost_of(run) < cost_of(*best))) best = &run;
  }
  return best;
}

void NodeSelector::take_from(const Run& run, Remainder& left, Selection& out) const {
  std::span<const Offer> offers = std::span(offers_).subspan(run.first, run.count);
  const Offer* fullest = nullptr;
  for (const Offer& offer : offers) {
    const bool holds_all = left.min_nodes <= 1 && offer.slots >= left.slots;
    if (holds_all && (fullest == nullptr || offer.cores < fullest->cores)) fullest = &offer;
  }
  if (fullest != nullptr) offers = {fullest, 1};
  for (const Offer& offer : offers) {
    if (left.slots == 0 || left.max_nodes == 0) return;
    if (left.max_nodes == 1 && offer.slots < left.slots) continue;
    if (left.min_nodes != 0) --left.min_nodes;
    const std::uint32_t slots = std::min(offer.slots, left.slots - left.min_nodes);
    out.push_back({offer.node, slots});
    left.slots -= slots;
    --left.max_nodes;
  }
}

}  // namespace nexa::scheduler
