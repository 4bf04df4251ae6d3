#include "worker/agent/purge_watch.hpp"

#include <algorithm>

#include "worker/agent/input_cache.hpp"

namespace nexa::worker {

std::vector<std::uint32_t> PurgeWatch::questions() const {
  const std::size_t count = std::min(unasked_.size(), protocol::most_cached_jobs_at_once);
  return {unasked_.end() - static_cast<std::ptrdiff_t>(count), unasked_.end()};
}

void PurgeWatch::follow(const AgentHome& home, std::uint64_t purges,
                        const std::vector<std::uint32_t>& purged) {
  if (!purged.empty()) InputCache::drop_inputs_of(home, purged);
  unasked_.resize(unasked_.size() - questions().size());
  const auto now = std::chrono::steady_clock::now();
  if (!unasked_.empty() || (purges_ == purges && now - listed_ < std::chrono::hours(1))) return;
  unasked_ = InputCache::jobs(home);
  purges_ = purges;
  listed_ = now;
}

}  // namespace nexa::worker
