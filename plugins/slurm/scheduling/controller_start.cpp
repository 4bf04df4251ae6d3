// SPDX-License-Identifier: GPL-2.0-or-later
#include <algorithm>
#include <utility>
#include <vector>

#include "plugins/slurm/scheduling/controller.hpp"
#include "plugins/slurm/slurm_api.hpp"
#include "plugins/slurm/slurm_scheduler_api.hpp"

namespace nexa::slurm::scheduling {
namespace {

bool waits(const job_record_t& record) {
  const job_record_t* const job = &record;
  return IS_JOB_PENDING(job) && !IS_JOB_COMPLETING(job);
}

Bitmap copy_of(bitstr_t* bitmap) {
  return Bitmap(bitmap == nullptr ? nullptr : bit_copy(bitmap));
}

void replace(bitstr_t*& bitmap, Bitmap other) {
  const Bitmap old(std::exchange(bitmap, other.release()));
}

/// The account may have been closed to the user since the job was submitted, or the QOS.
bool has_valid_account(job_record_t& job) {
  const int account = assoc_mgr_validate_assoc_id(acct_db_conn, job.assoc_id, accounting_enforce);
  if (account != SLURM_SUCCESS) {
    job.state_reason = FAIL_ACCOUNT;
    xfree(job.state_desc);
    return false;
  }
  const bool checks_qos = job.qos_id != 0 && job.assoc_ptr != nullptr &&
                          (accounting_enforce & ACCOUNTING_ENFORCE_QOS) != 0 &&
                          job.limit_set.qos == 0;
  if (!checks_qos) return true;
  assoc_mgr_lock_t locks{};
  locks.assoc = locks.qos = READ_LOCK;
  assoc_mgr_lock(&locks);
  const slurmdb_assoc_usage_t* const usage = job.assoc_ptr->usage;
  const bool is_valid = job.qos_id < g_qos_count && usage != nullptr &&
                        usage->valid_qos != nullptr && bit_test(usage->valid_qos, job.qos_id);
  assoc_mgr_unlock(&locks);
  if (!is_valid) job_fail_qos(&job, "nexapod", false);
  return is_valid;
}

/// What Slurm's main scheduler checks before it looks for nodes.
bool may_start(job_record_t& job) {
  if (!job_independent(&job) || !has_valid_account(job)) return false;
  if (job.deadline != 0 && job.deadline != NO_VAL) {
    char name[] = "nexapod";
    if (!deadline_ok(&job, name)) return false;
  }
  if (license_job_test(&job, std::time(nullptr), true) == SLURM_SUCCESS) return true;
  job.state_reason = WAIT_LICENSES;
  xfree(job.state_desc);
  return false;
}

/// Lets a job that must be over at some time have no later end. Gives its old limit back unless it
/// has started.
class DeadlineLimit {
 public:
  explicit DeadlineLimit(job_record_t& job) : job_(job), limit_(job.time_limit) {
    if (job.deadline == 0 || job.deadline == NO_VAL) return;
    const std::time_t left = (job.deadline - std::time(nullptr)) / 60;
    std::uint32_t limit = job.time_limit;
    if (limit == NO_VAL) limit = job.part_ptr->default_time;
    if (limit == NO_VAL) limit = job.part_ptr->max_time;
    job.time_limit = static_cast<std::uint32_t>(std::clamp<std::time_t>(left, 1, limit));
  }
  DeadlineLimit(const DeadlineLimit&) = delete;
  DeadlineLimit& operator=(const DeadlineLimit&) = delete;
  ~DeadlineLimit() {
    if (waits(job_)) job_.time_limit = limit_;
  }

 private:
  job_record_t& job_;
  std::uint32_t limit_;
};

/// Keeps Slurm from ending other jobs for this one: it waits while it has done so lately.
class WithoutPreemption {
 public:
  explicit WithoutPreemption(job_record_t& job)
      : job_(job), last_(std::exchange(job.details->preempt_start_time, std::time(nullptr))) {}
  WithoutPreemption(const WithoutPreemption&) = delete;
  WithoutPreemption& operator=(const WithoutPreemption&) = delete;
  ~WithoutPreemption() {
    if (job_.details != nullptr) job_.details->preempt_start_time = last_;
  }

 private:
  job_record_t& job_;
  std::time_t last_;
};

/// Lets Slurm choose among all nodes but `excluded`. Where that is null, it may also preempt.
int select_outside(job_record_t& job, bitstr_t* excluded) {
  const DeadlineLimit limit(job);
  use_features(job);
  if (excluded == nullptr) {
    return select_nodes_for(job);
  }
  const WithoutPreemption without_preemption(job);
  const Bitmap original = copy_of(job.details->exc_node_bitmap);
  if (original) {
    bit_or(job.details->exc_node_bitmap, excluded);
  } else {
    job.details->exc_node_bitmap = bit_copy(excluded);
  }
  const bool is_array = job.array_recs != nullptr;
  const int code = select_nodes_for(job);
  if (job.details != nullptr) replace(job.details->exc_node_bitmap, copy_of(original.get()));
  // The other tasks of an array are a copy of the one that has started.
  job_record_t* const rest = is_array ? find_job_record(job.array_job_id) : nullptr;
  if (rest != nullptr && rest != &job && rest->details != nullptr) {
    replace(rest->details->exc_node_bitmap, copy_of(original.get()));
  }
  return code;
}

std::vector<part_record_t*> partitions_of(const job_record_t& job) {
  if (job.part_ptr_list == nullptr) return {job.part_ptr};
  std::vector<part_record_t*> partitions;
  const auto add = [](void* partition, void* all) {
    static_cast<std::vector<part_record_t*>*>(all)->push_back(
        static_cast<part_record_t*>(partition));
    return 0;
  };
  list_for_each(job.part_ptr_list, add, &partitions);
  return partitions;
}

/// Null if the start names no nodes, or fewer than the job needs. Also where Slurm suspends jobs.
Bitmap nodes_outside(const Start& start, const job_record_t& job) {
  if (suspends_jobs()) return nullptr;
  if (start.nodes.empty() || start.nodes.size() < job.details->min_nodes) return nullptr;
  Bitmap nodes(bit_alloc(node_record_count));
  for (const std::uint32_t node : start.nodes) bit_set(nodes.get(), static_cast<bitoff_t>(node));
  bit_not(nodes.get());
  return nodes;
}

bool start_outside(job_record_t& job, bitstr_t* excluded) {
  part_record_t* const before = job.part_ptr;
  for (part_record_t* const partition : partitions_of(job)) {
    job_record_t* checked = &job;
    job.part_ptr = partition;
    if (job_limits_check(&checked, false) != WAIT_NO_REASON) continue;
    if (select_outside(job, excluded) == SLURM_SUCCESS) return true;
    // Others are making room for it in this partition.
    if (!waits(job) || job.preempt_in_progress) return false;
  }
  job.part_ptr = before;
  return false;
}

void launch(job_record_t* job) {
  last_job_update = std::time(nullptr);
  info("nexapod: started JobId=%u on %s in %s", job->job_id, job->nodes, job->part_ptr->name);
  if (job->batch_flag == 0) {
    srun_allocate(job);
  } else if (!IS_JOB_CONFIGURING(job)) {
    launch_job(job);
  }
  rebuild_job_part_list(job);
}

/// Slurm may have read other settings since the look.
bool are_same_nodes(const Start& start, const Look& look) {
  return look.nodes.size() == static_cast<std::size_t>(node_record_count) &&
         std::all_of(start.nodes.begin(), start.nodes.end(), [&](std::uint32_t index) {
           const node_record_t* const node = node_record_table_ptr[index];
           return node != nullptr && node->name != nullptr && look.nodes[index].name == node->name;
         });
}

}  // namespace

Answer start_job(const Start& start, const Look& look) {
  job_record_t* const job = find_job_record(start.job);
  const bool is_there = job != nullptr && waits(*job) && job->priority != 0 &&
                        job->details != nullptr && job->part_ptr != nullptr;
  if (!is_there || !are_same_nodes(start, look)) return {.kind = Answer::Kind::postponed};
  if (!may_start(*job)) return {.kind = Answer::Kind::refused};
  const Bitmap excluded = nodes_outside(start, *job);
  const bool has_started = start_outside(*job, excluded.get()) ||
                           (excluded && waits(*job) && start_outside(*job, nullptr));
  if (!has_started) return {.kind = Answer::Kind::refused};
  launch(job);
  return {.kind = Answer::Kind::started, .running = see_running_job(*job)};
}

}  // namespace nexa::slurm::scheduling
