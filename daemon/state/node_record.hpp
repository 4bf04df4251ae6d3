#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <span>
#include <string_view>

#include "core/model/cluster_setup.hpp"
#include "core/node.hpp"
#include "daemon/state/reputation_history.hpp"
#include "daemon/state/screening_record.hpp"
#include "protocol/agent_messages.hpp"
#include "tier/named_figures.hpp"
#include "validator/decision.hpp"

namespace nexa::daemon {

using protocol::AgentOffer;

/// What a node has besides if it is a contributor's agent.
struct AgentRecord {
  AgentOffer offer;
  std::string claimed_tier;
  std::string earned_tier;  ///< by its last timed control job
  core::Time checked{};     ///< when that job ended
  core::Duration check_took{};
  bool online = false;
  bool resting = false;        ///< paused on its machine, or outside its hours
  bool paused = false;         ///< through the API
  bool changing = false;       ///< it drains, so that its offer or tier can change
  bool priced_out = false;     ///< its price is above what its tier pays
  core::Credits not_earned{};  ///< stake that has passed through its own account
  bool has_left = false;  ///< it is revoked, and its credits go to its owner once they are free
  core::Time joined{};
  core::Time seen{};  ///< its last heartbeat that an event has recorded
  std::vector<std::pair<core::JobId, core::ReplicaId>> recent_replicas{};  ///< see `keep_latest`
  std::uint32_t missed_checks = 0;  ///< timed control jobs in a row that took too long
  tier::NamedFigures figures{};     ///< empty if its owner has named the tier
  std::string lost_tier{};          ///< that it held until it missed its checks
  bool is_suspended = false;        ///< by a restore, until `RestoreConfirmed`

  [[nodiscard]] bool takes_work() const {
    return online && !resting && !paused && !changing && !priced_out && !is_suspended;
  }
};

/// What a node was until some time.
struct NodeRevision {
  core::Time until{};
  core::VirtualNode node;
  core::Credits listed_price{};
  core::Credits rate{};  ///< of its tier
};

/// The size that a machine has reported last, and the largest since its definition changed.
struct MeasuredSize {
  core::Resources last{};
  core::Resources largest{};
};

/// A node as people know it.
struct NodeRecord {
  core::VirtualNode node;  ///< in effect, with its effective tier
  core::NodeId id;
  core::NodeSpec spec;
  bool removed = false;        ///< no longer in the cluster's file, or revoked
  bool drained = false;        ///< by an administrator
  bool without_stake = false;  ///< cannot answer for another replica
  std::optional<validator::Quarantine> quarantine;
  std::uint32_t running = 0;
  /// The last replica of which it has committed to a result.
  std::optional<std::pair<core::JobId, core::ReplicaId>> last_result;
  NodeScreening screening;
  std::string enrolled_key{};  ///< empty: it has not enrolled
  std::optional<AgentRecord> agent{};
  // By submitters. Ratings are shown, and have no effect on trust.
  std::uint64_t rating_stars = 0;
  std::uint64_t ratings = 0;
  std::vector<ReputationPoint> reputation{};
  std::string reported_class{};
  std::uint32_t classes_introduced = 0;  ///< that no node had reported before
  std::vector<core::JobId> wrong_in{};   ///< the latest jobs in which its result was invalid
  /// Each with the time at which the node changed to another; oldest first.
  std::vector<std::pair<core::Time, std::string>> former_classes{};
  /// Only while it differs from `node`, which is demoted or waits for a change.
  std::optional<core::VirtualNode> declared{};
  bool is_changing = false;  ///< it drains, so that its size, owner or place can change
  std::vector<NodeRevision> revisions{};  ///< oldest first
  MeasuredSize size{};
  std::optional<core::NodeSpec> expected{};  ///< see `Coordinator::expect_node`

  /// By which jobs are admitted.
  [[nodiscard]] const core::NodeSpec& expected_spec() const { return expected ? *expected : spec; }
  [[nodiscard]] const core::VirtualNode& as_declared() const { return declared ? *declared : node; }
  /// Null if the node has not changed since.
  [[nodiscard]] const NodeRevision* revision_at(core::Time time) const {
    const auto found = std::ranges::upper_bound(revisions, time, {}, &NodeRevision::until);
    return found == revisions.end() ? nullptr : &*found;
  }
  [[nodiscard]] const core::VirtualNode& as_of(core::Time time) const {
    const NodeRevision* const revision = revision_at(time);
    return revision == nullptr ? node : revision->node;
  }

  /// As the cluster file sets it, or else as reported, with the GPU model in its second part.
  [[nodiscard]] std::string host_class() const {
    if (!node.host_class.empty()) return node.host_class;
    std::string name = reported_class;
    const std::size_t second = name.find('/');
    if (second != std::string::npos && !node.gpu_type.empty()) {
      name.insert(std::min(name.find('/', second + 1), name.size()), '_' + node.gpu_type);
    }
    return name;
  }

  /// Empty if it is unknown.
  [[nodiscard]] std::string host_class_at(core::Time time) const {
    for (const auto& [until, name] : former_classes) {
      if (time <= until) return name;
    }
    return host_class();
  }
};

/// Appends a value, and drops the first one if there are then more than `most`.
template <class Value>
void keep_latest(std::vector<Value>& values, Value value, std::size_t most) {
  if (values.size() >= most) values.erase(values.begin());
  values.push_back(std::move(value));
}

/// Whether the node is an agent whose owner has enrolled without a token. The site of any other
/// agent is its owner.
inline bool is_guest(const NodeRecord& node) {
  return node.agent && node.node.site != node.node.owner;
}

inline const NodeRecord* find_node(std::span<const NodeRecord> nodes, std::string_view name) {
  const auto found = std::find_if(nodes.begin(), nodes.end(),
                                  [&](const NodeRecord& node) { return node.node.name == name; });
  return found == nodes.end() ? nullptr : &*found;
}

}  // namespace nexa::daemon
