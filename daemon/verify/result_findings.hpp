#pragma once

#include <nlohmann/json_fwd.hpp>

#include "core/result.hpp"
#include "daemon/state/job_record.hpp"
#include "daemon/verify/examination.hpp"

// What a submitter is told about a result besides the verdict. Findings decide nothing, so they are
// kept in the directory of a replica, in `findings.json`, and not in the event log.

namespace nexa::daemon {

class EventSink;

/// Diagnoses why a proven result differs from earlier ones, and looks for signs of a failure that
/// the script has hidden. Writes no file if there is nothing to report. Errors: `io`, and those of
/// `verify::compare::diagnose`.
core::Result<void> write_findings(const Examination& examination, const Examined& examined,
                                  const ResultStage& stage);

/// Adds `warnings` and `stderr_line` of an accepted result, where it has any.
void add_result_warnings(nlohmann::ordered_json& response, const EventSink& events,
                         const JobRecord& job);

/// Adds those, `diagnosis`, `disputed_stdout`, `native` and `unverified` to the verdict of a
/// decided job, where it has any.
void add_findings(nlohmann::ordered_json& verdict, const EventSink& events, const JobRecord& job);

}  // namespace nexa::daemon
