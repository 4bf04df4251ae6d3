#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/containers/short_list.hpp"
#include "core/ids.hpp"
#include "scheduler/containers/sorted_search.hpp"

namespace nexa::scheduler {

struct OwnedNode {
  core::OwnerId owner;
  core::NodeId node;
};

/// Owners and their nodes, both in ascending order, with access by position. The owners lie in
/// chunks, so that a new one moves only those of its chunk.
class OwnerList {
 public:
  struct Owner {
    core::OwnerId id;
    core::ShortList<core::NodeId, 2> nodes;
  };

  void add(OwnedNode node);
  /// Ignores a node that is not listed.
  void remove(OwnedNode node);

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] const Owner& operator[](std::size_t position) const {
    const std::size_t chunk =
        last_where(starts_.size(), [&](std::size_t at) { return starts_[at] <= position; });
    return chunks_[chunk][position - starts_[chunk]];
  }
  template <class Visit>
  void for_each(Visit visit) const {
    for (const std::vector<Owner>& chunk : chunks_) {
      for (const Owner& owner : chunk) {
        for (const core::NodeId node : owner.nodes) visit(OwnedNode{owner.id, node});
      }
    }
  }

 private:
  [[nodiscard]] std::size_t chunk_of(core::OwnerId owner) const;
  void split(std::size_t chunk);

  std::vector<std::vector<Owner>> chunks_;  ///< none is empty
  std::vector<std::uint32_t> starts_;       ///< the position of each chunk's first owner
  std::size_t size_ = 0;
};

}  // namespace nexa::scheduler
