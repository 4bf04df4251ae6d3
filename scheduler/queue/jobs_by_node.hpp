#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/containers/short_list.hpp"
#include "scheduler/placement/cluster.hpp"
#include "scheduler/queue/job_table.hpp"

namespace nexa::scheduler {

/// The jobs that run on each node. Costs a step per node of a job when it starts or ends.
class JobsByNode {
 public:
  void add(JobSlot job, std::span<const Piece> pieces) {
    for_each_list(pieces, [job](List& list) { list.push_back(job); });
  }
  void remove(JobSlot job, std::span<const Piece> pieces) {
    for_each_list(pieces, [job](List& list) {
      list.erase_if([job](JobSlot other) { return other == job; });
    });
  }
  void follow(const NodeMove& move) {
    List moved = std::exchange(list_of(move.from_class, move.from_node), {});
    list_of(move.to_class, move.to_node) = std::move(moved);
  }
  /// By the node's local number.
  std::span<const JobSlot> on(std::uint32_t node_class, std::uint32_t node) {
    const List& list = list_of(node_class, node);
    return {list.begin(), list.end()};
  }
  void prefetch(const Piece& piece) const {
    if (piece.node_class < lists_.size())
      core::prefetch_element(lists_[piece.node_class], piece.nodes.first);
  }

 private:
  using List = core::ShortList<JobSlot, 8>;

  List& list_of(std::uint32_t node_class, std::uint32_t node) {
    if (node_class >= lists_.size()) lists_.resize(std::size_t{node_class} + 1);
    std::vector<List>& lists = lists_[node_class];
    if (node >= lists.size()) lists.resize(std::size_t{node} + 1);
    return lists[node];
  }
  template <class Visit>
  void for_each_list(std::span<const Piece> pieces, Visit visit) {
    for (const Piece& piece : pieces) {
      for (std::uint32_t node = piece.nodes.first; node <= piece.nodes.last; ++node) {
        visit(list_of(piece.node_class, node));
      }
    }
  }

  std::vector<std::vector<List>> lists_;  ///< by class
};

}  // namespace nexa::scheduler
