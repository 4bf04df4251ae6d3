#include <algorithm>
#include <sstream>
#include <utility>
#include <vector>

#include "base/os/read_file.hpp"
#include "base/text/hex.hpp"
#include "base/text/json_record.hpp"
#include "base/yaml/codec.hpp"
#include "core/error_names.hpp"
#include "daemon/api/array_calls.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/setting_warnings.hpp"
#include "daemon/backend/slurm_submission.hpp"
#include "daemon/state/admission.hpp"
#include "daemon/tasks/job_sources.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/job_source.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t most_steps = 1000;

/// False after an answer. To try a job out, its inputs need not be here.
bool are_uploaded(const Call& call, const std::vector<core::JobInput>& inputs, bool dry_run,
                  bool are_of_task) {
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    const core::JobInput& input = inputs[i];
    if (formats::job::is_job_source(input.source)) continue;
    if (input.sha256 && (dry_run || has_input(call, *input.sha256))) continue;
    refuse(call, core::ErrorCode::not_found, "the input '" + input.name + "' has not been uploaded",
           "upload inputs before submitting the job",
           are_of_task ? "/description/array" : "/description/inputs/" + std::to_string(i));
    return false;
  }
  return true;
}

/// A list of tasks that is too long for a request comes as an upload.
core::Result<void> add_uploaded_tasks(const Call& call, const Json& named,
                                      core::JobDescription& job) {
  constexpr std::size_t most_list_bytes = std::size_t{128} << 20;
  const auto digest = base::digest_of_hex(named.is_string() ? named.get<std::string>() : "");
  const auto path =
      digest && has_input(call, *digest) ? call.tasks.cache().find(*digest) : std::nullopt;
  if (!path) {
    return core::make_error(core::ErrorCode::not_found, "the list of tasks has not been uploaded");
  }
  const auto lines = base::read_file(*path, most_list_bytes);
  return lines ? formats::add_task_lines(job, *lines) : lines.error();
}

/// The description of a call; nothing after an answer.
std::optional<core::JobDescription> description_of(const Call& call, bool dry_run) {
  const auto found = call.params.find("description");
  if (found == call.params.end()) {
    refuse(call, core::ErrorCode::invalid_argument, "'description' is missing", {}, "/description");
    return std::nullopt;
  }
  auto job = formats::parse_job_json(found->dump(), "description");
  if (!job) {
    refuse(call, job.error(), "/description");
    return std::nullopt;
  }
  if (const auto named = call.params.find("task_list"); named != call.params.end()) {
    if (const auto added = add_uploaded_tasks(call, *named, *job); !added) {
      refuse(call, added.error(), "/description/array");
      return std::nullopt;
    }
  }
  if (!are_uploaded(call, job->inputs, dry_run, false)) return std::nullopt;
  for (std::size_t i = 0; job->array && i < job->array->tasks.size(); ++i) {
    if (!are_uploaded(call, job->array->tasks[i].inputs, dry_run, true)) return std::nullopt;
  }
  return std::move(*job);
}

core::Error fault_at(const char* pointer, core::ErrorCode code, std::string message,
                     std::string hint) {
  core::Error error = core::make_error(code, std::move(message), std::move(hint));
  error.where.file = pointer;
  return error;
}

/// What is wrong because of who asks: others' jobs and files are not there for everybody.
core::Result<void> check_rights(const Call& call, const core::JobDescription& job) {
  for (const core::JobDependency& dependency : job.after) {
    const JobRecord* earlier = call.events.cluster().find(core::JobId{dependency.job});
    if (earlier != nullptr && !earlier->control && may_see(call.caller, *earlier)) continue;
    return fault_at("/after", core::ErrorCode::not_found,
                    "job " + std::to_string(dependency.job) + " not found",
                    "'nexa queue --all' shows your jobs");
  }
  if (call.caller.is_over_http() && job.is_native()) {
    return fault_at("/isolation", core::ErrorCode::refused,
                    "a token cannot run native jobs, which have the rights of a Unix account",
                    "submit the job on the cluster, or remove 'isolation: native'");
  }
  // Its replicas are submitted as another user, whose rights in Slurm are not the caller's.
  if (call.events.cluster().setup().slurm && job.slurm != core::JobSlurmWishes{} &&
      !has_account(call.caller.user)) {
    return fault_at("/slurm", core::ErrorCode::refused,
                    "Slurm options need an account on the cluster", "remove the key 'slurm'");
  }
  const bool is_of_folder = job.container && job.container->image.starts_with("oci:");
  if (!is_of_folder || call.caller.is_admin) return {};
  return fault_at("/container/image", core::ErrorCode::refused,
                  "a local image directory would be read with nexad's privileges instead of yours",
                  "use a docker:// image, or run the job with 'nexa run'");
}

/// Each task is kept, and recorded, with the whole description.
core::Result<void> check_size(const core::JobDescription& job, std::uint32_t tasks) {
  constexpr std::uint64_t most_bytes = std::uint64_t{64} << 20;
  const std::uint64_t bytes = formats::to_json(job).size() * tasks;
  if (tasks == 1 || bytes <= most_bytes) return {};
  return fault_at("/array", core::ErrorCode::limit_exceeded,
                  std::to_string(tasks) + " jobs with this description exceed 64 MiB of text",
                  "move the script into an input file, which is stored only once");
}

/// What would become of so many jobs of a description, asked for now.
core::Result<JobPlan> plan_of(const Call& call, const core::JobDescription& job,
                              std::uint32_t tasks) {
  if (auto allowed = check_rights(call, job); !allowed) return allowed.error();
  if (auto there = check_sources(call.events, job); !there) return there.error();
  if (auto fits = check_size(job, tasks); !fits) return fits.error();
  if (job.deadline && *job.deadline <= call.events.now()) {
    return fault_at("/deadline", core::ErrorCode::invalid_argument,
                    "the deadline has already passed", "omit it, or specify a later time");
  }
  return plan_job(call.events.cluster(), job, call.caller.user, tasks);
}

/// A private nexad grants its only user the credits that a job has to reserve.
void grant_missing_credits(const Call& call, core::JobDescription job, std::uint32_t tasks) {
  if (!call.events.is_private()) return;
  // A sponsor's limits may leave the whole cost to the user.
  job.money.sponsor.clear();
  for (std::int64_t credits = 1000; credits <= 1'000'000'000'000; credits *= 10) {
    const auto plan = plan_job(call.events.cluster(), job, call.caller.user, tasks);
    if (plan || plan.error().where.file != "/price") return;
    const CreditGranted grant{
        .user = call.caller.user, .amount = core::Credits::whole(credits), .by = call.caller.user};
    if (!call.events.tell(grant)) return;
  }
}

/// What would become of it, without it being taken.
void answer_dry_run(const Call& call, const AskedJobs& asked, const core::Result<void>& fits) {
  CallAnswer answer;
  const core::JobDescription& job = asked.common;
  const auto tasks = static_cast<std::uint32_t>(asked.indexes.size());
  const auto plan = fits ? plan_of(call, job, tasks) : fits.error();
  if (plan) {
    answer.result = {{"possible", true},
                     {"reasons", Json::array()},
                     {"quote", quote_json(plan->quote, tasks)},
                     {"contract", core::to_hex(plan->contract_digest)}};
    if (!asked.warnings.empty()) answer.result["warnings"] = asked.warnings;
    add_setting_warnings(call.events.cluster().setup(), job, *plan, answer.result);
    if (!call.params.contains("batch_job")) add_script_warnings(job, answer.result);
  } else {
    answer.result = {{"possible", false}, {"reasons", Json::array()}};
    answer.result["reasons"].push_back({{"code", core::to_string(plan.error().code)},
                                        {"text", plan.error().message},
                                        {"hint", plan.error().hint},
                                        {"pointer", plan.error().where.file}});
  }
  call.answer(std::move(answer));
}

/// A job of Slurm asks once more, since its node was lost before it had heard the answer.
void answer_again(const Call& call, const JobRecord& job) {
  CallAnswer answer;
  answer.result["jobs"] = Json::array();
  answer.result["jobs"].push_back({{"job", job.id.value}, {"index", 0}});
  answer.result["quote"] = quote_json(job.plan.quote);
  call.answer(std::move(answer));
}

/// Nothing after an answer.
std::optional<AskedJobs> jobs_of_call(const Call& call, core::JobDescription job) {
  std::uint32_t rerun = 0;
  core::JobId reuse;
  std::vector<std::string> steps;
  const auto fields = [&](base::JsonRecord& json) {
    if (json.has("rerun")) json.field("rerun", rerun, 1);
    if (json.has("reuse")) json.field("reuse", reuse.value, 1);
    json.require(rerun == 0 || reuse.value == 0, "reuse", "absent beside 'rerun'");
    std::string list;
    if (json.has("steps")) json.field("steps", list);
    std::istringstream names(list);
    for (std::string name; std::getline(names, name, ',');) steps.push_back(name);
    const auto is_own = [&](const std::string& step) { return job.name.ends_with('.' + step); };
    json.require(list.empty() || (steps.size() <= most_steps &&
                                  std::all_of(steps.begin(), steps.end(), base::is_name) &&
                                  std::any_of(steps.begin(), steps.end(), is_own)),
                 "steps", "the names of a workflow's steps, with the one that ends the job's name");
  };
  if (!read_params(call, fields)) return std::nullopt;
  auto asked = asked_jobs(call, std::move(job), rerun);
  if (!asked) {
    refuse(call, asked.error(), asked.error().where.file);
    return std::nullopt;
  }
  asked->steps = std::move(steps);
  if (reuse.value != 0) reuse_earlier(call, reuse, *asked);
  return std::move(*asked);
}

void take_jobs(const Call& call, const AskedJobs& asked, const std::optional<BatchJob>& batch_job) {
  const Cluster& cluster = call.events.cluster();
  CallAnswer answer;
  answer.result["jobs"] = Json::array();
  const std::uint32_t first = asked.rerun != 0 ? asked.rerun : cluster.next_job().value;
  for (const std::uint32_t index : asked.indexes) {
    JobAsked fact{.job = cluster.next_job(),
                  .user = call.caller.user,
                  .description = asked.description_at(index),
                  .array_first = asked.common.array ? first : 0,
                  .array_index = index,
                  .batch_job = batch_job};
    if (index == asked.indexes.front()) fact.steps = asked.steps;
    const auto taken = call.events.tell(fact);
    if (!taken) {
      // All of an array or none: nothing of it has been started yet.
      for (const Json& job_taken : answer.result["jobs"]) {
        const core::JobId id{job_taken["job"].get<std::uint32_t>()};
        if (!tell(call, JobWithdrawn{.job = id, .by = call.caller.user})) return;
      }
      refuse(call, taken.error(), taken.error().where.file);
      return;
    }
    answer.result["jobs"].push_back({{"job", fact.job.value}, {"index", index}});
  }
  // No selector names them any more. One may have ended meanwhile.
  for (const core::JobId job : asked.superseded) {
    static_cast<void>(call.events.tell(JobWithdrawn{job, call.caller.user}).has_value());
  }
  const auto last = cluster.find(core::JobId{cluster.next_job().value - 1});
  answer.result["quote"] =
      quote_json(last->plan.quote, static_cast<std::uint32_t>(asked.indexes.size()));
  if (asked.common.array) answer.result["array"] = first;
  if (asked.reused != 0) answer.result["reused"] = asked.reused;
  if (!asked.warnings.empty()) answer.result["warnings"] = asked.warnings;
  add_setting_warnings(call.events.cluster().setup(), asked.common, last->plan, answer.result);
  if (!batch_job) add_script_warnings(asked.common, answer.result);
  call.answer(std::move(answer));
}

}  // namespace

core::Result<void> check_submission(const Call& call, const core::JobDescription& job) {
  for (const core::JobInput& input : job.inputs) {
    if (!input.sha256 || has_input(call, *input.sha256)) continue;
    return core::make_error(core::ErrorCode::not_found,
                            "its input '" + input.name + "' is no longer stored",
                            "submit the job file again");
  }
  const auto plan = plan_of(call, job, 1);
  return plan ? core::Result<void>() : plan.error();
}

void call_job_submit(Call&& call) {
  if (call.awaits_body) return call.answer(CallAnswer{});
  if (call.caller.is_over_http()) call.params.erase("batch_job");
  const auto dry_run = flag_of(call, "dry_run");
  if (!dry_run) return;
  std::optional<BatchJob> batch_job;
  if (!take_batch_job(call, batch_job)) return;
  if (const JobRecord* known = batch_job ? job_asked_by(call, *batch_job) : nullptr) {
    answer_again(call, *known);
    return;
  }
  auto job = description_of(call, *dry_run);
  if (!job) return;
  const SlurmReplicas* const slurm = call.backends.slurm();
  const core::Result<void> fits = slurm != nullptr ? slurm->fit(*job) : core::Result<void>();
  const auto asked = jobs_of_call(call, std::move(*job));
  if (!asked) return;
  if (asked->indexes.empty() && !*dry_run) {
    Json result{{"jobs", Json::array()}, {"reused", asked->reused}};
    if (asked->common.array) result["array"] = asked->reused;
    return answer_with(call, std::move(result));
  }
  if (*dry_run) return answer_dry_run(call, *asked, fits);
  if (!fits) return refuse(call, fits.error(), fits.error().where.file);
  // What cannot be is refused without a trace: only what was taken is a fact.
  if (LocalBackend* const local = call.backends.local()) {
    if (const auto able = local->check(); !able) return refuse(call, able.error());
  }
  if (batch_job && asked->common.array) {
    refuse(call, core::ErrorCode::unsupported, "a single Slurm job cannot wait for an array", {},
           "/description/array");
    return;
  }
  const auto tasks = static_cast<std::uint32_t>(asked->indexes.size());
  grant_missing_credits(call, asked->common, tasks);
  if (const auto plan = plan_of(call, asked->common, tasks); !plan) {
    refuse(call, plan.error(), plan.error().where.file);
    return;
  }
  take_jobs(call, *asked, batch_job);
}

}  // namespace nexa::daemon
