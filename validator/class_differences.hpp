#pragma once

#include <cstddef>
#include <vector>

#include "validator/job_book.hpp"

namespace nexa::validator {

struct ClassEvidence;
struct ValidatorState;

/// Results that differ beyond rounding, between two host classes. Before such a result is called
/// wrong, another node of its class repeats the job, without a vote. If it gets the same, the
/// difference is evidence about the classes: both sides are paid, and the family is paired.
///
/// A class is only a claim, and may consist of accomplices. So the outvoted class is left out of
/// that family unless it does most of all work, its earlier results there are computed again, and
/// each node can bring this about only once a day. Replicas are named by their index in the job.
class ClassDifferences {
 public:
  explicit ClassDifferences(ValidatorState& state) : state_(state) {}

  /// For a job whose vote has chosen `canonical`. True if the verdict must wait for a repeat.
  bool awaits_repeats(JobSlot slot, std::size_t canonical);
  /// Whether the job's family is known to differ beyond rounding.
  [[nodiscard]] bool is_far(const JobRecord& job) const { return evidence_on(job) != nullptr; }
  /// Whether that holds, and this class does most of all work.
  [[nodiscard]] bool checks_itself(const JobRecord& job, core::HostClassId host_class) const;
  [[nodiscard]] bool is_left_out(const JobRecord& job, core::HostClassId host_class) const;
  /// For each family that leaves the class out, the job that showed the difference.
  [[nodiscard]] std::vector<core::JobId> families_closed_to(core::HostClassId host_class) const;

 private:
  enum class Repeat : std::uint8_t { confirms, awaited, impossible };

  /// Null unless the family differs beyond rounding.
  [[nodiscard]] const ClassEvidence* evidence_on(const JobRecord& job) const;
  [[nodiscard]] bool leaves_out(const ClassEvidence& known, core::HostClassId host_class) const;
  [[nodiscard]] bool is_majority(core::HostClassId host_class, HostClassRule level) const;
  /// Whether the results divide exactly by class, at the level at which these two differ.
  [[nodiscard]] bool follows_classes(const JobRecord& job, std::size_t loser, std::size_t canonical,
                                     HostClassRule level) const;
  Repeat get_repeat(JobSlot slot, std::size_t loser, HostClassRule level);
  void excuse(JobRecord& job, std::size_t loser, std::size_t canonical, HostClassRule level);
  void learn(const JobRecord& job, std::size_t loser, HostClassRule level);
  void recompute_results_of(const JobRecord& job, core::HostClassId host_class);

  ValidatorState& state_;
};

}  // namespace nexa::validator
