// The part of the cluster that is about nodes that come, change and go.
#include <algorithm>

#include "core/assert.hpp"
#include "scheduler/placement/cluster.hpp"

namespace nexa::scheduler {

std::vector<Cluster::Location>::const_iterator Cluster::find_location(core::NodeId id) const {
  // Hosts number their nodes without gaps, as a rule.
  const bool at_its_number = id.value < locations_.size() && locations_[id.value].id == id;
  const auto place =
      at_its_number ? locations_.begin() + id.value
                    : std::lower_bound(locations_.begin(), locations_.end(), id,
                                       [](const Location& l, core::NodeId i) { return l.id < i; });
  const bool is_known =
      place != locations_.end() && place->id == id && place->node_class != Location::removed;
  return is_known ? place : locations_.end();
}

std::vector<Cluster::Location>::iterator Cluster::location_of(core::NodeId id) {
  return locations_.begin() + (find_location(id) - locations_.cbegin());
}

void Cluster::drop_known_arrivals() {
  const auto earlier = [](const auto& a, const auto& b) { return a.id < b.id; };
  if (!std::is_sorted(arrivals_.begin(), arrivals_.end(), earlier)) {
    std::stable_sort(arrivals_.begin(), arrivals_.end(), earlier);
  }
  const auto same = [](const NodeArrival& a, const NodeArrival& b) { return a.id == b.id; };
  arrivals_.erase(std::unique(arrivals_.begin(), arrivals_.end(), same), arrivals_.end());
  if (locations_.empty()) return;
  std::erase_if(arrivals_, [&](const NodeArrival& arrival) {
    return find_location(arrival.id) != locations_.end();
  });
}

std::vector<core::Interval> Cluster::runs_of_arrivals() const {
  std::vector<core::Interval> runs;
  for (std::uint32_t index = 0; index < arrivals_.size(); ++index) {
    if (index != 0 && arrivals_[index].spec == arrivals_[index - 1].spec) {
      runs.back().last = index;
    } else {
      runs.push_back({index, index});
    }
  }
  std::stable_sort(runs.begin(), runs.end(), [&](core::Interval a, core::Interval b) {
    return arrivals_[a.first].spec < arrivals_[b.first].spec;
  });
  return runs;
}

void Cluster::settle_nodes() {
  ++releases_;
  ++changes_;
  ++layout_;
  if (!arrivals_.empty()) {
    last_watched_change_ = releases_;
    settle_arrivals();
  }
  nodes_changed_ = false;
  if (pools() && follow_counts()) return;
  views_.clear();
  for (std::uint32_t index = 0; index < classes_.size(); ++index) {
    views_.push_back({classes_[index].spec(), classes_[index].node_count()});
    note_change(index);
  }
  index_domains();
  assess_all();
}

bool Cluster::follow_counts() {
  if (views_.size() != classes_.size()) return false;
  for (std::uint32_t index = 0; index < classes_.size(); ++index) {
    const NodeClass& now = classes_[index];
    NodeClassView& view = views_[index];
    if (view.spec != now.spec() || (view.nodes == 0) != (now.node_count() == 0)) return false;
    note_change(index);
    if (view.nodes == now.node_count()) continue;
    for (const auto& [request, number] : request_class_of_) {
      RequestClass& base = request_classes_[number];
      const std::uint64_t slots = base.slots_per_idle_node[index];
      base.capacity_slots = base.capacity_slots + slots * now.node_count() - slots * view.nodes;
    }
    view.nodes = now.node_count();
  }
  return true;
}

void Cluster::settle_arrivals() {
  drop_known_arrivals();
  if (arrivals_.empty()) return;
  const std::size_t known = locations_.size();
  for (const NodeArrival& arrival : arrivals_) {
    locations_.push_back({.id = arrival.id, .domains = domains_in(arrival.spec)});
    if (lottery_) lottery_->add({arrival.spec.owner, arrival.id}, arrival.spec.trust_bucket);
  }
  if (pools()) small_domains_.pool(arrivals_, locations_.size());
  for (const core::Interval run : runs_of_arrivals()) {
    const core::NodeSpec& spec = arrivals_[run.first].spec;
    const std::uint32_t index = class_of(spec);
    for (std::uint32_t i = run.first; i <= run.last; ++i) {
      locations_[known + i].node_class = index;
      locations_[known + i].node = classes_[index].add_node(arrivals_[i].id);
    }
    free_cores_ += std::uint64_t{spec.capacity.cores} * run.size();
  }
  arrivals_.clear();
  if (known == 0 || locations_[known - 1].id < locations_[known].id) return;
  std::inplace_merge(locations_.begin(), locations_.begin() + static_cast<std::ptrdiff_t>(known),
                     locations_.end(),
                     [](const Location& a, const Location& b) { return a.id < b.id; });
  std::erase_if(locations_, [](const Location& at) { return at.node_class == Location::removed; });
}

std::vector<core::NodeId> Cluster::node_ids() const {
  std::vector<core::NodeId> ids;
  for (const Location& place : locations_) {
    if (place.node_class != Location::removed) ids.push_back(place.id);
  }
  return ids;
}

core::NodeSpec Cluster::spec_of(core::NodeId id) const {
  const auto place = find_location(id);
  return with_domains(classes_[place->node_class].spec(), place->domains);
}

std::uint32_t Cluster::class_of(const core::NodeSpec& spec) {
  const auto [entry, is_new] = class_of_spec_.try_emplace(spec, 0);
  if (!is_new) return entry->second;
  // A class that all nodes have left is used again, so that prices and buckets of trust that come
  // and go leave nothing behind.
  while (!left_classes_.empty()) {
    const std::uint32_t left = left_classes_.back();
    left_classes_.pop_back();
    if (classes_[left].node_count() != 0) continue;
    class_of_spec_.erase(classes_[left].spec());
    classes_[left] = NodeClass(spec);
    note_change(left);
    return entry->second = left;
  }
  classes_.emplace_back(spec);
  versions_.push_back(classes_.back().version());
  return entry->second = static_cast<std::uint32_t>(classes_.size() - 1);
}

void Cluster::leave_class(NodeClass& node_class, std::uint32_t node) {
  node_class.remove_node(node);
  nodes_changed_ = true;
  const auto index = static_cast<std::uint32_t>(&node_class - classes_.data());
  note_change(index);
  if (pools()) {
    for (const auto& [request, number] : request_class_of_) {
      RequestClass& base = request_classes_[number];
      if (index < base.slots_per_idle_node.size()) base.slack -= base.slots_per_idle_node[index];
      has_lost_slack_ = has_lost_slack_ || base.slack < 0;
    }
  }
  if (node_class.node_count() != 0) return;
  const bool known =
      std::find(left_classes_.begin(), left_classes_.end(), index) != left_classes_.end();
  if (!known) left_classes_.push_back(index);
}

bool Cluster::set_offline(core::NodeId id, bool offline) {
  if (!arrivals_.empty()) settle();
  const auto place = location_of(id);
  if (place == locations_.end()) return false;
  ++releases_;
  note_if_watched(id);
  ++changes_;
  NodeClass& node_class = classes_[place->node_class];
  free_cores_ -= node_class.free_cores();
  offline_nodes_ -= node_class.offline_count();
  node_class.set_offline(place->node, offline);
  note_change(place->node_class);
  offline_nodes_ += node_class.offline_count();
  free_cores_ += node_class.free_cores();
  return true;
}

void Cluster::note_waiting(RequestClass& request_class, std::uint64_t slots) {
  RequestClass& base =
      request_class.keeps_apart() ? request_classes_[request_class.base] : request_class;
  base.slack =
      std::min(base.slack, static_cast<std::int64_t>(request_class.capacity_slots - slots));
}

void Cluster::reset_slack() {
  for (const auto& [request, number] : request_class_of_)
    request_classes_[number].slack = INT64_MAX;
  has_lost_slack_ = false;
}

core::NodeSpec Cluster::class_spec_after_change(Location& place, const core::NodeSpec& spec) {
  if (domains_in(spec) == place.domains) {
    return with_domains(spec, domains_in(classes_[place.node_class].spec()));
  }
  small_domains_.remove(place.id, place.domains);
  place.domains = domains_in(spec);
  NodeArrival arrival{place.id, spec};
  if (pools()) small_domains_.pool({&arrival, 1}, locations_.size());
  return arrival.spec;
}

std::optional<NodeMove> Cluster::change_node(core::NodeId id, const core::NodeSpec& spec) {
  if (!arrivals_.empty()) settle();
  const auto place = location_of(id);
  if (place == locations_.end()) return std::nullopt;
  const core::NodeSpec before = spec_of(id);
  if (before == spec) return std::nullopt;
  NEXA_ASSERT(before.capacity == spec.capacity, "a node cannot change its capacity");
  if (lottery_ && before.owner != spec.owner) {
    lottery_->remove({before.owner, id});
    lottery_->add({spec.owner, id}, spec.trust_bucket);
  } else if (lottery_) {
    lottery_->change_bucket({spec.owner, id}, before.trust_bucket, spec.trust_bucket);
  }
  note_if_watched(id);
  NodeMove move{.from_class = place->node_class, .from_node = place->node};
  move.to_class = class_of(class_spec_after_change(*place, spec));
  NodeClass& from = classes_[move.from_class];
  NodeClass& to = classes_[move.to_class];
  const Level& level = from.level_of(move.from_node);
  const core::Resources held = spec.capacity - level.free;
  const bool offline = level.offline;
  move.is_busy = held != core::Resources{};
  move.to_node = to.add_node(id);
  if (move.is_busy) {
    from.release({move.from_node, move.from_node}, held);
    to.allocate({move.to_node, move.to_node}, held);
  }
  leave_class(from, move.from_node);
  to.set_offline(move.to_node, offline);
  note_change(move.to_class);
  place->node_class = move.to_class;
  place->node = move.to_node;
  return move;
}

bool Cluster::is_idle(core::NodeId id) const {
  const auto place = find_location(id);
  if (place == locations_.end()) return true;
  const NodeClass& node_class = classes_[place->node_class];
  return node_class.level_of(place->node).free == node_class.spec().capacity;
}

bool Cluster::remove_node(core::NodeId id) {
  if (!arrivals_.empty()) settle();
  const auto place = location_of(id);
  if (place == locations_.end()) return false;
  NodeClass& node_class = classes_[place->node_class];
  free_cores_ -= node_class.free_cores();
  offline_nodes_ -= node_class.offline_count();
  leave_class(node_class, place->node);
  offline_nodes_ += node_class.offline_count();
  free_cores_ += node_class.free_cores();
  note_if_watched(id);
  small_domains_.remove(id, place->domains);
  if (lottery_) lottery_->remove({core::OwnerId{place->domains[0]}, id});
  place->node_class = Location::removed;
  return true;
}

void relocate(Pieces& pieces, const NodeMove& move) {
  const auto found = std::find_if(pieces.begin(), pieces.end(), [&](const Piece& piece) {
    return piece.node_class == move.from_class && piece.nodes.first <= move.from_node &&
           move.from_node <= piece.nodes.last;
  });
  if (found == pieces.end()) return;
  const Piece whole = *found;
  *found = {move.to_class, {move.to_node, move.to_node}, whole.slots_per_node};
  if (move.from_node > whole.nodes.first) {
    pieces.push_back(
        {whole.node_class, {whole.nodes.first, move.from_node - 1}, whole.slots_per_node});
  }
  if (move.from_node < whole.nodes.last) {
    pieces.push_back(
        {whole.node_class, {move.from_node + 1, whole.nodes.last}, whole.slots_per_node});
  }
}

}  // namespace nexa::scheduler
