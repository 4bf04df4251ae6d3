#include "scheduler/placement/owner_list.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace nexa::scheduler {
namespace {

constexpr std::size_t most_owners_in_chunk = 512;

}  // namespace

std::size_t OwnerList::chunk_of(core::OwnerId owner) const {
  return last_where(chunks_.size(), [&](std::size_t at) { return chunks_[at][0].id <= owner; });
}

void OwnerList::add(OwnedNode node) {
  if (chunks_.empty()) {
    chunks_.emplace_back();
    starts_.push_back(0);
  }
  const std::size_t at = chunk_of(node.owner);
  std::vector<Owner>& chunk = chunks_[at];
  auto owner = std::ranges::lower_bound(chunk, node.owner, {}, &Owner::id);
  if (owner == chunk.end() || owner->id != node.owner) {
    owner = chunk.insert(owner, Owner{.id = node.owner, .nodes = {}});
    for (std::size_t later = at + 1; later < starts_.size(); ++later) ++starts_[later];
    ++size_;
  }
  owner->nodes.push_back(node.node);
  core::NodeId* const added = owner->nodes.end() - 1;
  std::rotate(std::upper_bound(owner->nodes.begin(), added, node.node), added, added + 1);
  if (chunk.size() > most_owners_in_chunk) split(at);
}

void OwnerList::split(std::size_t chunk) {
  constexpr std::uint32_t kept = most_owners_in_chunk / 2;
  std::vector<Owner>& full = chunks_[chunk];
  std::vector<Owner> rest(std::make_move_iterator(full.begin() + kept),
                          std::make_move_iterator(full.end()));
  full.resize(kept);
  const auto next = static_cast<std::ptrdiff_t>(chunk + 1);
  chunks_.insert(chunks_.begin() + next, std::move(rest));
  starts_.insert(starts_.begin() + next, starts_[chunk] + kept);
}

void OwnerList::remove(OwnedNode node) {
  if (chunks_.empty()) return;
  const std::size_t at = chunk_of(node.owner);
  std::vector<Owner>& chunk = chunks_[at];
  const auto owner = std::ranges::lower_bound(chunk, node.owner, {}, &Owner::id);
  if (owner == chunk.end() || owner->id != node.owner) return;
  owner->nodes.erase_if([&](core::NodeId one) { return one == node.node; });
  if (!owner->nodes.empty()) return;
  chunk.erase(owner);
  for (std::size_t later = at + 1; later < starts_.size(); ++later) --starts_[later];
  --size_;
  if (!chunk.empty()) return;
  chunks_.erase(chunks_.begin() + static_cast<std::ptrdiff_t>(at));
  starts_.erase(starts_.begin() + static_cast<std::ptrdiff_t>(at));
}

}  // namespace nexa::scheduler
