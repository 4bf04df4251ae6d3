#pragma once

#include <algorithm>
#include <map>
#include <optional>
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

  void hold(const core::Job& job) {
    held_.push_back(job.id);
    next_release_ = std::min(next_release_, job.submit + longest_wait);
  }
  /// Any node has joined or changed, so the held jobs get another try.
  void note_change(core::Time now) {
    if (!held_.empty()) next_release_ = now;
  }
  [[nodiscard]] core::Time next_release() const { return next_release_; }
  std::vector<core::JobId> release() {
    next_release_ = core::never;
    return std::exchange(held_, {});
  }

 private:
  template <class>
  friend struct core::Stored;

  std::map<core::NodeId, core::NodeSpec> nodes_;
  std::vector<core::JobId> held_;
  core::Time next_release_ = core::never;
};

}  // namespace nexa::coordinator
