#pragma once

#include <cstdint>
#include <vector>

#include "core/time.hpp"
#include "scheduler/slurm/node_set.hpp"

namespace nexa::scheduler {

/// Which nodes a backfill cycle has not promised to a waiting job, in slices of time. As in Slurm,
/// a promise takes whole nodes, and running jobs are not in the plan.
class BackfillPlan {
 public:
  void reset(core::Time begin, core::Time end, const NodeSet& nodes);

  /// Sets `out` to those of `nodes` that are not promised at any time from `begin` to `end`. False,
  /// and `out` is undefined, if they are fewer than `least`.
  bool find_free(core::Time begin, core::Time end, const NodeSet& nodes, std::uint32_t least,
                 NodeSet& out) const;
  /// The first time after `begin` at which a promise of a node of `pool` ends, if the slice before
  /// that time begins by `end`; otherwise `core::never`.
  core::Time next_release(core::Time begin, core::Time end, const NodeSet& pool);
  [[nodiscard]] bool is_free(core::Time begin, core::Time end, const NodeSet& nodes);
  void reserve(core::Time begin, core::Time end, const NodeSet& nodes);

 private:
  struct Promise {
    core::Time begin{};
    core::Interval nodes;
  };
  struct Slice {
    core::Time begin{};
    std::uint32_t set = 0;   ///< its free nodes, in `sets_`
    std::uint32_t free = 0;  ///< their number
    /// Whether a promise of a node of `asked_pool` ends at `begin`.
    bool has_release = false;
    const NodeSet* asked_pool = nullptr;
  };

  [[nodiscard]] std::size_t slice_at(core::Time time) const;
  [[nodiscard]] std::vector<Promise>::const_iterator promise_after(core::Time time) const;
  /// Returns the slice that begins at that time.
  std::size_t split_at(core::Time time);

  std::vector<Slice> slices_;
  std::vector<Promise> promises_;  ///< by `begin`
  std::vector<NodeSet> sets_{1};   ///< may be more than slices, to keep their memory
  core::Time end_{};
  NodeSet scratch_;
};

}  // namespace nexa::scheduler
