#include "simulator/model/job_gates.hpp"

#include <algorithm>

#include "core/model/reruns.hpp"

namespace nexa::simulator {
namespace {

bool has_earlier_predecessor(const core::Dependency& a, const core::Dependency& b) {
  return a.after < b.after;
}

}  // namespace

JobGates::JobGates(const core::Workload& workload) {
  if (workload.dependencies.empty() && workload.throttles.empty() && workload.withdrawals.empty())
    return;
  jobs_.resize(workload.jobs.size());
  for (const auto& [job, after] : workload.withdrawals)
    jobs_[job].withdrawn = workload.jobs[job].submit + after;
  for (const core::Dependency& dependency : workload.dependencies) {
    Job& job = jobs_[dependency.job];
    if (dependency.after == core::Dependency::submission) {
      job.not_before =
          std::max(job.not_before, workload.jobs[dependency.job].submit + dependency.delay);
    } else {
      ++job.unmet;
      dependencies_.push_back(dependency);
      if (core::is_rerun(workload, dependency)) jobs_[dependency.after].has_rerun = true;
    }
  }
  std::stable_sort(dependencies_.begin(), dependencies_.end(), has_earlier_predecessor);
  for (const core::Throttle& throttle : workload.throttles) {
    rooms_.push_back({throttle.most, {}});
    for (const std::uint32_t job : throttle.jobs) {
      jobs_[job].throttle = static_cast<std::uint32_t>(rooms_.size());
    }
  }
}

void JobGates::count_down(std::uint32_t number, core::Time not_before) {
  Job& job = jobs_[number];
  job.not_before = std::max(job.not_before, not_before);
  if (--job.unmet == 0) due_.emplace(job.not_before, number);
}

void JobGates::submit(std::uint32_t job, core::Time now) {
  count_down(job, now);
}

void JobGates::meet(std::uint32_t job, bool on_start, core::Time now) {
  if (on_start && std::exchange(jobs_[job].has_started, true)) return;
  const auto [first, last] =
      std::equal_range(dependencies_.begin(), dependencies_.end(), core::Dependency{.after = job},
                       has_earlier_predecessor);
  for (auto dependency = first; dependency != last; ++dependency) {
    if (dependency->on_start == on_start) count_down(dependency->job, now + dependency->delay);
  }
}

void JobGates::note_end(std::uint32_t job, core::Time now) {
  meet(job, true, now);
  meet(job, false, now);
  withdrawn_.erase({jobs_[job].withdrawn, job});
  if (jobs_[job].throttle == 0) return;
  Room& room = rooms_[jobs_[job].throttle - 1];
  ++room.free;
  if (!room.waiting.empty()) due_.emplace(now, room.waiting.extract(room.waiting.begin()).value());
}

std::optional<std::uint32_t> JobGates::take_eligible(core::Time now) {
  while (first_of(due_) <= now) {
    const std::uint32_t number = due_.extract(due_.begin()).value().second;
    Job& job = jobs_[number];
    if (job.throttle != 0) {
      Room& room = rooms_[job.throttle - 1];
      if (room.free == 0) {
        room.waiting.insert(number);
        continue;
      }
      --room.free;
    }
    job.unmet = released;
    if (job.withdrawn != core::never) {
      job.withdrawn = std::max(job.withdrawn, now + core::Duration{1});
      withdrawn_.emplace(job.withdrawn, number);
    }
    return number;
  }
  return std::nullopt;
}

std::optional<std::uint32_t> JobGates::take_withdrawn(core::Time now) {
  if (first_of(withdrawn_) > now) return std::nullopt;
  return withdrawn_.extract(withdrawn_.begin()).value().second;
}

}  // namespace nexa::simulator
