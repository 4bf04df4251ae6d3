#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/os/workers.hpp"
#include "daemon/backend/backends.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/store/list_tables.hpp"
#include "journal/ledger_statement.hpp"

namespace nexa::daemon {

struct DatabaseOptions {
  std::string uri;  ///< of PostgreSQL; empty: an SQLite file in the state directory
  bool rebuild = false;
};

/// Job lists and account statements. A database indexes stored jobs and the ledger for them.
///
/// It is derived and is written in a thread of its own, so that nothing waits for it. Whatever it
/// lacks, because it is behind or down, is read from nexad's own state: answers are the same.
class ListIndex {
 public:
  /// Receives the rows, and the cursor of the next page if there is one.
  using JobPage = std::function<void(nlohmann::ordered_json, std::optional<std::uint32_t>)>;
  using StatementRead = std::function<void(const core::Result<journal::FileStatement>&)>;

  /// `poller`, `host` and `workers` must outlive the result. A private nexad gets no database.
  static core::Result<std::unique_ptr<ListIndex>> create(base::Poller& poller, EventSink& events,
                                                         const Keys& keys, const Backends& backends,
                                                         base::Workers& workers,
                                                         const DatabaseOptions& options);

  void list_jobs(const JobFilter& filter, JobPage done);
  /// The ledger must be committed.
  void read_statement(const std::string& account, core::Time since, StatementRead done);

  void job_changed(core::JobId job);
  /// Deletes the database's contents, and writes them again.
  void rebuild();
  void advance();
  [[nodiscard]] std::optional<core::Duration> until_next_event() const;
  [[nodiscard]] bool is_up() const { return is_up_; }
  /// Ledger entries that the database does not have yet.
  [[nodiscard]] std::uint64_t lag() const { return events_.committed_entries() - entries_; }

 private:
  using FinalRows = std::vector<std::pair<std::uint32_t, nlohmann::ordered_json>>;

  ListIndex(EventSink& events, const Backends& backends, base::Workers& workers)
      : events_(events), backends_(backends), workers_(workers) {}
  [[nodiscard]] bool has_work() const;
  void open();
  void write_batch();
  void went_down(const core::Error& error);
  void merge(const JobFilter& filter, std::optional<FinalRows> rows, const JobPage& done) const;
  void read_from_file(const std::string& account, core::Time since, StatementRead done);

  EventSink& events_;
  const Backends& backends_;
  base::Workers& workers_;
  std::unique_ptr<ListTables> tables_;  ///< used by `thread_` alone
  std::unique_ptr<base::Workers> thread_;
  bool must_rebuild_ = false;
  std::uint64_t corrections_ = 0;  ///< of the calendar, when the rows were written
  bool is_up_ = false;
  bool is_busy_ = false;
  bool is_behind_ = false;
  std::string last_problem_;
  core::Time next_write_{};
  core::Time written_state_{};     ///< the cluster's time at the last batch
  std::uint32_t last_job_ = 0;     ///< the database has a row for all up to this
  std::set<std::uint32_t> stale_;  ///< of those: jobs in memory, and stored ones that have changed
  std::set<std::uint32_t> outdated_;  ///< of those: jobs whose rows do not say so yet
  std::uint32_t expired_ = 0;         ///< see `JobIds`; when rows were last deleted
  std::set<std::uint32_t> changed_in_batch_;
  std::uint64_t entries_ = 0;
};

}  // namespace nexa::daemon
