// The part of the cluster that draws nodes by lottery.

#include "scheduler/placement/cluster.hpp"
#include "scheduler/placement/suitability.hpp"

namespace nexa::scheduler {
namespace {

std::uint32_t slots_at_level(const RequestClass& request_class, const NodeClass& node_class,
                             const Level& level) {
  return level.offline ? 0 : slots_on_node(request_class, node_class.spec().capacity, level.free);
}

struct Supply {
  std::uint64_t slots = 0;
  std::uint64_t idle_nodes = 0;
  std::uint64_t nodes_with_room = 0;
};

Supply supply_of(std::span<const NodeClass> classes, const RequestClass& request_class,
                 std::span<const Candidate> candidates) {
  Supply supply;
  for (const Candidate& candidate : candidates) {
    if (candidate.slots_free == 0) continue;
    const NodeClass& node_class = classes[candidate.node_class];
    supply.slots += candidate.slots_free;
    if (const Level* const idle = node_class.idle_level()) supply.idle_nodes += idle->count;
    for (const std::uint32_t index : node_class.order()) {
      const Level& level = node_class.level(index);
      if (slots_at_level(request_class, node_class, level) != 0)
        supply.nodes_with_room += level.count;
    }
  }
  return supply;
}

}  // namespace

template <class Visit>
void Cluster::for_each_with_room(const RequestClass& request_class,
                                 std::span<const Candidate> candidates, bool only_idle,
                                 Visit visit) const {
  for (const Candidate& candidate : candidates) {
    if (candidate.slots_free == 0) continue;
    const NodeClass& node_class = classes_[candidate.node_class];
    for (const std::uint32_t index : node_class.order()) {
      const Level& level = node_class.level(index);
      if (only_idle && &level != node_class.idle_level()) continue;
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
    const core::NodeId id{request_class.domains.back().id};
    return is_usable(*find_location(id)) && take(id);
  }
  const NodeLottery& lottery = lottery_->from_bucket(terms.request.min_trust);
  for (std::uint32_t first = 0; missing != 0 && first < terms.candidates.size();) {
    const auto rank = std::span(terms.candidates).subspan(first, terms.candidates[first].tied);
    const Supply supply = supply_of(classes_, request_class, rank);
    const auto draw_from = [&](bool only_idle) {
      const auto is_eligible = [&](core::NodeId id) {
        const Location& place = *find_location(id);
        const NodeClass& node_class = classes_[place.node_class];
        node_class.prefetch(place.node);
        return terms.candidate_of[place.node_class] - first < rank.size() &&
               (!only_idle || &node_class.level_of(place.node) == node_class.idle_level()) &&
               is_usable(place);
      };
      const auto list = [&](auto visit) {
        for_each_with_room(request_class, rank, only_idle, visit);
      };
      return lottery.draw(ticket, only_idle ? supply.idle_nodes : supply.slots, is_eligible, list,
                          take);
    };
    const bool is_placed =
        slots == 1 &&
        draws_idle_first(terms.request.ignores_scores, supply.idle_nodes, supply.nodes_with_room) &&
        draw_from(true);
    if (!is_placed && supply.slots != 0) draw_from(false);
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
