// What contributors do with their agents.

#include <algorithm>
#include <string>
#include <utility>

#include "base/text/json_record.hpp"
#include "base/yaml/codec.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "protocol/key_names.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// The agent that `node` names, if it is the caller's; null after an answer.
const NodeRecord* own_agent_of(const Call& call) {
  const NodeRecord* const node = node_of(call);
  if (node == nullptr) return nullptr;
  if (node->agent && (call.caller.is_admin || node->node.owner == call.caller.user)) return node;
  refuse(call, core::ErrorCode::refused,
         "'" + node->node.name + (node->agent ? "' is not your agent" : "' is not an agent"), {},
         "/node");
  return nullptr;
}

void registration_fields(base::JsonRecord& json, AgentJoined& joined, base::PublicKey& key) {
  constexpr const char* a_name = "a name of up to 64 letters, digits, '.', '_' and '-'";
  core::VirtualNode& node = joined.node;
  json.field("name", node.name);
  json.require(base::is_name(node.name), "name", a_name);
  json.field("key", key.bytes);
  json.require(base::is_valid_public_key(key), "key", "an Ed25519 public key");
  if (json.has("tier")) json.field("tier", node.tier);
  json.require(base::is_name(node.tier), "tier", a_name);
  if (json.has("gpus")) json.field("gpus", node.capacity.gpus, 0, 64);
  if (json.has("gpu_type")) json.field("gpu_type", node.gpu_type);
  json.require(node.gpu_type.empty() || base::is_name(node.gpu_type), "gpu_type", a_name);
  if (json.has("gpu_memory_mib")) json.field("gpu_memory_mib", node.gpu_memory_mib, 0, 1 << 20);
  json.object("offer", [&](base::JsonRecord& part) { protocol::offer_fields(part, joined.offer); });
}

Json statistics_json(const Call& call, const NodeRecord& node) {
  Json all = node_json(call.events.cluster(), node);
  all.update(assessed_row(call, node));
  Json result;
  for (const char* const name : {"name", "state", "running", "trust", "reputation_ppm", "results",
                                 "controls", "rating", "idle", "measured_speed"}) {
    if (all.contains(name)) result[name] = std::move(all[name]);
  }
  result["earnings"] = earnings_json(call.events.cluster(), node);
  return result;
}

}  // namespace

void call_node_register(Call&& call) {
  // On the socket any user of the machine could otherwise add nodes.
  if (!call.caller.is_over_http() && !demand_admin(call)) return;
  const Cluster& cluster = call.events.cluster();
  AgentJoined joined;
  joined.node.owner = call.caller.user;
  joined.node.tier = cluster.base_tier();
  constexpr auto no_stake_given = core::Credits::from_micro(-1);
  joined.offer.stake = no_stake_given;
  base::PublicKey key;
  if (!read_params(call, [&](base::JsonRecord& json) { registration_fields(json, joined, key); }))
    return;
  if (joined.offer.stake == no_stake_given) joined.offer.stake = cluster.least_stake(joined.offer);
  const std::string& name = joined.node.name;
  if (call.backends.slurm_node(name) != nullptr) {
    return refuse(call, core::ErrorCode::conflict, "the node name '" + name + "' is taken",
                  "choose another name", "/name");
  }
  joined.key = base::NoteKey(protocol::node_name(cluster.setup().name, name),
                             base::NoteAlgorithm::ed25519, key)
                   .to_text();
  const NodeRecord* const known = cluster.find_node(name);
  const bool has_this_key = known != nullptr && known->agent && known->enrolled_key == joined.key &&
                            known->node.owner == joined.node.owner;
  if (has_this_key && known->removed) {
    return refuse(call, core::ErrorCode::refused, "this key was revoked", "join with a new key",
                  "/key");
  }
  // The response to an earlier request may have been lost.
  if (!has_this_key && !tell(call, joined)) return;
  answer_with(call, {{"cluster", cluster.setup().name},
                     {"node", assessed_row(call, *cluster.find_node(name))}});
}

void call_node_revoke(Call&& call) {
  const NodeRecord* const node = own_agent_of(call);
  if (node == nullptr) return;
  if (!node->removed && !tell(call, AgentRevoked{node->node.name, call.caller.user})) return;
  call.backends.agents().revoked(node->id);
  answer_with(call, assessed_row(call, *node));
}

void call_node_availability(Call&& call) {
  const NodeRecord* const node = own_agent_of(call);
  bool paused = false;
  if (node == nullptr ||
      !read_params(call, [&](base::JsonRecord& json) { json.field("paused", paused); }))
    return;
  if (paused != node->agent->paused &&
      !tell(call, AgentPaused{node->node.name, paused, call.caller.user}))
    return;
  answer_with(call, assessed_row(call, *node));
}

void call_node_offer(Call&& call) {
  const NodeRecord* const node = own_agent_of(call);
  if (node == nullptr) return;
  if (node->removed) return refuse(call, core::ErrorCode::conflict, "the agent's key was revoked");
  // The revision stays, so that the agent adopts these values.
  AgentOffered offered{node->node.name, node->agent->offer};
  if (read_params(
          call,
          [&](base::JsonRecord& json) { protocol::offer_terms_fields(json, offered.offer); }) &&
      tell(call, offered))
    answer_with(call, assessed_row(call, *node));
}

void call_node_withdraw(Call&& call) {
  const NodeRecord* const node = own_agent_of(call);
  if (node == nullptr) return;
  const auto paid_out = [&] {
    const ledger::Ledger& ledger = call.events.cluster().ledger();
    const auto account = ledger.names().find("node:" + std::to_string(node->id.value));
    return account ? ledger.account(*account).debits_posted : 0;
  };
  const ledger::Amount before = paid_out();
  if (!tell(call, AgentPaidOut{node->node.name})) return;
  Json result = statistics_json(call, *node);
  result["withdrawn"] = credit_text(paid_out() - before);
  answer_with(call, std::move(result));
}

void call_node_statistics(Call&& call) {
  if (const NodeRecord* const node = node_of(call)) answer_with(call, statistics_json(call, *node));
}

}  // namespace nexa::daemon
