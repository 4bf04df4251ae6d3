#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/text/json_record.hpp"
#include "core/error_names.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/job_waiting.hpp"
#include "daemon/api/replaced_results.hpp"
#include "daemon/api/setting_warnings.hpp"
#include "daemon/backend/slurm_submission.hpp"
#include "daemon/state/admission.hpp"
#include "daemon/tasks/job_sources.hpp"
#include "daemon/verify/result_findings.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/job_source.hpp"
#include "verify/attest/statement_names.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// The description of a call; nothing after an answer. To try a job out, its inputs need not be
/// here.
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
  for (std::size_t i = 0; i < job->inputs.size(); ++i) {
    const core::JobInput& input = job->inputs[i];
    if (formats::job::is_job_source(input.source)) continue;
    // Whoever knows a digest need not know the file.
    const bool is_here = input.sha256 &&
                         call.api.input_owners().may_use(call.caller.user, *input.sha256) &&
                         call.tasks.cache().find(*input.sha256);
    if (is_here || (dry_run && input.sha256)) continue;
    refuse(call, core::ErrorCode::not_found, "the input '" + input.name + "' has not been uploaded",
           "upload inputs before submitting the job", "/description/inputs/" + std::to_string(i));
    return std::nullopt;
  }
  return std::move(*job);
}

std::vector<std::uint32_t> indexes_of(const core::JobDescription& job) {
  std::vector<std::uint32_t> indexes;
  if (!job.array) return {0};
  for (std::uint64_t i = job.array->first; i <= job.array->last; i += job.array->step) {
    indexes.push_back(static_cast<std::uint32_t>(i));
  }
  return indexes;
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
void answer_dry_run(const Call& call, const core::JobDescription& job,
                    const core::Result<void>& fits) {
  CallAnswer answer;
  const auto tasks = static_cast<std::uint32_t>(indexes_of(job).size());
  const auto plan = fits ? plan_of(call, job, tasks) : fits.error();
  if (plan) {
    answer.result = {{"possible", true},
                     {"reasons", Json::array()},
                     {"quote", quote_json(plan->quote, tasks)},
                     {"contract", core::to_hex(plan->contract_digest)}};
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

}  // namespace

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
  if (*dry_run) return answer_dry_run(call, *job, fits);
  if (!fits) return refuse(call, fits.error(), fits.error().where.file);
  const Cluster& cluster = call.events.cluster();
  // What cannot be is refused without a trace: only what was taken is a fact.
  if (LocalBackend* const local = call.backends.local()) {
    if (const auto able = local->check(); !able) return refuse(call, able.error());
  }
  if (batch_job && job->array) {
    refuse(call, core::ErrorCode::unsupported, "a single Slurm job cannot wait for an array", {},
           "/description/array");
    return;
  }
  const std::vector<std::uint32_t> indexes = indexes_of(*job);
  const auto tasks = static_cast<std::uint32_t>(indexes.size());
  grant_missing_credits(call, *job, tasks);
  if (const auto plan = plan_of(call, *job, tasks); !plan) {
    refuse(call, plan.error(), plan.error().where.file);
    return;
  }
  CallAnswer answer;
  answer.result["jobs"] = Json::array();
  const std::uint32_t first = job->array ? cluster.next_job().value : 0;
  for (const std::uint32_t index : indexes) {
    JobAsked fact{.job = cluster.next_job(),
                  .user = call.caller.user,
                  .description = *job,
                  .array_first = first,
                  .array_index = index,
                  .batch_job = batch_job};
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
  const auto last = cluster.find(core::JobId{cluster.next_job().value - 1});
  answer.result["quote"] = quote_json(last->plan.quote, tasks);
  add_setting_warnings(call.events.cluster().setup(), *job, last->plan, answer.result);
  if (!batch_job) add_script_warnings(*job, answer.result);
  call.answer(std::move(answer));
}

void call_job_list(Call&& call) {
  const auto all = flag_of(call, "all");
  if (!all) return;
  const auto user = optional_text_of(call, "user");
  if (!user) return;
  const auto page = page_of(call);
  if (!page) return;
  JobFilter filter{.user = *user,
                   .state = {},
                   .name = {},
                   .includes_finished = *all,
                   .after = page->cursor,
                   .limit = page->limit};
  if (!read_params(call, [&](base::JsonRecord& json) {
        JobPhase phase{};
        constexpr std::array<std::string_view, 6> states{"held",     "waiting", "running",
                                                         "accepted", "failed",  "cancelled"};
        if (json.has("state")) json.choice("state", phase, states);
        if (json.has("state")) filter.state = to_text(phase);
        if (json.has("name")) json.field("name", filter.name);
        if (json.has("newest_first")) json.field("newest_first", filter.newest_first);
      })) {
    return;
  }
  if (!call.caller.is_admin) {
    if (!user->empty() && *user != call.caller.user)
      return answer_with(call, {{"jobs", Json::array()}});
    filter.user = call.caller.user;
  }
  call.api.lists().list_jobs(filter,
                             [responder = call.responder, replaced = recently_replaced(call)](
                                 Json rows, std::optional<std::uint32_t> next) {
                               CallAnswer answer;
                               answer.result["jobs"] = std::move(rows);
                               if (next) answer.result["next_cursor"] = std::to_string(*next);
                               if (!replaced.empty()) answer.result["replaced"] = replaced;
                               responder->answer(std::move(answer));
                             });
}

void call_job_show(Call&& call) {
  const JobRecord* job = job_of(call);
  if (job == nullptr) return;
  CallAnswer answer;
  answer.result = job_json(call.events.cluster(), *job);
  call.answer(std::move(answer));
}

void call_job_verdict(Call&& call) {
  const JobRecord* job = decided_job_of(call);
  if (job == nullptr) return;
  // Whoever is told where something lies in the ledger will look there.
  if (const auto done = call.events.commit_ledger(); !done) {
    refuse(call, done.error());
    return;
  }
  CallAnswer answer;
  answer.result =
      verdict_json(call.events.cluster(), *job,
                   call.caller.is_over_http() ? "ledger.jsonl" : call.events.state().ledger());
  add_findings(answer.result, call.events, *job);
  add_affected_jobs(answer.result, call, *job);
  add_input_warnings(answer.result, call, *job);
  call.answer(std::move(answer));
}

void call_job_cancel(Call&& call) {
  const JobRecord* job = job_of(call);
  if (job == nullptr) return;
  const core::JobId id = job->id;
  if (!tell(call, JobWithdrawn{.job = id, .by = call.caller.user})) return;
  CallAnswer answer;
  answer.result = {{"job", id.value}, {"state", to_text(call.events.cluster().find(id)->phase())}};
  call.answer(std::move(answer));
}

void call_job_assign(Call&& call) {
  const JobRecord* job = job_of(call);
  if (job == nullptr) return;
  const core::JobId id = job->id;
  const auto node = text_of(call, "node");
  if (!node || !tell(call, JobAssigned{.job = id, .node = *node})) return;
  answer_with(call, job_json(call.events.cluster(), *call.events.cluster().find(id)));
}

void call_job_rate(Call&& call) {
  const JobRecord* job = decided_job_of(call);
  if (job == nullptr) return;
  if (job->user != call.caller.user) {
    return refuse(call, core::ErrorCode::refused, "only its submitter can rate a job");
  }
  JobRated rated{.job = job->id, .stars = 0, .comment = {}};
  const bool is_valid = read_params(call, [&](base::JsonRecord& json) {
    json.field("stars", rated.stars, 1, 5);
    if (json.has("comment")) json.field("comment", rated.comment);
    json.require(rated.comment.empty() || verify::is_short_text(rated.comment), "comment",
                 "one line of at most 1024 bytes");
  });
  if (!is_valid || !tell(call, rated)) return;
  answer_with(call, job_json(call.events.cluster(), *call.events.cluster().find(rated.job)));
}

void call_job_wait(Call&& call) {
  const auto list = call.params.find("job");
  if (list == call.params.end() || !list->is_array() || list->empty()) {
    refuse(call, core::ErrorCode::invalid_argument, "'job' is not a list of job IDs", {}, "/job");
    return;
  }
  std::vector<core::JobId> jobs;
  for (const Json& item : *list) {
    const std::uint64_t number = item.is_number_unsigned() ? item.get<std::uint64_t>() : 0;
    const core::JobId id{static_cast<std::uint32_t>(std::min<std::uint64_t>(number, UINT32_MAX))};
    const JobRecord* job = call.events.cluster().find(id);
    if (job == nullptr || !may_see(call.caller, *job)) {
      refuse(call, core::ErrorCode::not_found, "job " + item.dump() + " not found",
             "'nexa queue --all' shows your jobs", "/job");
      return;
    }
    jobs.push_back(id);
  }
  call.api.wait_for(call, std::move(jobs));
}

namespace {

/// Where a replica waits that the cluster's own scheduler is to start, as a line.
std::string queue_text(const Backends& backends, const JobRecord& job,
                       const QueuedReplica& replica) {
  std::string text = "replica " + std::to_string(replica.replica.value) + ' ' +
                     backends.pending_reason({job.id, replica.replica, replica.attempt});
  if (!replica.refused.empty()) text += "\n  last refusal: " + replica.refused;
  return text + '\n';
}

}  // namespace

void call_job_explain(Call&& call) {
  const JobRecord* job = job_of(call);
  if (job == nullptr) return;
  const Cluster& cluster = call.events.cluster();
  const core::Time now = std::max(call.events.now(), cluster.time());
  CallAnswer answer;
  answer.result = {{"job", job->id.value}, {"state", to_text(job->phase())}};
  const auto why = cluster.coordinator().explain(job->id, now);
  if (why) {
    const auto wait = wait_of(cluster, *job);
    answer.result["text"] = scheduler::to_text(*why, now) +
                            (wait && wait->is_blocked ? "  " + wait->reason + '\n' : "");
    Json& json = answer.result["explanation"];
    json = {{"decisive", scheduler::info(why->decisive).name},
            {"position", why->position},
            {"queue_length", why->queue_length},
            {"slots_needed", why->slots_needed},
            {"slots_available", why->slots_available},
            {"nodes_suitable", why->nodes_suitable},
            {"nodes", Json::array()}};
    for (const scheduler::NodeReason& reason : why->nodes) {
      json["nodes"].push_back(
          {{"code", scheduler::info(reason.code).name}, {"nodes", reason.nodes}});
    }
    if (why->blocked_by) json["blocked_by"] = why->blocked_by->value;
    if (why->start_estimate) {
      json["start_estimate_us"] = why->start_estimate->time_since_epoch().count();
    }
  } else {
    std::string text =
        "job " + std::to_string(job->id.value) + " is " + std::string(to_text(job->phase()));
    const std::string reason = reason_text(cluster, *job);
    if (!reason.empty()) text += ": " + reason;
    text += '\n';
    for (const QueuedReplica& replica : job->queued)
      text += queue_text(call.backends, *job, replica);
    if (!job->queued.empty()) text += slurm_request_text(*job) + '\n';
    answer.result["text"] = text;
  }
  call.answer(std::move(answer));
}

}  // namespace nexa::daemon
