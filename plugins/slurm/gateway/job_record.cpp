// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/gateway/job_record.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <utility>

namespace nexa::slurm {
namespace {

/// The words of squeue and scontrol, which Slurm's public interface does not offer.
constexpr std::array<std::pair<int, const char*>, 48> reason_words{{
    {WAIT_PRIORITY, "Priority"},
    {WAIT_DEPENDENCY, "Dependency"},
    {WAIT_RESOURCES, "Resources"},
    {WAIT_PART_NODE_LIMIT, "PartitionNodeLimit"},
    {WAIT_PART_TIME_LIMIT, "PartitionTimeLimit"},
    {WAIT_PART_DOWN, "PartitionDown"},
    {WAIT_PART_INACTIVE, "PartitionInactive"},
    {WAIT_HELD, "JobHeldAdmin"},
    {WAIT_TIME, "BeginTime"},
    {WAIT_LICENSES, "Licenses"},
    {WAIT_RESERVATION, "Reservation"},
    {WAIT_NODE_NOT_AVAIL, "ReqNodeNotAvail"},
    {WAIT_HELD_USER, "JobHeldUser"},
    {WAIT_CLEANING, "Cleaning"},
    {WAIT_PROLOG, "Prolog"},
    {WAIT_QOS, "QOSNotAllowed"},
    {WAIT_ACCOUNT, "AccountNotAllowed"},
    {WAIT_QOS_GRP_CPU, "QOSGrpCpuLimit"},
    {WAIT_QOS_GRP_JOB, "QOSGrpJobsLimit"},
    {WAIT_QOS_GRP_MEM, "QOSGrpMemLimit"},
    {WAIT_QOS_MAX_CPU_PER_USER, "QOSMaxCpuPerUserLimit"},
    {WAIT_QOS_MAX_JOB_PER_USER, "QOSMaxJobsPerUserLimit"},
    {WAIT_QOS_MAX_CPU_PER_JOB, "QOSMaxCpuPerJobLimit"},
    {WAIT_QOS_MAX_CPU_MINS_PER_JOB, "QOSMaxCpuMinutesPerJobLimit"},
    {WAIT_QOS_MAX_MEM_PER_JOB, "QOSMaxMemoryPerJob"},
    {WAIT_QOS_MAX_WALL_PER_JOB, "QOSMaxWallDurationPerJobLimit"},
    {WAIT_ASSOC_GRP_CPU, "AssocGrpCpuLimit"},
    {WAIT_ASSOC_GRP_JOB, "AssocGrpJobsLimit"},
    {WAIT_ASSOC_GRP_MEM, "AssocGrpMemLimit"},
    {WAIT_ASSOC_MAX_JOBS, "AssocMaxJobsLimit"},
    {WAIT_ASSOC_MAX_CPU_PER_JOB, "AssocMaxCpuPerJobLimit"},
    {WAIT_ASSOC_MAX_CPU_MINS_PER_JOB, "AssocMaxCpuMinutesPerJobLimit"},
    {WAIT_ASSOC_MAX_MEM_PER_JOB, "AssocMaxMemPerJob"},
    {WAIT_ASSOC_MAX_WALL_PER_JOB, "AssocMaxWallDurationPerJobLimit"},
    {WAIT_MAX_REQUEUE, "JobHoldMaxRequeue"},
    {WAIT_PART_CONFIG, "PartitionConfig"},
    {WAIT_ACCOUNT_POLICY, "AccountingPolicy"},
    {WAIT_PN_MEM_LIMIT, "MaxMemPerLimit"},
    {FAIL_DOWN_PARTITION, "PartitionDown"},
    {FAIL_DOWN_NODE, "NodeDown"},
    {FAIL_BAD_CONSTRAINTS, "BadConstraints"},
    {FAIL_SYSTEM, "SystemFailure"},
    {FAIL_LAUNCH, "JobLaunchFailure"},
    {FAIL_EXIT_CODE, "NonZeroExitCode"},
    {FAIL_TIMEOUT, "TimeLimit"},
    {FAIL_ACCOUNT, "InvalidAccount"},
    {FAIL_QOS, "InvalidQOS"},
    {FAIL_OOM, "OutOfMemory"},
}};

std::string reason_text(const slurm_job_info_t& record) {
  if (record.state_desc != nullptr) return record.state_desc;
  const auto reason = static_cast<int>(record.state_reason);
  if (reason == WAIT_NO_REASON) return {};
  for (const auto& [number, word] : reason_words) {
    if (number == reason) return word;
  }
  return "Reason" + std::to_string(reason);
}

/// Zero for one that an administrator has lowered.
std::uint32_t site_factor_of(const slurm_job_info_t& record) {
  const bool is_raised = record.site_factor > NICE_OFFSET && record.site_factor < NO_VAL;
  return is_raised ? record.site_factor - NICE_OFFSET : 0;
}

/// Empty where its user has no association with it in Slurm's accounting. Jobs may name any account
/// then, unless that is forbidden.
std::string own_account(const slurm_job_info_t& record) {
  return record.assoc_id == 0 || record.account == nullptr ? "" : record.account;
}

std::uint32_t own_priority(const slurm_job_info_t& record) {
  return record.priority - std::min(record.priority, site_factor_of(record));
}

JobEnding job_ending(std::uint32_t base_state) {
  switch (base_state) {
    case JOB_COMPLETE:
      return JobEnding::completed;
    case JOB_CANCELLED:
      return JobEnding::cancelled;
    case JOB_TIMEOUT:
      return JobEnding::timeout;
    case JOB_NODE_FAIL:
      return JobEnding::node_fail;
    case JOB_PREEMPTED:
      return JobEnding::preempted;
    case JOB_BOOT_FAIL:
      return JobEnding::boot_fail;
    case JOB_DEADLINE:
      return JobEnding::deadline;
    case JOB_OOM:
      return JobEnding::out_of_memory;
    default:
      return JobEnding::failed;
  }
}

JobState job_state(std::uint32_t state) {
  constexpr std::uint32_t requeued = JOB_REQUEUE | JOB_REQUEUE_HOLD | JOB_SPECIAL_EXIT;
  const std::uint32_t base = state & JOB_STATE_BASE;
  if (base == JOB_PENDING || (state & requeued) != 0) return JobState::pending;
  if (base != JOB_RUNNING && base != JOB_SUSPENDED) return JobState::ended;
  // Its nodes are still starting.
  return (state & JOB_CONFIGURING) != 0 ? JobState::pending : JobState::running;
}

void set_ending(ReplicaJob& job, std::uint32_t state, std::uint32_t wait_status) {
  job.ending = job_ending(state & JOB_STATE_BASE);
  const auto status = static_cast<int>(wait_status);
  if (WIFSIGNALED(status)) job.signal = WTERMSIG(status);
  if (WIFEXITED(status)) job.exit_status = WEXITSTATUS(status);
}

}  // namespace

std::optional<ReplicaMark> replica_mark(const slurm_job_info_t& record) {
  if (record.admin_comment == nullptr) return std::nullopt;
  return parse_replica_mark(record.admin_comment);
}

ReplicaJob replica_job(const slurm_job_info_t& record, const ReplicaAttempt& key) {
  ReplicaJob job;
  job.key = key;
  job.id = job_number(record);
  job.user = record.user_id;
  job.priority = own_priority(record);
  job.state = job_state(record.job_state);
  if (job.state != JobState::running) job.reason = reason_text(record);
  if (job.state == JobState::pending) {
    job.site_factor = site_factor_of(record);
    job.account = own_account(record);
  }
  if (job.state != JobState::pending && record.nodes != nullptr) {
    job.node = record.nodes;
    job.launch = static_cast<std::uint64_t>(record.start_time);
  }
  if (job.state != JobState::ended) return job;
  set_ending(job, record.job_state, record.exit_code);
  // A node that cannot start a program cancels its job, as a user does. Only a program that has
  // begun leaves a status behind, or else slurmctld notes 1. Who is cancelled ends by a signal.
  const bool has_begun = job.signal != 0 || job.exit_status > 1;
  if (job.ending == JobEnding::cancelled && !job.node.empty() && !has_begun) {
    const bool has_left = (record.job_state & JOB_COMPLETING) == 0;
    job.ending = has_left ? JobEnding::launch_failed : JobEnding::cancelling;
  }
  return job;
}

/// Slurm records a cancelled job before its node has said whether it had begun. nexad knows that.
ReplicaJob replica_job(const Completion& completion) {
  ReplicaJob job;
  job.key = completion.key;
  job.id = completion.job;
  job.user = completion.user;
  job.state = JobState::ended;
  job.node = completion.node;
  job.launch = completion.launch;
  if (job_state(completion.state) == JobState::ended) {
    set_ending(job, completion.state, completion.wait_status);
  } else {
    job.ending = JobEnding::vanished;  // as where a look shows that it waits again
    job.reason = "Requeued";
  }
  return job;
}

BatchJob batch_job(const slurm_job_info_t& record) {
  BatchJob job{job_number(record), BatchState::waiting};
  const JobState state = job_state(record.job_state);
  // One that was requeued waits for no time before it has left its node.
  const bool runs = (record.job_state & JOB_COMPLETING) != 0 || state == JobState::running;
  if (state == JobState::ended) {
    job.state = BatchState::ended;
  } else if (runs) {
    job.state = BatchState::running;
  } else if (record.eligible_time > std::time(nullptr)) {
    job.state = BatchState::deferred;
  }
  return job;
}

}  // namespace nexa::slurm
