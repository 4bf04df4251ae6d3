// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <optional>

#include "plugins/slurm/completion_spool.hpp"
#include "plugins/slurm/gateway/controller.hpp"
#include "plugins/slurm/gateway/protocol.hpp"
#include "plugins/slurm/gateway/slurm_versions.hpp"

namespace nexa::slurm {

/// The mark of a job that runs a replica; nothing for any other job.
std::optional<ReplicaMark> replica_mark(const slurm_job_info_t& record);
/// What Slurm's record of a job says of the replica that it runs.
ReplicaJob replica_job(const slurm_job_info_t& record, const ReplicaAttempt& key);
/// The same by what was recorded when the job ended.
ReplicaJob replica_job(const Completion& completion);
/// What Slurm's record says of a job that is no replica.
BatchJob batch_job(const slurm_job_info_t& record);

}  // namespace nexa::slurm
