#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemon/backend/check_link.hpp"
#include "daemon/backend/slurm_gateway.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/store/kept_records.hpp"

namespace nexa::daemon {

/// Runs the replicas that checks want as jobs of Slurm. What it knows follows from the cluster's
/// state and from Slurm's, so a restart loses nothing.
class SlurmChecks final : public CheckDesk {
 public:
  /// Both must outlive this.
  SlurmChecks(EventSink& events, SlurmGateway& gateway)
      : events_(events), gateway_(gateway), files_(events.state().checks()) {}

  /// After `CheckChanged`.
  void follow(core::JobId check);
  void advance(core::Time now);
  [[nodiscard]] std::optional<core::Time> next_event() const { return next_pass_; }
  /// For a check that wants a replica.
  [[nodiscard]] std::string pending_reason(const CheckRecord& check) const;
  /// Whether its job can be repeated.
  [[nodiscard]] bool has_record(const CheckRecord& check) { return kept_.has(check); }
  /// Decides the checks that would wait for a drained node. After its repair, the node could not
  /// show the cause of a difference anyway.
  void stop_waiting_for_drained_nodes();
  /// The nodes whose retest has a repeat that waits in Slurm.
  [[nodiscard]] std::set<core::NodeId> waiting_retests() const;
  /// Those of `checks.partitions` in which Slurm has no node.
  [[nodiscard]] std::vector<std::string> unknown_partitions() const;

  // What Slurm says about the replicas of checks.
  void compare(const std::vector<SlurmJob>& jobs);
  void changed(const SlurmJob& job);
  void refused(const core::ReplicaAttempt& key, const std::string& message, bool may_pass);

  [[nodiscard]] CheckFiles files() const override { return files_; }
  nlohmann::ordered_json terms_of(const std::string& node) override;
  core::Result<protocol::CheckTask> start_on(const core::ReplicaAttempt& key,
                                             const std::string& node) override;
  std::optional<protocol::ObservedJob> job_of(const CheckUpload& upload,
                                              const std::string& node) override;
  void take(CheckUpload upload) override;

 private:
  struct Submitted {
    SlurmJob job;
    core::Time give_up = core::never;  ///< once its job has ended
    bool has_reported = false;
  };

  [[nodiscard]] const CheckState& checks() const { return events_.cluster().checks(); }
  void pass_soon(core::Time time);
  void submit_waiting(core::Time now);
  void end(const core::ReplicaAttempt& key, validator::checks::Obstacle obstacle,
           const std::string& reason, bool may_retry);
  void give_up(const SlurmJob& job);
  [[nodiscard]] bool is_in_the_way(const SlurmJob& job) const;

  EventSink& events_;
  SlurmGateway& gateway_;
  CheckFiles files_;
  KeptRecords kept_{files_};
  std::map<core::ReplicaAttempt, Submitted> submitted_;
  std::map<core::JobId, core::Time>
      waiting_;  ///< checks whose replica Slurm has not, and from when it may
  std::optional<validator::checks::SamplingTerms> terms_;
  std::optional<core::Time> next_pass_;
  core::Time next_sweep_{};
  bool knows_slurm_ = false;
};

}  // namespace nexa::daemon
