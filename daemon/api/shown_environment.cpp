#include "daemon/api/shown_environment.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "daemon/events/event_sink.hpp"
#include "daemon/store/environment_files.hpp"

namespace nexa::daemon {
namespace {

/// Sorted: the variables that the job's array sets, and its task table shows.
std::vector<std::string> parameters_of_task(const Cluster& cluster, const JobRecord& job) {
  const auto array = cluster.arrays().by_id.find(core::JobId{job.array_first});
  if (array == cluster.arrays().by_id.end()) return {};
  return naming_of(cluster, array->second).variables;
}

nlohmann::ordered_json environment_with(const Cluster& cluster, const JobRecord& job,
                                        const std::string& placeholder) {
  const std::vector<std::string> parameters = parameters_of_task(cluster, job);
  auto json = nlohmann::ordered_json::object();
  for (const auto& [name, value] : job.description.environment) {
    const bool is_parameter = job.handling.salt ? !job.handling.conceals(name)
                                                : std::ranges::binary_search(parameters, name);
    json[name] = is_parameter ? value : placeholder;
  }
  return json;
}

}  // namespace

bool may_see_values(const Caller& caller, const JobRecord& job) {
  return caller.user == job.user && !job.control &&
         (caller.scope == TokenScope::submit || caller.scope == TokenScope::admin);
}

nlohmann::ordered_json hidden_environment(const Cluster& cluster, const JobRecord& job) {
  return environment_with(cluster, job, "(hidden)");
}

nlohmann::ordered_json shown_environment(const Call& call, const JobRecord& job) {
  const Cluster& cluster = call.events.cluster();
  if (!may_see_values(call.caller, job)) return hidden_environment(cluster, job);
  const auto variables = read_environment(call.events.state(), job);
  if (variables) return nlohmann::ordered_json::object_t(variables->begin(), variables->end());
  switch (variables.error().code) {
    case core::ErrorCode::conflict:
      return environment_with(cluster, job, "(purged)");
    case core::ErrorCode::not_found:
      return environment_with(cluster, job, "(missing)");
    default:
      return environment_with(cluster, job, "(damaged)");
  }
}

}  // namespace nexa::daemon
