#include <algorithm>
#include <array>
#include <memory>
#include <utility>
#include <vector>

#include "base/text/json_record.hpp"
#include "base/yaml/codec.hpp"
#include "core/error_names.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/job_admission.hpp"
#include "daemon/api/job_reuse.hpp"
#include "daemon/state/admission.hpp"
#include "formats/job/workflow_file.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

struct SubmitRequest {
  core::JobDescription job;
  bool is_dry_run = false;
  core::JobId rerun;
  core::JobId reuse;
  AskedJobs asked;
};

/// False after an answer.
bool read_submit_request(const Call& call, SubmitRequest& request) {
  const auto found = call.params.find("description");
  auto job = found == call.params.end()
                 ? core::make_error(core::ErrorCode::invalid_argument, "'description' is missing")
                 : formats::parse_job_json(found->dump(), "description");
  if (!job) {
    refuse(call, job.error(), "/description");
    return false;
  }
  request.job = std::move(*job);
  std::string tasks;
  const auto fields = [&](base::JsonRecord& json) {
    if (json.has("task_list")) json.field("task_list", tasks);
    if (json.has("rerun")) json.field("rerun", request.rerun.value, 1);
    if (json.has("reuse")) json.field("reuse", request.reuse.value, 1);
    json.require(request.rerun.value == 0 || request.reuse.value == 0, "reuse",
                 "absent beside 'rerun'");
    std::string list;
    if (json.has("steps")) json.field("steps", list);
    const auto& steps = request.asked.steps = comma_separated(list);
    const auto is_own = [&](const std::string& step) {
      return request.job.name.ends_with('.' + step);
    };
    json.require(list.empty() || (steps.size() <= formats::most_steps_in_call &&
                                  std::all_of(steps.begin(), steps.end(), base::is_name) &&
                                  std::any_of(steps.begin(), steps.end(), is_own)),
                 "steps", "the names of a workflow's steps, with the one that ends the job's name");
  };
  if (!read_params(call, fields)) return false;
  const auto added = add_uploads(call, tasks, request.is_dry_run, request.job);
  if (!added) refuse(call, added.error(), "/description" + added.error().where.file);
  return added.has_value();
}

void answer_with_warnings(const Call& call, AskedJobs& asked, Json result) {
  if (!asked.warnings.empty())
    base::JsonRecord(result).list("warnings", asked.warnings, protocol::warning_fields);
  answer_with(call, std::move(result));
}

void answer_dry_run(const Call& call, AskedJobs& asked, const core::Result<JobPlan>& plan) {
  if (plan) {
    return answer_with_warnings(
        call, asked,
        {{"possible", true},
         {"reasons", Json::array()},
         {"quote", quote_json(plan->quote, static_cast<std::uint32_t>(asked.indexes.size()))},
         {"contract", core::to_hex(plan->contract_digest)}});
  }
  const Json reason{{"code", core::to_string(plan.error().code)},
                    {"text", plan.error().message},
                    {"hint", plan.error().hint},
                    {"pointer", plan.error().where.file}};
  answer_with(call, {{"possible", false}, {"reasons", Json::array({reason})}});
}

/// A job of Slurm asks once more, since its node was lost before it had heard the answer.
void answer_again(const Call& call, const JobRecord& job) {
  CallAnswer answer;
  answer.result["jobs"] = Json::array();
  answer.result["jobs"].push_back({{"job", job.id.value}, {"index", 0}});
  answer.result["quote"] = quote_json(job.plan.quote);
  call.answer(std::move(answer));
}

void take_jobs(const Call& call, AskedJobs& asked) {
  const Cluster& cluster = call.events.cluster();
  const core::JobId first = cluster.next_job();
  if (auto done = submit_jobs(call, std::array<const AskedJobs*, 1>{&asked}, asked.superseded);
      !done)
    return refuse(call, done.error(), done.error().where.file);
  Json result{{"jobs", Json::array()}};
  std::uint32_t count = 0;
  for (const std::uint32_t index : asked.indexes)
    result["jobs"].push_back({{"job", first.value + count++}, {"index", index}});
  if (count != 0) result["quote"] = quote_json(cluster.find(first)->plan.quote, count);
  if (asked.common.array) result["array"] = asked.rerun != 0 ? asked.rerun : first.value;
  if (asked.reused != 0) result["reused"] = asked.reused;
  answer_with_warnings(call, asked, std::move(result));
}

void submit_request(const Call& call, const SoftwareVersions& software, SubmitRequest& request) {
  AskedJobs& asked = request.asked;
  const SlurmReplicas* const slurm = call.backends.slurm();
  const core::Result<void> fits = slurm != nullptr ? slurm->fit(request.job) : core::Result<void>();
  auto done = expand_jobs(call, std::move(request.job), {}, asked);
  if (done && request.rerun.value != 0)
    done = keep_accepted_tasks(call, software, request.rerun, asked);
  if (!done) return refuse(call, done.error(), done.error().where.file);
  if (request.reuse.value != 0) reuse_earlier(call, software, request.reuse, asked);
  asked.handling.software = software.digest_of(asked.common);
  asked.handling.may_await_credits =
      !asked.superseded.empty() ||
      (asked.common.array && call.events.cluster().setup().prepaid_tasks);
  if (asked.indexes.empty() && !request.is_dry_run) return take_jobs(call, asked);
  const auto plan =
      fits ? admit_jobs(call, asked, {.is_free = call.events.is_private()}) : fits.error();
  if (request.is_dry_run) return answer_dry_run(call, asked, plan);
  // What cannot be is refused without a trace: only what was taken is a fact.
  if (LocalBackend* const local = call.backends.local()) {
    if (const auto able = local->check(); !able) return refuse(call, able.error());
  }
  if (asked.batch_job && asked.common.array) {
    refuse(call, core::ErrorCode::unsupported, "a single Slurm job cannot wait for an array", {},
           "/description/array");
    return;
  }
  if (!plan) return refuse(call, plan.error(), plan.error().where.file);
  grant_missing_credits(call, maximum_cost(asked.common, *plan) * asked.indexes.size());
  take_jobs(call, asked);
}

}  // namespace

void call_job_submit(Call&& call) {
  if (call.awaits_body) return call.answer(CallAnswer{});
  if (call.caller.is_over_http()) call.params.erase("batch_job");
  const auto dry_run = flag_of(call, "dry_run");
  if (!dry_run) return;
  const auto request = std::make_shared<SubmitRequest>();
  request->is_dry_run = *dry_run;
  std::optional<BatchJob>& batch_job = request->asked.batch_job;
  if (!take_batch_job(call, batch_job)) return;
  if (const JobRecord* known = batch_job ? job_asked_by(call, *batch_job) : nullptr) {
    answer_again(call, *known);
    return;
  }
  if (!read_submit_request(call, *request)) return;
  std::vector<core::JobDescription> compared;
  if (request->rerun.value != 0 || request->reuse.value != 0 || !request->asked.steps.empty())
    compared.emplace_back().software = request->job.software;
  SoftwareVersions::look_up(std::move(call), compared,
                            [request](const Call& same, const SoftwareVersions& software) {
                              submit_request(same, software, *request);
                            });
}

}  // namespace nexa::daemon
