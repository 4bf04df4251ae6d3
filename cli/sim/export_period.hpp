#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/time.hpp"

namespace nexa::cli {

/// The time in UTC that sacct takes a date, a date and time, `today` or `now-30days` for. Nothing
/// for its other forms.
std::optional<core::Time> sacct_time(std::string_view text, core::Time now);

/// For how long a job's usage matters under this slurm.conf.
core::Duration usage_memory(const std::string& slurm_conf);

struct JobTimes {
  core::Time first_end = core::never;
  core::Time last_start{};
  core::Time last_end{};
};

/// Of the jobs that have started in this output of sacct; nothing without any.
std::optional<JobTimes> job_times(const std::string& sacct);

}  // namespace nexa::cli
