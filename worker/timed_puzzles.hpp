#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "protocol/control_job.hpp"

namespace nexa::worker {

/// The output of a timed control job; nothing once `is_cancelled`, which any thread calls, is true.
std::optional<std::string> solve_puzzles(const protocol::TimedControl& control,
                                         std::uint32_t threads,
                                         const std::function<bool()>& is_cancelled);

}  // namespace nexa::worker
