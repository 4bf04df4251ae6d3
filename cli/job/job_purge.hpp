#pragma once

#include <string>

#include "cli/common/answer.hpp"
#include "cli/common/subcommand.hpp"

namespace nexa::cli {

/// `nexa job purge`.
void add_job_purge_command(CLI::App& group, CommandContext& context);

/// The line that says what of a job was purged; empty if nothing was.
std::string purged_line(const Answered& job);

}  // namespace nexa::cli
