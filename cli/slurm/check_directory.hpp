#pragma once

#include <string>

#include "cli/common/answer.hpp"
#include "core/result.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {

/// `files`: those below a directory that checked jobs have written or that cannot be looked up, as
/// rows of `check.files` with the paths that the user would type. `other_files` counts the rest,
/// and `run_again` has the jobs whose files must not be used, the earliest first. Errors: `io`, and
/// those of the call.
core::Result<Answered> checked_files_in(protocol::Client& client, const std::string& directory);

std::string checked_files_text(const Answered& answer, const GlobalOptions& options);

}  // namespace nexa::cli
