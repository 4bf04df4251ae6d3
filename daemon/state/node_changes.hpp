#pragma once

#include <map>

#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// One round of changes to a cluster's nodes: by a reload, an agent's offer or a measurement. Tier,
/// capabilities and price change at once, and a running replica keeps those of its start. Size,
/// owner and place change when the node is idle.
class Cluster::NodeChanges {
 public:
  NodeChanges(Cluster& cluster, core::Time now);

  /// `revises`: see `SetupChanged`.
  core::Result<void> reload(formats::ClusterFile next, bool revises);
  /// For `changing_agents_`. True if one has changed.
  bool follow_pending();
  /// The coordinator and the open jobs follow the new tier numbers. It ends every round.
  void finish();

 private:
  void follow_rules(const formats::ClusterFile& next);
  void keep_former_keys(const formats::ClusterFile& next);
  void take_definition(NodeRecord& node, const core::VirtualNode* given);
  void rename_tiers();
  /// These return false while the node drains.
  bool follow_agent(NodeRecord& node);
  bool follow_site_node(NodeRecord& node);
  void revise(NodeRecord& node, core::VirtualNode next);
  void expect(NodeRecord& node, const core::VirtualNode& whole);
  void hand_over(const NodeRecord& node);
  void follow_job(JobRecord& job);

  Cluster& cluster_;
  core::Time now_;
  TierTable earlier_tiers_;
  std::map<std::string, core::Credits> earlier_rates_;
  /// Slurm may hold replicas for these numbers by nodes or features that no longer apply.
  core::TierMask outdated_ = 0;
  bool has_moved_nodes_ = false;
  bool has_changed_ = false;
};

}  // namespace nexa::daemon
