#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/result.hpp"

namespace nexa::base {

/// A connection to SQLite or PostgreSQL, for SQL that both understand. One thread at a time.
class Database {
 public:
  using Row = std::vector<std::string>;

  Database() = default;
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;
  virtual ~Database() = default;

  /// Runs one statement with the parameters `$1`, `$2` …, which must first appear in this order.
  /// Errors: `corrupt` for a damaged SQLite file; `io`.
  virtual core::Result<std::vector<Row>> run(const std::string& sql,
                                             const Row& parameters = {}) = 0;
};

/// The file is created if it is missing. A power loss may undo its last transactions.
core::Result<std::unique_ptr<Database>> open_sqlite(const std::string& path);

/// `uri` is libpq's, which is loaded now. No call waits longer than some seconds for the server.
/// Errors: `unsupported` without libpq; `io`.
core::Result<std::unique_ptr<Database>> open_postgresql(const std::string& uri);
bool is_postgresql_uri(const std::string& text);

}  // namespace nexa::base
