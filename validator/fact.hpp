#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>
#include <variant>

#include "core/bytes/digest.hpp"
#include "core/credits.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"
#include "validator/redundancy.hpp"

namespace nexa::validator {

/// The fingerprint of a machine, which it keeps under a new name or owner; zero: not known, and the
/// node then stands for itself.
using MachineId = core::Id<struct MachineTag, std::uint64_t>;

/// Jobs that fail, or are worth cheating at, alike: an application, or a decile of run time. What a
/// node has earned with one class counts for that class only.
using JobClass = core::Id<struct JobClassTag, std::uint32_t>;

/// Identifies the program of a job (script, command, image), whatever its inputs and array index.
/// One submitter's jobs with the same program are a job family.
using ProgramId = core::Id<struct ProgramTag, std::uint64_t>;

/// Whether results agree only if they are equal byte by byte.
enum class ComparatorKind : std::uint8_t { exact, tolerance };

/// A node may run replicas. Of a node that is known already nothing changes. Its record is that of
/// its machine; a machine that is new begins with what is held against its owner.
struct NodeJoined {
  core::NodeId node;
  core::OwnerId owner;
  core::SiteId site;
  core::RackId rack;
  MachineId machine;
  core::HostClassId host_class;
  bool trusted = false;    ///< of the tier that arbitrates
  std::uint32_t tier = 0;  ///< the circuit breaker counts nodes by this number
  bool inherits = true;    ///< the open suspicions and strikes of its owner's other nodes
};

/// The node has another owner, place or tier. It keeps all that is held against it.
struct NodeRevised {
  NodeJoined as;
};

/// The name of a host class: `ISA/PROCESSOR/LIBRARY`, or fewer parts. `HostClassRule::isa` compares
/// the first part, `uarch` the first two, and `image` all. The name need not outlive the call.
struct HostClassNamed {
  core::HostClassId host_class;
  std::string_view name;
};

/// The node has reported its host class, or an operator has set it.
struct NodeClassChanged {
  core::NodeId node;
  core::HostClassId host_class;
};

/// The node runs nothing any more. The host reports the ends of its replicas by themselves.
struct NodeLeft {
  core::NodeId node;
};

/// A node that left is back, with its record.
struct NodeReturned {
  core::NodeId node;
};

/// A job whose replicas the validator asks for from now on. `rules` have passed `check`; a job that
/// has not, or whose id is in use, is ignored.
struct JobSubmitted {
  core::JobId job;
  Redundancy rules;
  core::Credits value;  ///< what the result is worth; jobs worth more than most are audited more
  ComparatorKind comparator = ComparatorKind::exact;
  JobClass job_class;
  core::UserId submitter{};
  ProgramId program{};
  /// Set for a control job, the host's answer to `ControlWanted`: one replica runs on this node.
  std::optional<core::NodeId> control_of = std::nullopt;
};

/// A person withdraws a job.
struct JobCancelled {
  core::JobId job;
};

/// The replica runs from now on, on these nodes, of which none is named twice. The span need not
/// outlive the call.
struct ReplicaPlaced {
  core::JobId job;
  core::ReplicaId replica;
  std::span<const core::NodeId> nodes;
};

/// No node that exists could ever run the replica as it was asked for. The validator asks for less
/// (newcomers too, no spot check), or ends the job.
struct ReplicaUnplaceable {
  core::JobId job;
  core::ReplicaId replica;
};

/// The node has committed to a result without having shown it.
struct ResultCommitted {
  core::JobId job;
  core::ReplicaId replica;
};

/// How a new result compares with one that was reported before for the same job.
struct Comparison {
  core::ReplicaId other;
  bool equal = false;
  std::uint64_t distance = 0;  ///< in a unit that is the same for all results of the job
  /// How far the numbers of the new result lie above (positive) or below those of the other in the
  /// mean, in thousandths of the tolerance; zero under an exact comparator.
  std::int32_t lean_permille = 0;
  bool is_rounding = false;  ///< they are not equal, but differ only by rounding
  /// With `is_rounding`: nobody could tell how far they differ. That spares both nodes, and
  /// confirms neither result.
  bool is_unjudged = false;
};

/// A result has arrived and what it was committed to holds. Results that no comparison names are
/// equal if their digests are. The span need not outlive the call.
struct ResultReported {
  core::JobId job;
  core::ReplicaId replica;
  core::Digest digest;
  std::span<const Comparison> comparisons = {};
  bool is_known_answer = false;   ///< of a control job: the result is the expected one
  bool wants_tie_break = false;   ///< results differ, and an experiment may explain that
  bool wants_experiment = false;  ///< with that: the experiments so far do not suffice
  bool is_recorded = false;       ///< its clock was recorded, so an equal result is preferred
};

enum class FailureKind : std::uint8_t {
  error,      ///< crashed, or left no result that can be read
  no_reply,   ///< past its deadline, as the host sees it
  aborted,    ///< by a person, or after a CancelReplica; nobody's fault
  node_lost,  ///< a node went away; nobody's fault
  bad_proof,  ///< commitment, signature or structure is false: the result is invalid at once
};

/// A replica ended without a result.
struct ReplicaFailed {
  core::JobId job;
  core::ReplicaId replica;
  FailureKind how = FailureKind::error;
  /// Equal for errors that look alike, such as the same exit status; zero: unknown.
  std::uint32_t symptom = 0;
  /// Its node was only out of reach. See `RuleFeatures::repeats_lost_replicas`.
  bool may_repeat = false;
  bool timed_out = false;  ///< it computed until its time limit
};

/// The seed of the lottery changes: the old one is shown, a new one is committed to.
struct EpochEnded {};

/// Somebody contests a verdict: the job is computed again on a trusted node, if it was on none. The
/// validator answers with DisputeDecided, unless there is no trusted node.
struct VerdictDisputed {
  core::JobId job;
};

/// The node takes no new replicas for a reason of the host's, or takes them again. Its control jobs
/// are held back meanwhile, so that they do not block the queue.
struct NodePaused {
  core::NodeId node;
  bool paused = true;
};

/// An operator wants a control job on the node now. Ignored for a quarantined or expelled node.
struct ScreeningRequested {
  core::NodeId node;
};

/// An operator drops all that is held against the node's machine, under any rule set.
struct NodePardoned {
  core::NodeId node;
};

/// A result of an undecided job claims unusually much pay. If the job's policy has a lottery, the
/// result is checked.
struct AuditRequested {
  core::JobId job;
};

/// A check has compared a result of `node` with that of `other` (`validator/checks`).
struct JobChecked {
  core::JobId job;
  core::UserId submitter;
  ProgramId program;
  core::NodeId node;
  core::NodeId other;
  bool is_outvoted = false;
};

/// What a host may tell the validator. The order of alternatives is part of log formats.
using Fact =
    std::variant<NodeJoined, NodeLeft, NodeReturned, JobSubmitted, JobCancelled, ReplicaPlaced,
                 ReplicaUnplaceable, ResultCommitted, ResultReported, ReplicaFailed, EpochEnded,
                 VerdictDisputed, NodePaused, ScreeningRequested, NodePardoned, AuditRequested,
                 HostClassNamed, NodeClassChanged, JobChecked, NodeRevised>;
static_assert(std::is_trivially_destructible_v<Fact>);

}  // namespace nexa::validator
