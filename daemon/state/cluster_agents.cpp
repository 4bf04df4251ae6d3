// Contributors' agents.

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "base/text/values.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/state/effective_node.hpp"
#include "daemon/state/node_changes.hpp"
#include "daemon/state/node_prices.hpp"

namespace nexa::daemon {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;

core::Credits spendable(const ledger::Ledger& ledger, const std::string& account) {
  const auto id = ledger.names().find(account);
  const ledger::Amount amount = id ? ledger.account(*id).available().magnitude : 0;
  return core::Credits::from_micro(
      static_cast<std::int64_t>(std::min<ledger::Amount>(amount, INT64_MAX / 2)));
}

core::Error offer_error(ErrorCode code, const char* pointer, std::string message,
                        std::string hint) {
  return make_error(code, std::move(message), std::move(hint), {.file = pointer});
}

/// The fault domain of a new agent: that of its owner's other agents, if there are any.
const std::string& site_of_joining(std::span<const NodeRecord> nodes,
                                   const core::VirtualNode& node) {
  for (const NodeRecord& other : nodes) {
    if (other.agent && other.node.owner == node.owner) return other.node.site;
  }
  return node.site.empty() ? node.owner : node.site;
}

Result<void> check_room_for_guest(std::span<const NodeRecord> nodes,
                                  const formats::AgentSettings& settings, core::Time now) {
  std::uint32_t present = 0;
  std::uint32_t of_today = 0;
  for (const NodeRecord& node : nodes) {
    if (!is_guest(node)) continue;
    present += node.removed ? 0 : 1;
    of_today += now - node.agent->joined < core::seconds(86'400) ? 1 : 0;
  }
  // The other half stays free for contributors with a token.
  if (of_today < settings.open_enrolment && present < settings.max_nodes / 2) return {};
  return make_error(ErrorCode::refused, "this cluster takes no more agents without a token now",
                    "try again tomorrow, or ask its administrator for a token");
}

}  // namespace

// --- offers

const std::string& Cluster::base_tier() const {
  return tiers_.names()[tiers_.names().front() == setup_.trusted_tier ? 1 : 0];
}

core::Credits Cluster::rate_of(const std::string& tier) const {
  const auto& names = tiers_.names();
  const auto rank = std::find(names.begin(), names.end(), tier) - names.begin();
  return coordinator::rate_of(*price_, core::TierId{static_cast<std::uint8_t>(rank)});
}

Result<NodeRecord*> Cluster::agent_named(const std::string& name) {
  const NodeRecord* const node = find_node(name);
  if (node != nullptr && node->agent) return &nodes_[node->id.value];
  return make_error(ErrorCode::not_found, "'" + name + "' is not an agent");
}

// A replica locks stake until its job's verdict. Agents with one lock per core would each fill
// theirs with first replicas, and then wait for ever for the other to run the second ones.
core::Credits Cluster::least_stake(const AgentOffer& offer) const {
  const std::int64_t locks = 2 * std::int64_t{offer.cores};
  const std::int64_t each = std::min(setup_.credits.stake_per_replica.micro(),
                                     std::numeric_limits<std::int64_t>::max() / (locks + 1));
  return std::max(setup_.agents.min_stake, core::Credits::from_micro(each * locks));
}

Result<void> Cluster::check_offer(const std::string& owner, const AgentOffer& offer,
                                  core::Credits staked) const {
  const core::Credits least = least_stake(offer);
  if (offer.stake < least) {
    return offer_error(
        ErrorCode::refused, "/stake",
        fmt::format("a stake of {} credits is below this cluster's minimum of {} for {} core(s)",
                    base::to_text(offer.stake), base::to_text(least), offer.cores),
        "raise the stake, or offer fewer cores");
  }
  const core::Credits own =
      spendable(ledger_, "user:" + owner) + (is_welcome(owner) ? setup_.welcome : core::Credits{});
  if (offer.stake <= staked + own) return {};
  return offer_error(
      ErrorCode::refused, "/stake",
      fmt::format("{} has {} credits, too few for a stake of {}", owner, base::to_text(own),
                  base::to_text(offer.stake)),
      fmt::format("an administrator can grant credits: nexa credit grant {} AMOUNT", owner));
}

Result<void> Cluster::stake_from_owner(const NodeRecord& node, core::Time now) {
  const auto account = welcome(node.node.owner, now);
  if (!account) return account.error();
  const core::Credits amount =
      std::min(missing_stake(node), spendable(ledger_, "user:" + node.node.owner));
  if (amount.micro() == 0 || node.removed) return {};
  return paymaster_->money().stake(node.id, *account, static_cast<ledger::Amount>(amount.micro()),
                                   ++stakings_, now);
}

Result<void> Cluster::on(const AgentOffered& fact, core::Time now) {
  const auto found = agent_named(fact.node);
  if (!found) return found.error();
  NodeRecord& node = **found;
  if (fact.offer.stake != node.node.stake || fact.offer.cores > node.agent->offer.cores) {
    const core::Credits staked = node.node.stake - missing_stake(node);
    if (auto fits = check_offer(node.node.owner, fact.offer, staked); !fits) return fits;
  }
  node.agent->offer = fact.offer;
  node.node.stake = fact.offer.stake;
  changing_agents_.insert(node.id);
  return node.quarantine ? Result<void>() : put_up_stake(node, now);
}

void Cluster::judge_tier(const JobRecord& job, core::Time now) {
  NodeRecord& node = nodes_[job.control->node.value];
  if (!node.agent || job.phase() == JobPhase::cancelled) return;
  AgentRecord& agent = *node.agent;
  const ReplicaRecord* const replica = job.find(job.canonical());
  agent.checked = now;
  agent.check_took = replica == nullptr ? core::Duration{} : *replica->left - replica->started;
  const bool has_passed = replica != nullptr && agent.check_took <= setup_.agents.check_time;
  const bool measures = features().measures_tiers();
  agent.missed_checks = has_passed || !measures ? 0 : agent.missed_checks + 1;
  if (has_passed) {
    agent.earned_tier = agent.claimed_tier;
    agent.lost_tier.clear();
  } else if (!measures || (agent.missed_checks > 1 && demotes(*this))) {
    if (measures && agent.earned_tier != base_tier()) agent.lost_tier = agent.earned_tier;
    agent.earned_tier = base_tier();
  }
  changing_agents_.insert(node.id);
}

// --- joining and leaving

Result<void> Cluster::check_joining(const AgentJoined& fact, core::Time now) const {
  const std::string& name = fact.node.name;
  if (const NodeRecord* const known = find_node(name)) {
    if (!known->agent || known->node.owner != fact.node.owner || !known->removed) {
      return offer_error(ErrorCode::conflict, "/name", "the node name '" + name + "' is taken",
                         "choose another with --name; to replace your agent's key, first run "
                         "'nexa node revoke " +
                             name + '\'');
    }
    for (const auto& [id, job] : jobs_) {
      for (const ReplicaRecord& replica : job.replicas) {
        if (replica.node != known->id || replica.phase == ReplicaPhase::ended) continue;
        return offer_error(
            ErrorCode::conflict, "/name",
            "results that '" + name + "' signed with its old key are not verified yet",
            "try again later");
      }
    }
    return check_offer(fact.node.owner, fact.offer, known->node.stake - missing_stake(*known));
  }
  const std::string& site = site_of_joining(nodes_, fact.node);
  if (site != fact.node.owner) {
    if (auto room = check_room_for_guest(nodes_, setup_.agents, now); !room) return room;
  }
  std::uint32_t all = 0;
  std::uint32_t of_owner = 0;
  for (const NodeRecord& node : nodes_) {
    all += node.agent && !node.removed ? 1 : 0;
    // Revoked ones count, or an owner could create identities without end.
    of_owner += node.agent && node.node.site == site ? 1 : 0;
  }
  if (all >= setup_.agents.max_nodes || of_owner >= setup_.agents.max_per_owner) {
    return make_error(ErrorCode::refused,
                      fmt::format("this cluster takes at most {} agents, and {} of each {}",
                                  setup_.agents.max_nodes, setup_.agents.max_per_owner,
                                  site == fact.node.owner ? "owner" : "network"),
                      "an administrator can raise the limits under 'agents' in the cluster file");
  }
  return check_offer(fact.node.owner, fact.offer, {});
}

Result<void> Cluster::on(const AgentJoined& fact, core::Time now) {
  if (auto fits = check_joining(fact, now); !fits) return fits;
  if (const auto known = tier::find_tier(setup_.catalog, fact.node.tier); !known)
    return offer_error(ErrorCode::not_found, "/tier", known.error().message, known.error().hint);
  if (auto admitted = tiers_.admit_agents(); !admitted) return admitted;
  AgentRecord agent{.offer = fact.offer,
                    .claimed_tier = tier_for_agent(*this, fact.node.tier),
                    .earned_tier = base_tier(),
                    .joined = now,
                    .figures = fact.figures};
  if (find_node(fact.node.name) == nullptr) {
    core::VirtualNode node = fact.node;
    node.tier = base_tier();
    node.site = site_of_joining(nodes_, fact.node);
    node.capacity.cores = fact.offer.cores;
    node.capacity.memory_kib = fact.offer.memory_kib;
    NodeChanges changes(*this, now);
    if (auto joined = join(node, now, agent); !joined) return joined;
    changes.finish();
  }
  NodeRecord& node = **agent_named(fact.node.name);
  agent.not_earned = node.agent->not_earned;
  agent.joined = node.agent->joined;
  agent.seen = node.agent->seen;
  agent.recent_replicas = std::move(node.agent->recent_replicas);
  node.agent = std::move(agent);
  node.removed = false;
  node.size = {};
  node.node.stake = fact.offer.stake;
  changing_agents_.insert(node.id);
  tell_availability(node, now);
  if (auto enrolled = on(NodeEnrolled{fact.node.name, fact.key}, now); !enrolled) return enrolled;
  return node.quarantine ? Result<void>() : put_up_stake(node, now);
}

Result<void> Cluster::on(const AgentSeen& fact, core::Time now) {
  const auto node = agent_named(fact.node);
  if (!node) return node.error();
  (*node)->agent->online = fact.online;
  (*node)->agent->resting = fact.resting;
  (*node)->agent->seen =
      fact.heard == core::Time{} && fact.online ? now : std::max(fact.heard, (*node)->agent->seen);
  tell_availability(**node, now);
  return {};
}

Result<void> Cluster::on(const AgentPaused& fact, core::Time now) {
  const auto node = agent_named(fact.node);
  if (!node) return node.error();
  (*node)->agent->paused = fact.paused;
  tell_availability(**node, now);
  return {};
}

Result<void> Cluster::on(const AgentRevoked& fact, core::Time now) {
  const auto node = agent_named(fact.node);
  if (!node) return node.error();
  (*node)->removed = true;
  if (std::exchange((*node)->agent->online, false)) (*node)->agent->seen = now;
  tell_availability(**node, now);
  if (std::exchange((*node)->expected, std::nullopt))
    coordinator_->expect_node((*node)->id, std::nullopt, now);
  if (!fact.leaves) return {};
  (*node)->agent->has_left = true;
  changing_agents_.insert((*node)->id);
  return on(AgentPaidOut{fact.node}, now);
}

Result<void> Cluster::on(const AgentPaidOut& fact, core::Time now) {
  const auto found = agent_named(fact.node);
  if (!found) return found.error();
  NodeRecord& node = **found;
  const std::string number = std::to_string(node.id.value);
  ledger::JobMoney& money = paymaster_->money();
  // The stake answers for every result that can still be disputed or audited.
  const bool is_clear = node.removed && !node.quarantine && money.pending_rewards(node.id) == 0 &&
                        money.locked_stake(node.id) == 0;
  const auto stake = static_cast<ledger::Amount>(spendable(ledger_, "stake:" + number).micro());
  if (is_clear && stake > 0) {
    if (auto done = money.unstake(node.id, stake, ++stakings_, now); !done) return done;
    node.agent->not_earned += core::Credits::from_micro(static_cast<std::int64_t>(stake));
  }
  const auto from = ledger_.names().find("node:" + number);
  const auto to = welcome(node.node.owner, now);
  if (!to) return to.error();
  if (!from) return {};
  return treasury_.move(*from, *to, spendable(ledger_, "node:" + number), ledger::Reason::grant,
                        now);
}

}  // namespace nexa::daemon
