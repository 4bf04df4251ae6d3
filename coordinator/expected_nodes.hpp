#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "core/storage/stored.hpp"
#include "core/time.hpp"
#include "scheduler/placement/suitability.hpp"

namespace nexa::coordinator {

/// What nodes will be once they have recovered from a demotion or drained for a change, and the
/// jobs that wait for that outside the engine, which would reject them.
class ExpectedNodes {
 public:
  /// From a job's submission. A node may never recover.
  static constexpr core::Duration longest_wait = core::seconds(std::int64_t{30} * 86'400);

  [[nodiscard]] bool is_empty() const { return nodes_.empty(); }
  /// False if that was known.
  bool set(core::NodeId node, const std::optional<core::NodeSpec>& spec) {
    if (!spec) return nodes_.erase(node) != 0;
    return std::exchange(nodes_[node], *spec) != *spec;
  }
  [[nodiscard]] bool would_suit(const core::Request& request,
                                std::span<const core::FaultDomain> avoid) const {
    return std::ranges::any_of(nodes_, [&](const auto& node) {
      return scheduler::suitability(request, node.second) == scheduler::RejectCode::none &&
             !scheduler::lies_in(node.first, node.second, avoid);
    });
  }

  void hold(const core::Job& job) { held_.emplace(job.submit + longest_wait, job.id); }
  [[nodiscard]] bool holds_jobs() const { return !held_.empty(); }
  /// Any node has joined or changed, so the held jobs get another try.
  void note_change(core::Time now) {
    if (holds_jobs()) changed_ = now;
  }
  [[nodiscard]] core::Time next_release() const {
    return holds_jobs() ? std::min(changed_, held_.begin()->first) : core::never;
  }
  std::vector<core::JobId> release(core::Time now) {
    std::vector<core::JobId> due;
    while (next_release() <= now) due.push_back(held_.extract(held_.begin()).value().second);
    changed_ = core::never;
    return due;
  }

 private:
  template <class>
  friend struct core::Stored;

  std::map<core::NodeId, core::NodeSpec> nodes_;
  std::set<std::pair<core::Time, core::JobId>> held_;  ///< by the end of their wait
  core::Time changed_ = core::never;
};

}  // namespace nexa::coordinator
