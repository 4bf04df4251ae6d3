#pragma once

#include <ctime>
#include <string>
#include <vector>

#include "base/text/line_filter.hpp"

// Comparing what the replicas of an ordinary script have printed.

namespace nexa::verify::compare {

using PrintedLines = std::vector<std::string>;

/// What may differ between replicas.
struct PrintedMasks {
  base::LineFilter filter;         ///< the job's own patterns
  std::vector<std::string> hosts;  ///< the nodes of all replicas
  std::time_t now = 0;
};

/// The lines of a log, with times, durations, host names and ignored text replaced.
PrintedLines masked_lines(const std::string& text, const PrintedMasks& masks);

/// Logs of `most_bytes` have lost their middle, each at other lines. If one has, this keeps of all
/// logs the same number of whole lines from each end.
void align_cut_logs(std::vector<std::string>& texts, std::size_t most_bytes);

/// Removes a line from each log as often as all have it.
void remove_common_lines(std::vector<PrintedLines>& logs);

/// Reduces each log to the sorted lines by which it can be outvoted. That removes the lines that
/// all have, and those that have three or more versions, of which a single fault explains only two.
std::vector<PrintedLines> decisive_lines(std::vector<PrintedLines> logs);

}  // namespace nexa::verify::compare
