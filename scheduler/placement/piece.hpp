#pragma once

#include <cstdint>
#include <vector>

#include "core/containers/interval_set.hpp"

namespace nexa::scheduler {

/// A run of nodes of one class, by local numbers, that give the same number of slots each.
struct Piece {
  std::uint32_t node_class = 0;
  core::Interval nodes;
  std::uint32_t slots_per_node = 0;
};
using Pieces = std::vector<Piece>;

/// A node that went from one class to another.
struct NodeMove {
  std::uint32_t from_class = 0;
  std::uint32_t from_node = 0;
  std::uint32_t to_class = 0;
  std::uint32_t to_node = 0;
  bool is_busy = false;  ///< something runs on it
};

/// Changes the pieces of a job that may run on a node that went to another class.
void relocate(Pieces& pieces, const NodeMove& move);

}  // namespace nexa::scheduler
