#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/ids.hpp"
#include "scheduler/placement/owner_list.hpp"

namespace nexa::scheduler {

/// The secret number from which the nodes of one replica are drawn.
using Ticket = std::uint64_t;

/// The number of a ticket for one draw. This is SplitMix64's finalizer (Steele, Lea and Flood,
/// "Fast splittable pseudorandom number generators", OOPSLA 2014).
constexpr std::uint64_t number_of(Ticket ticket, std::uint64_t draw) {
  std::uint64_t bits = ticket + (draw + 1) * 0x9e3779b97f4a7c15;
  bits = (bits ^ (bits >> 30U)) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ (bits >> 27U)) * 0x94d049bb133111eb;
  return bits ^ (bits >> 31U);
}

struct DrawnNode {
  core::NodeId node;
  bool has_room = false;  ///< the replica could start on it now
};

/// Draws nodes for a replica: first an owner, then that owner's nodes. All owners of an eligible
/// node have the same chance, so more or larger nodes gain nothing. The outcome depends only on the
/// ticket and on which nodes are eligible, not on how a host stores them.
class NodeLottery {
 public:
  struct NoPrefetcher {
    void operator()(core::NodeId /*node*/, core::Prefetch /*what*/) const {}
  };

  void add(OwnedNode node) { owners_.add(node); }
  void remove(OwnedNode node) { owners_.remove(node); }

  /// Calls `take(node)` for eligible nodes in the drawn order, owner by owner, until it returns
  /// true. Returns false if it never did.
  ///
  /// `list(visit)` must visit at least all eligible nodes. `supply` estimates their number, and
  /// selects the method: if they are many, owners are sampled, in constant expected time; otherwise
  /// the listed nodes are sorted. Sampling looks at `nodes_tried` nodes of an owner, so it can miss
  /// a large owner of which few nodes are eligible. `prefetch(node, what)` announces nodes that may
  /// be sampled next.
  template <class Eligible, class List, class Take, class Prefetcher = NoPrefetcher>
  bool draw(Ticket ticket, std::uint64_t supply, Eligible is_eligible, List list, Take take,
            Prefetcher prefetch = {}) const {
    served_.clear();
    if (supply > few() && sample(ticket, is_eligible, take, prefetch)) return true;
    entries_.clear();
    list([&](OwnedNode one) {
      if (was_served(one.owner) || !is_eligible(one.node)) return;
      entries_.push_back({number_of(ticket, owner_draws + one.owner.value),
                          number_of(ticket, node_draws + one.node.value), one.node});
    });
    if (entries_.empty()) return false;
    std::iter_swap(entries_.begin(), std::min_element(entries_.begin(), entries_.end()));
    if (take(entries_.front().node)) return true;
    std::sort(entries_.begin() + 1, entries_.end());
    return std::any_of(entries_.begin() + 1, entries_.end(),
                       [&](const Entry& entry) { return take(entry.node); });
  }

  /// The first node of such a draw.
  template <class Eligible, class List>
  [[nodiscard]] std::optional<core::NodeId> draw_one(Ticket ticket, std::uint64_t supply,
                                                     Eligible is_eligible, List list) const {
    std::optional<core::NodeId> drawn;
    draw(ticket, supply, is_eligible, list, [&drawn](core::NodeId node) {
      drawn = node;
      return true;
    });
    return drawn;
  }

  template <class Visit>
  void for_each(Visit visit) const {
    owners_.for_each(visit);
  }

 private:
  static constexpr std::size_t nodes_tried = 8;
  static constexpr std::size_t most_cached_owners = 2000;
  /// Beyond so many owners for one replica, sorting is cheaper than sampling.
  static constexpr std::size_t most_sampled_owners = 32;
  static constexpr std::uint64_t owner_draws = std::uint64_t{1} << 32U;
  static constexpr std::uint64_t node_draws = std::uint64_t{2} << 32U;

  using Owner = OwnerList::Owner;
  struct Entry {
    std::uint64_t of_owner = 0;
    std::uint64_t of_node = 0;
    core::NodeId node;

    bool operator<(const Entry& other) const {
      return std::tie(of_owner, of_node) < std::tie(other.of_owner, other.of_node);
    }
  };

  /// About the square root of the number of owners.
  [[nodiscard]] std::uint64_t few() const;
  [[nodiscard]] const Owner& owner_at(std::uint64_t number) const {
    return owners_[((number >> 32U) * owners_.size()) >> 32U];
  }
  [[nodiscard]] bool was_served(core::OwnerId owner) const {
    return std::find(served_.begin(), served_.end(), owner) != served_.end();
  }

  /// Finds the owners of the next probes together, so that their cache misses overlap.
  template <class Prefetcher>
  void find_owners(Ticket ticket, std::uint64_t probe, std::span<const Owner*> found,
                   Prefetcher& prefetch) const {
    for (const Owner*& owner : found) {
      owner = &owner_at(number_of(ticket, probe++));
      core::prefetch_object(*owner);
    }
    if (found.size() == 1) return;
    for (const core::Prefetch what : {core::Prefetch::record, core::Prefetch::parts}) {
      for (const Owner* const owner : found) {
        for (std::size_t i = 0; i < std::min<std::size_t>(owner->nodes.size(), 2); ++i)
          prefetch(owner->nodes[i], what);
      }
    }
  }

  template <class Eligible, class Take, class Prefetcher>
  bool sample(Ticket ticket, Eligible& is_eligible, Take& take, Prefetcher& prefetch) const {
    const std::uint64_t most_misses = 4 * few();
    std::array<const Owner*, 8> batch{};
    std::span<const Owner*> next;
    for (std::uint64_t probe = 0; probe < most_misses + served_.size(); ++probe) {
      if (next.empty()) {
        const std::size_t most = owners_.size() > most_cached_owners ? batch.size() : 1;
        next = std::span(batch).first(std::min<std::size_t>(2 * probe + 2, most));
        find_owners(ticket, probe, next, prefetch);
      }
      const std::uint64_t number = number_of(ticket, probe);
      const Owner& owner = *next.front();
      next = next.subspan(1);
      if (was_served(owner.id)) continue;
      const std::size_t count = owner.nodes.size();
      const std::optional<std::size_t> first = first_eligible(owner, number, is_eligible);
      if (!first) continue;
      if (take(owner.nodes[*first])) return true;
      // A replica on many nodes uses few owners, which leaves others for its partners.
      for (std::size_t i = 1; i < count; ++i) {
        const core::NodeId node = owner.nodes[(*first + i) % count];
        if (is_eligible(node) && take(node)) return true;
      }
      served_.push_back(owner.id);
      if (served_.size() == most_sampled_owners) break;
    }
    return false;
  }

  template <class Eligible>
  static std::optional<std::size_t> first_eligible(const Owner& owner, std::uint64_t number,
                                                   Eligible& is_eligible) {
    const std::size_t count = owner.nodes.size();
    if (count == 1) return is_eligible(owner.nodes[0]) ? std::optional(0) : std::nullopt;
    for (std::size_t i = 0; i < std::min(count, nodes_tried); ++i) {
      const std::size_t index =
          (count <= nodes_tried ? (number >> 8U) + i : number_of(number, i)) % count;
      if (is_eligible(owner.nodes[index])) return index;
    }
    return std::nullopt;
  }

  OwnerList owners_;
  mutable std::vector<core::OwnerId> served_;
  mutable std::vector<Entry> entries_;
};

/// One lottery for each trust bucket, with the nodes of at least that bucket. Sampling among all
/// owners would seldom hit the few that have an established or trusted node.
class NodeLotteries {
 public:
  void add(OwnedNode node, std::uint8_t bucket) { add_to(node, 0, bucket); }
  void remove(OwnedNode node);
  void change_bucket(OwnedNode node, std::uint8_t before, std::uint8_t after);
  [[nodiscard]] const NodeLottery& from_bucket(std::uint8_t least) const {
    return lotteries_[std::min<std::size_t>(least, lotteries_.size() - 1)];
  }

 private:
  void add_to(OwnedNode node, std::size_t first, std::size_t last);

  std::array<NodeLottery, 3> lotteries_;
};

}  // namespace nexa::scheduler
