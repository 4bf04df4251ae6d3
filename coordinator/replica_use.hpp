#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/ids.hpp"
#include "core/request.hpp"
#include "core/time.hpp"
#include "ledger/containers/boxed.hpp"
#include "ledger/contracts/job_terms.hpp"
#include "validator/decision.hpp"

namespace nexa::coordinator {

/// How a replica left its nodes, as its host saw it.
enum class ReplicaEnding : std::uint8_t {
  result,     ///< and handed one in
  error,      ///< crashed, or left no result that can be read
  no_reply,   ///< past its deadline
  aborted,    ///< stopped after a CancelReplica
  node_lost,  ///< with its node
};

/// What one core of the reference speed does in a second, for policies that count operations.
inline constexpr std::uint64_t reference_flops = 1'000'000'000;

/// The time of so many cores together, at most the longest there is.
core::Duration time_of_cores(core::Duration elapsed, std::uint64_t cores);

/// What a replica of the request uses in that time on so many cores.
ledger::Usage usage_of(const core::Request& request, std::uint64_t cores, core::Duration elapsed);

/// The work that a replica of the request does in that time on nodes of that speed (the reference
/// is 1000), see `ledger::PriceView::work`.
std::int64_t work_of(const core::Request& request, core::Duration elapsed,
                     std::uint32_t speed_permille);

/// The cores that one owner gives to a replica on several nodes.
struct OwnerCores {
  core::OwnerId owner;
  std::uint32_t cores = 0;
};

/// What a replica used, measured from outside, and how it ended.
struct ReplicaUse {
  core::TierId tier;
  ledger::Usage usage;
  ReplicaEnding ending = ReplicaEnding::result;
  std::optional<std::int64_t> work{};  ///< see `ledger::ReplicaReport::work`
  core::Duration held{};  ///< from start to end; `usage` is less if an agent has proven less
  core::OwnerId owner{};
  std::uint32_t speed_permille = 1000;
  std::uint32_t price_ppm = ledger::whole_price;  ///< see `ledger::ReplicaReport`
  bool is_paid_by_time = false;                   ///< as the site's own Slurm nodes are
  /// Of a replica on several nodes: the lowest `Paymaster::speed_ppm` among them. Otherwise zero.
  std::int64_t slowest_speed_ppm = 0;
  ledger::Boxed<std::vector<OwnerCores>> owners{};  ///< likewise; without it, `owner` has all
};

/// How a job was decided, as far as it matters for what its replicas are charged.
struct JobDecision {
  validator::Outcome outcome = validator::Outcome::accepted;
  validator::FailedBecause why = validator::FailedBecause::none;
};

/// The row of the refund matrix for a replica that has ended. What the validator found of a result
/// counts first; a failure is the node's fault unless the job was found to fail everywhere, or the
/// requester stopped it.
ledger::ReplicaOutcome outcome_of(validator::ReplicaState state, ReplicaEnding ending,
                                  const JobDecision& decision);

}  // namespace nexa::coordinator
