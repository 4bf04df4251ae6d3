#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace nexa::validator {

/// How nodes are chosen, blamed and paid. A released rule set never changes: event logs that were
/// recorded under it must replay.
enum class RuleSet : std::uint8_t {
  strikes,      ///< release 0.1.0: every lost vote is a strike, every crash counts against the node
  attribution,  ///< a node is penalized only on evidence that no single submitter controls
  lottery,      ///< likewise; also nodes are drawn by lottery, and paid for work instead of time
  measured,     ///< likewise; also tiers and matching follow what nodes were measured to do
};

inline constexpr std::array<std::string_view, 4> rule_set_names{"strikes", "attribution", "lottery",
                                                                "measured"};
inline constexpr RuleSet default_rule_set = RuleSet::measured;

constexpr std::string_view name_of(RuleSet rules) {
  return rule_set_names[static_cast<std::size_t>(rules)];
}

/// What a rule set does. Code asks for a feature, and only this class compares rule sets.
class RuleFeatures {
 public:
  constexpr explicit RuleFeatures(RuleSet set) : set_(set) {}

  /// A lost vote makes a node a suspect, which control jobs clear or convict.
  [[nodiscard]] constexpr bool attributes_faults() const { return set_ >= RuleSet::attribution; }
  /// Price policies get the work that a replica has done, and not its limit.
  [[nodiscard]] constexpr bool reports_work() const { return set_ >= RuleSet::attribution; }
  /// A node that has its stake back gets work in the same step.
  [[nodiscard]] constexpr bool reuses_stake_at_once() const { return set_ >= RuleSet::attribution; }
  /// Nodes are drawn by lottery, and newcomers get the same work as others.
  [[nodiscard]] constexpr bool draws_nodes() const { return set_ >= RuleSet::lottery; }
  /// Nodes are paid for work, at prices of their own.
  [[nodiscard]] constexpr bool nodes_set_prices() const { return set_ >= RuleSet::lottery; }
  /// A replica on several nodes pays each of their owners.
  [[nodiscard]] constexpr bool pays_all_owners() const { return set_ >= RuleSet::lottery; }
  /// Nodes report their host class, and rounding between classes blames nobody.
  [[nodiscard]] constexpr bool knows_host_classes() const { return set_ >= RuleSet::lottery; }
  /// A new node inherits the strikes and suspicions of its owner's other nodes.
  [[nodiscard]] constexpr bool inherits_records() const { return set_ >= RuleSet::lottery; }
  /// A node that was only out of reach may get the same job again.
  [[nodiscard]] constexpr bool repeats_lost_replicas() const { return set_ >= RuleSet::lottery; }
  /// The trusted tier tries a job before the job is blamed.
  [[nodiscard]] constexpr bool arbitrates_failures() const { return set_ >= RuleSet::lottery; }
  /// Liars cannot get a job family labelled as irreproducible.
  [[nodiscard]] constexpr bool guards_labels() const { return set_ >= RuleSet::lottery; }
  /// A liar cannot use up a submitter's budget for checks.
  [[nodiscard]] constexpr bool guards_check_budget() const { return set_ >= RuleSet::lottery; }
  /// A node's whole record counts, and a fault reopens more of its results.
  [[nodiscard]] constexpr bool pursues_rare_faults() const { return set_ >= RuleSet::lottery; }
  /// Only `fixed` and `boinc_adaptive` start `target_nresults` replicas.
  [[nodiscard]] constexpr bool adapts_first_replicas() const { return set_ >= RuleSet::lottery; }
  /// A node that is slow or has lost hardware gets a lower effective tier.
  [[nodiscard]] constexpr bool measures_tiers() const { return set_ >= RuleSet::measured; }
  /// Matching uses measured speeds, and a timeout counts as slowness and not as a fault.
  [[nodiscard]] constexpr bool measures_speeds() const { return set_ >= RuleSet::measured; }
  /// A replica that has ended while nexad was down costs only the time that it ran.
  [[nodiscard]] constexpr bool discounts_outages() const { return set_ >= RuleSet::measured; }
  /// A job can be purged before the replicas that its verdict has stopped have ended.
  [[nodiscard]] constexpr bool purges_at_verdict() const { return set_ >= RuleSet::measured; }
  /// A change of rates does not scale what open jobs pay a node with a price of its own.
  [[nodiscard]] constexpr bool keeps_own_prices() const { return set_ >= RuleSet::measured; }
  /// Wrong results of several nodes, crashes and slowness add up to one estimate per node.
  [[nodiscard]] constexpr bool adds_up_evidence() const { return set_ >= RuleSet::measured; }
  /// Agreeing replicas are paid the same, also if their agents have proven unequal shares of time.
  [[nodiscard]] constexpr bool shares_proven_time() const { return set_ >= RuleSet::measured; }
  /// A spot check that finds no trusted node in time goes to another node.
  [[nodiscard]] constexpr bool bounds_spot_check_waits() const { return set_ >= RuleSet::measured; }
  /// Work is estimated without bias, per node and job width.
  [[nodiscard]] constexpr bool pays_unbiased_work() const { return set_ >= RuleSet::measured; }
  /// The nodes with the fewest busy cores are drawn first, and not only idle ones.
  [[nodiscard]] constexpr bool draws_least_busy() const { return set_ >= RuleSet::measured; }
  /// The trusted tier gets a job whose failed replicas have used up all other nodes.
  [[nodiscard]] constexpr bool arbitrates_without_nodes() const {
    return set_ >= RuleSet::measured;
  }
  /// A difference of any size between two host classes blames nobody, if each class repeats it.
  [[nodiscard]] constexpr bool repeats_class_differences() const {
    return set_ >= RuleSet::measured;
  }
  /// A result becomes final after some time, even if its node returns no further ones.
  [[nodiscard]] constexpr bool finalizes_by_time() const { return set_ >= RuleSet::measured; }
  /// The user of a sampled job that `differs` is told if nexad has drained the job's node.
  [[nodiscard]] constexpr bool reports_outvoted_on_drained_nodes() const {
    return set_ >= RuleSet::measured;
  }

 private:
  RuleSet set_;
};

}  // namespace nexa::validator
