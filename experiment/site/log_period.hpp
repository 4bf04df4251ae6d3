#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/model/workload.hpp"
#include "core/result.hpp"
#include "formats/config/scenario_file.hpp"
#include "formats/records/logged_jobs.hpp"

namespace nexa::experiment {

/// The part of a job log that is simulated, on the log's clock.
struct LogPeriod {
  core::Period times;
  bool is_window = false;    ///< the cluster had jobs before it
  bool is_inferred = false;  ///< from the jobs, and not named by the user
  bool starts_cold = false;  ///< the log looks like a window, but is too short to be treated as one
};

/// What a job did, according to the log, when the period started.
enum class AtStart : std::uint8_t { had_ended, was_running, was_queued, not_submitted };
AtStart state_at_start(const formats::LoggedJob& job, const LogPeriod& period);

/// From `since` and `until`, or else from the jobs. Errors: `invalid_argument`.
core::Result<LogPeriod> find_period(const formats::LoggedJobs& log,
                                    const formats::WorkloadSource& source);

/// Starts the workload, which has the jobs of the log in its order, from the recorded state, and
/// marks the jobs that are not reported.
void apply_period(const formats::LoggedJobs& log, const LogPeriod& period,
                  core::Workload& workload);

}  // namespace nexa::experiment
