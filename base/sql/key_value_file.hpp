#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/sql/sqlite_file.hpp"
#include "core/result.hpp"

struct sqlite3_stmt;

namespace nexa::base {

/// A persistent map of byte strings in an SQLite database. Opening it takes constant time, and a
/// look-up logarithmic time. Errors name the file: `corrupt`, `io`.
///
/// One thread may `change` it while others read. They may see a part of that change.
class KeyValueFile {
 public:
  /// An entry without a value is deleted.
  using Changes = std::map<std::string, std::optional<std::string>>;

  /// A file that may be written is created if it is missing.
  static core::Result<KeyValueFile> open(const std::string& path, bool read_only);

  [[nodiscard]] core::Result<std::optional<std::string>> get(std::string_view key) const;
  /// The first keys that begin with `prefix`, sorted. The prefix ends with an ASCII character.
  [[nodiscard]] core::Result<std::vector<std::string>> keys(std::string_view prefix,
                                                            std::uint32_t most = UINT32_MAX) const;
  /// Makes all changes or none, and returns when they are durable.
  core::Result<void> change(const Changes& changes);

 private:
  struct Closer {
    void operator()(sqlite3_stmt* statement) const;
  };

  KeyValueFile(std::string path, SqliteFile database)
      : path_(std::move(path)), database_(std::move(database)) {}
  /// Runs a statement, which must be a literal, and returns the first column of its rows.
  [[nodiscard]] core::Result<std::vector<std::string>> run(
      const char* sql, const std::vector<std::string_view>& parameters = {}) const;
  [[nodiscard]] core::Error last_error() const { return sqlite_error(database_.get(), path_); }

  std::string path_;
  SqliteFile database_;
  mutable std::map<const char*, std::unique_ptr<sqlite3_stmt, Closer>> statements_;
  std::unique_ptr<std::mutex> mutex_ = std::make_unique<std::mutex>();
};

}  // namespace nexa::base
