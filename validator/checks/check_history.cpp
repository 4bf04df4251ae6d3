#include "validator/checks/check_history.hpp"

#include <algorithm>
#include <utility>

namespace nexa::validator::checks {
namespace {

constexpr std::uint32_t confirmations_to_end_watch = 30;
constexpr std::uint32_t confirmations_to_forget_loser = 10;
constexpr std::uint64_t watched_factor = 10;
/// A node's share lies within this factor of the policy's.
constexpr std::uint64_t widest_node_factor = 4;
constexpr std::uint64_t recent_checks_per_node = 64;

/// A family that is never drawn could not show that it has been fixed.
constexpr std::uint32_t most_family_halvings = 8;
constexpr std::uint32_t most_user_halvings = 4;
/// For users whose scripts all differ, and so form no families.
constexpr std::uint32_t fruitless_per_user_halving = 5;
constexpr std::size_t most_families = 20'000;
constexpr std::size_t most_families_in_terms = 2'000;

/// Whether the job itself is why its check said nothing about a node.
bool is_fruitless(const Ruling& ruling) {
  switch (ruling.obstacle) {
    case Obstacle::none:
      return ruling.outcome == Outcome::varies;
    case Obstacle::interrupted:
    case Obstacle::not_sampled:
    case Obstacle::no_node:
    case Obstacle::expired:
    case Obstacle::cancelled:
      return false;
    default:
      return true;
  }
}

bool has_lost_elsewhere(const FamilyRecord& family, std::span<const core::NodeId> losers) {
  return family.last_loser &&
         std::find(losers.begin(), losers.end(), *family.last_loser) == losers.end();
}

}  // namespace

Ruling CheckHistory::rule(std::span<const Finding> findings, std::uint64_t key,
                          std::span<const core::NodeId> nodes,
                          std::span<const core::NodeId> first_replica) const {
  const FamilyRecord known = family(key);
  Ruling ruling = rule_on(findings, known);
  if (ruling.outcome == Outcome::wrong && has_lost_elsewhere(known, nodes))
    ruling.outcome = Outcome::differs;
  if (ruling.first_replica && has_lost_elsewhere(known, first_replica))
    ruling.first_replica = Outcome::differs;
  return ruling;
}

/// Replicas of a random program agree by chance, so its earlier losses prove nothing.
void CheckHistory::note_variation(std::uint64_t family) {
  families_[family].has_varied = true;
  families_[family].confirmed_run = 0;
  for (auto& [id, node] : nodes_) {
    if (node.wrong_family == family) node.wrong_in.reset();
  }
}

std::vector<Fact> CheckHistory::add(const DecidedCheck& check, core::Time now) {
  std::vector<Fact> facts;
  const Outcome outcome = check.ruling.outcome;
  FamilyRecord& family = families_[check.family];
  family.last_seen = now;
  if (is_fruitless(check.ruling)) {
    ++family.fruitless_run;
    ++fruitless_runs_[check.user];
  }
  if (outcome == Outcome::varies) {
    note_variation(check.family);
  } else if (outcome == Outcome::confirmed) {
    ++family.confirmed_run;
    if (++family.clean_run == confirmations_to_forget_loser) family.last_loser.reset();
    family.fruitless_run = 0;
    fruitless_runs_.erase(check.user);
    facts.emplace_back(JobChecked{check.id, check.submitter, ProgramId{check.family},
                                  check.nodes.front(), check.first_replica.front(), false});
    if (const auto first = check.ruling.first_replica)
      note_loss(check, check.first_replica, *first, now, facts);
  } else if (outcome != Outcome::unchecked) {
    note_loss(check, check.nodes, outcome, now, facts);
  }
  if (outcome != Outcome::unchecked && outcome != Outcome::varies) {
    for (const core::NodeId node : check.nodes) count_check(node, outcome);
  }
  forget_old_families();
  return facts;
}

/// Any node of several may be the cause, so only a single one becomes a suspect.
void CheckHistory::note_loss(const DecidedCheck& check, std::span<const core::NodeId> losers,
                             Outcome outcome, core::Time now, std::vector<Fact>& facts) {
  FamilyRecord& family = families_[check.family];
  const bool is_spread = has_lost_elsewhere(family, losers);
  family.clean_run = 0;
  family.last_loser = losers.front();
  if (is_spread) {
    note_variation(check.family);
    ++family.fruitless_run;
  }
  const bool is_suspect = outcome == Outcome::wrong && losers.size() == 1;
  for (const core::NodeId node : losers) {
    // Otherwise one varying script would raise the share of every node.
    if (!is_spread || is_suspect) nodes_[node].watched = confirmations_to_end_watch;
    if (!is_suspect) facts.emplace_back(ScreeningRequested{node});
  }
  if (!is_suspect) return;
  NodeRecord& loser = nodes_[losers.front()];
  // Zero stands for several families, whose evidence is not withdrawn.
  loser.wrong_family = !loser.wrong_in || loser.wrong_family == check.family ? check.family : 0;
  if (!loser.wrong_in) loser.wrong_since = now;
  loser.wrong_in = check.id;
  const core::NodeId winner =
      (losers.data() == check.nodes.data() ? check.first_replica : check.nodes).front();
  facts.emplace_back(
      JobChecked{check.id, check.submitter, ProgramId{check.family}, losers.front(), winner, true});
}

void CheckHistory::count_check(core::NodeId node, Outcome outcome) {
  NodeRecord& record = nodes_[node];
  ++record.recent;
  if (outcome == Outcome::confirmed && record.watched > 0 && --record.watched == 0)
    record.wrong_in.reset();
  if (++recent_ <= recent_checks_per_node * nodes_.size()) return;
  recent_ = 0;
  for (auto& [id, other] : nodes_) {
    other.recent /= 2;
    recent_ += other.recent;
  }
}

void CheckHistory::forget_old_families() {
  if (families_.size() <= most_families) return;
  std::vector<std::pair<core::Time, std::uint64_t>> ages;
  for (const auto& [key, family] : families_) ages.emplace_back(family.last_seen, key);
  std::sort(ages.begin(), ages.end());
  for (std::size_t i = 0; i < most_families / 4; ++i) families_.erase(ages[i].second);
}

void CheckHistory::pardon(core::NodeId node) {
  if (const auto found = nodes_.find(node); found != nodes_.end()) found->second.wrong_in.reset();
}

FamilyRecord CheckHistory::family(std::uint64_t family) const {
  const auto found = families_.find(family);
  return found == families_.end() ? FamilyRecord() : found->second;
}

NodeRecord CheckHistory::node(core::NodeId node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? NodeRecord() : found->second;
}

std::uint32_t CheckHistory::share_ppm(const SamplingPolicy& policy, core::NodeId id,
                                      std::size_t nodes) const {
  const NodeRecord record = node(id);
  const std::uint64_t share = policy.share_ppm;
  if (share == whole_ppm) return whole_ppm;
  // (mean + 1) / (own + 1)
  const std::uint64_t weighted =
      share * (recent_ + nodes) / (std::max<std::size_t>(nodes, 1) * (record.recent + 1));
  const std::uint64_t own = record.watched > 0 ? share * watched_factor
                                               : std::clamp(weighted, share / widest_node_factor,
                                                            share * widest_node_factor);
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(own, whole_ppm));
}

SamplingTerms CheckHistory::terms(const SamplingPolicy& policy) const {
  SamplingTerms terms{.policy = policy};
  std::vector<std::pair<core::Time, std::uint64_t>> fruitless;
  for (const auto& [key, family] : families_) {
    if (family.fruitless_run > 0) fruitless.emplace_back(family.last_seen, key);
  }
  std::sort(fruitless.rbegin(), fruitless.rend());
  fruitless.resize(std::min(fruitless.size(), most_families_in_terms));
  for (const auto& [time, key] : fruitless) {
    terms.families[key] = std::min(2 * families_.at(key).fruitless_run - 1, most_family_halvings);
  }
  for (const auto& [user, run] : fruitless_runs_) {
    const std::uint32_t halvings = std::min(run / fruitless_per_user_halving, most_user_halvings);
    if (halvings > 0) terms.users[user] = halvings;
  }
  return terms;
}

std::uint64_t CheckHistory::rank(std::uint64_t key, core::NodeId id) const {
  const NodeRecord record = node(id);
  const FamilyRecord known = family(key);
  const std::uint64_t by_family = known.fruitless_run > 0 ? 2 : known.confirmed_run == 0 ? 1 : 0;
  return by_family << 32U | (record.watched > 0 ? 0 : record.recent + 1);
}

}  // namespace nexa::validator::checks
