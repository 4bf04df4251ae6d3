#pragma once

#include <cstddef>
#include <optional>

#include "validator/job_book.hpp"

namespace nexa::validator {

struct ValidatorState;

/// Where the replicas of a job run if its results follow the host class. Votes come from one class
/// that can supply a quorum. Checks come from any class, so that a claimed class does not decide
/// who checks a node.
class ClassPairing {
 public:
  explicit ClassPairing(ValidatorState& state) : state_(state) {}

  /// Adopts what the job's rules and its family call for.
  void take_pairing(JobRecord& job) const;
  [[nodiscard]] bool is_paired(const JobRecord& job) const;
  /// Whether unlike classes cannot check each other's results for this job.
  [[nodiscard]] bool diverges(const JobRecord& job) const;
  /// The replica whose class further votes must share; null if any will do.
  [[nodiscard]] const ReplicaRecord* anchor_of(const JobRecord& job) const;
  /// Whether the job's votes and the nodes that take work now make a quorum in this class.
  [[nodiscard]] bool can_supply(const JobRecord& job, core::HostClassId host_class,
                                bool trusted) const;
  /// Whether an untrusted node is outside of `JobRecord::host_class`.
  [[nodiscard]] bool has_unlike_node(const JobRecord& job, bool must_take_work) const;
  /// Whether a node of about this class takes work, and is independent of the job's others.
  [[nodiscard]] bool has_node_like(const JobRecord& job, core::HostClassId host_class,
                                   HostClassRule level, bool trusted) const;

  /// Restricts a new replica to about the class of `model`, and returns that class.
  core::HostClassId confine_like(const ReplicaRecord& model, HostClassRule level,
                                 SendReplica& wish);
  /// Restricts a new replica by class. Returns its `ReplicaRecord::confined_to`.
  std::optional<core::HostClassId> confine(JobRecord& job, SendReplica& wish, bool is_vote);
  /// Moves the job to another class if its own cannot complete the quorum. True if it did.
  bool leaves_small_class(JobRecord& job);
  /// A confined replica has found no node. False if the job's rules allow no other class.
  bool relax_class(JobRecord& job);
  /// The nodes that a confined replica waits for may go away, so it is reviewed periodically.
  void watch_confined(JobRecord& job, std::size_t index);
  void review_confined(JobSlot slot, std::size_t index);

 private:
  template <class Predicate>
  bool avoid_classes(SendReplica& wish, Predicate is_avoided);
  std::optional<core::HostClassId> confine_to_quorums(const JobRecord& job, SendReplica& wish);
  bool move_to_other_class(JobRecord& job, const ReplicaRecord& anchor);

  [[nodiscard]] bool is_outsider(const JobRecord& job, NodeSlot slot) const;
  [[nodiscard]] bool has_absent_node(core::HostClassId host_class) const;

  ValidatorState& state_;
};

}  // namespace nexa::validator
