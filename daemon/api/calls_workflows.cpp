#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text/hex.hpp"
#include "base/text/strict_json.hpp"
#include "core/suggest.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/job_admission.hpp"
#include "daemon/api/workflow_plan.hpp"
#include "daemon/store/purged_files.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

struct WorkflowRequest {
  std::string name;
  std::string directory;
  bool is_dry_run = false;
  std::vector<std::string> steps;
  std::vector<core::JobDescription> jobs;  ///< of these steps
  std::map<std::string, WorkflowPlan::StepOptions> options;
};

bool has_variables(const Json& workflow) {
  if (!workflow.contains("steps")) return false;
  return std::ranges::any_of(workflow["steps"], [](const Json& step) {
    return step.contains("environment") && !step["environment"].empty();
  });
}

/// No purge would find it, and backups copy the uploads.
void delete_upload(const Call& call, const core::Digest& digest) {
  if (!NeededFiles(call.events.cluster()).has_input(digest))
    ::unlink(path_of_input(call.events.state(), digest).c_str());
}

/// A description that is too long for a request comes as an upload.
core::Result<void> read_steps(const Call& call, Json description, WorkflowRequest& request) {
  if (description.contains("upload") && description["upload"].is_string()) {
    const auto digest = description["upload"].get<std::string>();
    const auto text = uploaded_text(call, digest, "the workflow");
    auto parsed =
        text ? base::parse_strict_json(*text, "the workflow", {.values = 5'000'000}) : text.error();
    if (!parsed) return parsed.error();
    description = std::move(*parsed);
    if (has_variables(description)) delete_upload(call, *base::digest_of_hex(digest));
  }
  Json steps;
  auto read = base::read_json(description, "the workflow", [&](base::JsonRecord& json) {
    json.field("name", request.name);
    json.field("steps", steps);
    json.require(!steps.empty() && steps.size() <= formats::most_steps_in_call, "steps",
                 "1 to 1000 jobs");
  });
  if (!read) return read;
  for (const auto& step : steps.items()) {
    auto job = formats::decode_step_json(step.value());
    if (!job) return job.error();
    if (job->name != request.name + '.' + step.key()) {
      return core::make_error(core::ErrorCode::invalid_argument,
                              "a step's job must be named WORKFLOW.STEP");
    }
    request.steps.push_back(step.key());
    request.jobs.push_back(std::move(*job));
  }
  return {};
}

/// False after an answer.
bool read_workflow_request(const Call& call, WorkflowRequest& request) {
  Json description;
  std::string forced;
  std::string lists;
  const auto fields = [&](base::JsonRecord& json) {
    json.field("description", description);
    if (json.has("dry_run")) json.field("dry_run", request.is_dry_run);
    if (json.has("directory")) json.field("directory", request.directory);
    json.require(request.directory.size() <= 4096, "directory", "a text of at most 4096 bytes");
    if (json.has("force")) json.field("force", forced);
    if (json.has("task_lists")) json.field("task_lists", lists);
  };
  if (!read_params(call, fields)) return false;
  if (auto read = read_steps(call, std::move(description), request); !read) {
    refuse(call, read.error(), "/description");
    return false;
  }
  for (const std::string& step : comma_separated(forced)) request.options[step].is_forced = true;
  for (const std::string& item : comma_separated(lists))
    request.options[item.substr(0, item.find(':'))].task_list = item.substr(item.find(':') + 1);
  for (const auto& [step, options] : request.options) {
    if (std::ranges::count(request.steps, step) != 0) continue;
    const std::vector<std::string_view> known(request.steps.begin(), request.steps.end());
    refuse(call, core::ErrorCode::invalid_argument,
           "the workflow has no step " + base::in_quotes(step), core::suggestion(step, known),
           options.is_forced ? "/force" : "/task_lists");
    return false;
  }
  return true;
}

/// A refusal must not leave jobs queued that would send away what the user now wants to keep on the
/// site. Returns a remark for the error.
std::string stop_offsite_jobs(const Call& call, const WorkflowRequest& request) {
  std::set<std::string> on_site;
  for (const core::JobDescription& job : request.jobs) {
    if (!job.offsite) on_site.insert(job.name);
  }
  std::vector<core::JobId> open;
  for (const auto& [id, job] : call.events.cluster().jobs()) {
    if (!job.decided && job.description.offsite && job.user == call.caller.user &&
        on_site.contains(job.description.name) &&
        job.handling.workflow_directory.value_or(request.directory) == request.directory)
      open.push_back(id);
  }
  if (open.empty() || request.is_dry_run) return {};
  cancel_open_jobs(call, open);
  return fmt::format(" (open jobs cancelled, because they may no longer leave the site: {})",
                     open.size());
}

void submit_workflow(const Call& call, const SoftwareVersions& software, WorkflowRequest& request) {
  WorkflowPlan plan(call, software, {call.caller.user, request.name, request.directory},
                    request.is_dry_run);
  for (std::size_t i = 0; i < request.steps.size(); ++i) {
    const std::string& step = request.steps[i];
    const auto added = plan.add(step, request.jobs[i], request.options[step]);
    if (added) continue;
    const core::Error& error = added.error();
    return refuse(
        call, error.code,
        fmt::format("step {}: {}{}", step, error.message, stop_offsite_jobs(call, request)),
        error.hint, "/steps/" + step + error.where.file);
  }
  protocol::WorkflowReply reply = plan.reply();
  if (auto done = request.is_dry_run ? core::Result<void>() : plan.submit(); !done)
    return refuse(call, done.error());
  Json result = Json::object();
  base::JsonRecord record(result);
  workflow_fields(record, reply);
  answer_with(call, std::move(result));
}

}  // namespace

void call_workflow_submit(Call&& call) {
  if (call.awaits_body) return call.answer(CallAnswer{});
  const auto request = std::make_shared<WorkflowRequest>();
  if (!read_workflow_request(call, *request)) return;
  SoftwareVersions::look_up(std::move(call), request->jobs,
                            [request](const Call& same, const SoftwareVersions& software) {
                              submit_workflow(same, software, *request);
                            });
}

}  // namespace nexa::daemon
