#pragma once

#include <optional>

#include "daemon/store/state_store.hpp"

namespace nexa::daemon {

/// What the event log shows about a clock that has been ahead.
struct LogSurvey {
  /// The times of two successive events.
  struct Jump {
    core::Time before{};
    core::Time after{};
  };
  std::optional<Jump> jump;
  std::optional<core::Time> last_billed;  ///< the date at which the last billed Slurm job ended
  bool is_whole = false;                  ///< no part of the log was archived or unreadable
};

/// Finds the latest start or change of the clock at which the dates have jumped by `least_jump`.
/// Jobs that claim to have ended after `today` are ignored. Reads all committed events.
LogSurvey survey_log(const StateStore& store, core::Duration least_jump, core::Time today);

}  // namespace nexa::daemon
