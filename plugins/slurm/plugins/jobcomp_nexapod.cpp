// SPDX-License-Identifier: GPL-2.0-or-later

// Keeps how each replica has ended in the folder that JobCompLoc names: see completion_spool.hpp.
// Slurm calls these functions one at a time, with its lock on jobs held, so they touch no file.

#include <chrono>
#include <cstddef>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>

#include "plugins/slurm/completion_writer.hpp"
#include "plugins/slurm/guard.hpp"
#include "plugins/slurm/replica_mark.hpp"
#include "plugins/slurm/slurm_api.hpp"

NEXA_SLURM_PLUGIN("records the completion of nexapod's replicas", "jobcomp/nexapod")

namespace nexa::slurm {
namespace {

Guard guard(
    [](const char* function, const char* reason) {
      error("%s: %s failed: %s; nothing is recorded until slurmctld is restarted", plugin_type,
            function, reason);
    },
    log_time);

/// Made for the first replica, since sacct loads this plugin too. It is never destroyed: its thread
/// may wait for a disk that does not answer, and slurmctld must end all the same.
CompletionWriter* writer = nullptr;
bool is_overflowing = false;

void start_writer() {
  constexpr std::size_t capacity = 65'536;  // six times Slurm's default MaxJobCount; 5 MiB
  const std::string folder = slurm_conf.job_comp_loc == nullptr ? "" : slurm_conf.job_comp_loc;
  if (!folder.starts_with('/')) throw std::runtime_error("JobCompLoc is not an absolute path");
  const auto store = [folder](std::span<const Completion> completions) {
    const auto today = std::chrono::floor<std::chrono::days>(std::chrono::system_clock::now());
    return append_completions(folder, today, completions);
  };
  writer = new CompletionWriter(capacity, store, [](const char* reason) {
    error("%s: %s; completion records are kept in memory until this is fixed", plugin_type, reason);
  });
}

void record(const job_record_t& job) {
  if (job.admin_comment == nullptr || IS_JOB_RESIZING((&job))) return;
  const auto mark = parse_replica_mark(job.admin_comment);
  if (!mark || (job.comment != nullptr && job.comment == surplus_note)) return;
  if (writer == nullptr) start_writer();
  const bool has_run = job.nodes != nullptr && *job.nodes != '\0';
  const bool is_lost =
      !writer->push({.nexad = mark->of,
                     .key = mark->key,
                     .job = job.job_id,
                     .user = job.user_id,
                     .state = job.job_state,
                     .wait_status = job.exit_code,
                     .launch = has_run ? static_cast<std::uint64_t>(job.start_time) : 0,
                     .node = has_run ? job.nodes : ""});
  if (!std::exchange(is_overflowing, is_lost) && is_lost) {
    error("%s: too many completion records are waiting to be written; dropping new ones",
          plugin_type);
  }
}

int record_guarded(const job_record_t& job) {
  guard.run("jobcomp_record", [&] { record(job); });
  return SLURM_SUCCESS;
}

}  // namespace
}  // namespace nexa::slurm

NEXA_SLURM_EXPORT int fini() {
  using nexa::slurm::writer;
  if (writer != nullptr && !writer->flush(std::chrono::seconds(2))) {
    error("%s: some completion records were not written to disk", plugin_type);
  }
  return SLURM_SUCCESS;
}

NEXA_SLURM_EXPORT int jobcomp_p_set_location(NEXA_BEFORE_23_02(char* /*location*/)) {
  return SLURM_SUCCESS;
}

#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(25, 5, 0)
NEXA_SLURM_EXPORT int jobcomp_p_record_job_start(job_record_t* /*job*/, uint32_t /*event*/) {
  return SLURM_SUCCESS;
}

NEXA_SLURM_EXPORT int jobcomp_p_record_job_end(job_record_t* job, uint32_t /*event*/) {
  return nexa::slurm::record_guarded(*job);
}
#else
NEXA_SLURM_EXPORT int jobcomp_p_log_record(job_record_t* job) {
  return nexa::slurm::record_guarded(*job);
}
#endif

/// For `sacct --completion`, which finds nothing here.
NEXA_SLURM_EXPORT nexa::slurm::SlurmList* jobcomp_p_get_jobs(slurmdb_job_cond_t* /*condition*/) {
  return list_create(nullptr);
}
