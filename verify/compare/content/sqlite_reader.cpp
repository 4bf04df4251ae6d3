#include <sqlite3.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <memory>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "core/bytes/hex.hpp"
#include "verify/compare/content/readers.hpp"

namespace nexa::verify::compare {
namespace sqlite {

using core::Result;
using Statement = std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>;

/// The cells of one column in some rows. A real number has an empty line in `lines`.
struct Cells {
  std::string part;
  std::string lines{};
  std::vector<double> reals{};
};

Statement prepare(sqlite3* database, const std::string& sql) {
  sqlite3_stmt* statement = nullptr;
  sqlite3_prepare_v2(database, sql.c_str(), -1, &statement, nullptr);
  return {statement, sqlite3_finalize};
}

std::string_view bytes_in(sqlite3_value* value) {
  const auto* const bytes = static_cast<const char*>(sqlite3_value_blob(value));
  return {bytes, static_cast<std::size_t>(sqlite3_value_bytes(value))};
}

/// On one line, and so short that the cells of a batch fit one block.
void append_bytes(std::string& lines, std::string_view bytes) {
  constexpr std::size_t longest = 120;
  for (const char character : bytes.substr(0, longest)) {
    if (character == '\n' || character == '\\') {
      core::append_hex(lines += '\\', static_cast<unsigned char>(character));
    } else {
      lines += character;
    }
  }
  if (bytes.size() > longest) lines += "\\..." + core::to_hex(base::sha256(bytes));
}

void add_cell(Cells& cells, sqlite3_value* value) {
  const int type = sqlite3_value_type(value);
  cells.reals.push_back(type == SQLITE_FLOAT ? sqlite3_value_double(value) : 0);
  if (type == SQLITE_FLOAT) return cells.lines.push_back('\n');
  if (type == SQLITE_INTEGER) {
    std::array<char, 24> digits{};
    cells.lines.append(digits.data(),
                       std::to_chars(digits.begin(), digits.end(), sqlite3_value_int64(value)).ptr);
  } else if (type == SQLITE_TEXT || type == SQLITE_BLOB) {
    append_bytes(cells.lines += type == SQLITE_TEXT ? "text " : "blob ", bytes_in(value));
  } else {
    cells.lines += "null";
  }
  cells.lines += '\n';
}

void send_batch(std::vector<Cells>& columns, BlockWriter& out) {
  for (Cells& cells : columns) {
    if (cells.reals.empty()) return;
    out.text(cells.part, cells.lines);
    std::memcpy(out.buffer(), cells.reals.data(), cells.reals.size() * sizeof(double));
    out.numbers(cells.part, NumberType::f64, cells.reals.size());
    cells.lines.clear();
    cells.reals.clear();
  }
}

/// In the order of the row IDs or of the primary key.
Result<void> read_table(sqlite3* database, const std::string& name, BlockWriter& out) {
  std::string quoted;
  for (const char character : name) quoted.append(character == '"' ? 2 : 1, character);
  const Statement rows = prepare(database, "SELECT * FROM \"" + quoted + "\" NOT INDEXED");
  if (!rows) return damaged_part('/' + name, sqlite3_errmsg(database));
  std::vector<Cells> columns;
  for (int i = 0; i < sqlite3_column_count(rows.get()); ++i) {
    columns.push_back({'/' + name + '/' + sqlite3_column_name(rows.get(), i)});
  }
  const std::size_t batch = std::clamp<std::size_t>(65'536 / columns.size(), 1, 2048);
  int status = 0;
  while ((status = sqlite3_step(rows.get())) == SQLITE_ROW) {
    for (std::size_t i = 0; i < columns.size(); ++i) {
      add_cell(columns[i], sqlite3_column_value(rows.get(), static_cast<int>(i)));
    }
    if (columns.front().reals.size() == batch) send_batch(columns, out);
  }
  if (status != SQLITE_DONE) return damaged_part('/' + name, sqlite3_errmsg(database));
  send_batch(columns, out);
  return {};
}

}  // namespace sqlite

core::Result<void> read_sqlite(const ResultFile& file, BlockWriter& out) {
  sqlite3* database = nullptr;
  // Immutable: no lock, and no journal beside the file.
  const std::string uri = "file:" + descriptor_path(file) + "?immutable=1";
  sqlite3_open_v2(uri.c_str(), &database,
                  SQLITE_OPEN_READONLY | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX, nullptr);
  const std::unique_ptr<sqlite3, int (*)(sqlite3*)> closer(database, sqlite3_close_v2);
  sqlite3_exec(database, "PRAGMA trusted_schema = 0; PRAGMA cell_size_check = 1", nullptr, nullptr,
               nullptr);
  const sqlite::Statement version = sqlite::prepare(database, "PRAGMA user_version");
  if (version && sqlite3_step(version.get()) == SQLITE_ROW) {
    out.text("/@user_version", std::to_string(sqlite3_column_int(version.get(), 0)));
  }
  const sqlite::Statement objects = sqlite::prepare(
      database,
      "SELECT name, sql, type = 'table' AND rootpage > 0 FROM sqlite_master ORDER BY 1, 2");
  int status = SQLITE_ERROR;
  while (objects && (status = sqlite3_step(objects.get())) == SQLITE_ROW) {
    const std::string name(sqlite::bytes_in(sqlite3_column_value(objects.get(), 0)));
    out.section('/' + name, sqlite::bytes_in(sqlite3_column_value(objects.get(), 1)));
    if (sqlite3_column_int(objects.get(), 2) == 0) continue;
    if (auto done = sqlite::read_table(database, name, out); !done) return done;
  }
  if (status != SQLITE_DONE) return damaged_part("schema", sqlite3_errmsg(database));
  return {};
}

}  // namespace nexa::verify::compare
