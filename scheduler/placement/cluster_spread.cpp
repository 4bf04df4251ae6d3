// The part of the cluster that spreads work over equal nodes.
#include <algorithm>
#include <optional>
#include <tuple>

#include "core/rng.hpp"
#include "scheduler/placement/cluster.hpp"

namespace nexa::scheduler {
namespace {

bool has_equal_hardware(const core::NodeSpec& a, const core::NodeSpec& b) {
  return std::tie(a.tier, a.capacity, a.gpu_type, a.speed_permille) ==
         std::tie(b.tier, b.capacity, b.gpu_type, b.speed_permille);
}

/// The first run of `nodes` with room for a slot, and the slots that each of its nodes takes.
std::optional<Piece> first_with_room(const NodeClass& node_class, const RequestClass& request_class,
                                     core::Interval nodes) {
  const auto slots_at = [&](const Level& level) {
    return level.offline ? 0 : slots_on_node(request_class, node_class.spec().capacity, level.free);
  };
  std::uint32_t slots = slots_at(node_class.level_of(nodes.first));
  if (slots != 0) return Piece{0, node_class.first_run(nodes), slots};
  std::uint32_t first = nodes.last + 1;
  const std::span<const std::uint32_t> order = node_class.order();
  for (auto index = order.rbegin(); index != order.rend(); ++index) {
    const Level& level = node_class.level(*index);
    const std::uint32_t here = level.count == 0 ? 0 : slots_at(level);
    const std::uint32_t found = here == 0 ? first : level.nodes.first_in(nodes.first, first);
    if (found == first) continue;
    first = found;
    slots = here;
  }
  if (slots == 0) return std::nullopt;
  return Piece{0, node_class.first_run({first, nodes.last}), slots};
}

/// Gives up to `slots` slots to the first of `nodes` that have room, and returns how many.
std::uint32_t fill_in_order(const NodeClass& node_class, std::uint32_t class_index,
                            const RequestClass& request_class, core::Interval nodes,
                            std::uint32_t slots, Pieces& out) {
  std::uint32_t missing = slots;
  while (missing != 0 && nodes.first <= nodes.last) {
    std::optional<Piece> piece = first_with_room(node_class, request_class, nodes);
    if (!piece) break;
    piece->node_class = class_index;
    piece->slots_per_node = std::min(piece->slots_per_node, missing);
    const std::uint32_t taken = std::min(piece->nodes.size(), missing / piece->slots_per_node);
    piece->nodes.last = piece->nodes.first + taken - 1;
    out.push_back(*piece);
    missing -= taken * piece->slots_per_node;
    nodes.first = piece->nodes.last + 1;
  }
  return slots - missing;
}

}  // namespace

void Cluster::find_ties(RequestClass& request_class, std::span<const NodeScore> scores) const {
  Candidate* first = nullptr;
  for (Candidate& candidate : request_class.candidates) {
    const std::uint32_t index = candidate.node_class;
    const bool ties = first != nullptr && scores[first->node_class].score == scores[index].score &&
                      (lottery_ || has_equal_hardware(classes_[first->node_class].spec(),
                                                      classes_[index].spec()));
    if (ties) {
      ++first->tied;
    } else {
      first = &candidate;
    }
  }
}

std::uint64_t Cluster::draw_below(std::uint64_t bound, std::uint32_t purpose) const {
  return core::random_below({0, core::RandomStream::placement, allocations_, purpose}, bound);
}

std::size_t Cluster::first_of_tied(std::span<const Candidate> tied) const {
  std::uint64_t total = 0;
  for (const Candidate& candidate : tied) total += candidate.slots_free;
  if (total == 0) return 0;
  std::size_t index = 0;
  for (std::uint64_t drawn = draw_below(total, 0); drawn >= tied[index].slots_free; ++index) {
    drawn -= tied[index].slots_free;
  }
  return index;
}

/// Neighbours would otherwise always check each other's results.
bool Cluster::starts_at_random(std::uint32_t class_index, const RequestClass& request_class) const {
  return request_class.keeps_apart() &&
         classes_[class_index].spec().owner.value == SmallDomains::pooled;
}

std::uint32_t Cluster::place_in_turn(std::uint32_t class_index, const RequestClass& request_class,
                                     std::uint32_t slots, Pieces& out) const {
  const NodeClass& node_class = classes_[class_index];
  const std::uint32_t start = starts_at_random(class_index, request_class)
                                  ? static_cast<std::uint32_t>(draw_below(node_class.size(), 1))
                                  : node_class.turn();
  const std::span<const AvoidedNodes> avoided = request_class.avoided_in(class_index);
  std::uint32_t missing = slots;
  const auto fill = [&](core::Interval nodes) {
    missing -= fill_in_order(node_class, class_index, request_class, nodes, missing, out);
  };
  for_each_permitted({start, node_class.size() - 1}, avoided, fill);
  if (missing != 0 && start != 0) for_each_permitted({0, start - 1}, avoided, fill);
  return slots - missing;
}

void Cluster::advance_turns(std::span<const Piece> pieces, const RequestClass& request_class) {
  ++allocations_;
  if (request_class.is_pinned()) return;
  for (const Piece& piece : pieces) {
    if (starts_at_random(piece.node_class, request_class)) continue;
    classes_[piece.node_class].serve(piece.nodes.last, amount_per_node(piece, request_class).cores);
  }
}

}  // namespace nexa::scheduler
