#include "coordinator/width_meter.hpp"

#include <algorithm>

#include "coordinator/work_model.hpp"

namespace nexa::coordinator {

core::Duration WidthMeter::Run::excess() const {
  const core::Duration longest = core::Duration::max() / 2;
  return took - std::min(std::min(expected, longest) / 2 * 3, std::min(usual, longest) / 4 * 5);
}

void WidthMeter::add(const Run& run, core::Time now) {
  constexpr std::size_t most_samples = 8;
  constexpr core::Duration day = core::seconds(86'400);
  if (run.cores == 1) return;
  std::vector<Sample>& samples = samples_[run.node];
  // Page's CUSUM test: noise cancels out, and a lack of cores does not.
  core::Duration excess = run.excess();
  const auto open = std::ranges::find_if(samples, [&](const Sample& sample) {
    return sample.cores == run.cores && !sample.is_slow && sample.excess > core::Duration{};
  });
  if (open != samples.end()) {
    excess += open->excess;
    samples.erase(open);
  }
  const bool is_slow = excess > timing_noise;
  if (samples.size() == most_samples) samples.erase(samples.begin());
  samples.push_back({run.cores, is_slow, excess});
  if (!is_slow && excess > core::Duration{}) return;
  // Too few cores would slow down all wider jobs as well.
  std::int64_t slow = 0;
  std::int64_t fast = 0;
  for (const Sample& sample : samples) {
    if (sample.cores < run.cores) continue;
    if (sample.is_slow) ++slow;
    if (sample.excess <= core::Duration{} && !sample.is_slow) ++fast;
  }
  const WidthLimit* const limit = limit_of(run.node);
  if (slow < fast && limit != nullptr && limit->cores < run.cores) limits_.erase(run.node);
  if (slow < fast || !is_slow) return;
  // Each new try is work that false cores gain, so wider jobs are tried less often.
  const core::Duration first =
      std::max(day, 100 * std::min(run.took, day)) * std::min(run.cores / 2, 4U);
  const core::Time until = now + std::min(first * slow * slow, 30 * day);
  limits_[run.node] = {std::min(run.cores - 1, limit == nullptr ? UINT32_MAX : limit->cores), until,
                       run.job};
  next_expiry_ = std::min(next_expiry_, until);
}

std::vector<core::NodeId> WidthMeter::expire(core::Time now) {
  std::vector<core::NodeId> expired;
  if (now < next_expiry_) return expired;
  next_expiry_ = core::never;
  std::erase_if(limits_, [&](const auto& entry) {
    const bool is_due = entry.second.until <= now;
    if (is_due) expired.push_back(entry.first);
    if (!is_due) next_expiry_ = std::min(next_expiry_, entry.second.until);
    return is_due;
  });
  return expired;
}

const WidthLimit* WidthMeter::limit_of(core::NodeId node) const {
  const auto found = limits_.find(node);
  return found == limits_.end() ? nullptr : &found->second;
}

}  // namespace nexa::coordinator
