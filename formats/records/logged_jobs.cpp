#include "formats/records/logged_jobs.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace nexa::formats {

void RepairCounts::add(std::string_view what, std::uint64_t line) {
  const auto known =
      std::find_if(repairs_.begin(), repairs_.end(),
                   [what](const core::Repair& repair) { return repair.what == what; });
  if (known == repairs_.end()) {
    repairs_.push_back({std::string(what), 1, line});
  } else {
    ++known->count;
  }
}

core::Time LoggedJob::start() const {
  return submit + core::Duration{std::llround(double{std::max(recorded_wait_s, 0.0F)} * 1e6)};
}

core::Time LoggedJobs::last_time() const {
  core::Time last = core::Time::min();
  for (const LoggedJob& job : jobs) last = std::max(last, job.end());
  return last;
}

void LoggedJobs::add(LoggedJob job, const LoggedRequest& request, std::string_view partition) {
  const auto [numbered, is_new] = request_numbers_.try_emplace(request, requests.size());
  if (is_new) requests.push_back(request);
  job.request = numbered->second;
  auto named = partition_numbers_.find(partition);
  if (named == partition_numbers_.end()) {
    named = partition_numbers_.emplace(partition, partitions.size()).first;
    partitions.emplace_back(partition);
  }
  job.partition = named->second;
  jobs.push_back(std::move(job));
}

}  // namespace nexa::formats
