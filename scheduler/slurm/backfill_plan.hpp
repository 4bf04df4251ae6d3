#pragma once

#include <cstdint>
#include <vector>

#include "core/time.hpp"
#include "scheduler/slurm/node_mask.hpp"

namespace nexa::scheduler {

/// Which nodes a backfill cycle has not promised to a waiting job, in slices of time. As in Slurm,
/// a promise takes whole nodes, and running jobs are not in the plan.
class BackfillPlan {
 public:
  void reset(core::Time begin, core::Time end, const NodeMask& nodes);

  /// Removes from `nodes` those that are promised at some time from `begin` to `end`. Returns the
  /// first time in that span at which a later start could have more of `pool`, or `core::never`.
  core::Time restrict(core::Time begin, core::Time end, const NodeMask& pool, NodeMask& nodes);
  [[nodiscard]] bool is_free(core::Time begin, core::Time end, const NodeMask& nodes) const;
  void reserve(core::Time begin, core::Time end, const NodeMask& nodes);

 private:
  [[nodiscard]] std::size_t slice_at(core::Time time) const;
  [[nodiscard]] NodeMask::Words nodes_in(std::size_t slice) const {
    return {words_.data() + slice * width_, width_};
  }
  /// Returns the slice that begins at that time.
  std::size_t split_at(core::Time time);

  std::vector<core::Time> begins_;
  core::Time end_{};
  std::size_t width_ = 0;
  std::vector<std::uint64_t> words_;  ///< `width_` for each slice
  NodeMask pool_so_far_;
};

}  // namespace nexa::scheduler
