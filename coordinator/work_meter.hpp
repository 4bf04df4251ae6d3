#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/ids.hpp"
#include "core/storage/stored.hpp"
#include "core/time.hpp"

namespace nexa::coordinator {

/// Shorter replicas measure transfers and polling rather than speed.
inline constexpr core::Duration least_measured_time = core::seconds(5);

/// How long a replica held its node, on the coordinator's clock.
struct Timing {
  core::NodeId node;
  core::OwnerId owner;
  core::Duration elapsed{};
  std::uint32_t speed_permille = 1000;  ///< as configured or declared
  bool is_reference = false;            ///< the operator's own node, whose speed is believed
  bool was_alone = false;               ///< its node could not know that it would be checked
  bool was_unusual = false;  ///< it was checked for its claim, and so is no random sample
};

/// Turns run times into *work*: the time that a replica would take at the reference speed. It
/// measures the speed of each node by comparing its run times with those of the replicas that check
/// it, so a node that holds a result back only lowers its own speed.
class WorkMeter {
 public:
  /// Learns from at least two agreeing replicas of a job of this family.
  void compare(std::uint64_t family, std::span<const Timing> replicas);

  /// Run time multiplied by the node's measured speed.
  [[nodiscard]] core::Duration claim_of(const Timing& replica) const;
  /// The most work that the job can have been. Unlike the claim, a node cannot lower this by being
  /// slow on other jobs, which would cut its partners' pay.
  [[nodiscard]] core::Duration bound_by(const Timing& replica) const;
  /// What each of several agreeing replicas is paid for: the highest claim within all bounds.
  [[nodiscard]] core::Duration agreed_work_of(std::span<const Timing> replicas) const;
  /// The claim, less twice the share by which the node's checked claims were too high.
  [[nodiscard]] core::Duration unchecked_work_of(const Timing& replica) const;
  /// The work that an unchecked result is paid for. Up to half of it repays what its owner was
  /// overpaid while a node's measured speed was too high. An underpayment adds up to a quarter.
  core::Duration pay_unchecked(const Timing& replica);
  /// Whether the claim is far above what the family's jobs take, if they take about equally long.
  [[nodiscard]] bool is_unusual(std::uint64_t family, const Timing& replica) const;
  /// In millionths of the reference speed; nothing until it has been measured.
  [[nodiscard]] std::optional<std::int64_t> speed_ppm(core::NodeId node) const;
  void prefetch(core::NodeId node, core::Prefetch what) const;

 private:
  template <class>
  friend struct core::Stored;

  struct Sample {
    core::OwnerId partner;
    std::int64_t speed_ppm = 0;
  };
  struct Node {
    std::int64_t speed_ppm = 0;  ///< zero: not measured
    // Fading sums over comparisons with reference nodes, which replace all others.
    core::Duration reference_work{};
    core::Duration own_time{};
    bool was_alone = false;       ///< in these comparisons
    std::vector<Sample> samples;  ///< the latest comparisons, at most three with one partner
    // Fading sums over the results that were checked without its knowledge.
    core::Duration paid{};
    core::Duration excess{};
    core::Duration unchecked{};  ///< fading sum of the work that it was paid for without a check
  };
  struct Family {
    std::uint32_t jobs = 0;
    core::Duration mean{};
    core::Duration longest{};
  };

  Node& node_of(core::NodeId id);
  void measure(const Timing& own, std::span<const Timing> replicas);
  void compare_with_peer(const Timing& own, const Timing& peer);
  void note_excess(const Timing& own, std::span<const Timing> replicas);
  void note_overpayment(const Timing& own, const Timing& reference);
  void note_family(std::uint64_t family, core::Duration work);

  std::vector<Node> nodes_;  ///< by ID
  std::map<std::uint64_t, Family> families_;
  /// By owner, so that a new name clears nothing. Negative if the owner was underpaid.
  std::map<core::OwnerId, core::Duration> overpaid_;
  // Fading counts over all nodes: their ratio is how many unchecked results a spot check stands
  // for.
  std::int64_t unchecked_results_ = 0;
  std::int64_t spot_checks_ = 0;
};

/// value × numerator / denominator, rounded down, at most the largest value.
std::int64_t scaled(std::int64_t value, std::int64_t numerator, std::int64_t denominator);

}  // namespace nexa::coordinator
