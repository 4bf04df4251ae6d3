#pragma once

#include <optional>
#include <vector>

#include "coordinator/replica_use.hpp"
#include "core/packed_table.hpp"

namespace nexa::coordinator {

/// A replica that was started.
struct PaidCopy {
  core::ReplicaId replica;
  core::NodeId node;
  bool trusted = false;
  bool after_verdict = false;
  bool booked = false;  ///< its outcome was reported, or its arbitration paid
  validator::ReplicaState state = validator::ReplicaState::assigned;
  std::optional<ReplicaUse> use;  ///< once it has ended
  [[nodiscard]] bool is_paid_by_job() const { return !trusted && !after_verdict; }
};

/// What the `Paymaster` keeps of a job.
struct PaidJob {
  std::vector<PaidCopy> copies;
  std::optional<JobDecision> decision;
  core::ReplicaId canonical;
};

}  // namespace nexa::coordinator

extern template struct nexa::core::RecordCodec<nexa::coordinator::PaidJob>;
