#include "base/sql/key_value_file.hpp"

#include <sqlite3.h>

#include <utility>

namespace nexa::base {

using core::Result;

void KeyValueFile::Closer::operator()(sqlite3_stmt* statement) const {
  sqlite3_finalize(statement);
}

Result<KeyValueFile> KeyValueFile::open(const std::string& path, bool read_only) {
  auto database = open_sqlite_file(path, read_only);
  if (!database) return database.error();
  KeyValueFile file(path, std::move(*database));
  if (read_only) return file;
  // EXTRA also syncs the directory after a commit, without which a power loss could undo it.
  for (const char* const sql :
       {"PRAGMA synchronous = EXTRA", "PRAGMA cache_size = -512",
        "CREATE TABLE IF NOT EXISTS entries (key BLOB PRIMARY KEY, value BLOB NOT NULL)"}) {
    if (auto done = file.run(sql); !done) return done.error();
  }
  return file;
}

Result<std::vector<std::string>> KeyValueFile::run(
    const char* sql, const std::vector<std::string_view>& parameters) const {
  const std::lock_guard lock(*mutex_);
  auto& prepared = statements_[sql];
  sqlite3_stmt* statement = prepared.get();
  int status = SQLITE_OK;
  if (statement == nullptr) {
    status = sqlite3_prepare_v2(database_.get(), sql, -1, &statement, nullptr);
    prepared.reset(statement);
  }
  const std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> use(statement, sqlite3_reset);
  for (std::size_t i = 0; i < parameters.size() && status == SQLITE_OK; ++i) {
    const std::string_view bytes = parameters[i].empty() ? "" : parameters[i];
    status = sqlite3_bind_blob64(statement, static_cast<int>(i + 1), bytes.data(), bytes.size(),
                                 nullptr);
  }
  if (status != SQLITE_OK) return last_error();

  std::vector<std::string> rows;
  for (status = sqlite3_step(statement); status == SQLITE_ROW; status = sqlite3_step(statement)) {
    const auto* const bytes = static_cast<const char*>(sqlite3_column_blob(statement, 0));
    const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement, 0));
    rows.emplace_back(size == 0 ? "" : bytes, size);
  }
  if (status != SQLITE_DONE) return last_error();
  return rows;
}

Result<std::optional<std::string>> KeyValueFile::get(std::string_view key) const {
  auto rows = run("SELECT value FROM entries WHERE key = ?", {key});
  if (!rows) return rows.error();
  if (rows->empty()) return std::optional<std::string>();
  return std::optional(std::move(rows->front()));
}

Result<std::vector<std::string>> KeyValueFile::keys(std::string_view prefix,
                                                    std::uint32_t most) const {
  std::string end(prefix);
  ++end.back();
  return run(
      "SELECT key FROM entries WHERE key >= ? AND key < ? ORDER BY key LIMIT CAST(? AS INTEGER)",
      {prefix, end, std::to_string(most)});
}

Result<void> KeyValueFile::change(const Changes& changes) {
  auto done = run("BEGIN IMMEDIATE");
  for (auto entry = changes.begin(); done && entry != changes.end(); ++entry) {
    done = entry->second
               ? run("INSERT OR REPLACE INTO entries VALUES (?, ?)", {entry->first, *entry->second})
               : run("DELETE FROM entries WHERE key = ?", {entry->first});
  }
  if (done) done = run("COMMIT");
  if (done) return {};
  static_cast<void>(run("ROLLBACK").has_value());  // unless the error has done that
  return done.error();
}

}  // namespace nexa::base
