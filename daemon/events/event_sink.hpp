#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/metrics/histogram.hpp"
#include "core/result.hpp"
#include "daemon/events/host_watch.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/store/high_water_mark.hpp"
#include "daemon/store/replica_files.hpp"
#include "daemon/store/state_folder.hpp"
#include "daemon/store/state_store.hpp"

namespace nexa::daemon {

/// Applies each event to the `Cluster`, appends it to the event log, and releases its side effects
/// only after fsync.
///
/// Single-threaded. `tell` applies an event; `commit` persists all events since the last commit
/// with one write. No response may report the outcome of an event before the commit.
class EventSink {
 public:
  /// Runs the side effects of durable events, which concern `jobs`. It may send further events.
  using AfterCommit = std::function<void(std::span<const ClusterEffect> effects,
                                         const std::set<core::JobId>& jobs)>;

  struct Options {
    bool is_private = false;    ///< nexad was started by `nexa run`, for its user alone
    bool is_successor = false;  ///< an earlier leader may still write into the event log
    // For simulations, in place of the machine's clock and disk, and of a random secret.
    const HostClock* clock = &this_host_clock();
    HostWatch::MeasureDisk measure_disk{};
    std::optional<core::Digest> secret{};
    bool writes_in_background = true;
  };

  EventSink(StateFolder state, std::unique_ptr<StateStore> store, Options options);

  /// Initializes the cluster, or records the restart and any change of the cluster file.
  core::Result<void> begin_recovery(const formats::ClusterText& setup, const std::string& version);
  /// Commits those events without their side effects, which backends derive from the state.
  core::Result<void> end_recovery();

  [[nodiscard]] const Cluster& cluster() const { return *cluster_; }
  [[nodiscard]] bool is_private() const { return options_.is_private; }
  /// Whether this start has found the state to be a copy, or rolled back.
  [[nodiscard]] bool was_restored() const { return was_restored_; }
  /// Whether the state may still hold the values of variables that an earlier release has stored.
  [[nodiscard]] bool is_upgrading() const;
  /// See `HighWaterMark::problem`.
  [[nodiscard]] std::string mark_problem() const { return mark_ ? mark_->problem() : ""; }
  [[nodiscard]] const StateStore& store() const { return *store_; }
  [[nodiscard]] const HistoryFile& history() const { return store_->history(); }
  [[nodiscard]] DamageLog& damage() const { return *store_->damage(); }
  [[nodiscard]] const StateFolder& state() const { return state_; }
  /// The directory of a replica that is open, or of a job with an open replica.
  [[nodiscard]] std::string folder_of(const JobRecord& job, const ReplicaRecord& replica) const {
    return state_.replica(job.id, replica.replica, replica.attempt);
  }
  /// The files of any replica. They stay where they are while a copy of the result exists.
  [[nodiscard]] ReplicaFiles files_of(const JobRecord& job, const ReplicaRecord& replica) const;
  [[nodiscard]] const std::shared_ptr<FileReaders>& readers() const { return readers_; }
  [[nodiscard]] bool has_readers(core::JobId job) const { return readers_->contains(job); }
  /// Event time, by which all timers run.
  [[nodiscard]] core::Time now() const { return clock_->now(); }
  /// For people and other programs.
  [[nodiscard]] core::Time date() const { return cluster_->calendar().date_of(now()); }
  [[nodiscard]] const EventClock& clock() const { return *clock_; }
  [[nodiscard]] HostWatch& watch() { return *watch_; }
  [[nodiscard]] const HostWatch& watch() const { return *watch_; }

  /// The result of `Cluster::apply`.
  core::Result<void> tell(const ClusterFact& fact);
  /// After an error the events since the last commit may be lost, and the process must exit.
  core::Result<void> commit();
  /// Brings the ledger's file up to date with the events.
  core::Result<void> commit_ledger();
  /// The same, some time after the first event that the file lacks.
  core::Result<void> commit_ledger_if_due();
  /// Compacts the state if that is due, and begins to write the history and perhaps a snapshot. If
  /// they cannot be written, that is only logged.
  core::Result<void> snapshot_if_due();
  /// Waits for those writes, so that the files can be copied.
  void finish_writing();
  /// Returns when it is written.
  core::Result<void> snapshot_now();
  /// Continues the event log in a new segment, and writes a snapshot after which the earlier ones
  /// are not needed.
  core::Result<void> close_segment();
  /// The next commit deletes what has been purged of the job, or has expired.
  void purge_again(core::JobId job) { store_->purge_again({job}); }
  /// For a backup: as long as `is_wanted`, no snapshot is written and no stored file is deleted.
  void hold_files(std::function<bool()> is_wanted) { is_backup_running_ = std::move(is_wanted); }
  [[nodiscard]] bool is_holding_files() const { return is_backup_running_ && is_backup_running_(); }
  /// Before a stop, so that the next start, perhaps of another release, has nothing to replay.
  void snapshot_before_stop();
  /// Switches to a cluster file that `Cluster::accepts`.
  core::Result<void> change_setup(const formats::ClusterText& setup);
  /// Commits, and signs the ledger. Errors: those of `journal::LedgerJournal::sign_checkpoint`.
  core::Result<journal::SignedCheckpoint> sign_ledger(const base::NoteSigner& key);
  /// How many entries the ledger's file has.
  [[nodiscard]] std::uint64_t committed_entries() const {
    return store_->ledger().committed_entries();
  }
  /// How long it has taken to make events durable, and jobs to get their verdicts.
  [[nodiscard]] const base::Histogram& commit_times() const { return commit_times_; }
  [[nodiscard]] const base::Histogram& verdict_times() const { return verdict_times_; }

  void after_commit(AfterCommit handler) { after_commit_ = std::move(handler); }
  /// Called for each job whose record has changed, at the end of a commit.
  void on_job_changed(std::function<void(core::JobId)> handler) {
    job_changed_ = std::move(handler);
  }

  /// Looks at the machine, and sends `Woke` if it is due.
  void advance();
  [[nodiscard]] std::optional<core::Time> next_event() const;

 private:
  core::Result<void> found(const formats::ClusterText& setup);
  core::Result<void> record_restart(const std::string& version);
  core::Result<void> follow_rule_set();
  void start_watching();
  void note(const ClusterFact& fact);
  void note(const ClusterEffect& effect);
  core::Result<void> compact(bool with_snapshot, bool in_background);
  core::Result<void> step_after_compaction();
  void delete_what_is_purged();
  [[nodiscard]] core::Time next_time() const;

  Options options_;
  StateFolder state_;
  std::unique_ptr<StateStore> store_;
  const Cluster* cluster_;  ///< of the store
  std::optional<EventClock> clock_;
  std::optional<HostWatch> watch_;
  std::optional<HighWaterMark> mark_;  ///< a private nexad has none
  bool has_replayed_ = false;
  bool was_restored_ = false;
  std::function<bool()> is_backup_running_;
  std::optional<journal::SignedCheckpoint> last_signed_;
  base::Histogram commit_times_{{0.001, 0.004, 0.016, 0.064, 0.25, 1, 4}};
  base::Histogram verdict_times_{{1, 10, 60, 600, 3600, 21'600, 86'400}};
  std::vector<ClusterEffect> pending_;
  std::set<core::JobId> concerned_;  ///< by the events since the last write
  std::set<core::JobId> changed_;
  std::shared_ptr<FileReaders> readers_ = std::make_shared<FileReaders>();
  std::set<core::JobId> undeleted_;  ///< purged jobs whose files could not be deleted
  std::optional<core::Time> ledger_due_;
  AfterCommit after_commit_;
  std::function<void(core::JobId)> job_changed_;
};

/// The earlier of two times, either of which may be absent.
inline std::optional<core::Time> earlier(std::optional<core::Time> a, std::optional<core::Time> b) {
  return !a || (b && *b < *a) ? b : a;
}

}  // namespace nexa::daemon
