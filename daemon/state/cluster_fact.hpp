#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "coordinator/replica_use.hpp"
#include "core/bytes/digest.hpp"
#include "core/credits.hpp"
#include "core/ids.hpp"
#include "core/model/job_description.hpp"
#include "core/model/node_reading.hpp"
#include "core/time.hpp"
#include "daemon/state/answered_calls.hpp"
#include "daemon/state/billing_record.hpp"
#include "daemon/state/calendar.hpp"
#include "daemon/state/check_record.hpp"
#include "daemon/state/node_record.hpp"
#include "daemon/state/outages.hpp"
#include "daemon/state/result_comparison.hpp"
#include "daemon/state/screening_events.hpp"
#include "daemon/state/token_record.hpp"
#include "daemon/state/values_concealed.hpp"
#include "daemon/state/workflow_events.hpp"
#include "formats/config/cluster_file.hpp"
#include "tier/named_figures.hpp"
#include "validator/config.hpp"
#include "validator/fact.hpp"

// What has happened to a cluster that runs real jobs, as its journal keeps it. The state of a
// cluster is a function of its facts, and of nothing else.

namespace nexa::daemon {

/// The cluster begins to exist.
struct Founded {
  formats::ClusterText setup;
  core::Digest secret;  ///< the lottery and the nonces of replicas are made from it
  validator::RuleSet rules = validator::default_rule_set;
  /// Of jobs from sbatch, unless the cluster file says otherwise.
  core::Isolation isolation = core::Isolation::sandbox;
};

/// Another rule set takes effect. What was decided before stands.
struct RulesChanged {
  validator::RuleSet rules = validator::default_rule_set;
};

/// The daemon has read other files, see `Cluster::accepts`.
struct SetupChanged {
  formats::ClusterText setup;
  /// False up to release 0.3: no node changes, and open jobs get no new kinds.
  bool revises = true;
};

/// The daemon has started again. What ran before goes on, or its end is told by further facts.
struct Restarted {
  std::string version;
  /// Differs at each start, and enters the nonces of later replicas. Zero in releases up to 0.2.0.
  std::uint64_t epoch = 0;
  /// Above zero: the state is from a backup, and so many IDs may belong to jobs that were lost.
  std::uint32_t skipped_jobs = 0;
  /// Of all tokens and agents, since the lost events may have revoked some. False up to release
  /// 0.4.
  bool suspends = false;
  bool upgrades = false;  ///< from a release up to 0.4.0
};

/// An administrator has reviewed the suspended tokens and agents, which now work again.
struct RestoreConfirmed {
  std::string by;
};

/// A job that a user has given to Slurm himself (`sbatch --nexa-…`), or a step of one (`srun`),
/// that waits there for the verdict of a job of nexad.
struct BatchJob {
  std::uint32_t id = 0;    ///< Slurm's, which gives it to another job some day
  std::string submission;  ///< drawn at random by Slurm's command
  /// A step waits on its node. None: the whole job waits in the queue, and has to be released.
  std::optional<std::uint32_t> step = std::nullopt;
  friend bool operator==(const BatchJob&, const BatchJob&) = default;
};

/// Somebody asks for a job. Several jobs of one array follow each other.
struct JobAsked {
  core::JobId job;
  std::string user;
  core::JobDescription description;  ///< every input has its digest
  std::uint32_t array_first = 0;     ///< number of the first job of its array; zero: of none
  std::uint32_t array_index = 0;
  std::optional<BatchJob> batch_job = std::nullopt;
  /// False in the events of releases up to 0.2.0, in which no quorum was strict.
  bool allows_strict_quorum = true;
  std::vector<std::string> steps{};  ///< of the workflow whose step it is; empty: unchanged
  JobHandling handling{};
};

struct JobWithdrawn {
  core::JobId job;
  std::string by;
};

/// What a replica took, as its executor measured it.
struct ReplicaUsage {
  core::Duration wall{};
  core::Duration core_time{};
  std::uint64_t memory_peak_kib = 0;
  friend bool operator==(const ReplicaUsage&, const ReplicaUsage&) = default;
};

/// The replica has ended and left its node, and its node has committed to a result.
struct ReplicaCommitted {
  core::JobId job;
  core::ReplicaId replica;
  core::Digest commitment;
  ReplicaUsage usage;
  std::optional<core::NodeReading> reading{};
};

/// The result that a node has committed to was shown. Where the proof does not hold, nothing else
/// of it counts, and `problem` says what is wrong.
struct ResultRevealed {
  core::JobId job;
  core::ReplicaId replica;
  core::Digest digest;
  std::vector<ResultComparison> comparisons;
  bool proven = true;
  std::string problem;
  bool blameless = false;  ///< not proven since this machine could not look at it
  std::vector<CorrectedComparison> corrections{};
  bool wants_tie_break = false;  ///< see `validator::ResultReported`
  bool is_recorded = false;      ///< likewise
  NextExperiment next_experiment = NextExperiment::none;
};

/// The replica has left its node without a result.
struct ReplicaLost {
  core::JobId job;
  core::ReplicaId replica;
  coordinator::ReplicaEnding ending = coordinator::ReplicaEnding::error;
  std::string how;      ///< a word: `exit_status`, `wall_limit`, `executor_lost` …
  std::string message;  ///< for a person
  int exit_status = 0;
  ReplicaUsage usage;
  bool may_repeat = false;  ///< see `validator::ReplicaFailed`
};

/// The executor of a replica was killed, and another one takes the replica up from its beginning,
/// on the same node.
struct ReplicaRetried {
  core::JobId job;
  core::ReplicaId replica;
  std::uint32_t attempt = 0;  ///< the new one; the first of a replica is 0
};

/// A node of a cluster with a scheduler of its own has begun to run a replica that waited there.
struct ReplicaPlaced {
  core::JobId job;
  core::ReplicaId replica;
  std::uint32_t attempt = 0;
  std::string node;
  /// Tells this start of its job from others: the second that it had on that scheduler's clock.
  std::uint64_t launch = 0;
  std::vector<std::string> other_nodes{};  ///< of a replica on several nodes
};

/// A replica that waited in the scheduler of such a cluster will not start.
struct ReplicaRefused {
  core::JobId job;
  core::ReplicaId replica;
  std::uint32_t attempt = 0;
  bool for_good = false;  ///< no node could ever run it; otherwise it is asked for anew
  std::string message;    ///< why, for a person
};

/// The node takes no new replicas, or does again.
struct NodeDrained {
  std::string node;
  bool undo = false;
  std::string by;
};

/// A node has presented a key that the cluster file does not list.
struct NodeEnrolled {
  std::string node;
  std::string key;  ///< as `base::NoteKey::to_text` gives it
};

/// Nodes have detected their host class, see `formats::detect_host_class`.
struct HostClassReported {
  std::vector<std::string> nodes;
  std::string host_class;
};

/// Jobs that Slurm's accounting reports as ended. Those that were booked before are ignored.
struct SlurmJobsBilled {
  std::vector<SlurmUsage> jobs;
  core::Time until{};  ///< accounting was read up to here; the first such event starts billing
};

/// nexad has applied `slurm.billing.when_empty` to an account, or has lifted it.
struct AccountRestricted {
  std::string account;         ///< in the ledger
  std::string action;          ///< `warn`, `hold` or `qos`; empty: lifted
  std::string previous_limit;  ///< before a hold, see `AccountLimits`
};

struct CreditGranted {
  std::string user;
  core::Credits amount;
  std::string by;
};

struct CreditTransferred {
  std::string from;
  std::string to;
  core::Credits amount;
};

struct DisputeOpened {
  core::JobId job;
  std::string by;
};

/// Stored files of a finished job are deleted. Its verdict and its ledger entries stay.
struct JobPurged {
  core::JobId job;
  std::string by;  ///< empty: the retention limits
  bool outputs = true;
  bool logs = true;
  bool inputs = true;
};

struct TokenCreated {
  std::string id;
  TokenRecord token;
};

struct TokenRevoked {
  std::string id;
  std::string by;
};

/// A contributor registers a machine, or gives a revoked one a new key.
struct AgentJoined {
  core::VirtualNode node;  ///< name, owner, claimed tier and GPUs; of a guest also the site
  AgentOffer offer;
  std::string key;  ///< as `base::NoteKey::to_text` gives it
  tier::NamedFigures figures{};
};

struct AgentOffered {
  std::string node;
  AgentOffer offer;
};

/// An agent's heartbeats have begun or stopped, or its owner's hours have.
struct AgentSeen {
  std::string node;
  bool online = false;
  bool resting = false;
  core::Time heard{};  ///< its last heartbeat; zero in releases up to 0.2.0
};

struct AgentPaused {
  std::string node;
  bool paused = false;
  std::string by;
};

struct AgentRevoked {
  std::string node;
  std::string by;
  bool leaves = false;  ///< see `AgentRecord::has_left`
};

/// An agent's vested earnings move to its owner's account; after a revocation its stake does too.
struct AgentPaidOut {
  std::string node;
};

/// The last PayWord that an agent has disclosed for a replica. Each tick is a second of run time.
struct ReplicaTicked {
  core::JobId job;
  core::ReplicaId replica;
  std::uint64_t tick = 0;
  core::Digest word;
};

/// The first replica of a waiting job is to run on this node.
struct JobAssigned {
  core::JobId job;
  std::string node;
};

struct JobRated {
  core::JobId job;
  std::uint32_t stars = 0;
  std::string comment;
};

/// The records of final jobs and of closed checks are deleted, with the files of those jobs.
struct RecordsExpired {
  std::vector<core::JobId> jobs;
  std::vector<core::JobId> checks;
};

/// Decided jobs move to the history, the ledger drops resolved transfers, and the engine is
/// rebuilt. A cluster is then exactly what its snapshot restores, which may follow this event.
struct Compacted {};

/// Nothing happened: time has come for something that was foreseen.
struct Woke {};

/// The order of alternatives is not part of any format; their words are.
using ClusterFact =
    std::variant<Founded, SetupChanged, Restarted, JobAsked, JobWithdrawn, ReplicaCommitted,
                 ResultRevealed, ReplicaLost, ReplicaRetried, ReplicaPlaced, ReplicaRefused,
                 NodeDrained, CreditGranted, CreditTransferred, DisputeOpened, Woke, RulesChanged,
                 ControlAsked, ScreeningAsked, PardonGranted, JobPurged, Compacted, NodeFenced,
                 NodeEnrolled, SlurmJobsBilled, AccountRestricted, TokenCreated, TokenRevoked,
                 AgentJoined, AgentOffered, AgentSeen, AgentPaused, AgentRevoked, AgentPaidOut,
                 ReplicaTicked, JobAssigned, JobRated, HostClassReported, CheckObserved,
                 CheckReplicaPlaced, CheckReplicaEnded, ArrayDefined, WorkflowDefined, InputsStaged,
                 NodesRanked, CheckRepeatAsked, ClockSet, StorageChanged, Stalled, CallBegun,
                 CallAnswered, RecordsExpired, RestoreConfirmed, ValuesConcealed>;

/// A fact as the journal has it: when it happened, and what the cluster had decided by then.
struct RecordedFact {
  core::Time time{};
  ClusterFact fact;
  std::uint64_t decisions = 0;  ///< hash of all decisions up to those that followed this fact
  std::uint64_t entries = 0;    ///< of the ledger, after this fact
};

}  // namespace nexa::daemon
