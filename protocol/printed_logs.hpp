#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "isolation/sandbox/job_log.hpp"

// What a node and nexad exchange while a submitter follows the logs of a running replica.

namespace nexa::base {
class JsonRecord;
}

namespace nexa::protocol {

inline constexpr std::array<std::string_view, 2> log_stream_names{"stdout", "stderr"};

/// For each stream, the offset from which nexad lacks it.
using LogOffsets = std::array<std::uint64_t, 2>;
using PrintedLogs = std::array<isolation::LogPart, 2>;

/// nexad's response to a Slurm node that offers its replica's logs.
struct LogWish {
  std::optional<LogOffsets> follow;  ///< none: nobody follows them
  std::uint64_t pause_ms = 0;        ///< until the next offer
};
void log_wish_fields(base::JsonRecord& json, LogWish& wish);

/// The optional members `follow` and `printed`.
void follow_field(base::JsonRecord& json, std::optional<LogOffsets>& offsets);
void printed_field(base::JsonRecord& json, PrintedLogs& printed);

/// At most `most_bytes` of each log in the directory of a replica.
PrintedLogs read_printed(const std::string& directory, const LogOffsets& offsets,
                         std::size_t most_bytes);

inline std::size_t bytes_in(const PrintedLogs& printed) {
  return printed[0].bytes.size() + printed[1].bytes.size();
}

}  // namespace nexa::protocol
