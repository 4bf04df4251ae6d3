#pragma once

#include <optional>
#include <vector>

#include "coordinator/replica_use.hpp"
#include "core/containers/packed_table.hpp"

namespace nexa::coordinator {

/// What a job's replicas are paid for.
enum class PayBasis : std::uint8_t {
  released,  ///< time, as under the rule sets before `lottery`: at the tier's rate, and no quality
  time,
  work,            ///< by `WorkMeter`
  estimated_work,  ///< by `WorkEstimator`
};

/// A replica that was started.
struct PaidCopy {
  core::ReplicaId replica;
  core::NodeId node;
  bool trusted = false;
  bool after_verdict = false;
  bool booked = false;  ///< its outcome was reported, or its arbitration paid
  validator::ReplicaState state = validator::ReplicaState::assigned;
  std::optional<ReplicaUse> use;  ///< once it has ended
  bool was_alone = false;         ///< no other replica had started when it ended
  bool was_unusual = false;       ///< its claim caused a check
  std::uint32_t quality = 0;      ///< of its node at the start, in basis points
  std::uint32_t valid_in_a_row = 0;
  std::optional<core::Duration> work{};  ///< that it is paid for, in place of its time
  /// Valid, with a result far from the accepted one. Its time says nothing about the work.
  bool is_apart = false;
  [[nodiscard]] bool is_paid_by_job() const { return !trusted && !after_verdict; }
};

/// What the `Paymaster` keeps of a job.
struct PaidJob {
  std::vector<PaidCopy> copies;
  std::optional<JobDecision> decision;
  core::ReplicaId canonical;
  PayBasis basis = PayBasis::released;
  std::uint32_t unverified = 0;             ///< see `ledger::CreditRules`
  std::uint64_t family = 0;                 ///< a hash of submitter and program
  std::optional<core::Duration> most_work;  ///< by the replicas of the verdict

  [[nodiscard]] bool is_for_work() const { return basis >= PayBasis::work; }
};

}  // namespace nexa::coordinator

extern template struct nexa::core::RecordCodec<nexa::coordinator::PaidJob>;
