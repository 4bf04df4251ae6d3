#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "core/storage/stored.hpp"
#include "validator/checks/check_verdict.hpp"
#include "validator/checks/sampling.hpp"
#include "validator/evidence/node_estimates.hpp"
#include "validator/fact.hpp"
#include "validator/rule_set.hpp"

namespace nexa::validator::checks {

/// A check that has its outcome.
struct DecidedCheck {
  core::JobId id;
  std::uint32_t user = 0;  ///< as in `OrdinaryJob`
  core::UserId submitter;  ///< the same user, as the validator knows them
  std::uint64_t family = 0;
  std::span<const core::NodeId> nodes;
  std::span<const core::NodeId> first_replica;  ///< its nodes; empty if none has run
  Ruling ruling;
  RuleFeatures rules{default_rule_set};
};

struct NodeRecord {
  std::uint32_t recent = 0;   ///< checks of its jobs; halved now and then
  std::uint32_t watched = 0;  ///< confirmations that it needs until it is sampled as others are
  /// The last check that found it wrong, while it is watched.
  std::optional<core::JobId> wrong_in;
  std::uint64_t wrong_family = 0;  ///< of that check, if no other family has found it wrong
  core::Time wrong_since{};        ///< when `wrong_in` was first set
  bool is_estimated = false;       ///< `wrong_in` follows from `CheckHistory::estimates`
};

/// What checks have shown about nodes and families, and the lottery that follows from it.
class CheckHistory {
 public:
  /// As `rule_on`, but a family that has just lost on another node may be random: then no run is
  /// `wrong`.
  [[nodiscard]] Ruling rule(std::span<const Finding> findings, std::uint64_t family,
                            std::span<const core::NodeId> nodes,
                            std::span<const core::NodeId> first_replica) const;
  /// Returns the events for the validator.
  std::vector<Fact> add(const DecidedCheck& check, core::Time now);
  /// For a replica on several nodes that has lost the vote of a verified job.
  void add_wrong_replica(evidence::WrongResult result);
  /// A job of the family was repeated on the node, and was right.
  void note_right_result(core::NodeId node, std::uint64_t family) {
    estimates_.note_right_result(node, family);
  }
  /// Returns whether the node should be screened for it.
  bool set_finding(core::NodeId node, std::optional<evidence::RecordFinding> finding);
  /// The node's losses are explained, so they do not make a later one elsewhere look like chance.
  void note_repair(core::NodeId node);
  void pardon(core::NodeId node);

  [[nodiscard]] const evidence::NodeEstimates& estimates() const { return estimates_; }
  /// For a wrong job, or by its estimate.
  [[nodiscard]] bool is_suspect(core::NodeId id) const {
    return node(id).wrong_in || estimates_.of(id).is_suspect;
  }
  [[nodiscard]] FamilyRecord family(std::uint64_t family) const;
  [[nodiscard]] NodeRecord node(core::NodeId node) const;
  /// The lottery prefers the nodes that were checked least, of `nodes` in all.
  [[nodiscard]] std::uint32_t share_ppm(const SamplingPolicy& policy, core::NodeId node,
                                        std::size_t nodes) const;
  /// The terms of all nodes but for `share_ppm`. Costs a pass over the families.
  [[nodiscard]] SamplingTerms terms(const SamplingPolicy& policy) const;
  /// Among drawn jobs that wait for idle nodes, the lowest goes first.
  [[nodiscard]] std::uint64_t rank(std::uint64_t family, core::NodeId node) const;

 private:
  template <class>
  friend struct core::Stored;

  void note_loss(const DecidedCheck& check, std::span<const core::NodeId> losers, Outcome outcome,
                 core::Time now, std::vector<Fact>& facts);
  void note_variation(std::uint64_t family);
  void count_check(core::NodeId node, const DecidedCheck& check, core::Time now);
  void follow_estimates();
  [[nodiscard]] bool is_watched(core::NodeId id) const;
  void forget_old_families();

  std::map<core::NodeId, NodeRecord> nodes_;
  std::map<std::uint64_t, FamilyRecord> families_;
  std::map<std::uint32_t, std::uint32_t> fruitless_runs_;  ///< by user
  std::uint64_t recent_ = 0;                               ///< the sum over all nodes
  evidence::NodeEstimates estimates_;
  bool has_estimates_ = false;  ///< when `nodes_` last followed them
};

}  // namespace nexa::validator::checks
