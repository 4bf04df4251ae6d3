#include "cli/job/workflow_submission.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <utility>
#include <vector>

#include "base/text/source.hpp"
#include "base/text/words.hpp"
#include "cli/job/input_upload.hpp"

namespace nexa::cli {
namespace {

/// The real directory of a workflow file, with `%XX` for each byte that is not UTF-8.
std::string directory_of_workflow(const std::string& file) {
  namespace fs = std::filesystem;
  std::error_code ignored;  // the file has just been read
  const std::string path = fs::canonical(fs::absolute(file, ignored).parent_path(), ignored);
  std::string text;
  for (std::string_view rest = path; !rest.empty();) {
    const std::size_t length = base::utf8_length(rest);
    text += length != 0 ? std::string(rest.substr(0, length))
                        : fmt::format("%{:02X}", static_cast<unsigned char>(rest.front()));
    rest.remove_prefix(length != 0 ? length : 1);
  }
  return text;
}

}  // namespace

core::Result<Answered> WorkflowSubmission::prepare(DaemonLink& link) {
  constexpr std::size_t most_bytes_in_request = std::size_t{512} << 10;
  Answered description{{"name", workflow_.name}};
  std::vector<std::string> lists;
  for (const formats::WorkflowStep& step : workflow_.steps) {
    JobSubmission& submission = steps_.emplace_back(given_.file, options_, step.file);
    if (given_.compare) submission.demand_comparison(link.hello);
    auto job = submission.prepare(link.client, given_.is_dry_run);
    if (!job) return job;
    description["steps"][step.name] = std::move((*job)["description"]);
    if (job->contains("task_list")) lists.push_back(step.name + ':' + text_in(*job, "task_list"));
  }
  if (const std::string text = description.dump(); text.size() > most_bytes_in_request) {
    const auto digest = upload_text(link.client, text);
    if (!digest) return digest.error();
    description = Answered{{"upload", *digest}};
  }
  return Answered{{"description", std::move(description)},
                  {"directory", directory_of_workflow(given_.file)},
                  {"dry_run", given_.is_dry_run},
                  {"force", fmt::format("{}", fmt::join(given_.forced, ","))},
                  {"task_lists", fmt::format("{}", fmt::join(lists, ","))}};
}

core::Result<protocol::WorkflowReply> WorkflowSubmission::submit(DaemonLink& link) {
  auto request = prepare(link);
  if (!request) return request.error();
  const auto answer = call_to_submit(link.client, "workflow.submit", std::move(*request));
  if (!answer) {
    core::Error error = answer.error();
    if (error.code == core::ErrorCode::not_found && link.client.error_pointer().empty())
      error.hint = "this nexa needs a nexad of release 0.4 or later for workflows";
    return error;
  }
  protocol::WorkflowReply reply;
  const auto read = base::read_json(*answer, "the response", [&](base::JsonRecord& json) {
    workflow_fields(json, reply);
    json.require(std::ranges::equal(reply.steps, workflow_.steps, {}, &protocol::StepReply::step,
                                    &formats::WorkflowStep::name),
                 "steps", "those of the workflow");
  });
  if (!read) return read.error();
  for (std::size_t i = 0; i < steps_.size(); ++i) {
    for (const protocol::JobWarning& warning : reply.steps[i].warnings) steps_[i].warn(warning);
  }
  return reply;
}

int WorkflowSubmission::report(core::Error error, const std::string& pointer) {
  for (std::size_t i = 0; i < steps_.size(); ++i) {
    const std::string prefix = "/steps/" + workflow_.steps[i].name;
    if ((pointer + '/').starts_with(prefix + '/'))
      return steps_[i].report(steps_[i].locate(std::move(error), pointer.substr(prefix.size())));
  }
  return steps_.back().report(error);
}

std::string step_plan_text(const protocol::StepReply& step, bool is_dry_run) {
  if (step.submitted == 0) return "unchanged";
  std::string text =
      base::counted(step.submitted, step.is_array ? "task" : "job") +
      (is_dry_run ? " would run for at most " + shown(step.worst_case) + " credits" : " submitted");
  if (step.kept != 0) text += fmt::format(", {} kept", step.kept);
  if (step.reasons.size() == 1) return text + ": " + shown(step.reasons[0].text);
  for (const protocol::RunReason& reason : step.reasons)
    text += fmt::format("\n  {}: {}", base::counted(reason.jobs, "task"), shown(reason.text));
  return text;
}

}  // namespace nexa::cli
