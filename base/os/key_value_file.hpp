#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

struct sqlite3;

namespace nexa::base {

/// A persistent map of byte strings in an SQLite database. Opening it takes constant time, and a
/// look-up logarithmic time. Errors name the file: `corrupt`, `io`.
class KeyValueFile {
 public:
  /// A file that may be written is created if it is missing.
  static core::Result<KeyValueFile> open(const std::string& path, bool read_only);

  [[nodiscard]] core::Result<std::optional<std::string>> get(std::string_view key) const;
  /// The keys that begin with `prefix`, sorted. The prefix ends with an ASCII character.
  [[nodiscard]] core::Result<std::vector<std::string>> keys(std::string_view prefix) const;
  /// Writes all entries or none, and returns when they are durable.
  core::Result<void> put(const std::map<std::string, std::string>& entries);

 private:
  struct Closer {
    void operator()(sqlite3* database) const;
  };

  KeyValueFile(std::string path, sqlite3* database) : path_(std::move(path)), database_(database) {}
  /// Runs a statement, and returns the first column of its rows.
  [[nodiscard]] core::Result<std::vector<std::string>> run(
      const char* sql, const std::vector<std::string_view>& parameters = {}) const;
  [[nodiscard]] core::Error last_error() const;

  std::string path_;
  std::unique_ptr<sqlite3, Closer> database_;
};

}  // namespace nexa::base
