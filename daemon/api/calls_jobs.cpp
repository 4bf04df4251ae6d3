#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/text/json_record.hpp"
#include "daemon/api/array_calls.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/health.hpp"
#include "daemon/api/job_waiting.hpp"
#include "daemon/api/replaced_results.hpp"
#include "daemon/api/shown_environment.hpp"
#include "daemon/backend/slurm_submission.hpp"
#include "daemon/verify/result_findings.hpp"
#include "verify/attest/statement_names.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

void list_tasks(const Call& call, const std::string& selector, const Page& page) {
  const auto array = select_tasks(call, selector);
  if (!array) return refuse(call, array.error(), "/tasks");
  const Cluster& cluster = call.events.cluster();
  Json result;
  add_page(result, "jobs", page, array->tasks.size(), [&](std::size_t at) {
    const JobRecord* const job = cluster.find(array->tasks[at].job);
    if (job == nullptr) return Json();
    Json row = row_json(cluster, *job);
    row["array"]["index"] = array->tasks[at].index;  // a workflow may have moved a final job
    return row;
  });
  answer_with(call, std::move(result));
}

}  // namespace

void call_job_list(Call&& call) {
  const auto all = flag_of(call, "all");
  if (!all) return;
  const auto user = optional_text_of(call, "user");
  if (!user) return;
  const auto page = page_of(call);
  if (!page) return;
  const auto tasks = optional_text_of(call, "tasks");
  if (!tasks) return;
  if (!tasks->empty()) return list_tasks(call, *tasks, *page);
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
        if (json.has("group_arrays")) json.field("group_arrays", filter.groups_arrays);
      })) {
    return;
  }
  if (!call.caller.is_admin) {
    if (!user->empty() && *user != call.caller.user)
      return answer_with(call, {{"jobs", Json::array()}});
    filter.user = call.caller.user;
  }
  if (const auto& arrays = call.events.cluster().arrays().by_id; !arrays.empty()) {
    filter.first_array = arrays.begin()->first.value;
  }
  Json more = Json::object();
  if (Json replaced = recently_replaced(call); !replaced.empty()) more["replaced"] = replaced;
  if (filter.groups_arrays && !filter.after) {
    more["arrays"] = array_rows(call.events.cluster(), filter.user, *all);
    more["workflows"] = workflow_rows(call.events.cluster(), filter.user, *all);
  }
  call.api.lists().list_jobs(
      filter, [responder = call.responder, more](Json rows, std::optional<std::uint32_t> next) {
        CallAnswer answer;
        answer.result["jobs"] = std::move(rows);
        if (next) answer.result["next_cursor"] = std::to_string(*next);
        answer.result.update(more);
        responder->answer(std::move(answer));
      });
}

void call_job_show(Call&& call) {
  const JobRecord* job = job_of(call);
  if (job == nullptr) return;
  CallAnswer answer;
  answer.result = job_json(call.events.cluster(), *job);
  answer.result["description"]["environment"] = shown_environment(call, *job);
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
  for (std::size_t i = 0; i < job->replicas.size(); ++i) {
    if (has_failed_files(call, *job, job->replicas[i])) {
      answer.result["replicas"][i]["kept_files"] = true;
    }
  }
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
      json["start_estimate_us"] = cluster.calendar().date_us(*why->start_estimate);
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
  if (job->decided) return call.answer(std::move(answer));
  for (const protocol::HealthCondition& condition : health_of(call)) {
    if (condition.state != protocol::HealthCondition::State::problem) continue;
    answer.result["text"].get_ref<std::string&>() +=
        "nexad has a problem: " + condition.found + '\n';
  }
  call.answer(std::move(answer));
}

}  // namespace nexa::daemon
