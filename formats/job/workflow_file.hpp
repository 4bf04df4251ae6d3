#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "formats/job/job_file.hpp"

namespace nexa::formats {

/// A job whose `after` may name other steps, and whose inputs may be `step://NAME/PATH`.
struct WorkflowStep {
  std::string name;
  JobFile file;  ///< its job is named `WORKFLOW.STEP`
};

struct WorkflowFile {
  std::string name;
  std::vector<WorkflowStep> steps;  ///< each after those that it needs
};

inline constexpr std::size_t most_steps_in_file = 200;
inline constexpr std::size_t most_steps_in_call = 1000;

/// Whether the text is a mapping with the key `steps`.
bool is_workflow(const base::SourcePtr& source);

/// All errors go to `diagnostics`; the result repeats the first.
core::Result<WorkflowFile> decode_workflow(const base::SourcePtr& source,
                                           base::Diagnostics& diagnostics,
                                           const ImageLookup& images = {},
                                           std::size_t most_steps = most_steps_in_file);

std::string workflow_json_schema();

/// Reads what `to_json` wrote of a step. Its rules can be checked only after `bind_steps`.
core::Result<core::JobDescription> decode_step_json(const nlohmann::ordered_json& step);

/// The job or array that runs a step.
struct StepJob {
  std::uint32_t id = 0;
  bool is_array = false;

  /// `17`, or `17_all`.
  [[nodiscard]] std::string selector() const;
};

/// Replaces the names of steps by their jobs. Errors: `not_found`.
core::Result<void> bind_steps(core::JobDescription& job,
                              const std::map<std::string, StepJob>& jobs);

}  // namespace nexa::formats
