#include <algorithm>

#include "daemon/api/calls.hpp"
#include "daemon/store/purged_files.hpp"

namespace nexa::daemon {

void call_job_purge(Call&& call) {
  const JobRecord* job = job_of(call);
  if (job == nullptr) return;
  const core::JobId id = job->id;
  if (!tell(call, JobPurged{.job = id, .by = call.caller.user})) return;

  const Cluster& cluster = call.events.cluster();
  const NeededFiles needed(cluster);
  const std::vector<core::JobInput>& inputs = cluster.find(id)->description.inputs;
  CallAnswer answer;
  answer.result = {{"job", id.value}, {"deferred", nlohmann::ordered_json::array()}};
  if (needed.has_outputs_of(id) || cluster.find(id)->has_open_replica())
    answer.result["deferred"].push_back("outputs");
  if (std::any_of(inputs.begin(), inputs.end(), [&](const core::JobInput& input) {
        return input.sha256 && needed.has_input(*input.sha256);
      })) {
    answer.result["deferred"].push_back("inputs");
  }
  call.answer(std::move(answer));
}

}  // namespace nexa::daemon
