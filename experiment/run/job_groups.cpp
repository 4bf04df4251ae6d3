#include "experiment/run/job_groups.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace nexa::experiment {

std::vector<JobGrouping> groupings_of(const core::Workload& workload, const core::Site* site,
                                      bool with_users) {
  std::vector<JobGrouping> groupings;
  const auto add = [&](std::string_view name, const core::JobLabels& labels) {
    const bool has_names = std::any_of(labels.names.begin(), labels.names.end(),
                                       [](const std::string& one) { return !one.empty(); });
    if (has_names) groupings.push_back({name, labels});
  };
  add("partition", workload.partitions);
  add("account", workload.accounts);
  if (!workload.ids.empty() && workload.queues.names.size() > 1) add("qos", workload.queues);
  core::JobLabels users = workload.users;
  std::map<std::uint32_t, std::uint32_t> numbers;
  for (std::size_t job = 0;
       with_users && workload.users.of_job.empty() && job < workload.jobs.size(); ++job) {
    const auto [known, is_new] = numbers.try_emplace(workload.jobs[job].user, numbers.size());
    if (is_new) users.names.push_back(std::to_string(known->first));
    users.of_job.push_back(known->second);
  }
  if (with_users) add("user", users);
  constexpr std::array<std::uint64_t, 6> largest{1, 4, 16, 64, 256, 1024};
  core::JobLabels sizes{{"1 core", "2-4", "5-16", "17-64", "65-256", "257-1024", "over 1024"}, {}};
  for (const core::WorkloadJob& job : workload.jobs) {
    const core::Request request = workload.request_of(job);
    const std::uint64_t asked =
        site == nullptr ? 0 : site->classes[request.batch_class].requested_cpus;
    const auto* const size =
        std::lower_bound(largest.begin(), largest.end(), asked != 0 ? asked : request.cores());
    sizes.of_job.push_back(static_cast<std::uint32_t>(size - largest.begin()));
  }
  add("size", sizes);
  return groupings;
}

}  // namespace nexa::experiment
