// The part of the cluster that draws nodes by lottery.

#include "scheduler/placement/cluster.hpp"
#include "scheduler/placement/least_busy.hpp"
#include "scheduler/placement/suitability.hpp"

namespace nexa::scheduler {
namespace {

std::uint32_t slots_at_level(const RequestClass& request_class, const NodeClass& node_class,
                             const Level& level) {
  return level.offline ? 0 : slots_on_node(request_class, node_class.spec().capacity, level.free);
}

std::uint32_t busy_cores(const NodeClass& node_class, const Level& level) {
  if (&level == node_class.idle_level()) return 0;
  return std::max(node_class.spec().capacity.cores - level.free.cores, 1U);
}

/// Returns the free slots of the candidates, and adds their nodes with room to `nodes`.
std::uint64_t count_supply(std::span<const NodeClass> classes, const RequestClass& request_class,
                           std::span<const Candidate> candidates, LeastBusy& nodes) {
  std::uint64_t slots = 0;
  for (const Candidate& candidate : candidates) {
    if (candidate.slots_free == 0) continue;
    const NodeClass& node_class = classes[candidate.node_class];
    slots += candidate.slots_free;
    for (const std::uint32_t index : node_class.order()) {
      const Level& level = node_class.level(index);
      if (slots_at_level(request_class, node_class, level) != 0)
        nodes.add(busy_cores(node_class, level), level.count);
    }
  }
  return slots;
}

/// A replica of several slots takes all the room of each node that is drawn. So that a node gains
/// no work by declaring more cores, its chance to go first is in inverse proportion to its share.
class EqualShares {
 public:
  static constexpr int last_turn = 4;

  EqualShares(const RequestClass& terms, std::span<const NodeClass> classes,
              std::span<const Candidate> candidates, std::uint32_t slots, Ticket ticket)
      : terms_(terms), slots_(slots), ticket_(ticket) {
    for (const Candidate& candidate : candidates) {
      if (candidate.slots_free == 0) continue;
      smallest_ = std::min(smallest_, share_of(candidate.node_class));
      largest_ = std::max(largest_, share_of(candidate.node_class));
      has_slow_nodes_ |= is_slow(candidate.node_class, classes[candidate.node_class]);
    }
  }

  [[nodiscard]] bool are_uneven() const { return smallest_ < largest_ || has_slow_nodes_; }
  /// The nodes with at most `most_busy` cores go first, and within each part those that chance
  /// picks. Last come the nodes that were measured to run so many cores slowly.
  [[nodiscard]] int turn_of(core::NodeId node, std::uint32_t index, const NodeClass& node_class,
                            const Level& level, std::uint32_t most_busy) const {
    if (is_slow(index, node_class)) return last_turn;
    const bool is_picked = number_of(~ticket_, node.value) % share_of(index) < smallest_;
    return (busy_cores(node_class, level) > most_busy ? 2 : 0) + (is_picked ? 0 : 1);
  }

 private:
  [[nodiscard]] bool is_slow(std::uint32_t index, const NodeClass& node_class) const {
    const std::uint32_t widest = node_class.spec().widest_fast_slot;
    return widest != 0 && widest < share_of(index) * terms_.request.per_slot.cores;
  }
  [[nodiscard]] std::uint32_t share_of(std::uint32_t node_class) const {
    return std::min(terms_.slots_per_idle_node[node_class], slots_);
  }

  const RequestClass& terms_;
  std::uint32_t slots_;
  Ticket ticket_;
  std::uint32_t smallest_ = UINT32_MAX;
  std::uint32_t largest_ = 0;
  bool has_slow_nodes_ = false;
};

}  // namespace

template <class Visit>
void Cluster::for_each_with_room(const RequestClass& request_class,
                                 std::span<const Candidate> candidates, std::uint32_t most_busy,
                                 Visit visit) const {
  for (const Candidate& candidate : candidates) {
    if (candidate.slots_free == 0) continue;
    const NodeClass& node_class = classes_[candidate.node_class];
    for (const std::uint32_t index : node_class.order()) {
      const Level& level = node_class.level(index);
      if (busy_cores(node_class, level) > most_busy) continue;
      if (level.count == 0 || slots_at_level(request_class, node_class, level) == 0) continue;
      level.nodes.for_each_lowest(level.count, [&](core::Interval nodes) {
        for (std::uint32_t node = nodes.first; node <= nodes.last; ++node) {
          const core::NodeId id = node_class.id_of(node);
          visit(OwnedNode{core::OwnerId{find_location(id)->domains[0]}, id});
        }
      });
    }
  }
}

void Cluster::prefetch(core::NodeId id, core::Prefetch what) const {
  if (id.value >= locations_.size()) return;
  const Location& place = locations_[id.value];
  if (what == core::Prefetch::record) return core::prefetch_object(place);
  if (place.node_class != Location::removed) classes_[place.node_class].prefetch(place.node);
}

bool Cluster::draw(const RequestClass& request_class, std::uint32_t slots, Ticket ticket,
                   Pieces& out, const std::function<bool(const Piece&)>& accepts) const {
  const RequestClass& terms = terms_of(request_class);
  std::uint32_t missing = slots;
  const auto piece_on = [&](const Location& place) {
    const NodeClass& node_class = classes_[place.node_class];
    const std::uint32_t room =
        slots_at_level(request_class, node_class, node_class.level_of(place.node));
    return Piece{place.node_class, {place.node, place.node}, std::min(room, missing)};
  };
  const auto is_usable = [&](const Location& place) {
    const Piece piece = piece_on(place);
    return piece.slots_per_node != 0 && !request_class.avoids(place.node_class) &&
           !is_avoided(place.node, request_class.avoided_in(place.node_class)) &&
           (!accepts || accepts(piece));
  };
  const auto take = [&](core::NodeId id) {
    out.push_back(piece_on(*find_location(id)));
    missing -= out.back().slots_per_node;
    return missing == 0;
  };
  if (request_class.is_pinned()) {
    const core::NodeId id = request_class.pinned_node();
    return is_usable(*find_location(id)) && take(id);
  }
  const auto look_ahead = [this](core::NodeId id, core::Prefetch what) { prefetch(id, what); };
  const NodeLottery& lottery = lottery_->from_bucket(terms.request.min_trust);
  for (std::uint32_t first = 0; missing != 0 && first < terms.candidates.size();) {
    const auto rank = std::span(terms.candidates).subspan(first, terms.candidates[first].tied);
    LeastBusy nodes(counts_busy_cores_);
    const std::uint64_t free_slots = count_supply(classes_, request_class, rank, nodes);
    const auto draw_from = [&](std::uint32_t most_busy, std::uint64_t supply, auto is_wanted) {
      const auto is_eligible = [&](core::NodeId id) {
        const Location& place = *find_location(id);
        const NodeClass& node_class = classes_[place.node_class];
        return terms.candidate_of[place.node_class] - first < rank.size() &&
               busy_cores(node_class, node_class.level_of(place.node)) <= most_busy &&
               is_wanted(place) && is_usable(place);
      };
      const auto list = [&](auto visit) {
        for_each_with_room(request_class, rank, most_busy, visit);
      };
      return supply != 0 && lottery.draw(ticket, supply, is_eligible, list, take, look_ahead);
    };
    const auto any = [](const Location&) { return true; };
    const bool weighs_sizes = counts_busy_cores_ && slots > 1;
    const EqualShares shares(terms, classes_, weighs_sizes ? rank : rank.first(0), slots, ticket);
    if (shares.are_uneven()) {
      const std::uint32_t most_busy =
          nodes.preferred(true).value_or(LeastBusy::Preferred{UINT32_MAX}).most_busy;
      for (int turn = 0; turn <= EqualShares::last_turn && missing != 0; ++turn) {
        draw_from(UINT32_MAX, free_slots, [&](const Location& place) {
          const NodeClass& own = classes_[place.node_class];
          return shares.turn_of(place.id, place.node_class, own, own.level_of(place.node),
                                most_busy) == turn;
        });
      }
    } else {
      const auto least = slots == 1 ? nodes.preferred(terms.request.ignores_scores) : std::nullopt;
      if (!least || !draw_from(least->most_busy, least->nodes, any))
        draw_from(UINT32_MAX, free_slots, any);
    }
    first += static_cast<std::uint32_t>(rank.size());
  }
  std::sort(out.begin(), out.end(), [this](const Piece& a, const Piece& b) {
    return classes_[a.node_class].id_of(a.nodes.first) <
           classes_[b.node_class].id_of(b.nodes.first);
  });
  return missing == 0;
}

std::optional<DrawnNode> Cluster::draw_any(const RequestClass& base,
                                           std::span<const core::FaultDomain> avoid,
                                           Ticket ticket) const {
  const auto is_eligible = [&](core::NodeId id) {
    const Location& place = *find_location(id);
    return base.slots_per_idle_node[place.node_class] != 0 &&
           !classes_[place.node_class].level_of(place.node).offline &&
           !lies_in(id, spec_of(id), avoid);
  };
  std::uint64_t supply = 0;
  for (const Candidate& candidate : base.candidates) {
    const NodeClass& node_class = classes_[candidate.node_class];
    supply += node_class.node_count() - node_class.offline_count();
  }
  const auto list = [&](auto visit) {
    for (const Candidate& candidate : base.candidates) {
      const NodeClass& node_class = classes_[candidate.node_class];
      for (std::uint32_t node = 0; node < node_class.size(); ++node) {
        if (node_class.level_of(node).offline) continue;
        const core::NodeId id = node_class.id_of(node);
        visit(OwnedNode{core::OwnerId{find_location(id)->domains[0]}, id});
      }
    }
  };
  const auto drawn =
      lottery_->from_bucket(base.request.min_trust).draw_one(ticket, supply, is_eligible, list);
  if (!drawn) return std::nullopt;
  const Location& place = *find_location(*drawn);
  const NodeClass& node_class = classes_[place.node_class];
  return DrawnNode{*drawn, slots_at_level(base, node_class, node_class.level_of(place.node)) != 0};
}

}  // namespace nexa::scheduler
