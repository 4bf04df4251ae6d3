#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "coordinator/contracts.hpp"

namespace nexa::coordinator {

/// The ways to find a node for a replica, in the order in which they are tried.
enum class Choice : std::uint8_t {
  established,  ///< free established nodes, to check a newcomer or to run on several nodes
  drawn,        ///< a partner that is drawn among all owners, busy or not
  free,         ///< a drawn free node, where the backfill policy would not draw one
  any,          ///< any node, except those of paired owners
  unrestricted,
};

/// A waiting replica that may use fewer nodes than its job allows, for a bounded time.
struct Restriction {
  WantedReplica unrestricted;
  Choice next = Choice::any;
  std::optional<core::NodeId> node;  ///< the only one that it may use
  core::Time since{};
  core::Time until{};  ///< equal to `since`: only for the next scheduling pass
};

/// The restrictions of waiting tasks, and when they end.
class Restrictions {
 public:
  void add(core::JobId task, Restriction restriction);
  [[nodiscard]] const Restriction* find(core::JobId task) const;
  std::optional<Restriction> take(core::JobId task);
  void reschedule(core::JobId task, core::Time until);
  /// A node takes no more work: ends all restrictions that may have relied on it.
  void end_for(core::NodeId node, core::Time now);

  /// A task whose restriction has run out.
  [[nodiscard]] std::optional<core::JobId> due(core::Time now) const;
  /// The tasks that were restricted for one pass, and have not started.
  std::vector<core::JobId> take_attempts();
  [[nodiscard]] std::optional<core::Time> next_end() const;
  [[nodiscard]] std::size_t size() const { return by_task_.size(); }

 private:
  template <class>
  friend struct core::Stored;

  std::map<core::JobId, Restriction> by_task_;
  std::set<std::pair<core::Time, core::JobId>> ends_;
  std::vector<core::JobId> attempts_;
};

}  // namespace nexa::coordinator
