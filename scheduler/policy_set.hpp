#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/site.hpp"
#include "core/result.hpp"
#include "scheduler/policy_descriptor.hpp"

namespace nexa::scheduler {

/// The policies that an engine runs with. Immutable and shared, so that copies are cheap.
struct PolicySet {
  std::string text;  ///< canonical text form, which `parse_policy_set` reads back
  std::shared_ptr<const Policy> order;
  std::shared_ptr<const Policy> backfill;
  std::shared_ptr<const Policy> backfill_order;  ///< null: the order of the queue
  std::vector<std::shared_ptr<const Policy>> filters;
  std::vector<std::shared_ptr<const Policy>> scores;
  /// For a host that gives each tier several numbers: the tier of each number, which is what
  /// filters and scores see. Otherwise empty. It outlasts `PolicyReloaded`.
  std::vector<core::TierId> tier_ranks;
  /// What `Request::batch_class` and `NodeSpec::group` refer to; may be null. It outlasts
  /// `PolicyReloaded` too.
  std::shared_ptr<const core::Site> site;
  /// Equal nodes get work in turn. Only for simulations under the rule sets before `lottery`.
  /// It outlasts `PolicyReloaded` too.
  bool spreads_work = false;
  /// Nodes with equal scores are drawn by `NodeLottery`, unless the backfill policy chooses nodes
  /// itself. It outlasts `PolicyReloaded` too.
  bool draws_nodes = false;
  /// That draw prefers the nodes with the fewest busy cores, and not only idle ones, and gives a
  /// large node no more slots than a small one on average. It outlasts `PolicyReloaded` too.
  bool draws_least_busy = false;
  /// The host expects that all jobs have equal slots, see `have_equal_slots`. Reservations then
  /// hold numbers of slots instead of nodes. It outlasts `PolicyReloaded` too.
  bool plans_by_count = false;
};

/// Whether a slot of one request takes as much of a node as a slot of the other.
inline bool have_equal_slots(const core::Request& a, const core::Request& b) {
  return a.sharing == b.sharing &&
         (a.sharing == core::Sharing::whole_nodes || a.per_slot == b.per_slot);
}

/// Reads `sjf+easy:order=saf,depth=100+fastest_first`: components joined by `+`, each the name of
/// a policy with optional parameters. At most one order and one backfill policy; missing ones are
/// `fcfs`, `none` and, for the score, `lowest_tier`. Errors name the nearest known word.
core::Result<PolicySet> parse_policy_set(std::string_view text);

}  // namespace nexa::scheduler
