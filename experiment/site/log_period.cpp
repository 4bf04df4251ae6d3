#include "experiment/site/log_period.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "base/text/source.hpp"
#include "experiment/site/job_dependencies.hpp"
#include "formats/slurm/slurm_values.hpp"

namespace nexa::experiment {
namespace {

/// Whether jobs that ended before `first_end` seem to be missing: job IDs have gaps, or the first
/// job to start has waited for something.
bool lacks_earlier_jobs(const formats::LoggedJobs& log, core::Time first_end) {
  constexpr core::Duration longest_idle_wait = core::seconds(60);
  std::set<std::uint32_t> numbers;
  std::uint64_t used_ids = 0;  // a task of an array gets an ID of its own when it starts
  const formats::LoggedJob* first = nullptr;
  for (const formats::LoggedJob& job : log.jobs) {
    if (job.submit > first_end) continue;
    const bool has_started = job.has_started() && job.start() <= first_end;
    if (numbers.insert(job.number).second) ++used_ids;
    if (has_started && log.requests[job.request].is_array) ++used_ids;
    if (has_started && (first == nullptr || job.start() < first->start())) first = &job;
  }
  if (first == nullptr) return false;
  // A few are missing in any case, such as those of refused jobs.
  if (*numbers.rbegin() - *numbers.begin() >= used_ids + used_ids / 4) return true;
  return *numbers.begin() > 1 && first->start() - first->submit - first->hold > longest_idle_wait;
}

/// sacct lists every job that ended after its `--starttime`. So from the first end on, the state of
/// the cluster is known in full.
void infer_start(const formats::LoggedJobs& log, LogPeriod& period) {
  core::Time first_end = core::never;
  std::ptrdiff_t started = 0;
  for (const formats::LoggedJob& job : log.jobs) {
    if (!job.has_started()) continue;
    if (job.recorded_wait_s < 0) return;
    first_end = std::min(first_end, job.end());
    ++started;
  }
  if (!lacks_earlier_jobs(log, first_end)) return;
  const auto later = std::count_if(log.jobs.begin(), log.jobs.end(), [&](const auto& job) {
    return job.has_started() && job.start() >= first_end;
  });
  period.starts_cold = 3 * later < started;
  if (period.starts_cold) return;
  period.is_window = period.is_inferred = true;
  period.times.start = first_end;
}

bool is_reported(const formats::LoggedJob& job, const LogPeriod& period) {
  return job.has_started() && job.start() >= period.times.start && job.submit <= period.times.end;
}

bool mostly_start_by(core::Time time, const formats::LoggedJobs& log, const LogPeriod& period) {
  std::int64_t majority = 0;
  for (const formats::LoggedJob& job : log.jobs) {
    if (is_reported(job, period)) majority += job.start() < time ? 1 : -1;
  }
  return majority > 0;
}

core::Result<core::Time> period_bound(std::string_view name, const std::string& text) {
  if (const auto time = formats::parse_date_or_time(text)) return *time;
  return core::make_error(
      core::ErrorCode::invalid_argument,
      fmt::format("'{}' is {}, which is not a time", name, base::in_quotes(text)),
      "write YYYY-MM-DD or YYYY-MM-DDTHH:MM:SS, in the time zone of the jobs");
}

}  // namespace

AtStart state_at_start(const formats::LoggedJob& job, const LogPeriod& period) {
  const core::Time start = period.times.start;
  if (job.submit >= start) return AtStart::not_submitted;
  if (job.end() < start) return AtStart::had_ended;
  return job.has_started() && job.start() < start ? AtStart::was_running : AtStart::was_queued;
}

core::Result<LogPeriod> find_period(const formats::LoggedJobs& log,
                                    const formats::WorkloadSource& source) {
  const auto [first, last] =
      std::minmax_element(log.jobs.begin(), log.jobs.end(),
                          [](const auto& a, const auto& b) { return a.submit < b.submit; });
  LogPeriod period{.times = {first->submit, core::never}};
  if (!source.since.empty()) {
    const auto since = period_bound("since", source.since);
    if (!since) return since.error();
    period.is_window = *since > first->submit;
    period.times.start = std::max(*since, first->submit);
  } else if (log.is_from_slurm) {
    infer_start(log, period);
  }
  if (!source.until.empty()) {
    const auto until = period_bound("until", source.until);
    if (!until) return until.error();
    if (*until <= log.last_time()) period.times.end = *until;
  } else if (period.is_window && mostly_start_by(last->submit, log, period)) {
    period.times.end = last->submit;
  }
  const auto counts = [&](const formats::LoggedJob& job) { return is_reported(job, period); };
  if (period.times.start < period.times.end &&
      std::any_of(log.jobs.begin(), log.jobs.end(), counts))
    return period;
  return core::make_error(
      core::ErrorCode::invalid_argument, "no job starts between 'since' and 'until'",
      fmt::format("the jobs were submitted from {} to {}", formats::timestamp_text(first->submit),
                  formats::timestamp_text(last->submit)));
}

void apply_period(const formats::LoggedJobs& log, const LogPeriod& period,
                  core::Workload& workload) {
  workload.period = period.times;
  const auto was_running = [&](std::uint32_t job) {
    return state_at_start(log.jobs[job], period) == AtStart::was_running;
  };
  std::erase_if(workload.dependencies,
                [&](const core::Dependency& one) { return was_running(one.job); });
  for (core::Dependency& one : workload.dependencies) {
    if (one.after == core::Dependency::submission) continue;
    const formats::LoggedJob& other = log.jobs[one.after];
    if (state_at_start(other, period) != AtStart::had_ended) continue;
    // The other job is dropped, but the delay may reach into the period.
    const core::Time met = met_at(log, one);
    one = {.job = one.job, .delay = std::max(met - log.jobs[one.job].submit, core::Duration{})};
  }
  for (core::Throttle& throttle : workload.throttles) {
    // scontrol may have raised it.
    const auto running = std::count_if(throttle.jobs.begin(), throttle.jobs.end(), was_running);
    throttle.most = std::max(throttle.most, static_cast<std::uint32_t>(running));
  }
  std::vector<std::uint32_t> kept;
  for (std::uint32_t index = 0; index < log.jobs.size(); ++index) {
    const formats::LoggedJob& job = log.jobs[index];
    const AtStart state = state_at_start(job, period);
    workload.is_background.push_back(is_reported(job, period) ? 0 : 1);
    if (state == AtStart::had_ended) continue;
    kept.push_back(index);
    if (!job.has_started()) workload.withdrawals.push_back({index, job.withdrawn_after});
    if (state == AtStart::not_submitted) continue;
    const core::Time arrival = state == AtStart::was_running ? job.start() : period.times.start;
    workload.dependencies.push_back({.job = index, .delay = arrival - job.submit});
  }
  if (kept.size() != log.jobs.size()) workload.keep_jobs(kept);
}

}  // namespace nexa::experiment
