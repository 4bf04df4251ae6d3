#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <vector>

#include "core/model/assurance.hpp"
#include "daemon/state/calendar.hpp"
#include "daemon/state/job_record.hpp"
#include "verify/attest/statement.hpp"

// Pure functions of a job's record, so they also cover the jobs of earlier releases.

namespace nexa::daemon {

/// How far the outputs of a replica are verified now. `job.canonical()` gives the job's level.
core::Assurance assurance_of(const JobRecord& job, core::ReplicaId replica);

/// What the job leaves out of the comparison.
std::vector<verify::UnverifiedPart> unverified_parts(const JobRecord& job);

/// Adds `assurance` and `replaced_us?` to a response or an event about a decided job.
void add_assurance(nlohmann::ordered_json& json, const JobRecord& job, const Calendar& calendar);

}  // namespace nexa::daemon
