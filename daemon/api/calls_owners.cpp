// What contributors do with their agents.

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "base/text/json_record.hpp"
#include "base/yaml/codec.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/owner_notices.hpp"
#include "formats/hardware/figures_json.hpp"
#include "protocol/credentials.hpp"
#include "protocol/key_names.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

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
  if (may_see_earnings(call.caller, node)) {
    result["earnings"] = earnings_outlook(call.events.cluster(), node);
    if (auto notices = owner_notices(call.events.cluster(), node); !notices.empty())
      result["notices"] = notices;
  }
  return result;
}

/// Applies an event that pays an agent out, and answers with the amount.
void answer_with_payout(const Call& call, const NodeRecord& node, const ClusterFact& fact) {
  const auto paid_out = [&] {
    const ledger::Ledger& ledger = call.events.cluster().ledger();
    const auto account = ledger.names().find("node:" + std::to_string(node.id.value));
    return account ? ledger.account(*account).debits_posted : 0;
  };
  const ledger::Amount before = paid_out();
  if (!tell(call, fact)) return;
  if (std::holds_alternative<AgentRevoked>(fact)) call.backends.agents().revoked(node.id);
  Json result = statistics_json(call, node);
  result["withdrawn"] = credit_text(paid_out() - before);
  result["owner"] = node.node.owner;
  answer_with(call, std::move(result));
}

/// Without its owner. Nothing after an answer.
std::optional<AgentJoined> registration_of(const Call& call) {
  const Cluster& cluster = call.events.cluster();
  AgentJoined joined;
  joined.node.tier = cluster.base_tier();
  constexpr auto no_stake_given = core::Credits::from_micro(-1);
  joined.offer.stake = no_stake_given;
  base::PublicKey key;
  const auto fields = [&](base::JsonRecord& json) {
    registration_fields(json, joined, key);
    formats::figures_field(json, joined.figures);
  };
  if (!read_params(call, fields)) return std::nullopt;
  const tier::Catalog& catalog = cluster.setup().catalog;
  if (!joined.figures.empty()) {
    joined.node.tier = tier::tier_by_figures(catalog, joined.figures);
  } else if (!tier::find_tier(catalog, joined.node.tier) &&
             tier::find_tier(tier::default_catalog(), joined.node.tier)) {
    joined.node.tier = cluster.base_tier();  // agents up to release 0.3 know only those
  }
  if (joined.offer.stake == no_stake_given) joined.offer.stake = cluster.least_stake(joined.offer);
  const std::string& name = joined.node.name;
  if (call.backends.slurm_node(name) != nullptr) {
    refuse(call, core::ErrorCode::conflict, "the node name '" + name + "' is taken",
           "choose another with --name", "/name");
    return std::nullopt;
  }
  joined.key = base::NoteKey(protocol::node_name(cluster.setup().name, name),
                             base::NoteAlgorithm::ed25519, key)
                   .to_text();
  return joined;
}

/// A name for the /24 or /48 of an address. It is keyed, because all users can read it.
std::string network_name(const Keys& keys, const std::string& address) {
  std::array<std::uint8_t, sizeof(in6_addr)> bytes{};
  const std::string plain = address.substr(0, address.find_first_of("%/"));
  const bool is_ipv4 = ::inet_pton(AF_INET, plain.c_str(), bytes.data()) == 1;
  if (!is_ipv4) ::inet_pton(AF_INET6, plain.c_str(), bytes.data());
  const std::string purpose =
      "nexapod/network/v1 " + std::string(bytes.begin(), bytes.begin() + (is_ipv4 ? 3 : 6));
  const base::Signature keyed = keys.coordinator().signing_key().sign(core::bytes_of(purpose));
  // The space keeps it apart from the names of users.
  return "network " + core::to_hex(base::sha256(core::to_hex(keyed.bytes))).substr(0, 12);
}

/// It does not expire, because nobody could tell that a request for another one is the guest's.
core::Result<std::string> token_for_guest(const Call& call, const std::string& guest) {
  TokenRecord token;
  token.user = token.by = guest;
  token.scope = TokenScope::node;
  token.label = "open enrolment";
  const protocol::Token made = protocol::new_token(call.api.fingerprint);
  token.hash = base::sha256(made.secret);
  if (auto told = call.record(TokenCreated{made.id, token}); !told) return told.error();
  return to_text(made);
}

}  // namespace

const NodeRecord* own_agent_of(const Call& call) {
  const NodeRecord* const node = node_of(call);
  if (node == nullptr) return nullptr;
  if (node->agent && (call.caller.is_admin || node->node.owner == call.caller.user)) return node;
  refuse(call, core::ErrorCode::refused,
         "'" + node->node.name + (node->agent ? "' is not your agent" : "' is not an agent"), {},
         "/node");
  return nullptr;
}

bool may_see_earnings(const Caller& caller, const NodeRecord& node) {
  return !node.agent || (node.agent->offer.is_listed && !node.removed) || caller.is_admin ||
         caller.user == node.node.owner || caller.agent == node.id;
}

Json earnings_outlook(const Cluster& cluster, const NodeRecord& node) {
  Json json = earnings_json(cluster, node);
  const core::Time latest = cluster.paymaster().money().vested_by(node.id);
  if (latest != core::Time{} && latest != core::never) {
    json["vested_by_us"] = cluster.calendar().confirmed_date_of(latest).time_since_epoch().count();
  }
  return json;
}

void call_node_enrol(Call&& call) {
  const Cluster& cluster = call.events.cluster();
  if (cluster.setup().agents.open_enrolment == 0 || call.caller.address.empty()) {
    return refuse(call, core::ErrorCode::refused, "this cluster takes agents only with a token",
                  "ask its administrator for one with the scope 'node', and pass it with --token");
  }
  auto joined = registration_of(call);
  if (!joined) return;
  Json result{{"cluster", cluster.setup().name}};
  const NodeRecord* const known = cluster.find_node(joined->node.name);
  if (known == nullptr) {
    joined->node.owner = "guest-" + core::to_hex(base::random_digest()).substr(0, 12);
    joined->node.site = network_name(call.keys, call.caller.address);
    // Anybody may call this, and a refused event would still be written to the log.
    if (auto fits = cluster.check_joining(*joined, call.events.now()); !fits) {
      return refuse(call, fits.error(), fits.error().where.file);
    }
    if (const auto tier = tier::find_tier(cluster.setup().catalog, joined->node.tier); !tier)
      return refuse(call, tier.error(), "/tier");
    if (!tell(call, *joined)) return;
    const auto token = token_for_guest(call, joined->node.owner);
    if (!token) return refuse(call, token.error());
    result["token"] = *token;
  } else if (!is_guest(*known) || known->removed || known->enrolled_key != joined->key) {
    // With its key, the first response was lost. The key is public, so no token is sent again.
    return refuse(call, core::ErrorCode::conflict,
                  "the node name '" + joined->node.name + "' is taken",
                  "choose another one with --name", "/name");
  }
  result["node"] = assessed_row(call, *cluster.find_node(joined->node.name));
  answer_with(call, std::move(result));
}

void call_node_register(Call&& call) {
  // On the socket any user of the machine could otherwise add nodes.
  if (!call.caller.is_over_http() && !demand_admin(call)) return;
  const Cluster& cluster = call.events.cluster();
  auto registration = registration_of(call);
  if (!registration) return;
  AgentJoined& joined = *registration;
  joined.node.owner = call.caller.user;
  const std::string& name = joined.node.name;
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
  if (const NodeRecord* const node = own_agent_of(call)) {
    answer_with_payout(call, *node, AgentPaidOut{node->node.name});
  }
}

void call_node_leave(Call&& call) {
  if (const NodeRecord* const node = call.caller.agent ? node_of(call) : own_agent_of(call)) {
    const std::string& by = call.caller.agent ? node->node.owner : call.caller.user;
    answer_with_payout(call, *node, AgentRevoked{node->node.name, by, true});
  }
}

void call_node_statistics(Call&& call) {
  if (const NodeRecord* const node = node_of(call)) answer_with(call, statistics_json(call, *node));
}

}  // namespace nexa::daemon
