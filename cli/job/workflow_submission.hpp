#pragma once

#include <deque>
#include <string>

#include "cli/job/job_submission.hpp"
#include "cli/job/workflow_run.hpp"
#include "protocol/workflow_reply.hpp"

namespace nexa::cli {

/// Uploads the inputs of all steps, and then submits the workflow in one call.
class WorkflowSubmission {
 public:
  /// All must outlive this.
  WorkflowSubmission(const formats::WorkflowFile& workflow, const WorkflowOptions& given,
                     const GlobalOptions& options)
      : workflow_(workflow), given_(given), options_(options) {}

  core::Result<protocol::WorkflowReply> submit(DaemonLink& link);
  /// Prints an error of `submit` at its place in the file, and returns the exit code.
  [[nodiscard]] int report(core::Error error, const std::string& pointer);

 private:
  core::Result<Answered> prepare(DaemonLink& link);

  const formats::WorkflowFile& workflow_;
  const WorkflowOptions& given_;
  const GlobalOptions& options_;
  std::deque<JobSubmission> steps_;  ///< as far as they are prepared
};

/// `2 tasks submitted, 10 unchanged: 'script' has changed`
std::string step_plan_text(const protocol::StepReply& step, bool is_dry_run);

}  // namespace nexa::cli
