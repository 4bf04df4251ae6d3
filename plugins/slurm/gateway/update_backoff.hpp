// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <chrono>
#include <cstdint>
#include <map>

#include "plugins/slurm/gateway/replica_table.hpp"

namespace nexa::slurm {

/// Limits the time that the gateway spends on locked jobs; see `Refused::is_locked`. Each attempt
/// to update one blocks for five seconds, and a whole array may be locked.
class UpdateBackoff {
 public:
  [[nodiscard]] bool has_locked_jobs() const { return !locked_.empty(); }
  [[nodiscard]] bool allows(std::uint32_t job, Instant now) const;
  /// No job is updated before this time, so that submissions get a turn.
  [[nodiscard]] Instant paused_until() const { return paused_until_; }

  /// Records that an update sent at `now` found the job locked. Returns true the first time.
  bool note_locked(std::uint32_t job, Instant now);
  void forget(std::uint32_t job) { locked_.erase(job); }
  void expire(Instant now);

 private:
  struct Lock {
    Instant since;
    Instant retry;
  };

  std::map<std::uint32_t, Lock> locked_;
  Instant paused_until_ = Instant::min();
};

}  // namespace nexa::slurm
