#include "formats/records/logged_jobs.hpp"

#include <algorithm>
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
