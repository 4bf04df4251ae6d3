#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/ids.hpp"
#include "core/model/fault_domain.hpp"
#include "core/model/job_description.hpp"
#include "core/request.hpp"
#include "core/time.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "daemon/state/job_plan.hpp"
#include "daemon/state/screening_record.hpp"
#include "validator/decision.hpp"

namespace nexa::daemon {

/// Where a replica is in its life, besides what the validator says of it.
enum class ReplicaPhase : std::uint8_t {
  on_node,    ///< its executor is to run, runs, or was lost sight of
  committed,  ///< has left its node; its result is not shown yet
  ended,      ///< shown, or failed
};

/// One execution of a job.
struct ReplicaRecord {
  core::ReplicaId replica;
  core::NodeId node;
  validator::Purpose purpose = validator::Purpose::work;
  ReplicaPhase phase = ReplicaPhase::on_node;
  std::uint32_t attempt = 0;  ///< counts the executors that were lost
  std::string nonce;          ///< of this attempt
  std::uint64_t launch = 0;   ///< see `ReplicaPlaced`
  core::Time started{};
  std::optional<core::Time> left;  ///< when it left its node
  bool stopped = false;            ///< it was told to end
  std::optional<core::Digest> commitment;
  std::optional<core::Digest> digest;  ///< of its outputs, once shown and proven
  std::vector<ResultComparison> comparisons;
  std::string problem;              ///< with its proof; empty: none
  std::optional<ReplicaLost> lost;  ///< why there is no result
  ReplicaUsage usage;
  validator::ReplicaVerdict verdict;
  std::vector<core::NodeId> other_nodes{};  ///< besides `node`, which runs the script
  std::uint64_t tick = 0;                   ///< on an agent: see `ReplicaTicked`
  std::optional<core::Digest> word{};
  bool spans_outage = false;  ///< it may have ended long before nexad heard of it
  bool is_recorded = false;   ///< this and the next are those of `ResultRevealed`
  NextExperiment next_experiment = NextExperiment::none;

  /// Whether it agrees with the canonical result under the job's comparator.
  [[nodiscard]] bool agrees() const {
    return verdict.state == validator::ReplicaState::valid && !differs_harmlessly(verdict.ground);
  }
  /// Whether it has ended without a result that could be looked at.
  [[nodiscard]] bool has_failed() const { return phase == ReplicaPhase::ended && !digest; }
};

/// A replica that waits in the queue of a cluster's own scheduler.
struct QueuedReplica {
  core::ReplicaId replica;
  std::uint32_t attempt = 0;  ///< counts how often it was asked for before
  core::Request request;
  std::vector<core::FaultDomain> avoid;
  core::Time since{};
  std::string refused;  ///< why the last attempt came to nothing; empty: there was none
  /// That of `ReplicaPlaced`, until the replica has started.
  std::uint64_t launch = 0;
  std::vector<core::NodeId> other_nodes{};  ///< likewise
  validator::Purpose purpose = validator::Purpose::work;

  [[nodiscard]] bool may_share_nodes() const { return purpose == validator::Purpose::experiment; }
};

/// How a job was decided.
struct JobDecided {
  core::Time time{};
  validator::Outcome outcome = validator::Outcome::accepted;
  validator::FailedBecause why = validator::FailedBecause::none;
  validator::Rule rule = validator::Rule::none;
  core::ReplicaId canonical;
  core::Digest digest;
  bool confirmed = false;
  std::string reason;  ///< for a person, where the validator has none: a deadline, a dependency
  validator::ClassNote classes{};
};

/// A later look at a decided job that has changed something.
struct JobRevised {
  core::Time time{};
  validator::RevisedBecause why = validator::RevisedBecause::revalidation;
  bool canonical_changed = false;
  core::ReplicaId canonical;
  core::Digest digest;
};

/// Which stored files of a job were purged, and when and by whom last.
struct PurgeRecord {
  core::Time time{};
  std::string by;  ///< empty: the retention limits
  bool outputs = false;
  bool logs = false;
  bool inputs = false;
};

struct JobRating {
  std::uint32_t stars = 0;
  std::string comment;
  std::vector<core::NodeId> nodes;  ///< in whose averages it counts
};

enum class JobPhase : std::uint8_t { held, waiting, running, accepted, failed, cancelled };

/// A job that was taken. About 2 KiB and its description.
struct JobRecord {
  core::JobId id;
  std::string user;
  core::JobDescription description;
  JobPlan plan;
  std::uint32_t array_first = 0;  ///< zero: of no array
  std::uint32_t array_index = 0;
  std::optional<BatchJob> batch_job;  ///< none: nothing in Slurm waits for it
  core::Time submitted{};
  bool held = false;      ///< see `HeldJobs`
  std::string withdrawn;  ///< why it was given up before its verdict: who cancelled it, a deadline
  std::vector<QueuedReplica> queued;  ///< empty where nexad places replicas itself
  std::string refused;                ///< why the last replica was given up that never got a node
  std::vector<ReplicaRecord> replicas;
  std::optional<JobDecided> decided;
  std::vector<JobRevised> revisions;
  std::optional<PurgeRecord> purged;
  std::optional<ControlRecord> control;  ///< none: a user's job
  std::string provider{};                ///< the node of its first replica; empty: any
  std::optional<JobRating> rating{};
  JobHandling handling{};
  std::vector<std::string> omitted_inputs{};  ///< see `InputsStaged`
  std::string input_problem{};                ///< likewise
  /// How often the results of the jobs in `after` had been replaced when its first replica started.
  std::uint32_t replaced_sources = 0;
  std::uint32_t tier_edition = 0;      ///< see `TierTable::edition`
  std::vector<core::Credits> rates{};  ///< by tier, when it was paid for
  /// Turns the deadline into event time, and extends it by the time in which nexad was paused.
  core::Duration deadline_shift{};

  [[nodiscard]] JobPhase phase() const;
  /// Whether a replica is queued, runs, or has a result that was not examined yet.
  [[nodiscard]] bool has_open_replica() const;
  /// When it is given up if there is no verdict.
  [[nodiscard]] std::optional<core::Time> deadline() const;
  [[nodiscard]] const ReplicaRecord* find(core::ReplicaId replica) const;
  [[nodiscard]] ReplicaRecord* find(core::ReplicaId replica);
  [[nodiscard]] const QueuedReplica* find_queued(core::ReplicaId replica) const;
  [[nodiscard]] QueuedReplica* find_queued(core::ReplicaId replica);
  /// The canonical result as it is now, of an accepted job.
  [[nodiscard]] core::ReplicaId canonical() const;
  /// When the results that have come are opened although others are still computed; nothing where
  /// they cannot decide the job by themselves.
  [[nodiscard]] std::optional<core::Time> results_open_at() const;
  /// Whether a replica was ended by a verdict for which it had had time enough.
  [[nodiscard]] bool was_outrun(const ReplicaRecord& replica) const;

 private:
  [[nodiscard]] core::Duration time_to_answer() const;
};

/// `held`, `waiting`, `running`, `accepted`, `failed`, `cancelled`.
std::string_view to_text(JobPhase phase);

/// Somebody has contested a verdict.
struct DisputeRecord {
  std::string by;
  core::Time opened{};
  bool decided = false;
  bool upheld = false;  ///< the canonical result is another one now
};

/// Whether it is a control job that sweeps all cores of its node.
bool takes_whole_node(const JobRecord& job);

/// When a revision last replaced the job's result by a different one.
std::optional<core::Time> replaced_at(const JobRecord& job);

}  // namespace nexa::daemon
