#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

// Responses give both dates and durations in microseconds. This file declares which a member is.
// `tests/tidy/time_members.py` checks that it lists every such member of the API.

namespace nexa::protocol {

enum class TimeKind : std::uint8_t { date, duration };

inline constexpr auto date_members = std::to_array<std::string_view>(
    {"archived_until_us", "checked_us",   "created_us", "deadline_us",       "decided_us",
     "doubted_since_us",  "end_us",       "ended_us",   "expires_us",        "last_clean_us",
     "last_fault_us",     "now_us",       "oldest_us",  "opened_us",         "replaced_us",
     "rests_until_us",    "seen_us",      "since_us",   "start_estimate_us", "start_us",
     "started_us",        "submitted_us", "time_us",    "until_us",          "vested_by_us",
     "wrong_since_us"});

inline constexpr auto duration_members = std::to_array<std::string_view>(
    {"confirmed_core_us", "core_us", "delay_bound_us", "delay_us", "duration_us", "gpu_us",
     "keep_ledger_us", "ran_us", "replica_core_us", "round_us", "time_limit_us", "wall_us"});

/// Nothing for a member that is not declared.
inline std::optional<TimeKind> time_kind(std::string_view member) {
  if (std::ranges::contains(date_members, member)) return TimeKind::date;
  if (std::ranges::contains(duration_members, member)) return TimeKind::duration;
  return std::nullopt;
}

}  // namespace nexa::protocol
