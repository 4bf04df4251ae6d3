#include "formats/records/strict_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/os/text_source.hpp"
#include "formats/records/table_layout.hpp"

namespace nexa::formats {
namespace {

using core::Result;

/// QIIME's names for the first column.
bool is_qiime_header(std::string_view line) {
  constexpr std::array<std::string_view, 4> names{"#SampleID", "#Sample ID", "#OTUID", "#OTU ID"};
  return std::ranges::count(names, line.substr(0, line.find_first_of("\t,;\r"))) != 0;
}

struct ScannedRow : StrictTable::Row {
  std::size_t width = 0;  ///< `cells` stops beyond the limit
  bool starts_quoted = false;

  [[nodiscard]] bool has_only(std::string_view characters) const {
    return std::ranges::all_of(cells, [characters](const std::string& cell) {
      return cell.find_first_not_of(characters) == std::string::npos;
    });
  }
};

/// Splits text into cells as RFC 4180 does. A copy continues from the same place.
struct CellScanner {
  std::string_view rest;
  const std::string* file;
  int line = 1;
  char separator = ',';

  [[nodiscard]] core::Error error(int at, std::string message, std::string hint = {}) const {
    return core::make_error(core::ErrorCode::corrupt, std::move(message), std::move(hint),
                            {*file, at, 0});
  }

  [[nodiscard]] std::string_view next_line() const { return rest.substr(0, rest.find('\n')); }

  void skip_line() {
    rest.remove_prefix(std::min(next_line().size() + 1, rest.size()));
    ++line;
  }

  /// Zero if the next line is no row by itself.
  [[nodiscard]] std::size_t next_width(char other) const {
    const auto row = CellScanner{next_line(), file, line, other}.row();
    return row ? row->width : 0;
  }

  Result<ScannedRow> row() {
    ScannedRow row;
    row.line = line;
    row.starts_quoted = rest.starts_with('"');
    do {
      skip_blanks();
      auto cell = take('"') ? quoted_cell() : plain_cell();
      if (!cell) return cell.error();
      if (row.width++ <= most_table_columns) row.cells.push_back(std::move(*cell));
    } while (take(separator));
    if (!rest.empty() && !take('\n'))
      return error(line, "text follows a closing quote", "write a quote within quotes as \"\"");
    ++line;
    return row;
  }

 private:
  bool take(char c) {
    if (!rest.starts_with(c)) return false;
    rest.remove_prefix(1);
    return true;
  }

  void skip_blanks() {
    while (!rest.starts_with(separator) && (take(' ') || take('\t') || take('\r'))) {
    }
  }

  std::string plain_cell() {
    const std::array ends{separator, '\n'};
    const std::string_view cell = rest.substr(0, rest.find_first_of(ends.data(), 0, ends.size()));
    rest.remove_prefix(cell.size());
    return std::string(cell.substr(0, cell.find_last_not_of(" \t\r") + 1));
  }

  Result<std::string> quoted_cell() {
    std::string cell;
    do {
      const std::size_t end = rest.find('"');
      if (end == std::string_view::npos) return error(line, "a quote is not closed");
      cell += rest.substr(0, end + 1);
      rest.remove_prefix(end + 1);
    } while (take('"'));
    cell.pop_back();
    line += static_cast<int>(std::ranges::count(cell, '\n'));
    skip_blanks();
    return cell;
  }
};

/// Reads the text from the header on, with one separator.
class StrictTableParser {
 public:
  explicit StrictTableParser(CellScanner scanner) : in_(scanner) {}

  Result<StrictTable> run() {
    is_qiime_ = is_qiime_header(in_.next_line());
    auto header = in_.row();
    if (!header) return header.error();
    header_ = std::move(*header);
    if (header_.width > most_table_columns) {
      return in_.error(header_.line,
                       fmt::format("the table has {} columns; the limit is {}", header_.width,
                                   most_table_columns),
                       "each task is a row; is the table transposed?");
    }
    if (auto read = read_rows(); !read) return read.error();
    if (rows_.empty()) return in_.error(header_.line, "the table has no rows below its header");
    if (has_row_names()) header_.cells.insert(header_.cells.begin(), "");
    for (const ScannedRow& row : rows_) {
      if (auto fits = check_width(row); !fits) return fits.error();
    }
    auto table = named_columns();
    if (!table) return table;
    if (auto checked = refuse_summaries(*table); !checked) return checked.error();
    return table;
  }

 private:
  Result<void> read_rows() {
    constexpr std::size_t most_cells = 5'000'000;
    std::size_t count = 0;
    std::size_t cells = 0;
    while (!in_.rest.empty()) {
      const auto comment = is_comment();
      if (!comment) return comment.error();
      if (*comment) {
        in_.skip_line();
        continue;
      }
      auto row = in_.row();
      if (!row) return row.error();
      const bool is_empty = row->has_only("") && (header_.width > 1 || !row->starts_quoted);
      if (is_empty || ++count > most_table_rows) continue;
      if ((cells += std::max(row->width, header_.width)) > most_cells)
        return in_.error(row->line, fmt::format("the table has more than {} cells", most_cells));
      rows_.push_back(std::move(*row));
    }
    if (count <= most_table_rows) return {};
    return in_.error(
        rows_.back().line + 1,
        fmt::format("the table has {} rows; the limit is {} rows", count, most_table_rows),
        "submit several arrays, or let each task do more");
  }

  /// pandas and Excel do not quote a value such as `#ff0000` or `# contigs`.
  Result<bool> is_comment() {
    const std::string_view line = in_.next_line();
    const std::string_view text = line.substr(std::min(line.find_first_not_of(' '), line.size()));
    if (!text.starts_with('#')) return false;
    is_qiime_ = is_qiime_ || text.starts_with("#q2:");
    if (is_qiime_ || text.starts_with("##") ||
        text.find_first_not_of("# \r") == std::string::npos ||
        (text.starts_with("# ") && in_.next_width(in_.separator) != header_.width))
      return true;
    return in_.error(in_.line, "the line could be a comment or a row",
                     "start a comment with '##', or put the first value in quotes");
  }

  /// R's `write.table` has no cell in the header for them.
  [[nodiscard]] bool has_row_names() const {
    // Otherwise each row may just end with a separator.
    if (std::ranges::all_of(rows_, [](const ScannedRow& row) { return row.cells.back().empty(); }))
      return false;
    std::size_t number = 0;
    return std::ranges::all_of(rows_, [&](const ScannedRow& row) {
      const bool is_numbered = row.cells[0] == std::to_string(++number);
      const bool is_quoted = header_.starts_quoted && row.starts_quoted;
      return row.width == header_.width + 1 && (is_quoted ? is_numbered || in_.separator != ','
                                                          : is_numbered && in_.separator == '\t');
    });
  }

  [[nodiscard]] Result<void> check_width(const ScannedRow& row) const {
    const std::vector<std::string>& names = header_.cells;
    std::size_t named = names.size();
    while (named > 0 && names[named - 1].empty()) --named;
    if (&row == &rows_.front() && !row.starts_quoted && row.has_only("-: ") &&
        row.cells[row.cells.size() / 2].find("--") != std::string::npos)
      return in_.error(row.line, "the line could be a rule or a row", "remove it");
    if (row.width >= named && row.width <= names.size()) return {};
    return in_.error(
        row.line,
        fmt::format("the row has {} fields, but the header has {}", row.width, names.size()),
        "give each column a name and a cell, and quote cells that contain the separator");
  }

  /// Quotes mark a row as data, unless the program that wrote the table quotes all text.
  [[nodiscard]] Result<void> refuse_summaries(const StrictTable& table) const {
    SummaryRows summaries;
    for (const StrictTable::Row& row : table.rows) {
      const std::vector<std::string_view> cells(row.cells.begin(), row.cells.end());
      const auto found = summaries.add(cells, static_cast<std::uint64_t>(row.line));
      if (!found) continue;
      const auto line = static_cast<int>(found->line);
      const auto& scanned = *std::ranges::lower_bound(rows_, line, {}, &ScannedRow::line);
      if (scanned.starts_quoted && !header_.starts_quoted) continue;
      return in_.error(
          line, found->message,
          "remove the row; if it is data, put its first value in quotes, and not the header's");
    }
    return {};
  }

  Result<StrictTable> named_columns() {
    StrictTable table{{header_.line}, {}};
    for (const ScannedRow& row : rows_) table.rows.push_back({row.line});
    for (std::size_t column = 0; column < header_.cells.size(); ++column) {
      if (header_.cells[column].empty()) {
        const auto filled = std::ranges::find_if(rows_, [column](const ScannedRow& row) {
          return column < row.width && !row.cells[column].empty();
        });
        if (filled == rows_.end()) continue;
        if (column > 0) {
          return in_.error(filled->line,
                           fmt::format("column {} has a value, but no name", column + 1));
        }
      }
      table.header.cells.push_back(std::move(header_.cells[column]));
      for (std::size_t row = 0; row < rows_.size(); ++row)
        table.rows[row].cells.push_back(std::move(rows_[row].cells[column]));
    }
    if (table.header.cells.empty()) return in_.error(header_.line, "no column has a name");
    return table;
  }

  CellScanner in_;
  bool is_qiime_ = false;
  ScannedRow header_;
  std::vector<ScannedRow> rows_;
};

/// Those that split the header. No program writes a tab into a name without quotes.
std::string possible_separators(CellScanner header) {
  std::string found;
  for (const char separator : std::string_view("\t,;|")) {
    header.separator = separator;
    if (const auto row = CellScanner(header).row(); row && row->width > 1) found += separator;
  }
  if (found.starts_with('\t')) return "\t";
  if (!found.empty()) return found;
  return header.rest.starts_with('"') && header.next_width(',') != 1 ? " " : ",";
}

/// Whether the only column has several words, and at least as many in each row.
bool may_have_blank_separators(const StrictTable& table) {
  const auto words = [](const StrictTable::Row& row) {
    const std::string& text = row.cells[0];
    std::size_t count = 1;
    for (std::size_t at = 1; at < text.size(); ++at)
      count += text[at] == ' ' && text[at - 1] != ' ' ? 1 : 0;
    return count;
  };
  const std::size_t named = words(table.header);
  return table.header.cells.size() == 1 && named > 1 &&
         std::ranges::all_of(table.rows, [&](const auto& row) { return words(row) >= named; });
}

}  // namespace

Result<StrictTable> parse_strict_table(std::string_view text, const std::string& file) {
  CellScanner in{text, &file};
  std::string separators;
  std::vector<CellScanner> comments;  // the first of those just above the header
  const auto titles = static_cast<int>(title_lines(text));
  for (; !in.rest.empty() && !is_qiime_header(in.next_line()); in.skip_line()) {
    const std::string_view line = in.next_line();
    if (line.starts_with("sep=") && line.size() > 4) {
      separators = line[4];
    } else if (in.line > titles && !line.starts_with('#') &&
               line.find_first_not_of(" \t\r,;") != std::string::npos) {
      break;
    }
    if (!line.starts_with('#')) comments.clear();
    if (line.starts_with('#') && !line.starts_with("##") && comments.size() < most_table_rows)
      comments.push_back(in);
  }
  if (in.rest.empty()) return in.error(1, "the file has no table");
  if (separators.empty()) separators = possible_separators(in);
  std::optional<Result<StrictTable>> best;
  for (const char separator : separators) {
    in.separator = separator;
    auto table = StrictTableParser(in).run();
    if (table && best && *best) {
      return in.error(in.line, "the table can be read with two separators",
                      "name the right one in a first line such as 'sep=;'");
    }
    const std::size_t width = in.next_width(separator);
    const auto comment = std::ranges::find_if(comments, [&](const CellScanner& one) {
      return one.next_width(separator) == width && (width > 1 || !one.rest.starts_with("# "));
    });
    if (table && comment != comments.end() && !is_qiime_header(in.next_line())) {
      return in.error(comment->line, "the line could be a comment or the header",
                      "remove its '#', or start it with '##'");
    }
    if (!best || table || (!*best && table.error().where.line > best->error().where.line))
      best = std::move(table);
  }
  if (*best && !in.rest.starts_with('"') && may_have_blank_separators(**best)) {
    return in.error(in.line, "the line could name one column or several",
                    "separate columns by commas or tabs, or put the one name in quotes");
  }
  return std::move(*best);
}

Result<StrictTable> read_strict_table(const std::string& path) {
  constexpr std::size_t most_mib = 128;
  auto source = base::open_text(path);
  if (!source) return source.error();
  std::string text;
  std::array<char, std::size_t{64} << 10> buffer{};
  while (text.size() <= most_mib << 20) {
    const auto count = source->bytes->read(buffer);
    if (!count) return count.error();
    if (*count == 0) return parse_strict_table(text, path);
    text.append(buffer.data(), *count);
  }
  return core::make_error(core::ErrorCode::corrupt,
                          fmt::format("the table is larger than {} MiB", most_mib), {},
                          {path, 1, 0});
}

}  // namespace nexa::formats
