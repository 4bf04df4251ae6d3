#include "scheduler/slurm/node_selection.hpp"

#include <algorithm>
#include <span>
#include <tuple>

namespace nexa::scheduler {

void NodeSelector::clear() {
  offers_.clear();
  nodes_ = 0;
  slots_ = 0;
}

bool NodeSelector::select(const JobShape& shape, Selection& out) {
  if (slots_ < shape.slots || nodes_ < shape.min_nodes) return false;
  if (fill(shape, out)) return true;
  // The limit on the node count was hit, so only the largest offers can do.
  if (nodes_ <= shape.max_nodes) return false;
  std::sort(offers_.begin(), offers_.end(), [](const NodeOffer& a, const NodeOffer& b) {
    return std::tie(b.slots, a.nodes) < std::tie(a.slots, b.nodes);
  });
  for (; nodes_ - offers_.back().nodes.size() >= shape.max_nodes; offers_.pop_back())
    nodes_ -= offers_.back().nodes.size();
  offers_.back().nodes.last -= nodes_ - shape.max_nodes;
  return fill(shape, out);
}

bool NodeSelector::fill(const JobShape& shape, Selection& out) {
  runs_.clear();
  for (std::uint32_t index = 0; index < offers_.size(); ++index) {
    const NodeOffer& offer = offers_[index];
    const bool continues = index != 0 && offers_[index - 1].nodes.last + 1 == offer.nodes.first &&
                           runs_.back().weight == offer.weight && !shape.prefers_least_loaded;
    if (!continues) runs_.push_back({.first = index, .weight = offer.weight});
    Run& run = runs_.back();
    ++run.count;
    run.nodes += offer.nodes.size();
    run.slots += std::uint64_t{offer.slots} * offer.nodes.size();
    run.cores += std::uint64_t{offer.cores} * (shape.prefers_least_loaded ? 1 : offer.nodes.size());
  }
  out.clear();
  Remainder left{shape.slots, shape.min_nodes, shape.max_nodes};
  while (left.slots != 0 && left.max_nodes != 0) {
    Run* const run = best_run(shape, left);
    if (run == nullptr) break;
    take_from(*run, left, out);
    run->count = 0;
  }
  std::sort(out.begin(), out.end());
  return left.slots == 0;
}

NodeSelector::Run* NodeSelector::best_run(const JobShape& shape, const Remainder& left) {
  const auto cost_of = [&](const Run& run) {
    const bool suffices =
        run.slots >= left.slots && run.nodes >= left.min_nodes && !shape.prefers_least_loaded;
    return std::tuple(run.weight, !suffices, suffices ? run.cores : ~run.cores);
  };
  Run* best = nullptr;
  for (Run& run : runs_) {
    if (run.count != 0 && (best == nullptr || cost_of(run) < cost_of(*best))) best = &run;
  }
  return best;
}

void NodeSelector::take_from(const Run& run, Remainder& left, Selection& out) const {
  std::span<const NodeOffer> offers = std::span(offers_).subspan(run.first, run.count);
  const NodeOffer* fullest = nullptr;
  for (const NodeOffer& offer : offers) {
    const bool holds_all = left.min_nodes <= 1 && offer.slots >= left.slots;
    if (holds_all && (fullest == nullptr || offer.cores < fullest->cores)) fullest = &offer;
  }
  if (fullest != nullptr) offers = {fullest, 1};
  for (const NodeOffer& offer : offers) take_from(offer, left, out);
}

/// Fills node after node, but leaves a slot for each further node that the job must have.
void NodeSelector::take_from(const NodeOffer& offer, Remainder& left, Selection& out) {
  for (core::Interval rest = offer.nodes; rest.first <= rest.last;) {
    if (left.slots == 0 || left.max_nodes == 0) return;
    if (left.max_nodes == 1 && offer.slots < left.slots) return;
    const std::uint32_t slots =
        std::min(offer.slots, left.slots - (std::max(left.min_nodes, 1U) - 1));
    std::uint32_t count = std::min({rest.size(), left.slots / slots, left.max_nodes - 1});
    if (slots > 1) count = std::min(count, (left.slots - left.min_nodes) / (slots - 1));
    count = std::max(count, 1U);
    out.push_back({{rest.first, rest.first + count - 1}, slots});
    rest.first += count;
    left.slots -= slots * count;
    left.min_nodes -= std::min(left.min_nodes, count);
    left.max_nodes -= count;
  }
}

}  // namespace nexa::scheduler
