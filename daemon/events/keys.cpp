#include "daemon/events/keys.hpp"

#include <utility>

#include "protocol/key_names.hpp"

namespace nexa::daemon {

using core::Result;

Result<Keys> Keys::open(const StateFolder& state, const std::string& cluster_name) {
  auto coordinator = state.key("coordinator.key", protocol::coordinator_name(cluster_name));
  if (!coordinator) return coordinator.error();
  auto ledger = state.key("ledger.key", cluster_name);
  if (!ledger) return ledger.error();
  return Keys(std::move(*coordinator), std::move(*ledger));
}

Result<void> Keys::load_node_keys(const StateFolder& state, const Cluster& cluster) {
  cluster_ = &cluster;
  if (cluster_->setup().slurm) {
    node_keys_ = cluster_->setup().slurm->keys;
    return {};
  }
  for (const NodeRecord& node : cluster_->nodes()) {
    if (node.agent) continue;
    const std::string& name = node.node.name;
    const auto key =
        state.key("nodes/" + name + ".key", protocol::node_name(cluster_->setup().name, name));
    if (!key) return key.error();
    node_keys_.insert_or_assign(name, key->key());
  }
  return {};
}

Result<base::NoteKey> Keys::of_node(const std::string& node) const {
  const auto key = node_keys_.find(node);
  if (key != node_keys_.end()) return key->second;
  const NodeRecord* const record = cluster_->find_node(node);
  // What an agent has uploaded before its key was revoked is still verified.
  if (record != nullptr && !record->enrolled_key.empty() && (!record->removed || record->agent)) {
    return base::NoteKey::parse(record->enrolled_key);
  }
  return core::make_error(core::ErrorCode::not_found, "unknown node '" + node + '\'');
}

}  // namespace nexa::daemon
