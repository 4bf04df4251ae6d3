#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cli/slurm/slurm_request.hpp"
#include "core/result.hpp"

namespace nexa::cli {

/// The number of tasks in the value of `--array`, such as `1-9:2,20%3`; 1 if it is empty.
std::uint64_t array_size(std::string_view array);

/// How many more jobs a user may submit, by the output of `scontrol -o show assoc_mgr`. An empty
/// account or QOS stands for the user's default. Nothing if there is no limit.
std::optional<std::uint64_t> jobs_left(const std::string& assoc_mgr, const std::string& user,
                                       const std::string& account, const std::string& qos);

/// Errors: `refused` if the job fits the user's limit of submitted jobs, but leaves no room for a
/// replica.
core::Result<void> check_submit_limit(const SlurmJob& job);

}  // namespace nexa::cli
