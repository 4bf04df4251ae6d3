#pragma once

#include <cstddef>
#include <optional>

#include "validator/job_book.hpp"

namespace nexa::validator {

struct Case;
struct Finding;
struct ValidatorState;

/// Results that differ only by rounding. Between host classes that is evidence about the classes.
/// Within one it counts against a node only if the node cannot repeat its own result. Replicas are
/// named by their index in the job.
class RoundingRules {
 public:
  explicit RoundingRules(ValidatorState& state) : state_(state) {}

  /// Equal, or different only by rounding.
  [[nodiscard]] bool close(const JobRecord& job, std::size_t a, std::size_t b) const;
  /// Different only by rounding, and of different classes.
  [[nodiscard]] bool rounds_apart(const JobRecord& job, std::size_t a, std::size_t b) const;
  [[nodiscard]] bool has_support_within_rounding(const JobRecord& job, std::size_t index) const;
  /// Whether a result from outside of the class that the job is paired in is close to this one.
  [[nodiscard]] bool is_confirmed_by_unlike(const JobRecord& job, std::size_t index) const;

  /// Leaves to the vote only results that can be compared bit by bit.
  void set_aside_unlike_results(JobRecord& job);
  /// Settles a reopened job whose result another class has confirmed. True if it did.
  bool upholds_within_rounding(JobSlot slot, const Case& results);
  /// The finding for a result that differs from the canonical one through no fault of its node.
  [[nodiscard]] std::optional<Finding> excuse_by_class(const JobRecord& job, std::size_t index,
                                                       std::size_t canonical) const;

  // For a job that has just been accepted.
  void learn_from_classes(JobRecord& job);
  void ask_to_repeat(JobSlot slot);
  void blame_unrepeated(JobSlot slot, std::size_t rerun);
  [[nodiscard]] ClassNote class_note(const JobRecord& job) const;

 private:
  /// Far apart, as the classes of a chaotic model are. Its user asks for a host class rule.
  [[nodiscard]] bool may_be_chaos(const JobRecord& job, std::size_t a, std::size_t b) const;
  void set_aside_judges(JobRecord& job) const;
  void set_aside_one_of(JobRecord& job, std::size_t a, std::size_t b) const;

  ValidatorState& state_;
};

}  // namespace nexa::validator
