#include "base/sql/sqlite_file.hpp"

#include <gtest/gtest.h>
#include <sqlite3.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "base/os/read_file.hpp"
#include "base/sql/key_value_file.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::base::sqlite_file_test {
namespace {

constexpr int rows = 200;

std::string value_of(int row) {
  return std::string(100, 'v') + std::to_string(row);
}

class SqliteFiles : public ::testing::Test {
 protected:
  /// False if a read reports damage.
  [[nodiscard]] bool has_all_rows() const {
    const auto file = KeyValueFile::open(path_, true);
    for (int row = 0; row < rows; ++row) {
      const auto value = file ? file->get("key/" + std::to_string(row)) : file.error();
      if (!value) {
        EXPECT_EQ(value.error().code, core::ErrorCode::corrupt) << value.error().message;
        return false;
      }
      EXPECT_EQ(*value, value_of(row));
    }
    return true;
  }

  testing::Scratch scratch_;
  std::string path_ = scratch_.file("file.db");
};

TEST_F(SqliteFiles, ReportAFlippedBitInAnyPageAndNeverLoseARowInSilence) {
  KeyValueFile::Changes changes;
  for (int row = 0; row < rows; ++row) changes["key/" + std::to_string(row)] = value_of(row);
  ASSERT_TRUE(KeyValueFile::open(path_, false)->change(changes));
  EXPECT_TRUE(verify_sqlite_file(path_).value());
  const std::string whole = read_file(path_, 1 << 20).value();
  for (std::size_t at = 0; at < whole.size(); at += at < 100 ? 1 : 397) {
    std::string bytes = whole;
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << (at % 8)));
    std::ofstream(path_, std::ios::trunc) << bytes;
    EXPECT_FALSE(has_all_rows()) << at;
    const bool is_first_of_page = at % 4096 < 397 && at > 100;
    EXPECT_FALSE(is_first_of_page && verify_sqlite_file(path_)) << at;
  }
  std::ofstream(path_, std::ios::trunc) << std::string(4096, '\0') << whole.substr(4096);
  EXPECT_FALSE(verify_sqlite_file(path_));
  std::ofstream(path_, std::ios::trunc) << whole.substr(0, whole.size() - 4096);
  EXPECT_FALSE(has_all_rows());
  EXPECT_FALSE(verify_sqlite_file(path_));
}

void change_stored_text(const std::string& path) {
  const std::size_t at = read_file(path, 1 << 20).value().rfind("0.25");
  ASSERT_NE(at, std::string::npos);
  std::fstream file(path);
  file.seekp(static_cast<std::streamoff>(at)) << "0.35";
}

int execute(const SqliteFile& database, const char* sql) {
  sqlite3_exec(database.get(), sql, nullptr, {}, nullptr);
  return sqlite3_extended_errcode(database.get());
}

TEST_F(SqliteFiles, ReportAChangeInTheWriteAheadLogAndDoNotCopyItToTheFile) {
  const auto database = open_sqlite_file(path_, false);
  ASSERT_EQ(execute(*database, "PRAGMA journal_mode = WAL; CREATE TABLE t AS SELECT '0.' || '25'"),
            SQLITE_OK);
  sqlite3_db_release_memory(database->get());
  ASSERT_EQ(execute(*database, "SELECT * FROM t"), SQLITE_OK);
  change_stored_text(path_ + "-wal");
  sqlite3_db_release_memory(database->get());
  EXPECT_EQ(execute(*database, "SELECT * FROM t"), SQLITE_IOERR_DATA);
  EXPECT_EQ(execute(*database, "PRAGMA wal_checkpoint"), SQLITE_IOERR_DATA);
}

TEST_F(SqliteFiles, RollBackOnlyWithAnUnchangedJournal) {
  const auto database = open_sqlite_file(path_, false);
  ASSERT_EQ(execute(*database, "CREATE TABLE t AS SELECT '0.' || '25'; BEGIN; DROP TABLE t"),
            SQLITE_OK);
  ASSERT_EQ(sqlite3_db_cacheflush(database->get()), SQLITE_OK);
  for (const bool is_changed : {false, true}) {
    const std::string crashed = scratch_.file(is_changed ? "changed.db" : "crashed.db");
    for (const char* const suffix : {"", "-journal"})
      std::filesystem::copy_file(path_ + suffix, crashed + suffix);
    if (is_changed) change_stored_text(crashed + "-journal");
    const auto opened = open_sqlite_file(crashed, false);
    EXPECT_EQ(opened ? execute(*opened, "SELECT * FROM t") : SQLITE_IOERR_DATA,
              is_changed ? SQLITE_IOERR_DATA : SQLITE_OK);
  }
}

TEST_F(SqliteFiles, GetChecksumsWhenTheyAreFirstOpenedForWriting) {
  for (const std::string mode : {"DELETE", "WAL"}) {
    std::filesystem::remove(path_);
    std::string sql = "PRAGMA journal_mode = " + mode +
                      "; BEGIN; CREATE TABLE entries (key BLOB PRIMARY KEY, value BLOB NOT NULL);";
    for (int row = 0; row < rows; ++row) {
      sql += "INSERT INTO entries VALUES (CAST('key/" + std::to_string(row) + "' AS BLOB), '" +
             value_of(row) + "');";
    }
    sqlite3* plain = nullptr;
    ASSERT_EQ(sqlite3_open(path_.c_str(), &plain), SQLITE_OK);
    ASSERT_EQ(sqlite3_exec(plain, (sql + "COMMIT").c_str(), nullptr, {}, nullptr), SQLITE_OK);
    sqlite3_close(plain);
    EXPECT_FALSE(verify_sqlite_file(path_).value());
    ASSERT_TRUE(KeyValueFile::open(path_, false));
    EXPECT_TRUE(verify_sqlite_file(path_).value());
    EXPECT_TRUE(has_all_rows());
  }
}

}  // namespace
}  // namespace nexa::base::sqlite_file_test
