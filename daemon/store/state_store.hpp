#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "daemon/log/fact_log.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/store/acknowledged_events.hpp"
#include "daemon/store/damage_log.hpp"
#include "daemon/store/history_file.hpp"
#include "daemon/store/replayed_ledger.hpp"
#include "daemon/store/snapshot_file.hpp"
#include "daemon/store/state_folder.hpp"
#include "daemon/store/state_writer.hpp"

namespace nexa::daemon {

/// A cluster and the files that make it durable. The event log is authoritative; the ledger, the
/// history and the snapshot are derived from it, and are written after it, in this order.
class StateStore {
 public:
  struct Options {
    bool read_only = false;  ///< of the history; the other files go by the storage
    bool use_snapshot = true;
  };

  /// Loads the snapshot and replays the events after it. Without a usable snapshot it replays all
  /// events, which also rebuilds the ledger and the history. `storage` must outlive the store.
  ///
  /// Errors: `conflict` if another process has the files; `corrupt` if they contradict each other;
  /// `unsupported` if a later release has written them; `io`.
  static core::Result<std::unique_ptr<StateStore>> open(base::Storage& storage,
                                                        const StateFolder& state, Options options);

  /// Null until `found`.
  [[nodiscard]] Cluster* cluster() const { return cluster_.get(); }
  [[nodiscard]] const HistoryFile& history() const { return *history_; }
  [[nodiscard]] journal::LedgerJournal& ledger() const { return ledger_->file(); }
  /// How the ledger's file ended when it was opened.
  [[nodiscard]] const journal::LedgerPosition& ledger_at_start() const { return ledger_at_start_; }
  [[nodiscard]] const FactLog& log() const { return *log_; }
  /// Readers in other threads may outlive the store.
  [[nodiscard]] const std::shared_ptr<DamageLog>& damage() const { return damage_; }
  /// Why the snapshot was not used, if there is one.
  [[nodiscard]] const std::optional<core::Error>& snapshot_fault() const { return snapshot_fault_; }
  /// Events that the last snapshot does not cover.
  [[nodiscard]] std::uint64_t events_to_replay() const {
    return log_->facts() - writer_->covered();
  }
  /// `Cluster::purges` since the last call. Replayed events count: a crash may have left files.
  [[nodiscard]] std::set<core::JobId> take_purges() { return std::exchange(purges_, {}); }
  void purge_again(std::set<core::JobId> jobs) { purges_.merge(jobs); }

  /// See `FactLog::close_segment`. It must be followed by `record_identity`.
  core::Result<void> close_segment();
  core::Result<void> record_identity();
  /// Those that have not been archived.
  [[nodiscard]] core::Result<std::vector<LogSegment>> closed_segments() const;
  /// Whether a start from the snapshot would not read it.
  [[nodiscard]] bool can_spare(const LogSegment& closed) const {
    return *closed.last < writer_->covered();
  }
  core::Result<void> found(const Founded& fact, core::Time now);
  /// Applies an event and appends it to the log. Returns the answer of `Cluster::apply`.
  core::Result<void> apply(const ClusterFact& fact, core::Time now);

  // After an error of these the process must end.
  core::Result<void> commit_events();
  /// Commits the events too: the ledger must never be ahead of them.
  core::Result<void> commit_ledger();
  /// Applies `Compacted`, and commits. The last write must be finished.
  core::Result<void> compact(core::Time now);

  /// Must follow `compact` at once. See `StateWriter`; `finish_writing` gives any error.
  void begin_writing(bool with_snapshot, bool in_background);
  /// The next compaction deletes the earlier versions of records that the snapshot does not need.
  void drop_replaced_records() { history_->force_commit(); }
  [[nodiscard]] const StateWriter& writer() const { return *writer_; }
  core::Result<void> finish_writing();
  /// All three, without the background.
  core::Result<void> snapshot(core::Time now);

  /// Each comes after a number of events in proportion to its own cost. A snapshot is also due
  /// hourly.
  [[nodiscard]] bool is_compaction_due() const;
  [[nodiscard]] bool is_snapshot_due(core::Time now) const;

 private:
  StateStore(base::Storage& storage, StateFolder state, Options options)
      : storage_(storage), state_(std::move(state)), options_(options) {}

  core::Result<std::optional<Snapshot>> usable_snapshot();
  core::Result<void> check_files_against(const Snapshot& snapshot);
  core::Result<void> recover(const std::optional<Snapshot>& snapshot);
  void record(const ClusterFact& fact, core::Time now);
  void note_unreadable_record(const core::Error& error);
  core::Result<Snapshot> positions() const;
  [[nodiscard]] std::uint64_t events_per_compaction() const;

  base::Storage& storage_;
  StateFolder state_;
  Options options_;
  AcknowledgedEvents acknowledged_{storage_, state_};
  std::shared_ptr<DamageLog> damage_ = std::make_shared<DamageLog>();
  bool is_deciding_ = true;  ///< the cluster is applying or replaying an event
  std::unique_ptr<ReplayedLedger> ledger_;
  journal::LedgerPosition ledger_at_start_;
  std::unique_ptr<HistoryFile> history_;
  std::unique_ptr<Cluster> cluster_;
  std::optional<FactLog> log_;
  std::optional<core::Error> snapshot_fault_;
  std::set<core::JobId> purges_;
  std::uint64_t compacted_ = 0;    ///< events at the last `Compacted`
  std::size_t resident_jobs_ = 0;  ///< that it has left in memory
  std::uint64_t attempted_ = 0;    ///< events at the last snapshot, even if it could not be saved
  core::Time attempted_at_{};
  std::optional<core::Error> unwritten_;  ///< why the current write has no snapshot
  std::optional<StateWriter> writer_;     ///< last, because its thread uses the history
};

}  // namespace nexa::daemon
