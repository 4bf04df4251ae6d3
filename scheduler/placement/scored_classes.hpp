#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "core/node.hpp"
#include "core/request.hpp"
#include "core/storage/stored.hpp"
#include "scheduler/placement/node_preference.hpp"
#include "scheduler/reject.hpp"

namespace nexa::scheduler {

/// What the nodes of a class are worth for a request.
struct NodeScore {
  RejectCode rejected = RejectCode::none;  ///< why they never take it
  double score = 0;                        ///< higher ones are filled first
};

/// What filters and scores say of each class, in their order. An empty `preference` likes all that
/// suit the request equally. Costs a step per class and policy.
std::vector<NodeScore> score_classes(const NodePreference& preference, const core::Request& request,
                                     std::span<const NodeClassView> classes);

/// The node classes of a cluster whose free cores another scheduler counts, for the policies that
/// choose among them.
class ScoredClasses {
 public:
  /// Counts a node, and returns the number of its class.
  std::uint32_t add(const core::NodeSpec& spec);
  /// A node of this class has left it.
  void remove(std::uint32_t node_class) { --views_[node_class].nodes; }

  /// `score_classes` of them, by the number of the class.
  [[nodiscard]] std::vector<NodeScore> scores(const NodePreference& preference,
                                              const core::Request& request) const {
    return score_classes(preference, request, views_);
  }

 private:
  template <class>
  friend struct core::Stored;

  std::map<core::NodeSpec, std::uint32_t> class_of_spec_;
  std::vector<NodeClassView> views_;
};

}  // namespace nexa::scheduler
