#pragma once

#include <string>
#include <string_view>

#include "core/result.hpp"

namespace nexa::worker {

/// The first word of an executor's command line; the second is its folder.
inline constexpr std::string_view execute_replica_mode = "--execute-replica";

/// Runs the replica of a folder as its executor, in this process, and returns when all files are
/// there. Errors: those that leave no `failed.json` either, such as a folder that another executor
/// holds (`conflict`).
core::Result<void> execute_replica(const std::string& folder);

/// The entry point of an executor process. Returns its exit status.
int run_executor(const std::string& folder);

}  // namespace nexa::worker
