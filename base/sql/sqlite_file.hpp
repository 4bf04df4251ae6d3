#pragma once

#include <memory>
#include <string>

#include "core/result.hpp"

// SQLite does not notice a flipped bit: a changed key makes a row absent. So each page of our files
// ends in a checksum, in the bytes that SQLite reserves for extensions, and every read verifies it.
// Other programs can read such a file. What they write into it counts as damage.

struct sqlite3;

namespace nexa::base {

struct SqliteCloser {
  void operator()(sqlite3* database) const;
};
using SqliteFile = std::unique_ptr<sqlite3, SqliteCloser>;

/// A file that may be written is created if it is missing, and is converted if it has no checksums.
/// Errors name the file: `corrupt`, `io`.
core::Result<SqliteFile> open_sqlite_file(const std::string& path, bool read_only);

/// The error of the last call.
core::Error sqlite_error(sqlite3* database, const std::string& path);

/// Reads all pages, without a lock. False for a file that has no checksums. Errors: as above.
core::Result<bool> verify_sqlite_file(const std::string& path);

}  // namespace nexa::base
