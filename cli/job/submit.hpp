#pragma once

#include "cli/common/command.hpp"
#include "cli/job/job_submission.hpp"

namespace CLI {
class App;
}

namespace nexa::cli {

/// Adds `nexa submit`.
void add_submit_command(CLI::App& root, CommandContext& context);

/// Prints the result of a dry run, and returns the exit code.
int try_job(JobSubmission& submission, protocol::Client& client, const GlobalOptions& options);

}  // namespace nexa::cli
