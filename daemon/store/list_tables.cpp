#include "daemon/store/list_tables.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "core/bytes/hex.hpp"
#include "journal/ledger_line.hpp"
#include "ledger/contracts/money_id.hpp"
#include "ledger/proofs/merkle.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr std::uint64_t entries_per_transaction = 5000;
/// Changes with the members of a job's row. Tables of another format are rebuilt.
constexpr const char* tables_format = "2";

std::uint64_t number_in_cell(const std::string& text) {
  return std::strtoull(text.c_str(), nullptr, 10);
}

/// From the stream itself, since the file may be replaced at any time.
Result<journal::LedgerOpening> opening_in(std::ifstream& file, const std::string& path) {
  std::string line;
  std::getline(file, line);
  file.clear();
  return journal::parse_opening(line, path);
}

/// seq, debit, credit, id, grp, ends and line. `ends` is the `id` or `grp` of the pending transfers
/// that the line resolves.
base::Database::Row entry_row(const std::string& text, const journal::LedgerLine& line) {
  base::Database::Row row{std::to_string(line.seq), "", "", "", "", "", text};
  if (const auto* const expired = std::get_if<ledger::PendingExpired>(&line.entry.body)) {
    row[5] = ledger::to_hex(expired->pending.value);
  }
  const auto* const transfer = std::get_if<ledger::Transfer>(&line.entry.body);
  if (transfer == nullptr) return row;
  const std::string group = 'g' + ledger::to_hex(transfer->group.value);
  switch (transfer->kind) {
    case ledger::TransferKind::pending:
      row[3] = ledger::to_hex(transfer->id.value);
      row[4] = transfer->group == ledger::GroupId{} ? "" : group;
      [[fallthrough]];
    case ledger::TransferKind::transfer:
      row[1] = line.debit;
      row[2] = line.credit;
      break;
    case ledger::TransferKind::post:
    case ledger::TransferKind::void_:
      row[5] = ledger::to_hex(transfer->pending.value);
      break;
    default:
      row[5] = group;
  }
  return row;
}

}  // namespace

Result<ListTables::Rows> ListTables::run(const std::string& sql,
                                         const base::Database::Row& parameters) {
  if (!database_) return core::make_error(core::ErrorCode::io, "the database is not connected");
  auto rows = database_->run(sql, parameters);
  if (!rows) database_.reset();
  if (!rows && rows.error().code == core::ErrorCode::corrupt) is_damaged_ = true;
  return rows;
}

Result<void> ListTables::set(const char* key, const std::string& value) {
  const auto done =
      run("INSERT INTO nexa_meta VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = "
          "excluded.value",
          {key, value});
  return done ? Result<void>() : done.error();
}

Result<void> ListTables::create() {
  for (const char* const sql :
       {"BEGIN", "DROP TABLE IF EXISTS nexa_jobs", "DROP TABLE IF EXISTS nexa_entries",
        "DELETE FROM nexa_meta",
        ("CREATE TABLE nexa_jobs (id bigint PRIMARY KEY, owner text, state text, name text, "
         "json text)"),
        "CREATE INDEX nexa_jobs_owner ON nexa_jobs (owner, id)",
        ("CREATE TABLE nexa_entries (seq bigint PRIMARY KEY, debit text, credit text, id text, "
         "grp text, ends text, line text)"),
        "CREATE INDEX nexa_entries_debit ON nexa_entries (debit) WHERE debit IS NOT NULL",
        "CREATE INDEX nexa_entries_credit ON nexa_entries (credit) WHERE credit IS NOT NULL",
        "CREATE INDEX nexa_entries_ends ON nexa_entries (ends) WHERE ends IS NOT NULL"}) {
    if (const auto done = run(sql); !done) return done.error();
  }
  entries_ = ledger_bytes_ = archived_ = 0;
  if (auto done = set("origin", source_.origin); !done) return done;
  if (auto done = set("format", tables_format); !done) return done;
  const auto done = run("COMMIT");
  return done ? Result<void>() : done.error();
}

/// Each line holds the hash of the one before, so the last one vouches for all.
Result<bool> ListTables::continues_ledger() {
  const auto last = run("SELECT seq, line FROM nexa_entries ORDER BY seq DESC LIMIT 1");
  if (!last) return last.error();
  std::ifstream file(source_.ledger);
  const auto opening = opening_in(file, source_.ledger);
  if (!opening || opening->chain.size() < archived_) return false;
  if (!opening->is_empty() && ledger_bytes_ <= opening->bytes) {
    entries_ = ledger_bytes_ = archived_ = 0;  // see `follow_opening`
    return true;
  }
  entries_ = last->empty() ? 0 : number_in_cell(last->front()[0]) + 1;
  if (last->empty()) return ledger_bytes_ == 0;
  const std::string& known = last->front()[1];
  file.seekg(static_cast<std::streamoff>(opening->place_of(ledger_bytes_ - known.size() - 1)));
  std::string line;
  return std::getline(file, line) && line == known;
}

Result<ListTables::Contents> ListTables::connect(const Expected& expected) {
  const bool is_own_file = !base::is_postgresql_uri(source_.database);
  auto opened =
      is_own_file ? base::open_sqlite(source_.database) : base::open_postgresql(source_.database);
  if (!opened) return opened.error();
  database_ = std::move(*opened);
  auto rows = run("CREATE TABLE IF NOT EXISTS nexa_meta (key text PRIMARY KEY, value text)");
  if (rows) rows = run("SELECT key, value FROM nexa_meta");
  if (!rows) return rows.error();
  std::map<std::string, std::string> meta;
  for (const auto& row : *rows) meta[row[0]] = row[1];
  if (!meta.empty() && meta["origin"] != source_.origin && !is_own_file && !expected.rebuild) {
    database_.reset();
    return core::make_error(
        core::ErrorCode::conflict,
        "it holds the history of another cluster; --rebuild-database replaces it");
  }
  ledger_bytes_ = number_in_cell(meta["ledger_bytes"]);
  archived_ = number_in_cell(meta["archived"]);
  const bool is_known =
      meta["origin"] == source_.origin && meta["format"] == tables_format && !expected.rebuild;
  const auto fits = is_known ? continues_ledger() : false;
  if (!fits) return fits.error();
  if (!*fits) {
    if (auto made = create(); !made) return made.error();
  }
  rows =
      run("SELECT id FROM nexa_jobs WHERE state = '' OR id = (SELECT max(id) FROM nexa_jobs) "
          "ORDER BY id");
  if (!rows) return rows.error();
  Contents contents;
  for (const auto& row : *rows) {
    contents.last_job = static_cast<std::uint32_t>(number_in_cell(row[0]));
    contents.live_jobs.push_back(contents.last_job);
  }
  if (contents.last_job <= expected.last_job && number_in_cell(meta["purges"]) == expected.purges) {
    return contents;
  }
  auto emptied = run("DELETE FROM nexa_jobs");
  // The rows may quote secrets, which stay in the file until a checkpoint.
  if (emptied && is_own_file) emptied = run("PRAGMA wal_checkpoint(TRUNCATE)");
  if (!emptied) return emptied.error();
  return Contents{};
}

void ListTables::delete_own_file() {
  database_.reset();
  is_damaged_ = false;
  if (base::is_postgresql_uri(source_.database)) return;
  for (const char* const suffix : {"", "-wal", "-shm"})
    ::unlink((source_.database + suffix).c_str());
}

Result<ListTables::Contents> ListTables::open(const Expected& expected) {
  if (is_damaged_ || expected.rebuild) delete_own_file();
  auto contents = connect(expected);
  if (contents || contents.error().code != core::ErrorCode::corrupt) return contents;
  delete_own_file();
  return connect(expected);
}

Result<void> ListTables::add_entry(const std::string& line, const journal::LedgerLine& parsed) {
  const auto done =
      run("INSERT INTO nexa_entries VALUES (CAST($1 AS bigint), NULLIF($2, ''), NULLIF($3, ''), "
          "NULLIF($4, ''), NULLIF($5, ''), NULLIF($6, ''), $7)",
          entry_row(line, parsed));
  return done ? Result<void>() : done.error();
}

Result<void> ListTables::follow_opening(const journal::LedgerOpening& opening) {
  if (archived_ == opening.chain.size()) return {};
  archived_ = opening.chain.size();
  const std::string first = std::to_string(archived_);
  if (auto done = set("archived", first); !done) return done;
  if (entries_ >= archived_) {
    auto done = run(
        "DELETE FROM nexa_entries WHERE seq < CAST($1 AS bigint) AND id IS NOT NULL AND EXISTS ("
        "SELECT 1 FROM nexa_entries AS later WHERE later.ends IN (nexa_entries.id, "
        "nexa_entries.grp) "
        "AND later.seq > nexa_entries.seq AND later.seq < CAST($1 AS bigint))",
        {first});
    if (done)
      done = run("DELETE FROM nexa_entries WHERE seq < CAST($1 AS bigint) AND id IS NULL", {first});
    return done ? Result<void>() : done.error();
  }
  if (const auto done = run("DELETE FROM nexa_entries"); !done) return done.error();
  auto lines = journal::LedgerLines::open(source_.ledger);
  if (!lines) return lines.error();
  entries_ = archived_;
  ledger_bytes_ = opening.bytes;
  journal::LedgerLine parsed;
  return lines->read_body({}, [&](const std::string& line) {
    const auto read = journal::parse_ledger_line(line, parsed);
    return read ? add_entry(line, parsed) : read;
  });
}

Result<void> ListTables::add_entries(const journal::LedgerEnd& end) {
  std::ifstream file(source_.ledger);
  const auto opening = opening_in(file, source_.ledger);
  if (auto done = opening ? follow_opening(*opening) : opening.error(); !done) {
    database_.reset();
    return done;
  }
  if (entries_ >= end.entries) return {};
  file.seekg(static_cast<std::streamoff>(opening->place_of(ledger_bytes_)));
  const auto damaged = [this] {
    database_.reset();
    return core::make_error(core::ErrorCode::corrupt,
                            "the ledger is damaged at or before entry " + std::to_string(entries_),
                            {}, {.file = source_.ledger, .line = 0, .column = 0});
  };
  // A line counts once the next one, or `end`, has confirmed its hash.
  const std::uint64_t last = std::min(end.entries, entries_ + entries_per_transaction);
  std::optional<core::Digest> head;
  journal::LedgerLine parsed;
  for (std::string line; entries_ < end.entries; ++entries_) {
    if (!std::getline(file, line) || !journal::parse_ledger_line(line, parsed) ||
        parsed.seq != entries_ || (head && parsed.prev != core::to_hex(*head)))
      return damaged();
    if (entries_ == last) break;
    if (auto done = add_entry(line, parsed); !done) return done;
    head = ledger::leaf_hash(base::sha256_of_parts, line);
    ledger_bytes_ += line.size() + 1;
  }
  if (entries_ == end.entries && head != end.head) return damaged();
  return set("ledger_bytes", std::to_string(ledger_bytes_));
}

Result<void> ListTables::add(const std::vector<ListedJob>& jobs,
                             std::optional<std::uint64_t> purges, const journal::LedgerEnd& end) {
  if (const auto begun = run("BEGIN"); !begun) return begun.error();
  for (const ListedJob& job : jobs) {
    const auto done =
        run("INSERT INTO nexa_jobs VALUES (CAST($1 AS bigint), $2, $3, $4, $5) ON CONFLICT (id) DO "
            "UPDATE SET state = excluded.state, json = excluded.json",
            {std::to_string(job.id), job.user, job.state, job.name, job.json});
    if (!done) return done.error();
  }
  if (auto done = purges ? set("purges", std::to_string(*purges)) : Result<void>(); !done)
    return done;
  if (auto done = add_entries(end); !done) return done;
  const auto done = run("COMMIT");
  return done ? Result<void>() : done.error();
}

Result<void> ListTables::drop_jobs(const std::map<std::uint32_t, std::uint32_t>& gaps) {
  auto done = run("BEGIN");
  for (auto gap = gaps.begin(); done && gap != gaps.end(); ++gap) {
    done = run("DELETE FROM nexa_jobs WHERE id BETWEEN CAST($1 AS bigint) AND CAST($2 AS bigint)",
               {std::to_string(gap->second), std::to_string(gap->first)});
  }
  if (done) done = run("COMMIT");
  return done ? Result<void>() : done.error();
}

Result<std::vector<ListedJob>> ListTables::jobs(const JobFilter& filter) {
  std::string sql = "SELECT id, json FROM nexa_jobs WHERE state <> '' AND owner <> ''";
  base::Database::Row values;
  const auto parameter = [&](std::string value) {
    values.push_back(std::move(value));
    return '$' + std::to_string(values.size());
  };
  if (!filter.user.empty()) sql += " AND owner = " + parameter(filter.user);
  if (!filter.state.empty()) sql += " AND state = " + parameter(filter.state);
  if (!filter.name.empty()) sql += " AND name = " + parameter(filter.name);
  if (filter.groups_arrays) {
    sql += R"( AND (json NOT LIKE '%,"array":{%' OR id < CAST()" +
           parameter(std::to_string(filter.first_array)) + " AS bigint))";
  }
  if (filter.after) {
    sql += filter.newest_first ? " AND id < CAST(" : " AND id > CAST(";
    sql += parameter(std::to_string(*filter.after)) + " AS bigint)";
  }
  sql += filter.newest_first ? " ORDER BY id DESC" : " ORDER BY id";
  if (filter.limit)
    sql += " LIMIT CAST(" + parameter(std::to_string(*filter.limit + 1)) + " AS bigint)";
  auto rows = run(sql, values);
  if (!rows) return rows.error();
  std::vector<ListedJob> jobs(rows->size());
  for (std::size_t i = 0; i < jobs.size(); ++i) {
    jobs[i].id = static_cast<std::uint32_t>(number_in_cell((*rows)[i][0]));
    jobs[i].json = std::move((*rows)[i][1]);
  }
  return jobs;
}

Result<journal::FileStatement> ListTables::statement(const std::string& account, core::Time since) {
  auto rows =
      run("WITH own AS (SELECT * FROM nexa_entries WHERE debit = $1 OR credit = $1) "
          "SELECT seq, line FROM own "
          "UNION SELECT seq, line FROM nexa_entries WHERE ends IN (SELECT id FROM own) "
          "UNION SELECT seq, line FROM nexa_entries WHERE ends IN (SELECT grp FROM own) ORDER BY 1",
          {account});
  if (!rows) return rows.error();
  std::vector<std::string> lines;
  for (auto& row : *rows) lines.push_back(std::move(row[1]));
  return journal::statement_of_lines(source_.ledger, archived_, lines, account, since);
}

}  // namespace nexa::daemon
