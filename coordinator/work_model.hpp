#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>

#include "coordinator/replica_use.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"

namespace nexa::coordinator {

/// Shorter replicas measure transfers and polling rather than speed.
inline constexpr core::Duration least_measured_time = core::seconds(5);
inline constexpr core::Duration timing_noise = core::seconds(2);
inline constexpr std::int64_t unit_speed = 1'000'000;

/// How long a replica held its node, on the coordinator's clock.
struct Timing {
  core::NodeId node;
  core::OwnerId owner;
  core::Duration elapsed{};
  std::uint32_t speed_permille = 1000;  ///< as configured or declared
  bool is_reference = false;            ///< the operator's own node, whose speed is believed
  bool was_alone = false;               ///< its node could not know that it would be checked
  bool was_unusual = false;  ///< it was checked for its claim, and so is no random sample
  std::uint32_t cores = 1;
  std::uint32_t check_ppm = 1'000'000;  ///< the probability with which its result was compared
  core::JobId job{};
  std::int64_t slowest_speed_ppm = 0;    ///< see `ReplicaUse`
  std::span<const OwnerCores> owners{};  ///< likewise

  [[nodiscard]] bool is_on_several_nodes() const { return slowest_speed_ppm != 0; }
  [[nodiscard]] std::int64_t declared_speed() const { return std::int64_t{speed_permille} * 1000; }
};

/// Turns run times into *work*: the time that a replica would take at the reference speed.
class WorkModel {
 public:
  virtual ~WorkModel() = default;

  /// Learns from at least two agreeing replicas of a job of this family.
  virtual void compare(std::uint64_t family, std::span<const Timing> replicas) = 0;
  /// Run time multiplied by the node's measured speed.
  [[nodiscard]] virtual core::Duration claim_of(const Timing& replica) const = 0;
  /// The most work that the job can have been. Unlike the claim, a node cannot lower this by being
  /// slow on other jobs, which would cut its partners' pay.
  [[nodiscard]] virtual core::Duration bound_by(const Timing& replica) const = 0;
  /// What each of several agreeing replicas is paid for.
  [[nodiscard]] virtual core::Duration agreed_work_of(std::span<const Timing> replicas) const = 0;
  [[nodiscard]] virtual core::Duration unchecked_work_of(const Timing& replica) const = 0;
  /// The same, after settling a part of what its owner was overpaid or underpaid.
  virtual core::Duration pay_unchecked(const Timing& replica) = 0;
  /// Whether the result should be checked for its claim.
  [[nodiscard]] virtual bool is_unusual(std::uint64_t family, const Timing& replica) const = 0;
  /// In millionths of the reference speed; nothing until it has been measured.
  [[nodiscard]] virtual std::optional<std::int64_t> speed_ppm(core::NodeId node) const = 0;
};

/// The work of a family's recent compared jobs.
struct FamilyWork {
  std::uint32_t jobs = 0;
  core::Duration mean{};
  core::Duration longest{};
};
using WorkOfFamilies = std::map<std::uint64_t, FamilyWork>;

void note_family(WorkOfFamilies& families, std::uint64_t key, core::Duration work);
/// Whether a claim is far above what the family's jobs take, if they take about equally long.
bool exceeds_family(const WorkOfFamilies& families, std::uint64_t key, core::Duration claim);

/// value × numerator / denominator, rounded down, at most the largest value.
std::int64_t scaled(std::int64_t value, std::int64_t numerator, std::int64_t denominator);
core::Duration at_speed(core::Duration time, std::int64_t speed_ppm);
std::int64_t speed_of(core::Duration work, core::Duration time);

}  // namespace nexa::coordinator
