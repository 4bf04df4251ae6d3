#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "core/time.hpp"
#include "daemon/backend/executors.hpp"
#include "daemon/backend/slurm_gateway.hpp"

namespace nexa::daemon {

class EventSink;

/// What Slurm should add to the priority of a replica's job.
struct SiteFactor {
  core::ReplicaAttempt key;
  std::uint32_t value = 0;
  friend bool operator==(const SiteFactor&, const SiteFactor&) = default;
};

/// An order of waiting jobs, and how much priority it is worth.
struct WeighedOrder {
  std::uint32_t weight = 0;
  std::vector<double> ranks;  ///< one for each job: the smallest is first
};

/// What to change so that Slurm starts waiting jobs in about these orders. Of each order's weight
/// the first job gets all and the last nothing; jobs of one rank get the same. There are few steps
/// between the two, so that few jobs change while the queue moves on. At most a hundred are named,
/// those that are furthest from their places.
std::vector<SiteFactor> site_factor_changes(std::span<const SlurmJob> waiting,
                                            std::span<const WeighedOrder> orders);

/// Tells Slurm now and then which of the waiting replicas should start first, by what the
/// cluster's file gives a weight (`formats::SlurmPriority`).
class SlurmOrder {
 public:
  /// Both must outlive this.
  SlurmOrder(const EventSink& events, SlurmGateway& gateway) : events_(events), gateway_(gateway) {}

  /// `jobs` is what Slurm said last.
  void advance(core::Time now, const std::map<core::ReplicaAttempt, SlurmJob>& jobs);
  [[nodiscard]] std::optional<core::Time> next_event() const;

 private:
  const EventSink& events_;
  SlurmGateway& gateway_;
  core::Time told_at_{};
};

}  // namespace nexa::daemon
