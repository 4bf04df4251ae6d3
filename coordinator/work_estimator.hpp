#pragma once

#include <cstdint>
#include <vector>

#include "coordinator/work_model.hpp"
#include "core/containers/prefetch.hpp"
#include "core/storage/stored.hpp"

namespace nexa::coordinator {

/// A check has shown that an unchecked result would have been paid too much or too little.
struct PayCorrection {
  core::JobId job;
  core::NodeId node;
  core::Duration claimed{};
  core::Duration shown{};   ///< by the replica that checked it
  core::Duration amount{};  ///< core time to deduct from later results; negative: to add
};

/// Kept by owner, so that a new name for a node clears nothing.
struct PayAccount {
  core::Duration overpaid{};   ///< core time that is yet to be deducted; negative: to be added
  core::Duration unchecked{};  ///< core time that was paid without a check
  core::Duration deducted{};
  core::Duration added{};
  std::vector<PayCorrection> corrections;  ///< the latest that are not slight, oldest first
};

/// Estimates work without bias, however a node's speed varies, by chance or on purpose.
///
/// A result is checked with a known probability p, after it was returned. Its claim's error times
/// (1 - p) / p is then, on average, the error of the claims that were not checked (the
/// Horvitz-Thompson estimator). That amount is settled with the owner's later results. Measured
/// speeds only keep it small.
class WorkEstimator final : public WorkModel {
 public:
  void compare(std::uint64_t family, std::span<const Timing> replicas) override;
  /// At the node's median speed on jobs of this width. Several nodes have that of the slowest.
  [[nodiscard]] core::Duration claim_of(const Timing& replica) const override;
  [[nodiscard]] core::Duration bound_by(const Timing& replica) const override;
  /// The lowest claim of the steadiest nodes, within all bounds.
  [[nodiscard]] core::Duration agreed_work_of(std::span<const Timing> replicas) const override;
  /// At the node's mean speed on the results that were checked without its knowledge.
  [[nodiscard]] core::Duration unchecked_work_of(const Timing& replica) const override;
  core::Duration pay_unchecked(const Timing& replica) override;
  [[nodiscard]] bool is_unusual(std::uint64_t family, const Timing& replica) const override;
  /// On its narrowest jobs.
  [[nodiscard]] std::optional<std::int64_t> speed_ppm(core::NodeId node) const override;

  /// Whether a job needs a check, because none of its nodes has been seen to run so many cores at
  /// about its usual speed. They may have fewer than they declare. True only a few times per node,
  /// or for a few seconds of short jobs.
  bool requests_measurement(std::span<const Timing> replicas);
  /// Null if no result of the owner went unchecked.
  [[nodiscard]] const PayAccount* account_of(core::OwnerId owner) const;
  void prefetch(core::NodeId node, core::Prefetch what) const;

 private:
  template <class>
  friend struct core::Stored;

  struct Sample {
    core::OwnerId partner;
    std::uint32_t speed_ppm = 0;
    bool is_reference = false;
  };
  /// A node on jobs whose numbers of cores round up to the same power of two.
  struct Record {
    std::uint32_t width = 0;         ///< the exponent
    std::uint32_t median_speed = 0;  ///< zero: not measured
    std::uint32_t top_speed = 0;
    std::uint32_t spread_ppm = 0;  ///< the mean distance of its claims from those of steady nodes
    std::uint32_t evidence = 0;    ///< the weight of the comparisons behind that
    std::uint32_t checks_requested = 0;
    core::Duration time_requested{};  ///< that the replicas of those checks took
    // Fading, weighted sums over the results that were drawn for a check.
    core::Duration shown{};
    core::Duration elapsed{};
    std::vector<Sample> samples{};  ///< the latest comparisons
  };
  /// An owner's nodes on their results before they were measured.
  struct Newcomers {
    core::NodeId first;
    bool are_several = false;
    // Fading sums of work, as measured partners have shown it and at the declared speeds.
    core::Duration shown{};
    core::Duration declared{};
  };
  /// What another replica of the job says about its work.
  struct Witness {
    const Timing* replica = nullptr;
    core::Duration work{};
    std::int64_t weight = 0;
  };

  [[nodiscard]] const Record* find(const Timing& replica) const;
  Record& record_of(const Timing& replica);
  [[nodiscard]] std::int64_t unmeasured_speed(const Timing& replica) const;
  [[nodiscard]] std::int64_t weight_of(const Timing& replica) const;
  [[nodiscard]] Witness witness_for(const Timing& own, std::span<const Timing> replicas) const;
  void note_drawn(const Timing& own, const Witness& witness);
  void correct(const OwnerCores& share, const Timing& own, core::Duration claim,
               const Witness& witness);
  void note_newcomer(const Timing& own, const Witness& witness);
  void note_spread(const Timing& own, const Witness& witness);
  void note_speed(const Timing& own, const Witness& witness);

  std::vector<std::vector<Record>> nodes_;  ///< by ID, then by rising width
  std::map<core::OwnerId, PayAccount> accounts_;
  std::map<core::OwnerId, Newcomers> newcomers_;
  WorkOfFamilies families_;
  // Fading sums over the witnesses of drawn results.
  std::int64_t witness_weights_ = 0;
  std::int64_t witnesses_ = 0;
};

}  // namespace nexa::coordinator
