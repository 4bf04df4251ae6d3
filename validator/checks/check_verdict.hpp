#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "validator/purpose.hpp"

// A check repeats an ordinary job that has ended. nexad and the simulator decide it with this code.

namespace nexa::validator::checks {

/// Checks and jobs share one space of IDs, because replicas and evidence refer to either.
inline constexpr std::uint32_t first_check_id = 4'000'000'001;
constexpr bool is_check(core::JobId id) {
  return id.value >= first_check_id;
}

/// What Slurm calls the replicas of jobs that the site has drawn.
inline constexpr std::string_view sample_job_name = "nexa-sample";

enum class Outcome : std::uint8_t { pending, confirmed, wrong, differs, varies, unchecked, partly };
inline constexpr std::array<std::string_view, 7> outcome_names{
    "pending", "confirmed", "wrong", "differs", "varies", "unchecked", "partly"};

/// Whether another node has reproduced a result of the job, and no value is disputed.
constexpr bool is_reproduced(Outcome outcome) {
  return outcome == Outcome::confirmed || outcome == Outcome::partly;
}

/// Why a job is `unchecked`.
enum class Obstacle : std::uint8_t {
  none,
  not_observed,  ///< observing failed or overflowed
  interrupted,   ///< the job was cancelled, requeued or killed
  unsupported,   ///< no replica can repeat this kind of job
  input_changed,
  not_kept,       ///< the earlier content of a file, or an output, is gone
  blocked,        ///< the replica was kept from a second effect, and differs
  other_writers,  ///< the job may have seen files that others were changing
  view,           ///< the replica's file systems could not be set up
  nothing_compared,
  not_sampled,
  excluded,  ///< by the limits of sampling
  no_node,
  expired,
  cancelled,
  replica_failed,
};
inline constexpr std::array<std::string_view, 16> obstacle_names{
    "none",    "not_observed",  "interrupted", "unsupported",      "input_changed", "not_kept",
    "blocked", "other_writers", "view",        "nothing_compared", "not_sampled",   "excluded",
    "no_node", "expired",       "cancelled",   "replica_failed"};

constexpr std::string_view name_of(Outcome outcome) {
  return outcome_names[static_cast<std::size_t>(outcome)];
}
constexpr std::string_view name_of(Obstacle obstacle) {
  return obstacle_names[static_cast<std::size_t>(obstacle)];
}

/// After a difference, replicas with other clocks and random bytes test what causes it. Together
/// they count as the second replica, and the last one reports for all.
enum class Experiment : std::uint8_t { none, undecided, last };
inline constexpr std::array<std::string_view, 3> experiment_names{"none", "undecided", "last"};

/// How one replica compares with the job, and with the first replica.
struct Finding {
  bool has_run = false;
  bool matches_job = false;
  bool matches_first = false;
  Obstacle obstacle = Obstacle::none;  ///< why it did not run, or why its difference proves nothing
  /// The difference may be harmless: it is rounding, a description of the node, or of unknown size.
  bool may_be_harmless = false;
  /// It listed a directory or updated a file that other jobs may have been changing.
  bool shares_files = false;
  bool is_on_like_node = true;  ///< with the cores and memory of the job's
  /// It listed a directory whose order in the job is unknown, so earlier checks do not vouch for
  /// its view.
  bool has_unknown_order = false;
  Experiment experiment = Experiment::none;
  bool may_be_chance = false;      ///< the differing values are short enough to agree by chance
  bool is_on_first_nodes = false;  ///< for want of others, it shares a node with the first replica
  bool is_partial = false;         ///< with `matches_job`: some values are unverified
  friend bool operator==(const Finding&, const Finding&) = default;
};

/// The checks of one user's jobs with the same script.
struct FamilyRecord {
  std::uint32_t confirmed_run = 0;  ///< since it last varied
  bool has_varied = false;          ///< its replicas have disagreed, or several nodes have lost
  std::uint32_t fruitless_run = 0;  ///< checks in a row that said nothing about a node
  std::optional<core::NodeId> last_loser;
  core::Time last_seen{};
  std::uint32_t clean_run = 0;  ///< confirmations since `last_loser` lost
  /// The nodes that were part of all its recent losses. Empty under older rules, which took the
  /// first node for them.
  std::vector<core::NodeId> common_losers{};
};

/// A replica that has made way for other jobs so often, or has lost its node, is given up.
inline constexpr std::uint32_t most_attempts = 8;
/// So many first replicas may wait in the scheduler's queue, where they count against limits such
/// as MaxSubmitJobs.
inline constexpr std::size_t most_queued = 8;
/// For a replica on the job's own nodes, when two others have already agreed.
inline constexpr core::Duration longest_for_own_nodes = core::seconds(3600);

enum class Placement : std::uint8_t { other_nodes, own_nodes };

struct Ruling {
  Outcome outcome = Outcome::pending;
  Obstacle obstacle = Obstacle::none;
  Placement next = Placement::other_nodes;  ///< of the replica that a pending check needs
  /// Of a confirmed job: what the first replica is, if it was outvoted.
  std::optional<Outcome> first_replica{};
};

/// Decides a check, or asks for one more replica. `findings` are in the order of the replicas.
Ruling rule_on(std::span<const Finding> findings, const FamilyRecord& family);

}  // namespace nexa::validator::checks
