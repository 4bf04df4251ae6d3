#include "tier/rate_book.hpp"

#include <algorithm>
#include <cstdlib>
#include <span>
#include <utility>

namespace nexa::tier {
namespace {

constexpr std::size_t kept_samples = 30;
constexpr std::size_t judged_samples = 3;
constexpr std::size_t least_peers = 2;
constexpr std::size_t most_peers = 128;

/// The lower one, so that a single fast node makes no other look slow.
std::int64_t median_of(std::vector<std::int64_t> values) {
  const auto middle = values.begin() + (std::ssize(values) - 1) / 2;
  std::ranges::nth_element(values, middle);
  return *middle;
}

void summarize(RateBook::Record& record) {
  const std::span samples = record.samples;
  std::vector<std::int64_t> recent;
  for (const RateBook::Sample& one : samples.last(std::min(samples.size(), judged_samples)))
    recent.push_back(one.rate);
  record.level = median_of(std::move(recent));
  std::int64_t steps = 0;
  for (std::size_t i = 1; i < samples.size(); ++i)
    steps += std::abs(samples[i].rate - samples[i - 1].rate);
  record.noise_permille =
      1000 * steps / record.level / std::max<std::int64_t>(std::ssize(samples) - 1, 1);
}

}  // namespace

std::string kind_of(const core::NodeSpec& spec) {
  // The tier counts too, so that slowness never takes its last two nodes from its jobs.
  return std::to_string(spec.tier.value) + ' ' + std::to_string(spec.host_class.value) + ' ' +
         std::to_string(spec.speed_permille) + ' ' + std::to_string(spec.capacity.cores) + ' ' +
         std::to_string(spec.gpu_type.value);
}

std::int64_t rate_of(core::Duration took) {
  return core::seconds(1'000'000) / std::max(took, core::Duration{1});
}

bool RateBook::add(core::NodeId node, const std::string& kind, Sample sample) {
  const bool was_slow = is_slow(node);
  if (records_[node].kind != kind) forget(node);
  Record& record = records_[node];
  record.kind = kind;
  if (record.samples.size() == kept_samples) record.samples.erase(record.samples.begin());
  record.samples.push_back({sample.time, std::max<std::int64_t>(sample.rate, 1)});
  summarize(record);
  std::vector<core::NodeId>& peers = kinds_[kind];
  std::erase(peers, node);
  compare(record, peers);
  if (peers.size() == most_peers) peers.erase(peers.begin());
  peers.push_back(node);
  return record.is_slow != was_slow;
}

/// With 3 % of noise, the margin is five standard deviations of the mean of three samples.
void RateBook::compare(Record& record, const std::vector<core::NodeId>& peers) const {
  constexpr std::int64_t least_margin = 90;
  constexpr std::int64_t widest_margin = 750;
  constexpr std::int64_t recovered = 950;
  if (peers.size() < least_peers || record.samples.size() < judged_samples) {
    record.share_permille = 0;
    record.is_slow = false;
    return;
  }
  std::vector<std::int64_t> levels;
  std::vector<std::int64_t> noises;
  for (const core::NodeId peer : peers) {
    const Record& other = records_.at(peer);
    levels.push_back(other.level);
    noises.push_back(other.noise_permille);
  }
  const std::int64_t usual = median_of(std::move(levels));
  const std::int64_t margin =
      std::clamp(median_of(std::move(noises)) * 5 / 2, least_margin, widest_margin);
  std::int64_t sum = 0;
  std::int64_t best = 0;
  for (const Sample& one : std::span(record.samples).last(judged_samples)) {
    sum += one.rate;
    best = std::max(best, one.rate);
  }
  record.share_permille =
      std::max<std::int64_t>(1000 * sum / usual / std::int64_t{judged_samples}, 1);
  // One very slow screening is not enough.
  const bool stays_below =
      record.share_permille < 1000 - margin && 1000 * best / usual < 1000 - margin / 2;
  record.is_slow = record.is_slow ? record.share_permille < recovered : stays_below;
}

const RateBook::Record* RateBook::find(core::NodeId node) const {
  const auto found = records_.find(node);
  return found == records_.end() ? nullptr : &found->second;
}

bool RateBook::is_slow(core::NodeId node) const {
  const Record* const record = find(node);
  return record != nullptr && record->is_slow;
}

void RateBook::forget(core::NodeId node) {
  const auto record = records_.extract(node);
  if (!record) return;
  std::vector<core::NodeId>& peers = kinds_[record.mapped().kind];
  std::erase(peers, node);
  if (peers.empty()) kinds_.erase(record.mapped().kind);
}

}  // namespace nexa::tier
