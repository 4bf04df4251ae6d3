#pragma once

#include <string>
#include <vector>

#include "daemon/state/check_record.hpp"
#include "daemon/state/job_record.hpp"
#include "daemon/state/node_record.hpp"

// A drained node must repeat the jobs that were wrong on it, as far as that is still possible. A
// checked job is repeated by its check, and a sandboxed job as a control job.

namespace nexa::daemon {

class Cluster;

/// Whether `screening.drain_suspects` keeps the node out of service. No test can acquit it of what
/// ordinary jobs show, so it needs a pardon.
bool is_drained_as_suspect(const Cluster& cluster, core::NodeId node);

/// When a user's job was first found wrong on the node, if that still counts. Otherwise
/// `core::never`.
core::Time first_wrong_result(const Cluster& cluster, const NodeRecord& node);

/// Adds the latest wrong job of each of up to three programs, before the fence moves to `next`.
void add_owed_repeats(const Cluster& cluster, const NodeRecord& node, FenceStage next,
                      std::vector<core::JobId>& owed);

/// The next one that can still be repeated; null if there is none.
const CheckRecord* owed_check(const Cluster& cluster, const NodeScreening& screening);
const JobRecord* owed_job(const Cluster& cluster, const NodeScreening& screening);

/// Whether a repeat of the check on exactly these nodes has given a wrong result.
bool has_failed_repeat(const Cluster& cluster, core::JobId check,
                       const std::vector<core::NodeId>& nodes);

/// Why the last screening of a retest cannot clear the node.
RetestObstacle retest_obstacle(const Cluster& cluster, const NodeRecord& node);

/// The digest of an accepted job's current result.
core::Digest accepted_digest(const JobRecord& job);

/// Adds a retest's repeat of a checked job to the node's record.
void count_repeat(const Cluster& cluster, const CheckRecord& repeat, NodeScreening& screening,
                  core::Time now);

}  // namespace nexa::daemon
