#include "daemon/api/shown_environment.hpp"

#include <string>

#include "daemon/events/event_sink.hpp"
#include "daemon/store/environment_files.hpp"

namespace nexa::daemon {
namespace {

nlohmann::ordered_json environment_with(const JobRecord& job, const std::string& placeholder) {
  auto json = nlohmann::ordered_json::object();
  for (const auto& [name, value] : job.description.environment) {
    const bool is_parameter = job.handling.salt && !job.handling.conceals(name);
    json[name] = is_parameter ? value : placeholder;
  }
  return json;
}

}  // namespace

bool may_see_values(const Caller& caller, const JobRecord& job) {
  return caller.user == job.user && !job.control &&
         (caller.scope == TokenScope::submit || caller.scope == TokenScope::admin);
}

nlohmann::ordered_json hidden_environment(const JobRecord& job) {
  return environment_with(job, "(hidden)");
}

nlohmann::ordered_json shown_environment(const Call& call, const JobRecord& job) {
  if (!may_see_values(call.caller, job)) return hidden_environment(job);
  const auto variables = read_environment(call.events.state(), job);
  if (variables) return nlohmann::ordered_json::object_t(variables->begin(), variables->end());
  switch (variables.error().code) {
    case core::ErrorCode::conflict:
      return environment_with(job, "(purged)");
    case core::ErrorCode::not_found:
      return environment_with(job, "(missing)");
    default:
      return environment_with(job, "(damaged)");
  }
}

}  // namespace nexa::daemon
