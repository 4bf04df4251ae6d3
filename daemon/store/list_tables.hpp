#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/sql/database.hpp"
#include "core/result.hpp"
#include "journal/ledger_end.hpp"
#include "journal/ledger_line.hpp"
#include "journal/ledger_opening.hpp"
#include "journal/ledger_statement.hpp"

namespace nexa::daemon {

struct JobFilter {
  std::string user;  ///< empty: any; likewise the next two
  std::string state;
  std::string name;
  bool includes_finished = true;
  bool newest_first = false;
  std::optional<std::uint32_t> after;  ///< the last ID of the previous page
  std::optional<std::size_t> limit;
  bool groups_arrays = false;              ///< leaves out the tasks of the cluster's `Arrays`
  std::uint32_t first_array = UINT32_MAX;  ///< of those
};

/// A row of `nexa_jobs`.
struct ListedJob {
  std::uint32_t id = 0;
  std::string user;   ///< empty for a control job, which no list shows
  std::string state;  ///< empty while the job is in memory
  std::string name;
  std::string json;
};

/// The SQL of `ListIndex`, the same for SQLite and PostgreSQL. All calls block.
class ListTables {
 public:
  struct Source {
    std::string database;  ///< a PostgreSQL URI, or the path of an SQLite file
    std::string origin;    ///< identifies the state directory
    std::string ledger;    ///< path of the ledger's file
  };
  /// What nexad's state has; the tables are emptied if they do not fit it.
  struct Expected {
    std::uint32_t last_job = 0;
    std::uint64_t purges = 0;
    bool rebuild = false;
  };
  struct Contents {
    std::uint32_t last_job = 0;
    std::vector<std::uint32_t> live_jobs;
  };

  explicit ListTables(Source source) : source_(std::move(source)) {}

  /// Errors: `conflict` for tables of another cluster; those of the database. After any error the
  /// tables are closed, and a transaction is rolled back.
  core::Result<Contents> open(const Expected& expected);
  /// Writes the jobs, and a batch of the ledger's lines before `end`, in one transaction.
  core::Result<void> add(const std::vector<ListedJob>& jobs, std::optional<std::uint64_t> purges,
                         const journal::LedgerEnd& end);
  /// Deletes the rows in `JobIds::gaps`.
  core::Result<void> drop_jobs(const std::map<std::uint32_t, std::uint32_t>& gaps);
  /// Stored jobs only, with `id` and `json`.
  core::Result<std::vector<ListedJob>> jobs(const JobFilter& filter);
  core::Result<journal::FileStatement> statement(const std::string& account, core::Time since);
  [[nodiscard]] std::uint64_t entries() const { return entries_; }

 private:
  using Rows = std::vector<base::Database::Row>;
  core::Result<Rows> run(const std::string& sql, const base::Database::Row& parameters = {});
  core::Result<Contents> connect(const Expected& expected);
  void delete_own_file();
  core::Result<void> create();
  core::Result<void> set(const char* key, const std::string& value);
  core::Result<bool> continues_ledger();
  core::Result<void> add_entries(const journal::LedgerEnd& end);
  core::Result<void> add_entry(const std::string& line, const journal::LedgerLine& parsed);
  /// Keeps only those archived entries that the opening has.
  core::Result<void> follow_opening(const journal::LedgerOpening& opening);

  Source source_;
  std::unique_ptr<base::Database> database_;
  bool is_damaged_ = false;  ///< the file, which the next `open` deletes
  std::uint64_t entries_ = 0;
  std::uint64_t ledger_bytes_ = 0;  ///< in the whole ledger
  std::uint64_t archived_ = 0;      ///< entries
};

}  // namespace nexa::daemon
