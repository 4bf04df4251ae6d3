#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/text/json_record.hpp"

// The response to `workflow.submit`.

namespace nexa::protocol {

struct JobWarning {
  std::string code;
  std::string message;
  std::string hint;
  std::string pointer;  ///< into the job's description
};

/// Why so many jobs of a step run.
struct RunReason {
  std::string text;
  std::uint32_t jobs = 0;
};

/// After a dry run, the IDs of new jobs are only those that they would have got.
struct StepReply {
  std::string step;
  std::uint32_t job = 0;  ///< or its array
  bool is_array = false;
  std::uint32_t kept = 0;
  std::uint32_t submitted = 0;
  std::uint32_t first_submitted = 0;  ///< the IDs of the others follow
  std::string worst_case{};           ///< credits
  std::vector<RunReason> reasons{};
  std::vector<JobWarning> warnings{};
};

struct WorkflowReply {
  std::vector<StepReply> steps;
  std::uint32_t cancelled = 0;  ///< open jobs of earlier versions
};

inline void warning_fields(base::JsonRecord& json, JobWarning& warning) {
  json.field("code", warning.code);
  json.field("message", warning.message);
  json.field("hint", warning.hint);
  json.field("pointer", warning.pointer);
}

inline void reason_fields(base::JsonRecord& json, RunReason& reason) {
  json.field("text", reason.text);
  json.field("jobs", reason.jobs);
}

inline void step_fields(base::JsonRecord& json, StepReply& step) {
  constexpr std::uint32_t most_tasks = 100'000;
  json.field("step", step.step);
  json.field("job", step.job);
  json.field("array", step.is_array);
  json.field("kept", step.kept);
  json.field("submitted", step.submitted, 0, most_tasks);
  json.field("first_submitted", step.first_submitted);
  json.field("worst_case", step.worst_case);
  json.list("reasons", step.reasons, reason_fields);
  json.list("warnings", step.warnings, warning_fields);
}

inline void workflow_fields(base::JsonRecord& json, WorkflowReply& reply) {
  json.list("steps", reply.steps, step_fields);
  json.field("cancelled", reply.cancelled);
}

}  // namespace nexa::protocol
