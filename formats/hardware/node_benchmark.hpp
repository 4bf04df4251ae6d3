#pragma once

#include "tier/profile.hpp"

namespace nexa::formats {

/// Measures this machine for about two seconds, with a thread per physical core of `profile`, and
/// sets its `benchmark`, `gflops` and `memory_bandwidth`. Each is the best of several rounds.
void run_node_benchmark(tier::Profile& profile);

}  // namespace nexa::formats
