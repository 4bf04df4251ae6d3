#pragma once

#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "core/assert.hpp"
#include "core/containers/prefetch.hpp"
#include "core/result.hpp"
#include "core/storage/stored.hpp"
#include "scheduler/command.hpp"
#include "scheduler/event.hpp"
#include "scheduler/explanation.hpp"
#include "scheduler/placement/node_lottery.hpp"
#include "scheduler/policy_set.hpp"

namespace nexa::scheduler {

struct EngineImage;
struct EngineState;

/// The decision core: a state machine without a clock, I/O or threads. A host tells it facts, asks
/// for a step, and carries the commands out. The same facts give the same commands, always.
///
/// A host gathers all facts of an instant, in the order: ends, node changes, other policies,
/// submissions and changes of jobs, ticks; applies them; then steps once. Times never decrease.
/// Facts that contradict what the engine knows (the end of a job that does not run) are ignored,
/// since hosts may repeat themselves; facts that no host may send (a job id or a place that is
/// still in use, a request for nothing) break an invariant.
class Engine {
 public:
  explicit Engine(PolicySet policies);
  Engine(Engine&&) noexcept;
  Engine& operator=(Engine&&) noexcept;
  ~Engine();

  /// Updates state, never decides. Costs O(log jobs) plus a step per run of nodes that change.
  void apply(const Event& event);
  /// The same for a host that has the fact at hand and needs no event otherwise.
  template <class AnyFact>
  void apply(const AnyFact& fact, core::Time time) {
    advance_to(time);
    on(fact, time);
  }

  /// Decides. The span is valid until the next call of any member that is not const.
  ///
  /// A step that has to cancel replicas returns only that: what they release is worth waiting for
  /// before anything is started, and `next_wakeup()` is then `now`.
  std::span<const Command> step(core::Time now);

  /// When `step` could matter without new facts: a time limit runs out, a reservation begins.
  [[nodiscard]] std::optional<core::Time> next_wakeup() const {
    const core::Time next = wakeup_or_never();
    return next == core::never ? std::nullopt : std::optional(next);
  }
  /// The same for inner loops, in which g++ passes an optional through memory.
  [[nodiscard]] core::Time wakeup_or_never() const;

  /// Why a job is where it is. Costs a pass over the queue and one over the running jobs.
  [[nodiscard]] Explanation explain(core::JobId job, core::Time now) const;

  /// The ids of waiting jobs in the order of the queue.
  [[nodiscard]] std::vector<core::JobId> waiting() const;
  [[nodiscard]] std::size_t queue_length() const;
  /// What a waiting job asks for, and the domains that it avoids.
  [[nodiscard]] std::pair<core::Request, std::vector<core::FaultDomain>> wishes_of(
      core::JobId job) const;
  [[nodiscard]] std::size_t running_jobs() const;
  /// Whether nothing runs on a node, so that it may be removed. Costs O(log nodes).
  [[nodiscard]] bool is_idle(core::NodeId node) const;

  [[nodiscard]] const PolicySet& policies() const;
  /// In no particular order.
  [[nodiscard]] std::vector<core::JobId> waiting_jobs() const;
  /// Changes `PolicySet::tier_ranks`. Reservations are made again.
  void set_tier_ranks(const std::vector<core::TierId>& ranks);
  /// Changes `PolicySet::draws_nodes` and `draws_least_busy`. Reservations are made again.
  void set_draws(bool draws_nodes, bool draws_least_busy);
  /// False if nodes are not drawn, or if the backfill policy chooses them itself.
  [[nodiscard]] bool draws_in_passes() const;
  /// Draws among the nodes that are up and suit one slot of the request, busy or not, whatever
  /// their scores. Requires `PolicySet::draws_nodes`, as does the next function.
  [[nodiscard]] std::optional<DrawnNode> draw_any(const core::Request& request,
                                                  std::span<const core::FaultDomain> avoid,
                                                  Ticket ticket);
  /// Draws among the best-scored nodes that have room for one slot now.
  [[nodiscard]] std::optional<core::NodeId> draw_free(const core::Request& request,
                                                      std::span<const core::FaultDomain> avoid,
                                                      Ticket ticket);

  /// Builds all data structures again from the nodes and jobs, as restoring a snapshot does: both
  /// engines then decide alike. Reservations are made again at the next step, which is due at once.
  /// Must follow a step.
  void rebuild();

  /// Checks every invariant by a recount. For tests and chaos runs: costs a step per node and job.
  void check() const;
  void prefetch(core::JobId job) const;
  void prefetch(core::NodeId node, core::Prefetch what) const;

 private:
  template <class>
  friend struct core::Stored;

  [[nodiscard]] EngineImage image();
  /// The same between steps; rejections and cancellations that are due are not in it.
  [[nodiscard]] EngineImage image_now();
  void restore(const EngineImage& image);
  void advance_to(core::Time time) {
    NEXA_ASSERT(time >= last_time_, "events and steps must come in the order of time");
    last_time_ = time;
  }
  void on(const JobSubmitted& fact, core::Time now);
  void on(const JobCancelled& fact, core::Time now);
  void on(const NodeAdded& fact, core::Time now);
  void on(const NodeStateChanged& fact, core::Time now);
  void on(const ReplicaEnded& fact, core::Time now);
  void on(const CommandRejected& fact, core::Time now);
  void on(const Tick& fact, core::Time now);
  void on(const JobChanged& fact, core::Time now);
  void on(const PolicyReloaded& fact, core::Time now);
  void on(const NodeChanged& fact, core::Time now);
  void on(const NodeRemoved& fact, core::Time now);
  void note_other_nodes();
  std::optional<std::uint32_t> request_class_for(const core::Job& job,
                                                 std::span<const core::FaultDomain> avoid);
  void change_waiting(std::uint32_t slot, const core::Job& job, core::Time now);
  void change_limit(std::uint32_t slot, core::Duration limit);
  void reject_hopeless();
  void reject_if_hopeless(std::span<const std::uint32_t> slots);
  void forget(std::uint32_t slot);
  void stop_running(std::uint32_t slot, core::Time now);
  void requeue(std::uint32_t slot, core::Time now);
  bool issue_cancellations(core::Time now);
  void run_pass(core::Time now);

  std::unique_ptr<EngineState> state_;
  std::vector<RejectJob> rejections_;
  std::vector<core::JobId> cancellations_;
  core::Time last_time_{};
  bool pass_due_ = false;
  bool some_may_be_hopeless_ = false;  ///< the nodes for a waiting job may have become too few
  bool nodes_have_changed_ = false;    ///< since the last step
};

}  // namespace nexa::scheduler
