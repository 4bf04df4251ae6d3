// The nodes of a cluster: how they join, change, are drained, and answer with their stakes.

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/state/node_changes.hpp"
#include "daemon/state/node_prices.hpp"

namespace nexa::daemon {
namespace {

/// Names are numbered from 1 in the order of their arrival.
template <class Tag, class Rep>
core::Id<Tag, Rep> intern(std::map<std::string, core::Id<Tag, Rep>>& names,
                          const std::string& name) {
  const auto [place, is_new] = names.try_emplace(name);
  if (is_new) place->second = core::Id<Tag, Rep>(static_cast<Rep>(names.size()));
  return place->second;
}

}  // namespace

using core::Result;

core::UserId Cluster::user_number(const std::string& user) {
  return intern(users_, user);
}

Result<core::NodeSpec> Cluster::spec_of(const core::VirtualNode& node, const AgentOffer* offer) {
  const TierTable::Kind kind = kind_of(node, offer);
  auto tier = tiers_.number_of(kind, core::all_tiers);
  if (!tier && !tiers_.has_blocks()) {
    core::TierMask in_use = 0;
    for (const NodeRecord& other : nodes_)
      in_use |= other.node.name == node.name ? 0 : 1U << other.spec.tier.value;
    tier = tiers_.number_of(kind, in_use);
  }
  if (!tier) return tier.error();
  if (!tiers_.has_blocks())
    coordinator_->set_tiers(tiers_.ranks(), tiers_.numbers_of(setup_.trusted_tier), time_);
  core::NodeSpec spec{.tier = *tier,
                      .capacity = node.capacity,
                      .speed_permille = node.speed_permille,
                      // Guests from one network are one owner to the validator.
                      .owner = intern(owners_, offer != nullptr ? node.site : node.owner),
                      .site = intern(sites_, node.site),
                      .price_per_core_hour = node.price_per_core_hour,
                      .gpu_memory_mib = node.gpu_memory_mib};
  if (is_paid_for_work(*this, offer != nullptr)) {
    const bool has_price = offer != nullptr || setup_.priced_nodes.contains(node.name);
    spec.price_per_core_hour =
        prices_of(*this, node.tier).listed(has_price ? node.price_per_core_hour : core::Credits{});
  }
  // Zero stands for "none is named".
  if (!node.rack.empty()) spec.rack = intern(racks_, node.site + '/' + node.rack);
  if (!node.host_class.empty()) spec.host_class = intern(host_classes_, node.host_class);
  if (!node.gpu_type.empty()) spec.gpu_type = intern(gpu_types_, node.gpu_type);
  return spec;
}

Result<void> Cluster::join(const core::VirtualNode& node, core::Time now,
                           const std::optional<AgentRecord>& agent) {
  const auto spec = spec_of(node, agent ? &agent->offer : nullptr);
  if (!spec) return spec.error();
  const core::NodeId id{static_cast<std::uint32_t>(nodes_.size())};
  NodeRecord record;
  record.node = node;
  record.id = id;
  record.spec = *spec;
  record.agent = agent;
  nodes_.push_back(std::move(record));
  // A site's new Slurm nodes are not to blame for its old ones.
  coordinator_->add_node(id, *spec, now, /*inherits=*/agent || !setup_.slurm);
  follow_host_class(nodes_.back(), {}, now);
  const bool trusted = !setup_.trusted_tier.empty() && node.tier == setup_.trusted_tier;
  paymaster_->add_node(id, trusted);
  return put_up_stake(nodes_.back(), now);
}

void Cluster::follow_host_class(NodeRecord& node, const std::string& former, core::Time now) {
  constexpr std::size_t most_kept = 32;
  const std::string name = node.host_class();
  if (!former.empty() && former != name) {
    keep_latest(node.former_classes, {now, former}, most_kept);
    // The first entry then stands for all that were dropped.
    if (node.former_classes.size() == most_kept) node.former_classes.front().second.clear();
  }
  node.spec.host_class = name.empty() ? core::HostClassId{} : intern(host_classes_, name);
  coordinator_->set_host_class(node.id, node.spec.host_class, name, now);
}

Result<void> Cluster::on(const HostClassReported& fact, core::Time now) {
  // Classes are numbered with 16 bits, and never forgotten.
  constexpr std::uint32_t most_introduced = 16;
  constexpr std::size_t most_classes = 60'000;
  const std::set<std::string_view> names(fact.nodes.begin(), fact.nodes.end());
  for (NodeRecord& node : nodes_) {
    if (!names.contains(node.node.name)) continue;
    const std::string former = node.host_class();
    const std::string before = std::exchange(node.reported_class, fact.host_class);
    if (node.agent && !host_classes_.contains(node.host_class()) &&
        (++node.classes_introduced > most_introduced || host_classes_.size() >= most_classes)) {
      node.reported_class = before;
    }
    follow_host_class(node, former, now);
  }
  return {};
}

core::Credits Cluster::missing_stake(const NodeRecord& node) const {
  const auto pledged = ledger_.names().find("stake:" + std::to_string(node.id.value));
  const ledger::Amount there = pledged ? ledger_.account(*pledged).balance().magnitude : 0;
  const auto wanted = static_cast<ledger::Amount>(node.node.stake.micro());
  return core::Credits::from_micro(static_cast<std::int64_t>(wanted - std::min(wanted, there)));
}

Result<void> Cluster::put_up_stake(const NodeRecord& node, core::Time now, ledger::Reason reason) {
  const core::Credits missing = missing_stake(node);
  if (missing.micro() == 0) return {};
  // Only a pardon mints an agent's stake.
  if (node.agent && reason != ledger::Reason::refund) return stake_from_owner(node, now);
  if (node.agent) nodes_[node.id.value].agent->not_earned += missing;
  const auto own = ledger_.open("node:" + std::to_string(node.id.value), now);
  if (!own) return own.error();
  if (auto done = treasury_.move(treasury_.mint(), *own, missing, reason, now); !done) return done;
  return paymaster_->money().stake(node.id, *own, static_cast<ledger::Amount>(missing.micro()),
                                   ++stakings_, now);
}

void Cluster::tell_availability(const NodeRecord& node, core::Time now) {
  core::NodeAvailability availability = core::NodeAvailability::up;
  if (node.drained || node.without_stake || node.removed || node.is_changing ||
      outages_.is_paused() || (node.agent && !node.agent->takes_work())) {
    availability = core::NodeAvailability::draining;
  }
  coordinator_->set_availability(node.id, availability, now);
}

Result<void> Cluster::on(const NodeDrained& fact, core::Time now) {
  const auto node = std::find_if(nodes_.begin(), nodes_.end(),
                                 [&](const NodeRecord& one) { return one.node.name == fact.node; });
  if (node == nodes_.end()) {
    return core::make_error(core::ErrorCode::not_found, "unknown node '" + fact.node + '\'',
                            "'nexa node list' shows all nodes");
  }
  node->drained = !fact.undo;
  tell_availability(*node, now);
  return {};
}

Result<void> Cluster::on(const NodeEnrolled& fact, core::Time /*now*/) {
  const NodeRecord* const found = find_node(fact.node);
  if (found == nullptr) {
    return core::make_error(core::ErrorCode::not_found, "unknown node '" + fact.node + '\'');
  }
  std::string& key = nodes_[found->id.value].enrolled_key;
  if (const auto former = base::NoteKey::parse(key)) former_keys_.emplace(fact.node, *former);
  key = fact.key;
  return {};
}

Result<void> Cluster::on(const SetupChanged& fact, core::Time now) {
  if (auto fits = accepts(fact.setup); !fits) return fits;
  base::Diagnostics diagnostics;
  auto setup =
      formats::decode_cluster(fact.setup, "cluster.yaml", tier::default_catalog(), diagnostics);
  if (!setup) return setup.error();
  NodeChanges changes(*this, now);
  auto done = changes.reload(std::move(*setup), fact.revises);
  changes.finish();
  if (done || fact.revises) setup_text_ = fact.setup;
  return done;
}

bool Cluster::follow_changing_nodes(core::Time now) {
  if (changing_agents_.empty()) return false;
  NodeChanges changes(*this, now);
  const bool has_changed = changes.follow_pending();
  changes.finish();
  return has_changed;
}

void Cluster::follow_prices(core::Time now) {
  for (NodeRecord& node : nodes_) {
    if (node.agent) {
      changing_agents_.insert(node.id);
      continue;
    }
    const core::Credits price = spec_of(node.node, nullptr).value_or(node.spec).price_per_core_hour;
    if (std::exchange(node.spec.price_per_core_hour, price) == price) continue;
    coordinator_->change_node(node.id, node.spec, now);
  }
}

bool Cluster::can_answer_for_more(core::NodeId node) const {
  const auto account = ledger_.names().find("stake:" + std::to_string(node.value));
  const auto free = account ? ledger_.account(*account).available().magnitude : ledger::Amount{0};
  const auto needed = static_cast<ledger::Amount>(setup_.credits.stake_per_replica.micro());
  return free >= needed || (coordinator_->may_reuse_stake(node) &&
                            free + paymaster().money().locked_stake(node) >= needed);
}

bool Cluster::watch_stakes(core::Time now) {
  if (setup_.credits.stake_per_replica.micro() == 0) return false;
  bool changed = false;
  // A node gets no more replicas than it can answer for, rather than being refused one by one.
  for (NodeRecord& node : nodes_) {
    if (node.node.tier == setup_.trusted_tier) continue;
    const bool lacks = !can_answer_for_more(node.id);
    if (lacks == node.without_stake) continue;
    node.without_stake = lacks;
    tell_availability(node, now);
    changed = true;
  }
  return changed;
}

void Cluster::on(const validator::Quarantine& quarantine, core::Time /*now*/) {
  nodes_[quarantine.node.value].quarantine = quarantine;
}

void Cluster::on(const validator::Release& release, core::Time now) {
  NodeRecord& node = nodes_[release.node.value];
  if (!node.quarantine || node.quarantine->why == validator::QuarantineReason::expelled) return;
  node.quarantine.reset();
  // Without a stake it would be free to work again, and get no work for ever.
  const auto done = put_up_stake(node, now);
  NEXA_ASSERT(done.has_value(), "what is minted can be pledged");
}

}  // namespace nexa::daemon
