#pragma once

#include <cstdint>
#include <deque>
#include <nlohmann/json.hpp>
#include <vector>

#include "core/time.hpp"
#include "ledger/amount.hpp"

namespace nexa::daemon {

class Backends;
class Calendar;
class EventSink;

/// The queue and the use of cores at one time. Control jobs count only for the cores.
struct Load {
  struct Tier {
    std::uint64_t cores = 0;  ///< of nodes that are up or busy
    std::uint64_t busy = 0;
  };
  core::Time time{};
  std::uint64_t held = 0;
  std::uint64_t waiting = 0;
  std::uint64_t running = 0;
  core::Time oldest_waiting = core::never;
  ledger::Amount credits_held = 0;
  std::uint32_t tier_edition = 0;
  std::vector<Tier> tiers;  ///< in the order of `TierTable::names`
};
Load load_of(const EventSink& events, const Backends& backends);

/// A sample of the load for every ten seconds of the last day. It is kept in memory only.
class LoadHistory {
 public:
  void advance(const EventSink& events, const Backends& backends);
  [[nodiscard]] core::Time next_sample() const { return next_; }
  /// Columns of at most 360 averages, followed by `current`.
  [[nodiscard]] nlohmann::ordered_json to_json(const Load& current, const Calendar& calendar) const;

 private:
  std::deque<Load> samples_;
  core::Time next_{};
};

}  // namespace nexa::daemon
