#include "coordinator/speed_meter.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "coordinator/work_meter.hpp"

namespace nexa::coordinator {
namespace {

constexpr std::size_t speed_samples = 5;
constexpr std::int64_t widest_factor = 20;

template <class Value>
void add_sample(std::vector<Value>& samples, Value value) {
  if (samples.size() == speed_samples) samples.erase(samples.begin());
  samples.reserve(speed_samples);
  samples.push_back(value);
}

/// To a step of 4 to 10 %.
std::uint32_t rounded_speed(std::uint32_t speed) {
  std::uint32_t step = 1;
  for (int i = 0; speed > 25 * step; ++i) step = i % 3 == 1 ? step * 5 / 2 : step * 2;
  return (speed + step / 2) / step * step;
}

bool is_near(std::int64_t speed, std::int64_t other, std::int64_t percent) {
  return std::abs(speed - other) * 100 <= other * percent;
}

}  // namespace

void SpeedMeter::declare(core::NodeId id, std::uint32_t speed) {
  if (id.value >= nodes_.size()) nodes_.resize(id.value + std::size_t{1});
  Node& node = nodes_[id.value];
  if (node.declared == speed) return;
  node.declared = node.measured = speed;
  node.samples.clear();
  expiries_.erase(id);
  list(node, speed);
}

void SpeedMeter::list(Node& node, std::uint32_t speed) {
  if (node.listed == speed) return;
  if (node.listed != 0 && --levels_[node.listed] == 0) levels_.erase(node.listed);
  ++levels_[node.listed = speed];
}

void SpeedMeter::compare(std::span<const Run> runs, core::Time now) {
  // Trying a slow node again then costs about 1 % of its time.
  constexpr std::int64_t runs_until_expiry = 100;
  constexpr core::Duration longest_expiry = core::seconds(std::int64_t{30} * 86'400);
  for (const Run& own : runs) {
    const auto partner = std::find_if(runs.rbegin(), runs.rend(), [&](const Run& other) {
      return other.node != own.node && !other.timed_out;
    });
    if (own.is_reference || partner == runs.rend()) continue;
    const bool is_short = std::max(own.took, partner->took) < least_measured_time;
    if (is_short != (runs_ == Runs::short_ones)) continue;
    // A timeout gives only an upper bound.
    const std::int64_t ratio =
        scaled(partner->took.count(), own.timed_out ? 900 : 1000, own.took.count());
    Node& node = nodes_[own.node.value];
    if (own.timed_out && ratio * measured(partner->node) / 1000 > node.declared) continue;
    add_sample(
        node.samples,
        {partner->node,
         static_cast<std::uint32_t>(std::clamp<std::int64_t>(ratio, 1, 1000 * widest_factor)),
         own.cores, partner->is_reference});
    estimate(node);
    expiries_.erase(own.node);
    if (node.listed >= node.declared) continue;
    const core::Duration valid =
        std::min(own.took, longest_expiry / runs_until_expiry) * runs_until_expiry;
    next_expiry_ = std::min(next_expiry_, expiries_[own.node] = now + valid);
  }
}

/// The median, by the partners' present speeds. In doubt it stays near the declared speed.
void SpeedMeter::estimate(Node& node) {
  const std::size_t count = node.samples.size();
  if (count < 2) return;
  std::array<std::int64_t, speed_samples> speeds{};
  speeds.fill(INT64_MAX);
  for (std::size_t i = 0; i < count; ++i) {
    speeds[i] =
        std::int64_t{node.samples[i].ratio_permille} * measured(node.samples[i].partner) / 1000;
  }
  std::ranges::sort(speeds);
  const std::int64_t declared = node.declared;
  const std::int64_t median = std::clamp(declared, speeds[(count - 1) / 2], speeds[count / 2]);
  // Otherwise noise would let the speeds of all nodes drift together.
  const bool is_as_declared = is_near(median, declared, 5);
  node.measured = static_cast<std::uint32_t>(
      is_as_declared ? declared
                     : std::clamp(median, declared / widest_factor + 1, declared * widest_factor));
  if (is_as_declared) return list(node, node.declared);
  if (!is_near(node.measured, node.listed, 8)) list(node, rounded_speed(node.measured));
}

std::uint32_t SpeedMeter::measured_below(core::NodeId node, std::uint32_t cores) const {
  std::int64_t lowest = UINT32_MAX;
  for (const Sample& sample : nodes_[node.value].samples) {
    const bool is_known =
        sample.has_reference || 2 * nodes_[sample.partner.value].samples.size() > speed_samples;
    if (sample.cores < cores && is_known)
      lowest = std::min(lowest, scaled(sample.ratio_permille, measured(sample.partner), 1000));
  }
  return lowest == UINT32_MAX ? 0 : static_cast<std::uint32_t>(lowest);
}

std::vector<core::NodeId> SpeedMeter::expire(core::Time now) {
  std::vector<core::NodeId> expired;
  if (now < next_expiry_) return expired;
  next_expiry_ = core::never;
  for (const auto& [id, time] : expiries_) {
    if (time <= now) expired.push_back(id);
    if (time > now) next_expiry_ = std::min(next_expiry_, time);
  }
  for (const core::NodeId id : expired) {
    expiries_.erase(id);
    Node& node = nodes_[id.value];
    node.samples = {node.samples.back()};
    list(node, node.declared);
  }
  return expired;
}

std::uint32_t SpeedMeter::level_for(std::uint32_t need) const {
  const auto level = levels_.lower_bound(need);
  return level == levels_.begin() || level == levels_.end() ? 0 : level->first;
}

std::uint32_t SpeedMeter::upper_quartile() const {
  std::size_t slower = 0;
  for (const auto& [speed, nodes] : levels_) {
    if (4 * (slower += nodes) > 3 * nodes_.size()) return speed;
  }
  return 0;
}

void SpeedNeeds::add(std::uint64_t family, std::uint32_t need, bool is_confirmed,
                     bool had_timeout) {
  constexpr std::size_t most_families = 4096;
  if (!had_timeout && of(family) == 0) return;
  if (is_confirmed) add_sample(all_, need);
  if (!is_confirmed && need >= of(family) * 9 / 10) return;
  const auto entry = families_.try_emplace(family).first;
  add_sample(entry->second, need);
  if (families_.size() <= most_families) return;
  // Keys are hashes, so this drops a family at random.
  families_.erase(std::next(entry) == families_.end() ? families_.begin() : std::next(entry));
}

std::uint32_t SpeedNeeds::of(std::uint64_t family) const {
  const auto found = families_.find(family);
  const std::vector<std::uint32_t>& needs = found == families_.end() ? all_ : found->second;
  if (needs.empty()) return 0;
  std::array<std::uint32_t, speed_samples> sorted{};
  sorted.fill(UINT32_MAX);
  std::ranges::copy(needs, sorted.begin());
  std::ranges::sort(sorted);
  return sorted[(needs.size() - 1) / 2];
}

}  // namespace nexa::coordinator
