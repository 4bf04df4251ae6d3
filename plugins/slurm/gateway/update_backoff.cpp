// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/gateway/update_backoff.hpp"

#include <algorithm>

namespace nexa::slurm {

bool UpdateBackoff::allows(std::uint32_t job, Instant now) const {
  const auto lock = locked_.find(job);
  return now >= paused_until_ && (lock == locked_.end() || now >= lock->second.retry);
}

void UpdateBackoff::expire(Instant now) {
  // A job that is not retried for so long has started or ended.
  constexpr Instant abandoned = std::chrono::hours(1);
  std::erase_if(locked_, [&](const auto& entry) { return now - entry.second.retry > abandoned; });
}

bool UpdateBackoff::note_locked(std::uint32_t job, Instant now) {
  constexpr Instant pause = std::chrono::seconds(10);
  constexpr Instant shortest_gap = 2 * pause;  // so that other jobs go first after the pause
  constexpr Instant longest_gap = std::chrono::minutes(1);
  // Retries take turns, so their rate does not grow with the number of locked jobs.
  Instant last_retry = now;
  for (const auto& entry : locked_) last_retry = std::max(last_retry, entry.second.retry);
  const auto [place, is_new] = locked_.try_emplace(job, Lock{now, now});
  Lock& lock = place->second;
  lock.retry = last_retry + std::clamp(now - lock.since, shortest_gap, longest_gap);
  paused_until_ = now + pause;
  return is_new;
}

}  // namespace nexa::slurm
