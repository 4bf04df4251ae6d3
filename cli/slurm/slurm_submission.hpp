#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cli/common/command.hpp"
#include "cli/slurm/slurm_request.hpp"
#include "core/result.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {

/// What a command of Slurm prints. Errors: those of `base::run_program`.
core::Result<std::string> ask_slurm(std::vector<std::string> words);

/// The same for squeue, without a header and without the filters in the environment of `job`.
core::Result<std::string> ask_squeue(const SlurmJob& job, std::vector<std::string> options);

/// The job in which this process runs. `words` are its script and the arguments of that.
SlurmJob this_job(const std::vector<std::string>& words);

/// What nexad would be asked to run. Errors: those of `job_file_of`, and of its options.
core::Result<core::JobDescription> description_of(const SlurmJob& job);

/// The job of nexad that stands for one of Slurm.
struct VerifiedJob {
  std::uint32_t number = 0;
  bool is_decided = false;
};

/// Errors: `not_found` if it has not been submitted, and others of nexad.
core::Result<VerifiedJob> find_verified_job(protocol::Client& client, const SlurmJob& job);

/// Submits it with its inputs, unless nexad has it already. Errors: those of `job_file_of`, of
/// inputs that cannot be read, of squeue, and of nexad.
core::Result<VerifiedJob> find_or_submit(protocol::Client& client, const SlurmJob& job,
                                         const GlobalOptions& options);

/// Where nexad locates the refusal of a job for a lack of credits.
inline constexpr std::string_view credits_pointer = "/price";

/// How many of the user's jobs have no verdict yet, and so reserve credits. Errors: those of nexad.
core::Result<std::size_t> count_open_jobs(protocol::Client& client);

/// Submits nexad's job `number` again, on new snapshots, as the next run of `job`. The last run's
/// stages are removed. Errors: those of `take_snapshots` and of nexad.
core::Result<VerifiedJob> submit_again(protocol::Client& client, SlurmJob job, std::uint32_t number,
                                       const std::string& reason);

/// Whether nexad takes the smallest job that the options can stand for: cores, memory and time
/// are not known before Slurm has started it, and its inputs may not be there yet.
core::Result<void> check_wishes(SlurmJob job);

}  // namespace nexa::cli
