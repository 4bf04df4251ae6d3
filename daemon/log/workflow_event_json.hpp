#pragma once

#include "base/text/json_record.hpp"
#include "daemon/state/workflow_events.hpp"

namespace nexa::daemon {

inline void fields(base::JsonRecord& json, JobHandling& handling) {
  for (const auto& [name, flag] : {std::pair("awaits_staging", &handling.awaits_staging),
                                   {"may_await_credits", &handling.may_await_credits},
                                   {"unbuffers_python", &handling.unbuffers_python}}) {
    if (json.has(name, *flag)) json.field(name, *flag);
  }
  if (json.has("software", handling.software.has_value()))
    json.field("software", handling.software ? *handling.software : handling.software.emplace());
  if (json.has("salt", handling.salt.has_value())) {
    json.field("salt", handling.salt ? *handling.salt : handling.salt.emplace());
    json.field("concealed", handling.concealed);
  }
  if (auto& directory = handling.workflow_directory;
      json.has("workflow_directory", directory.has_value()))
    json.field("workflow_directory", directory ? *directory : directory.emplace());
}

inline void fields(base::JsonRecord& json, ArrayDefined& event) {
  json.field("array", event.array.value);
  json.field("indexes", event.tasks.indexes);
  json.field("jobs", event.tasks.jobs);
  json.field("variables", event.tasks.naming.variables);
  json.field("name_by", event.tasks.naming.name_by);
  json.field("digits", event.tasks.naming.digits, 0, 10);
}

inline void fields(base::JsonRecord& json, WorkflowDefined& event) {
  json.field("user", event.user);
  json.field("name", event.name);
  if (json.has("directory", event.directory.has_value()))
    json.field("directory", event.directory ? *event.directory : event.directory.emplace());
  if (json.has("adopts", event.adopts)) json.field("adopts", event.adopts);
  json.list("steps", event.steps, [](base::JsonRecord& item, WorkflowStep& step) {
    item.field("name", step.name);
    item.field("job", step.job.value);
  });
}

inline void fields(base::JsonRecord& json, InputsStaged& event) {
  json.field("job", event.job.value);
  if (json.has("problem", !event.problem.empty())) json.field("problem", event.problem);
  if (json.has("omitted", !event.omitted.empty())) json.field("omitted", event.omitted);
}

}  // namespace nexa::daemon
