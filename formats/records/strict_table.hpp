#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace nexa::formats {

inline constexpr std::size_t most_table_columns = 1000;
inline constexpr std::size_t most_table_rows = 100'000;

/// A table in which each row has a cell for each column.
struct StrictTable {
  struct Row {
    int line = 0;
    std::vector<std::string> cells{};
  };

  Row header;  ///< only its first cell can be empty, above the names of the rows
  std::vector<Row> rows;
};

/// Reads a table whose every cell matters, as R, pandas, Excel and QIIME write it. `TableReader`
/// makes the best of a log; this refuses what has two readings. Titles, comments, empty rows and
/// empty columns without a name are left out. `file` is for errors: `corrupt` with the line.
core::Result<StrictTable> parse_strict_table(std::string_view text, const std::string& file);

/// The same for a file, which may be compressed or in UTF-16. Errors: also those of reading.
core::Result<StrictTable> read_strict_table(const std::string& path);

}  // namespace nexa::formats
