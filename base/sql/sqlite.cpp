#include <sqlite3.h>

#include <map>
#include <utility>

#include "base/sql/database.hpp"
#include "base/sql/sqlite_file.hpp"

namespace nexa::base {
namespace {

class Sqlite final : public Database {
 public:
  Sqlite(std::string path, SqliteFile file) : path_(std::move(path)), file_(std::move(file)) {}
  Sqlite(const Sqlite&) = delete;
  Sqlite& operator=(const Sqlite&) = delete;
  ~Sqlite() override {
    for (const auto& [sql, statement] : statements_) sqlite3_finalize(statement);
  }

  core::Result<std::vector<Row>> run(const std::string& sql, const Row& parameters) override {
    sqlite3_stmt*& statement = statements_[sql];
    int status = statement == nullptr
                     ? sqlite3_prepare_v2(file_.get(), sql.c_str(), -1, &statement, nullptr)
                     : SQLITE_OK;
    for (std::size_t i = 0; i < parameters.size() && status == SQLITE_OK; ++i) {
      status = sqlite3_bind_text64(statement, static_cast<int>(i + 1), parameters[i].data(),
                                   parameters[i].size(), nullptr, SQLITE_UTF8);
    }
    if (status != SQLITE_OK) return last_error();
    std::vector<Row> rows;
    while ((status = sqlite3_step(statement)) == SQLITE_ROW) {
      Row& row = rows.emplace_back();
      for (int i = 0; i < sqlite3_column_count(statement); ++i) {
        const auto* const bytes = static_cast<const char*>(sqlite3_column_blob(statement, i));
        const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement, i));
        row.emplace_back(size == 0 ? "" : bytes, size);
      }
    }
    core::Error error = status == SQLITE_DONE ? core::Error{} : last_error();
    sqlite3_reset(statement);
    if (status != SQLITE_DONE) return error;
    return rows;
  }

 private:
  [[nodiscard]] core::Error last_error() const { return sqlite_error(file_.get(), path_); }

  std::string path_;
  SqliteFile file_;
  std::map<std::string, sqlite3_stmt*> statements_;
};

}  // namespace

core::Result<std::unique_ptr<Database>> open_sqlite(const std::string& path) {
  auto file = open_sqlite_file(path, false);
  if (!file) return file.error();
  auto database = std::make_unique<Sqlite>(path, std::move(*file));
  for (const char* const sql : {"PRAGMA journal_mode = WAL", "PRAGMA synchronous = NORMAL"}) {
    if (const auto done = database->run(sql, {}); !done) return done.error();
  }
  return std::unique_ptr<Database>(std::move(database));
}

}  // namespace nexa::base
