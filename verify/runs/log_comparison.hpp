#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "isolation/observe/trace.hpp"

namespace nexa::verify::runs {

/// A text without what Slurm and nexapod add, and without what `ls -l` shows of private copies.
std::string without_additions(std::string text, const isolation::observe::JobTrace& trace);

/// What is known of the parts that `observe::read_log` has left out of two logs.
enum class Middles : std::uint8_t { absent, equal, different, unknown };
Middles compare_middles(std::string_view a, std::string_view b);

/// Logs of `most_bytes` have lost their middle, each at other lines. If one has, this keeps of all
/// logs the same number of whole lines from each end.
void align_cut_logs(std::vector<std::string>& texts, std::size_t most_bytes);

}  // namespace nexa::verify::runs
