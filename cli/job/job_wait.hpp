#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include <functional>
#include "cli/common/answer.hpp"
#include "cli/common/command.hpp"
#include "core/result.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {

/// How long a command that waits for jobs waits for nexad.
inline constexpr std::chrono::minutes longest_outage{5};

/// Waits until all jobs are decided, shows meanwhile how far they have come, and returns the answer
/// to `job.wait`. A signal ends it with `conflict`; the jobs go on. With `reconnect`, it outlasts
/// five minutes without nexad, and replaces `client`.
core::Result<Answered> wait_for_jobs(
    protocol::Client& client, const std::vector<std::uint32_t>& jobs, const GlobalOptions& options,
    const std::function<core::Result<protocol::Client>()>& reconnect = {});

/// True if the answer to `job.wait` calls all jobs accepted.
bool all_accepted(const Answered& waited);

}  // namespace nexa::cli
