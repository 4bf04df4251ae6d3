#include "validator/checks/check_verdict.hpp"

#include <algorithm>
#include <vector>

namespace nexa::validator::checks {
namespace {

/// A family that has varied may agree by chance, and one that shares files may race.
constexpr std::uint32_t confirmations_after_variation = 10;
constexpr std::uint32_t confirmations_with_shared_files = 5;

bool is_steady(const FamilyRecord& family) {
  return !family.has_varied || family.confirmed_run >= confirmations_after_variation;
}

/// Whether earlier checks show that the view does not change this family's results.
bool trusts_view(const FamilyRecord& family, const Finding& finding) {
  const std::uint32_t needed = finding.shares_files ? confirmations_with_shared_files : 1;
  return !finding.has_unknown_order && !finding.may_be_chance && is_steady(family) &&
         family.confirmed_run >= needed;
}

Ruling unchecked(Obstacle obstacle) {
  return {.outcome = Outcome::unchecked, .obstacle = obstacle};
}

Ruling reproduced_by(const Finding& finding) {
  return {.outcome = finding.is_partial ? Outcome::partly : Outcome::confirmed};
}

Ruling wrong_if(bool is_wrong) {
  return {.outcome = is_wrong ? Outcome::wrong : Outcome::differs};
}

/// The first two replicas agree against the job.
Ruling rule_against_job(std::span<const Finding> findings, const FamilyRecord& family) {
  const Finding& first = findings[0];
  const bool may_be_harmless =
      first.may_be_harmless || !(first.is_on_like_node || findings[1].is_on_like_node);
  if (!may_be_harmless && trusts_view(family, first)) return {.outcome = Outcome::wrong};
  if (findings.size() == 2) return {.next = Placement::own_nodes};
  const Finding& own = findings[2];
  // A harmless difference is a property of the node. One that the node cannot repeat is not.
  if (own.matches_job) return wrong_if(!may_be_harmless && is_steady(family));
  return wrong_if(own.obstacle == Obstacle::none && own.matches_first &&
                  trusts_view(family, first));
}

/// No second replica could run on other nodes, so the job's own stand in.
Ruling rule_without_third_node(std::span<const Finding> findings, const FamilyRecord& family) {
  if (findings.size() == 2) return {.next = Placement::own_nodes};
  const Finding& own = findings[2];
  if (own.obstacle != Obstacle::none || own.matches_job) return unchecked(findings[1].obstacle);
  if (!own.matches_first) return {.outcome = Outcome::varies};
  return wrong_if(trusts_view(family, findings[0]));
}

Ruling rule_on_votes(std::span<const Finding> findings, const FamilyRecord& family) {
  if (findings.empty()) return {};
  const Finding& first = findings[0];
  if (first.matches_job) return reproduced_by(first);
  if (first.obstacle != Obstacle::none) return unchecked(first.obstacle);
  if (findings.size() == 1) return {};
  const Finding& second = findings[1];
  if (!second.has_run) return rule_without_third_node(findings, family);
  if (second.matches_job) {
    Ruling ruling = reproduced_by(second);
    const bool is_wrong =
        !first.may_be_harmless && first.is_on_like_node && trusts_view(family, first);
    if (!second.matches_first) ruling.first_replica = wrong_if(is_wrong).outcome;
    return ruling;
  }
  if (second.obstacle != Obstacle::none) return unchecked(second.obstacle);
  if (!second.matches_first) return {.outcome = Outcome::varies};
  return rule_against_job(findings, family);
}

}  // namespace

Ruling rule_on(std::span<const Finding> findings, const FamilyRecord& family) {
  if (findings.size() < 2 || findings[1].experiment == Experiment::none)
    return rule_on_votes(findings, family);
  const auto last = std::find_if(findings.begin() + 1, findings.end(), [](const Finding& one) {
    return one.experiment != Experiment::undecided;
  });
  if (last == findings.end())
    return findings.size() > most_experiments ? unchecked(Obstacle::replica_failed) : Ruling();
  if (!last->has_run) return unchecked(last->obstacle);
  // A node of release 0.3 knows nothing of the experiments before it.
  if (last->experiment == Experiment::none) return unchecked(Obstacle::unsupported);
  std::vector<Finding> votes{findings[0]};
  votes.insert(votes.end(), last, findings.end());
  // Only the experiments know which differences are left.
  votes[0].may_be_harmless = last->may_be_harmless;
  votes[0].may_be_chance = last->may_be_chance;
  votes[1].is_on_like_node = findings[1].is_on_like_node;
  if (findings[1].is_on_first_nodes && last->matches_first && !last->matches_job &&
      last->obstacle == Obstacle::none)
    votes[1] = {.obstacle = Obstacle::no_node};
  return rule_on_votes(votes, family);
}

}  // namespace nexa::validator::checks
