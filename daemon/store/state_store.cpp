#include "daemon/store/state_store.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "daemon/log/fact_replay.hpp"
#include "daemon/store/state_identity.hpp"

namespace nexa::daemon {
namespace {

using core::ErrorCode;
using core::Result;

constexpr std::uint64_t fewest_events_per_snapshot = 2000;
constexpr std::uint64_t fewest_events_per_compaction = 1000;
constexpr std::uint64_t events_per_live_job = 4;
constexpr std::uint64_t paged_jobs_per_event = 16;
constexpr core::Duration snapshot_interval = core::seconds(3600);

core::Error fault_in(ErrorCode code, const std::string& file, std::string message,
                     std::string hint = {}, int line = 0) {
  return core::make_error(code, std::move(message), std::move(hint),
                          {.file = file, .line = line, .column = 0});
}

/// An error of a snapshot that a later release has written gets advice.
core::Error with_advice(core::Error error, const std::string& snapshot) {
  if (error.where.file.empty()) error.where.file = snapshot;
  if (error.code == ErrorCode::unsupported && error.hint.empty()) {
    error.hint = "a later release wrote this file: run that release, or restore an earlier backup";
  }
  return error;
}

/// The file of the log at `path` that should hold an event.
Result<std::string> segment_with(base::Storage& storage, const std::string& path,
                                 std::uint64_t event) {
  const auto file = storage.open(path, base::Storage::Mode::read);
  if (!file && file.error().code == ErrorCode::not_found) return path;
  const auto open = file ? read_segment_header(**file, path) : file.error();
  const auto segments = open ? segments_since(storage, *open, event) : open.error();
  if (!segments) return segments.error();
  return segments->front().path;
}

}  // namespace

Result<std::unique_ptr<StateStore>> StateStore::open(base::Storage& storage,
                                                     const StateFolder& state, Options options) {
  std::unique_ptr<StateStore> store(new StateStore(storage, state, options));
  const auto snapshot = store->usable_snapshot();
  if (!snapshot) return snapshot.error();
  if (auto done = store->recover(*snapshot); !done) return done.error();
  return store;
}

Result<std::optional<Snapshot>> StateStore::usable_snapshot() {
  const std::optional<Snapshot> none;
  if (!options_.use_snapshot) return none;
  auto snapshot = read_snapshot(storage_, state_.snapshot());
  if (!snapshot && snapshot.error().code == ErrorCode::not_found) return none;
  const Result<void> fits = snapshot ? check_files_against(*snapshot) : snapshot.error();
  if (fits) return std::optional(std::move(*snapshot));
  if (fits.error().code != ErrorCode::corrupt) return with_advice(fits.error(), state_.snapshot());
  snapshot_fault_ = fits.error();
  return none;
}

/// `corrupt`: the event log can make up for it.
Result<void> StateStore::check_files_against(const Snapshot& snapshot) {
  const auto segment = segment_with(storage_, state_.facts(), snapshot.log.lines - 1);
  if (!segment) return segment.error();
  const auto log = tail_digest(storage_, *segment, snapshot.log.bytes);
  if (!log) return log.error();
  if (!*log) {
    return fault_in(ErrorCode::refused, state_.facts(),
                    "the event log is missing or ends before the snapshot, which follows event " +
                        std::to_string(snapshot.log.lines - 1),
                    "restore it from a backup; to go back to an older state, restore the whole "
                    "state directory");
  }
  if (**log != snapshot.log_tail) {
    return fault_in(ErrorCode::corrupt, *segment, "it was changed after the snapshot");
  }
  const auto ledger = ledger_tail_digest(storage_, state_.ledger(), snapshot.ledger.bytes);
  if (!ledger) return ledger.error();
  if (*ledger != snapshot.ledger_tail && *ledger != core::Digest{}) {
    return fault_in(ErrorCode::corrupt, state_.ledger(),
                    "it is missing, or was truncated or changed after the snapshot");
  }
  auto history = HistoryFile::open(state_.history(), options_.read_only, snapshot.log.lines - 1);
  if (!history) return history.error();
  if ((*history)->events() < snapshot.history_events) {
    return fault_in(ErrorCode::corrupt, state_.history(),
                    "it is missing or older than the snapshot");
  }
  history_ = std::move(*history);
  return {};
}

Result<void> StateStore::recover(const std::optional<Snapshot>& snapshot) {
  // The ledger is written by commits alone, so that it is never ahead of the event log.
  auto ledger = ReplayedLedger::open(storage_,
                                     {.journal = state_.ledger(),
                                      .checkpoint = state_.checkpoint(),
                                      .memory = state_.signed_memory(),
                                      .piece = SIZE_MAX},
                                     snapshot ? snapshot->ledger : journal::LedgerPosition{});
  if (!ledger) return ledger.error();
  ledger_ = std::move(*ledger);
  ledger_at_start_ = ledger_->file().position();

  FactReplay replay;
  if (snapshot) {
    auto restored = Cluster::restore(snapshot->cluster, ledger_.get(), history_.get());
    if (!restored) return with_advice(restored.error(), state_.snapshot());
    replay.cluster = std::move(*restored);
    attempted_ = compacted_ = snapshot->log.lines - 1;
    attempted_at_ = replay.cluster->time();
  } else {
    history_ = HistoryFile::start_again(state_.history(), options_.read_only);
  }
  history_->on_error([this](const core::Error& error) { note_unreadable_record(error); });
  writer_.emplace(storage_, state_.snapshot(), history_->keys(), attempted_);

  const auto take = [&](RecordedFact&& recorded, int line) -> Result<void> {
    if (auto done = decide_again(replay, recorded, line, ledger_.get(), history_.get()); !done) {
      return done;
    }
    if (replay.divergence) {
      return fault_in(ErrorCode::corrupt, {},
                      "after this event the recorded " + replay.divergence->what +
                          " differ from those of the replay",
                      "the event log was changed: restore it from a backup", line);
    }
    purges_.insert(replay.cluster->purges().begin(), replay.cluster->purges().end());
    replay.cluster->release_final_jobs();
    if (!std::holds_alternative<Compacted>(recorded.fact)) return {};
    // Frees memory in a long replay. If the disk is full, the next snapshot tries again.
    compacted_ = attempted_ + replay.facts;
    writer_->begin(compacted_, *replay.cluster, nullptr, false);
    static_cast<void>(writer_->finish().has_value());
    return ledger_->commit();
  };
  auto log = FactLog::open(storage_, state_.facts(), take, snapshot ? snapshot->log : LogPosition{},
                           AcknowledgedEvents::read(storage_, state_));
  is_deciding_ = false;
  if (!log) return log.error();
  log_.emplace(std::move(*log));
  cluster_ = std::move(replay.cluster);
  // A crash while a segment was closed leaves its new name on the open one.
  const std::string closed = closed_segment_path(state_.facts(), log_->facts());
  std::error_code ignored;
  if (!options_.read_only && std::filesystem::equivalent(closed, state_.facts(), ignored))
    std::filesystem::remove(closed, ignored);

  if (auto done = ledger_->commit(); !done) return done;
  if (ledger_->entries_ahead() == 0) return {};
  return fault_in(ErrorCode::corrupt, state_.facts(),
                  "the ledger has entries that the event log does not account for",
                  "the event log is missing or is an old copy: restore it from a backup");
}

/// A decision that takes a damaged record for absent could not be replayed.
void StateStore::note_unreadable_record(const core::Error& error) {
  if (is_deciding_) history_->give_up(error);
  damage_->suspect({StoredPart::history});
  damage_->unreadable_record =
      core::make_error(error.code, "nexad's history of jobs is damaged: " + error.message,
                       "an administrator finds the remedy with 'nexa cluster health'");
}

Result<void> StateStore::commit_events() {
  if (!log_->has_uncommitted()) return log_->commit();
  auto done = log_->commit();
  if (done) acknowledged_.write(log_->facts());
  if (log_->truncated_at() == log_->facts()) damage_->suspect({StoredPart::event_log});
  return done;
}

Result<void> StateStore::close_segment() {
  if (auto done = forget_identity(storage_, state_); !done) return done;
  return log_->close_segment();
}

Result<void> StateStore::record_identity() {
  return daemon::record_identity(storage_, state_);
}

Result<std::vector<LogSegment>> StateStore::closed_segments() const {
  return daemon::closed_segments(storage_, log_->open_segment(), 0);
}

Result<void> StateStore::found(const Founded& fact, core::Time now) {
  auto cluster = Cluster::found(fact, now, ledger_.get(), history_.get());
  if (!cluster) return cluster.error();
  cluster_ = std::move(*cluster);
  attempted_at_ = now;
  record(fact, now);
  return {};
}

void StateStore::record(const ClusterFact& fact, core::Time now) {
  log_->append({.time = now,
                .fact = fact,
                .decisions = cluster_->decisions(),
                .entries = cluster_->entries()});
}

Result<void> StateStore::apply(const ClusterFact& fact, core::Time now) {
  is_deciding_ = true;
  auto answer = cluster_->apply(fact, now);
  is_deciding_ = false;
  record(fact, now);
  purges_.insert(cluster_->purges().begin(), cluster_->purges().end());
  return answer;
}

Result<void> StateStore::commit_ledger() {
  if (auto done = commit_events(); !done) return done;
  return ledger_->commit();
}

std::uint64_t StateStore::events_per_compaction() const {
  return std::max(fewest_events_per_compaction,
                  events_per_live_job * (resident_jobs_ + cluster_->vesting_jobs()));
}

bool StateStore::is_compaction_due() const {
  return log_->facts() - compacted_ >= events_per_compaction();
}

bool StateStore::is_snapshot_due(core::Time now) const {
  const std::uint64_t events = log_->facts() - attempted_;
  // The memory holds the only copy of what a truncation has cut off.
  if (log_->truncated_at() > attempted_) return true;
  // One event is the wake-up that follows a snapshot.
  if (events > 1 && now - attempted_at_ >= snapshot_interval) return true;
  return is_compaction_due() &&
         events >= std::max(fewest_events_per_snapshot,
                            cluster_->paged_jobs().size() / paged_jobs_per_event);
}

Result<void> StateStore::compact(core::Time now) {
  if (auto done = apply(Compacted{}, now); !done) return done;
  compacted_ = log_->facts();
  resident_jobs_ = cluster_->jobs().size();
  return commit_ledger();
}

Result<Snapshot> StateStore::positions() const {
  Snapshot snapshot;
  snapshot.log = log_->position();
  snapshot.ledger = ledger_->file().position();
  const auto log = tail_digest(storage_, state_.facts(), snapshot.log.bytes);
  if (!log) return log.error();
  const auto ledger = ledger_tail_digest(storage_, state_.ledger(), snapshot.ledger.bytes);
  if (!ledger) return ledger.error();
  if (!*log || !*ledger) {
    return fault_in(ErrorCode::corrupt, *log ? state_.ledger() : state_.facts(),
                    "it was deleted or truncated while nexad was running");
  }
  snapshot.log_tail = **log;
  snapshot.ledger_tail = **ledger;
  return snapshot;
}

void StateStore::begin_writing(bool with_snapshot, bool in_background) {
  if (!with_snapshot) return writer_->begin(log_->facts(), *cluster_, nullptr, in_background);
  attempted_ = log_->facts();
  attempted_at_ = cluster_->time();
  const auto snapshot = positions();
  if (!snapshot) unwritten_ = snapshot.error();
  writer_->begin(log_->facts(), *cluster_, snapshot ? &*snapshot : nullptr, in_background);
}

Result<void> StateStore::finish_writing() {
  const std::uint64_t covered = writer_->covered();
  auto done = writer_->finish();
  if (!done && done.error().code == ErrorCode::corrupt) damage_->suspect({StoredPart::history});
  if (const auto error = std::exchange(unwritten_, std::nullopt)) return *error;
  if (covered == 0 && writer_->covered() != 0) history_->clear_damage_mark();
  return done;
}

Result<void> StateStore::snapshot(core::Time now) {
  if (auto done = compact(now); !done) return done;
  begin_writing(true, false);
  return finish_writing();
}

}  // namespace nexa::daemon
