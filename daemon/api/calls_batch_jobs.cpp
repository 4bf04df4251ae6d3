// Jobs that are asked for by a job of Slurm: `sbatch --nexa-…`, and `srun`.

#include <utility>

#include "core/bytes/hex.hpp"
#include "daemon/api/calls.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

std::optional<BatchJob> parse_batch_job(const Json& object) {
  constexpr std::size_t longest = 64;
  if (!object.is_object() || object.size() != 2 + object.count("step")) return std::nullopt;
  const auto id = object.find("id");
  const auto submission = object.find("submission");
  if (id == object.end() || !id->is_number_unsigned()) return std::nullopt;
  if (submission == object.end() || !submission->is_string()) return std::nullopt;
  const auto number = id->get<std::uint64_t>();
  const auto text = submission->get<std::string>();
  const bool is_good = number >= 1 && number <= UINT32_MAX && !text.empty() &&
                       text.size() <= longest &&
                       text.find_first_not_of(core::hex_digits) == std::string::npos;
  if (!is_good) return std::nullopt;
  BatchJob job{static_cast<std::uint32_t>(number), text};
  if (const auto step = object.find("step"); step != object.end()) {
    if (!step->is_number_unsigned() || step->get<std::uint64_t>() > UINT32_MAX) return std::nullopt;
    job.step = step->get<std::uint32_t>();
  }
  return job;
}

}  // namespace

bool take_batch_job(const Call& call, std::optional<BatchJob>& batch_job) {
  const auto found = call.params.find("batch_job");
  if (found == call.params.end()) return true;
  batch_job = parse_batch_job(*found);
  if (!batch_job) {
    refuse(call, core::ErrorCode::invalid_argument,
           "'batch_job' must consist of a Slurm job ID, a hexadecimal submission ID and an "
           "optional step ID",
           {}, "/batch_job");
  } else if (!call.events.cluster().setup().slurm) {
    refuse(call, core::ErrorCode::unsupported,
           "this nexad does not run replicas in Slurm, so the Slurm job would wait forever",
           "submit the job with 'nexa submit'", "/batch_job");
  } else {
    return true;
  }
  return false;
}

const JobRecord* job_asked_by(const Call& call, const BatchJob& batch_job) {
  const Cluster& cluster = call.events.cluster();
  // The others are of other steps, or of a job that had this number earlier.
  for (const core::JobId id : cluster.asked_with(call.caller.user, batch_job.id)) {
    const JobRecord* job = cluster.find(id);
    if (job != nullptr && job->batch_job == batch_job) return job;
  }
  return nullptr;
}

void call_job_find(Call&& call) {
  std::optional<BatchJob> batch_job;
  if (!take_batch_job(call, batch_job)) return;
  const JobRecord* job = batch_job ? job_asked_by(call, *batch_job) : nullptr;
  if (job == nullptr) {
    refuse(call, core::ErrorCode::not_found, "this Slurm job has not submitted a job", {},
           "/batch_job");
    return;
  }
  CallAnswer answer;
  answer.result = {{"job", job->id.value}, {"state", to_text(job->phase())}};
  call.answer(std::move(answer));
}

}  // namespace nexa::daemon
