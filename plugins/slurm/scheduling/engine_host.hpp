// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/fault_domain.hpp"
#include "plugins/slurm/scheduling/look.hpp"
#include "scheduler/engine/engine.hpp"
#include "scheduler/recorder.hpp"

namespace nexa::slurm::scheduling {

/// The engine's host in slurmctld, without Slurm: turns what differs between two looks at Slurm
/// into facts, and the engine's commands into starts.
///
/// The engine knows cores, memory, GPUs, time limits, and where a job may run. What else Slurm
/// demands is found out by asking for a start. Who is refused is withdrawn from the engine, and
/// offered again after a pause that doubles up to half a minute. A job that the engine takes for
/// impossible is tried like that too, on any nodes.
///
/// Jobs that run without the engine's doing, as after a restart of slurmctld, or on other nodes
/// than it chose, are made known to it by facts alone: with all other nodes closed, the queue
/// withdrawn and the simplest policy, a job of the same size can only start where the real one
/// runs. So a log of the facts replays like any other. That costs a fact per node and per waiting
/// job, for all of a look together.
///
/// All replicas of a verified job wait where the first one does, also those that it turns out later
/// to need. That is remembered for the last 100,000 such jobs.
class EngineHost {
 public:
  /// `recorder` may be null; otherwise it must outlive this.
  EngineHost(scheduler::PolicySet policies, scheduler::Recorder* recorder);

  /// Tells the engine what has changed, and asks it for decisions. Each start must be answered
  /// before the next look. Costs O(n log n) for n jobs and nodes, and a step of the engine.
  std::vector<Start> decide(const Look& look);
  /// One answer for each start, in their order.
  void answer(std::span<const Answer> answers);
  /// Decides by other policies from now on; they must be such as `parse_policy_set` reads.
  void reload(std::string_view policies);

  /// The job that the policy would start first of those that wait.
  [[nodiscard]] std::optional<std::uint32_t> first_in_queue() const;
  /// Checks the engine's invariants. For tests.
  void check() const { engine_.check(); }

 private:
  using Domains = std::vector<core::FaultDomain>;

  struct Node {
    core::NodeSpec spec;       ///< as the engine knows it
    bool is_known = false;     ///< to the engine
    bool is_open = true;       ///< for the engine
    bool is_outdated = false;  ///< has another size now, of which the engine learns when it is idle
    /// Jobs that run there and that the engine could not be told of: it must not use what is left.
    std::uint32_t strangers = 0;
  };
  struct Arrival {
    core::Time submit{};
    std::uint64_t place = 0;  ///< of the first task in the order of arrival
  };
  struct WaitingJob {
    SeenWaitingJob seen;
    std::shared_ptr<const Domains> avoid;
    Arrival arrival;
    std::uint32_t tasks_told = 0;      ///< each has the next place
    std::vector<core::JobId> offered;  ///< tasks that wait in the engine
    core::Time retry{};                ///< not before
    core::Duration pause{};            ///< after the last refusal
    bool is_impossible = false;        ///< says the engine
    std::uint64_t look = 0;            ///< the last one that had it
  };
  /// A job of the engine that stands for one in Slurm, or for what that holds of one node.
  struct Run {
    core::Job job;
    core::ReplicaId replica;
  };
  struct RunningJob {
    core::Time end{};
    std::vector<Run> runs;
    std::vector<std::uint32_t> strange_on;  ///< nodes where the engine does not know of it
    std::uint64_t look = 0;
  };
  /// A start that the engine asks for, with its ids of nodes.
  struct EngineStart {
    core::JobId job;
    core::ReplicaId replica;
    std::vector<scheduler::NodeShare> nodes;
  };
  struct AskedStart {
    std::uint32_t job = 0;
    core::Job engine_job;
    core::ReplicaId replica{0};  ///< zero if the engine has not asked for this
    std::vector<NodeUse> uses;   ///< with the engine's ids of nodes
  };
  struct FoundUse {
    std::uint32_t job = 0;  ///< Slurm's number
    core::Resources amount;
  };

  template <class Fact>
  void tell(const Fact& fact) {
    if (recorder_ != nullptr) recorder_->on_event({now_, fact});
    engine_.apply(fact, now_);
    has_news_ = true;
  }
  std::vector<EngineStart> step();
  void note_rejection(core::JobId id);
  core::JobId new_id(std::uint32_t job, bool is_only_task);
  void withdraw(core::JobId id);

  void end_runs(const Look& look);
  void change_limits(const Look& look);
  void take_nodes(const Look& look);
  void take_node(std::uint32_t number, const core::NodeSpec& spec);
  void let_go(std::uint32_t number);
  core::SiteId site_of(const std::string& partitions);
  void open_nodes(const Look& look);
  void set_open(std::uint32_t number, bool is_open);
  [[nodiscard]] std::vector<std::shared_ptr<const Domains>> domains_outside(const Look& look) const;
  void adopt(const Look& look);
  void adopt_on(std::uint32_t node, std::span<const FoundUse> uses);

  void take_queue(const Look& look);
  Arrival arrival_of(const SeenWaitingJob& seen);
  void update(WaitingJob& waiting, const SeenWaitingJob& seen,
              const std::shared_ptr<const Domains>& avoid);
  void offer(std::uint32_t job, WaitingJob& waiting);
  void withdraw(WaitingJob& waiting, std::size_t keep = 0);
  void pause(std::uint32_t job);
  Start ask(const EngineStart& start);
  void note_start(const AskedStart& asked, const SeenRunningJob& running);

  std::string policies_;
  scheduler::Engine engine_;
  scheduler::Recorder* recorder_;
  bool has_news_ = false;  ///< for the next step
  core::Time now_{};
  std::uint64_t look_ = 0;
  std::uint64_t next_place_ = 1;
  std::map<ReplicaGroup, Arrival> last_replicas_;
  std::deque<ReplicaGroup> verified_jobs_;  ///< of these, the oldest first
  std::uint32_t next_id_;  // NOLINT(modernize-use-default-member-init): the source has the constant
  std::vector<Node> nodes_;  ///< by the engine's id
  std::map<std::string, std::uint32_t, std::less<>> node_of_;
  std::vector<std::uint32_t> numbers_;    ///< the engine's ids, by position in the last look
  std::vector<std::uint32_t> positions_;  ///< the other way round; `no_node` if it is gone
  std::map<std::string, core::SiteId, std::less<>> sites_;  ///< by partitions
  std::map<std::uint32_t, WaitingJob> waiting_;             ///< by Slurm's number
  std::map<std::uint32_t, RunningJob> running_;             ///< likewise
  std::map<core::JobId, std::uint32_t> job_of_;  ///< what the engine knows, and Slurm's number
  std::vector<AskedStart> asked_;
};

}  // namespace nexa::slurm::scheduling
