#include "daemon/api/load_history.hpp"

#include <algorithm>
#include <cmath>
#include <span>

#include "daemon/api/calls.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

constexpr core::Duration between_load_samples = core::seconds(10);
constexpr std::size_t most_load_samples = 8640;
constexpr std::size_t most_load_points = 360;

template <class Iterator>
void add_averages(Json& columns, const Calendar& calendar, Iterator first, Iterator last) {
  const auto average = [&](const auto& value_of) {
    double sum = 0;
    for (auto load = first; load != last; ++load) sum += static_cast<double>(value_of(*load));
    return std::round(sum / static_cast<double>(last - first) * 1000) / 1000;
  };
  columns["time_us"].push_back(calendar.date_us(first->time));
  columns["waiting"].push_back(average([](const Load& load) { return load.held + load.waiting; }));
  columns["running"].push_back(average([](const Load& load) { return load.running; }));
  for (std::size_t tier = 0; tier < first->tiers.size(); ++tier) {
    columns["utilization"][tier].push_back(average([&](const Load& load) {
      const Load::Tier& use = load.tiers[tier];
      return static_cast<double>(use.busy) /
             static_cast<double>(std::max<std::uint64_t>(use.cores, 1));
    }));
  }
}

}  // namespace

Load load_of(const EventSink& events, const Backends& backends) {
  const Cluster& cluster = events.cluster();
  Load load;
  load.time = events.now();
  load.tier_edition = cluster.tiers().edition();
  load.tiers.resize(cluster.tiers().names().size());
  const auto tier_of = [&](const NodeRecord& node) -> Load::Tier& {
    return load.tiers.at(cluster.tiers().rank_of(node.spec.tier).value);
  };
  for (const NodeRecord& node : cluster.nodes()) {
    if (node.running > 0 || service_state(backends, node) == "up")
      tier_of(node).cores += node.spec.capacity.cores;
  }
  for (const auto& [id, job] : cluster.jobs()) {
    for (const ReplicaRecord& replica : job.replicas) {
      if (replica.phase == ReplicaPhase::on_node)
        tier_of(cluster.nodes()[replica.node.value]).busy += job.plan.request.cores();
    }
    if (job.decided || job.control) continue;
    const JobPhase phase = job.phase();
    ++(phase == JobPhase::held      ? load.held
       : phase == JobPhase::waiting ? load.waiting
                                    : load.running);
    if (phase == JobPhase::waiting)
      load.oldest_waiting = std::min(load.oldest_waiting, job.submitted);
    load.credits_held += job.plan.quote.job;
  }
  // A replica on several nodes counts for the tier of its first one.
  for (Load::Tier& tier : load.tiers) tier.cores = std::max(tier.cores, tier.busy);
  return load;
}

void LoadHistory::advance(const EventSink& events, const Backends& backends) {
  if (events.now() < next_) return;
  next_ = events.now() + between_load_samples;
  samples_.push_back(load_of(events, backends));
  if (samples_.size() > most_load_samples) samples_.pop_front();
}

Json LoadHistory::to_json(const Load& current, const Calendar& calendar) const {
  Json columns;
  const auto group = static_cast<std::ptrdiff_t>(samples_.size() / most_load_points + 1);
  // Earlier samples have other columns.
  for (auto first = std::ranges::find(samples_, current.tier_edition, &Load::tier_edition);
       first != samples_.end();) {
    const auto last = first + std::min(group, samples_.end() - first);
    add_averages(columns, calendar, first, last);
    first = last;
  }
  const std::span now(&current, 1);
  add_averages(columns, calendar, now.begin(), now.end());
  return columns;
}

}  // namespace nexa::daemon
