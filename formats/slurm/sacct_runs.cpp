#include "formats/slurm/sacct_runs.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <tuple>
#include <vector>

namespace nexa::formats {
namespace {

/// Positions of jobs, with the rows of one job ID together and in the order of their runs.
std::vector<std::uint32_t> by_id_and_time(const std::vector<LoggedJob>& jobs) {
  std::vector<std::uint32_t> order(jobs.size());
  std::iota(order.begin(), order.end(), 0);
  const auto key = [&](std::uint32_t at) {
    const LoggedJob& job = jobs[at];
    return std::tie(job.number, job.id, job.submit, job.recorded_wait_s, job.state, job.run_time);
  };
  std::stable_sort(order.begin(), order.end(), [&](auto a, auto b) { return key(a) < key(b); });
  return order;
}

bool is_same_run(const LoggedJob& older, const LoggedJob& newer) {
  return older.id == newer.id && older.submit == newer.submit &&
         (older.state == LoggedState::pending || older.recorded_wait_s == newer.recorded_wait_s);
}

constexpr core::Duration start_slack = core::seconds(2);

/// Without a throttle, a task is eligible by the time that the one before it starts. With one, it
/// becomes eligible only when one of the running tasks ends. Zero if no task shows that.
/// With `is_assumed`, the most tasks that ran at once.
std::uint32_t throttle_shown_by(const std::vector<const LoggedJob*>& tasks,
                                bool is_assumed = false) {
  std::multiset<core::Time> ends;  // of those that ran at the last start
  core::Time last_start{};
  std::size_t most_running = 0;
  std::size_t held_at = 0;
  for (const LoggedJob* const task : tasks) {
    const core::Time eligible = task->submit + task->hold;
    if (!ends.empty() && eligible > last_start + start_slack &&
        eligible + start_slack >= *ends.begin())
      held_at = std::max(held_at, ends.size());
    last_start = task->start();
    ends.erase(ends.begin(), ends.upper_bound(last_start));
    ends.insert(task->end());
    most_running = std::max(most_running, ends.size());
  }
  return is_assumed || held_at == most_running ? static_cast<std::uint32_t>(most_running) : 0;
}

/// The first task that started while `most` others ran; null if there is none.
const LoggedJob* first_beyond(std::uint32_t most, const std::vector<const LoggedJob*>& tasks) {
  std::multiset<core::Time> ends;
  for (const LoggedJob* const task : tasks) {
    ends.erase(ends.begin(), ends.upper_bound(task->start() + start_slack));
    if (ends.size() >= most) return task;
    ends.insert(task->end());
  }
  return nullptr;
}

}  // namespace

void relate_runs(LoggedJobs& log) {
  std::vector<LoggedJob>& jobs = log.jobs;
  std::vector<std::uint32_t> order = by_id_and_time(jobs);
  for (std::size_t at = 1; at < order.size(); ++at) {
    LoggedJob& older = jobs[order[at - 1]];
    if (!is_same_run(older, jobs[order[at]])) continue;
    log.repairs.add("repeated row: counted once", std::max(older.line, jobs[order[at]].line));
    older.id.clear();
  }
  if (std::erase_if(jobs, [](const LoggedJob& job) { return job.id.empty(); }) != 0)
    order = by_id_and_time(jobs);
  std::uint32_t run = 0;
  for (std::size_t at = 1; at < order.size(); ++at) {
    LoggedJob& earlier = jobs[order[at - 1]];
    LoggedJob& job = jobs[order[at]];
    const bool is_rerun = earlier.id == job.id && earlier.state == LoggedState::interrupted;
    run = is_rerun ? run + 1 : 0;
    if (!is_rerun) continue;
    earlier.interrupted_run = run;
    job.previous_run = order[at - 1];
    log.repairs.add("job requeued: each run is simulated as a job", job.line);
  }
}

void complete_unstarted(LoggedJobs& log) {
  double total_s = 0;
  double count = 0;
  for (const LoggedJob& job : log.jobs) {
    if (!job.has_started()) continue;
    total_s += core::to_seconds(job.run_time);
    ++count;
    if (job.state == LoggedState::running)
      log.repairs.add("job still running: it ends after its Elapsed", job.line);
  }
  const core::Time last = log.last_time();
  for (LoggedJob& job : log.jobs) {
    if (job.has_started()) continue;
    const bool is_pending = job.state == LoggedState::pending;
    log.repairs.add(is_pending ? "job still pending: queued, but not reported"
                               : "job cancelled while pending: queued until then, but not reported",
                    job.line);
    if (is_pending) job.withdrawn_after = last - job.submit;
    job.run_time = core::seconds(1 + static_cast<std::int64_t>(total_s / std::max(count, 1.0)));
    if (job.time_limit != core::Duration{}) job.run_time = std::min(job.run_time, job.time_limit);
  }
  if (count == 0) log.jobs.clear();
}

void infer_throttles(LoggedJobs& log) {
  std::map<std::uint32_t, std::vector<const LoggedJob*>> arrays;
  for (const LoggedJob& job : log.jobs) {
    if (log.requests[job.request].is_array && job.recorded_wait_s >= 0 && !job.previous_run)
      arrays[job.number].push_back(&job);
  }
  for (auto& [number, tasks] : arrays) {
    std::stable_sort(tasks.begin(), tasks.end(),
                     [](auto* a, auto* b) { return a->start() < b->start(); });
    if (const auto given = log.array_throttles.find(number); given != log.array_throttles.end()) {
      const LoggedJob* const task = first_beyond(given->second, tasks);
      if (task == nullptr) continue;
      log.raised_throttles[number] = {
          log.shows_eligibility ? task->submit + task->hold : task->start(),
          throttle_shown_by(tasks, !log.shows_eligibility)};
      log.repairs.add("more tasks ran than the array throttle allows: the record is followed",
                      task->line);
      continue;
    }
    // Each task of such an array has its own predecessor.
    const auto dependency = log.dependencies.find(std::to_string(number));
    if (dependency != log.dependencies.end() &&
        dependency->second.find("aftercorr") != std::string::npos)
      continue;
    const std::uint32_t most = throttle_shown_by(tasks);
    if (most == 0) continue;
    log.array_throttles[number] = most;
    log.repairs.add("array throttle inferred from Eligible", tasks.front()->line);
  }
}

}  // namespace nexa::formats
