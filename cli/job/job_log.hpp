#pragma once

#include <cstdint>
#include <string>

#include "cli/common/command.hpp"
#include "core/result.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {

/// The replica whose log is meant where none is named: the canonical one, and of a job that failed
/// the first that left outputs, or else the first. Errors: `not_found` if none ran.
core::Result<std::uint32_t> replica_to_show(protocol::Client& client, std::uint32_t job);

/// What a replica printed, to `stdout` or `stderr`. Bytes of any kind.
core::Result<std::string> read_job_log(protocol::Client& client, std::uint32_t job,
                                       std::uint32_t replica, const char* stream);

/// Prints the log of a replica as it grows, until the replica ends. With replica 0, nexad chooses
/// one, and another if that is lost. It connects to `socket` again after an outage. Returns the
/// exit code.
int follow_job_log(protocol::Client& client, std::uint32_t job, std::uint32_t replica,
                   const char* stream, const std::string& socket, const GlobalOptions& options);

}  // namespace nexa::cli
