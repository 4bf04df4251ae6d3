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
  if (!family.last_loser) return false;
  const std::span<const core::NodeId> earlier =
      family.common_losers.empty() ? std::span(&*family.last_loser, 1) : family.common_losers;
  return std::ranges::find_first_of(losers, earlier) == losers.end();
}

/// Returns whether the family has now lost in places that have no node in common.
bool note_losers(FamilyRecord& family, std::span<const core::NodeId> losers, bool keeps_all) {
  const bool is_spread = has_lost_elsewhere(family, losers);
  std::vector<core::NodeId>& common = family.common_losers;
  if (!keeps_all) {
    common.clear();
  } else if (is_spread || !family.last_loser || common.empty()) {
    common.assign(losers.begin(), losers.end());
  } else {
    std::erase_if(common, [&](core::NodeId node) { return std::ranges::count(losers, node) == 0; });
  }
  family.clean_run = 0;
  family.last_loser = losers.front();
  return is_spread;
}

/// Whether the family has lost again on a node that was a suspect already, and has not been right
/// there since. A loss elsewhere may then be a second faulty node.
bool has_standing_accusation(const std::map<core::NodeId, NodeRecord>& nodes,
                             const evidence::NodeEstimates& estimates, std::uint64_t family,
                             core::Time now) {
  return std::ranges::any_of(estimates.all(), [&](const auto& one) {
    const auto node = nodes.find(one.first);
    return node != nodes.end() && node->second.wrong_family == family &&
           one.second.wrong_score >= 2 * evidence::NodeEstimates::suspect_score &&
           !estimates.has_answered(one.first, now);
  });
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
  estimates_.withdraw_family(family);
  follow_estimates();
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
  } else if (is_reproduced(outcome)) {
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
    for (const core::NodeId node : check.nodes) count_check(node, check, now);
  }
  estimates_.forget_old(now);
  follow_estimates();
  forget_old_families();
  return facts;
}

/// Any node of several may be the cause, so one of them becomes a suspect only by its estimate.
void CheckHistory::note_loss(const DecidedCheck& check, std::span<const core::NodeId> losers,
                             Outcome outcome, core::Time now, std::vector<Fact>& facts) {
  FamilyRecord& family = families_[check.family];
  const bool is_spread = note_losers(family, losers, check.rules.adds_up_evidence());
  if (is_spread && !has_standing_accusation(nodes_, estimates_, check.family, now)) {
    note_variation(check.family);
    ++family.fruitless_run;
  }
  const bool is_estimated = outcome == Outcome::wrong && check.rules.adds_up_evidence();
  if (is_estimated) estimates_.add({check.id, check.family, {losers.begin(), losers.end()}, now});
  const core::NodeId winner =
      (losers.data() == check.nodes.data() ? check.first_replica : check.nodes).front();
  for (const core::NodeId id : losers) {
    const bool is_suspect = outcome == Outcome::wrong &&
                            (losers.size() == 1 || (is_estimated && estimates_.of(id).is_suspect));
    // Otherwise one varying script would raise the share of every node.
    if (!is_spread || is_suspect) nodes_[id].watched = confirmations_to_end_watch;
    if (!is_suspect) {
      facts.emplace_back(ScreeningRequested{id});
      continue;
    }
    NodeRecord& loser = nodes_[id];
    // Zero stands for several families, whose evidence is not withdrawn.
    loser.wrong_family = !loser.wrong_in || loser.wrong_family == check.family ? check.family : 0;
    if (!loser.wrong_in) loser.wrong_since = now;
    loser.wrong_in = check.id;
    facts.emplace_back(
        JobChecked{check.id, check.submitter, ProgramId{check.family}, id, winner, true});
  }
}

void CheckHistory::add_wrong_replica(evidence::WrongResult result) {
  FamilyRecord& family = families_[result.family];
  family.last_seen = result.time;
  if (note_losers(family, result.nodes, true)) return note_variation(result.family);
  estimates_.forget_old(result.time);
  estimates_.add(std::move(result));
  follow_estimates();
}

bool CheckHistory::set_finding(core::NodeId node, std::optional<evidence::RecordFinding> finding) {
  const auto standing_of = [&] {
    const auto found = estimates_.findings().find(node);
    return estimates_.of(node).is_suspect         ? evidence::Standing::suspect
           : found == estimates_.findings().end() ? evidence::Standing::normal
                                                  : found->second.standing;
  };
  const evidence::Standing before = standing_of();
  estimates_.set_finding(node, std::move(finding));
  follow_estimates();
  return standing_of() < before;
}

void CheckHistory::follow_estimates() {
  if (estimates_.all().empty() && !has_estimates_) return;
  has_estimates_ = !estimates_.all().empty();
  for (auto& [id, node] : nodes_) {
    if (std::exchange(node.is_estimated, false)) node.wrong_in.reset();
  }
  for (const auto& [id, estimate] : estimates_.all()) {
    if (!estimate.is_suspect || estimate.wrong_jobs.empty()) continue;
    NodeRecord& node = nodes_[id];
    node.is_estimated = true;
    node.wrong_in = estimate.wrong_jobs.back();
    node.wrong_since = estimate.wrong_since;
    if (node.watched == 0) node.watched = confirmations_to_end_watch;
  }
}

void CheckHistory::count_check(core::NodeId node, const DecidedCheck& check, core::Time now) {
  NodeRecord& record = nodes_[node];
  ++record.recent;
  if (check.ruling.outcome == Outcome::confirmed && record.watched > 0) {
    estimates_.note_right_result(node, check.family);
    // Other programs may not show the fault.
    if ((record.watched > 1 || estimates_.has_answered(node, now)) && --record.watched == 0) {
      record.wrong_in.reset();
      estimates_.acquit(node);
    }
  }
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

void CheckHistory::note_repair(core::NodeId node) {
  if (estimates_.of(node).wrong_jobs.empty()) return;
  for (auto& [key, family] : families_) {
    if (std::ranges::count(family.common_losers, node) != 0) family.last_loser.reset();
  }
}

void CheckHistory::pardon(core::NodeId node) {
  if (const auto found = nodes_.find(node); found != nodes_.end()) found->second.wrong_in.reset();
  note_repair(node);
  estimates_.acquit(node);
  estimates_.set_finding(node, std::nullopt);
  follow_estimates();
}

bool CheckHistory::is_watched(core::NodeId id) const {
  return node(id).watched > 0 || estimates_.all().contains(id);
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
  const std::uint64_t own =
      is_watched(id) ? share * watched_factor
                     : std::clamp(weighted, share / widest_node_factor, share * widest_node_factor);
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
  return by_family << 32U | (is_watched(id) ? 0 : record.recent + 1);
}

}  // namespace nexa::validator::checks
