#include "formats/records/table_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text/loose_text.hpp"
#include "formats/records/job_columns.hpp"

namespace nexa::formats {
namespace {

using core::Result;

constexpr std::size_t longest_table_row = std::size_t{4} << 20;

std::string column_key(std::string_view name) {
  std::string key = base::lower_case(name);
  std::erase_if(key, base::is_blank);
  return key;
}

bool is_ruler(std::string_view line) {
  return line.starts_with("--") && line.find_first_not_of("- ") == std::string_view::npos;
}

}  // namespace

TableReader::TableReader(base::TextSource text)
    : name_(text.bytes->name()),
      lines_(std::move(text.bytes), longest_table_row),
      dates_(text.head) {}

Result<TableReader> TableReader::open(base::TextSource text) {
  const std::size_t skipped_lines = lines_above_header(text.head);
  TableReader table(std::move(text));
  if (auto read = table.read_header(skipped_lines); !read) return read.error();
  table.fields_.clear();
  return table;
}

Result<void> TableReader::read_ahead() {
  do {
    const auto more = lines_.next(ahead_);
    if (!more) return more.error();
    has_ahead_ = *more;
  } while (has_ahead_ && base::without_blanks(ahead_).empty());
  if (ahead_.ends_with('\r')) ahead_.pop_back();
  return {};
}

Result<void> TableReader::read_header(std::size_t skipped_lines) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  do {
    if (auto read = read_ahead(); !read) return read;
    if (ahead_.starts_with(byte_order_mark)) ahead_.erase(0, byte_order_mark.size());
  } while (has_ahead_ && (lines_.number() <= skipped_lines || ahead_.starts_with('#') ||
                          ahead_.starts_with("sep=")));
  if (!has_ahead_) return error("the file is empty");
  row_line_ = lines_.number();
  std::swap(row_, ahead_);
  if (auto read = read_ahead(); !read) return read;
  const auto count_of = [this](char c) { return std::count(row_.begin(), row_.end(), c); };
  separator_ =
      std::max({',', '|', '\t', ';'}, [&](char a, char b) { return count_of(a) < count_of(b); });
  has_quoted_header_ = count_of('"') != 0;
  if (has_ahead_ && is_ruler(ahead_)) {
    separator_ = fixed_width;
    for (std::size_t at = 0; at != std::string::npos; at = ahead_.find('-', ahead_.find(' ', at))) {
      starts_.push_back(at);
      widths_.push_back(std::min(ahead_.find(' ', at), ahead_.size()) - at);
    }
    if (auto read = read_ahead(); !read) return read;
  }
  split();
  for (const std::string_view field : fields_) header_.emplace_back(base::without_blanks(field));
  return {};
}

std::size_t TableReader::column(std::initializer_list<std::string_view> names) const {
  for (const std::string_view name : names) {
    for (std::size_t index = 0; index < header_.size(); ++index) {
      if (column_key(header_[index]) == column_key(name)) return index;
    }
  }
  return absent;
}

std::size_t TableReader::column_or_cut(std::initializer_list<std::string_view> names) const {
  if (const std::size_t whole = column(names); whole != absent) return whole;
  for (const std::string_view name : names) {
    for (std::size_t index = 0; index < widths_.size(); ++index) {
      const std::string& heading = header_[index];
      if (heading.size() == widths_[index] &&
          base::same_letters(name.substr(0, heading.size()), heading))
        return index;
    }
  }
  return absent;
}

void TableReader::expect_times(std::initializer_list<std::size_t> columns) {
  for (const std::size_t column : columns) {
    if (column != absent) times_[column];
  }
}

Result<bool> TableReader::next() {
  if (!has_ahead_ && dates_.has_serial_dates()) {
    row_line_ = first_row_line_;
    return error("the times seem to be a spreadsheet's dates, which count days",
                 "save the times as YYYY-MM-DD HH:MM:SS, or as seconds from the first submission");
  }
  if (!has_ahead_) return false;
  row_line_ = lines_.number();
  if (first_row_line_ == 0) first_row_line_ = row_line_;
  std::swap(row_, ahead_);
  bool is_in_quotes = !continues_row && std::count(row_.begin(), row_.end(), '"') % 2 != 0;
  while (true) {
    if (auto read = read_ahead(); !read) return read.error();
    if (!has_ahead_ || !is_continued(is_in_quotes)) break;
    if (row_.size() > longest_table_row)
      return error("the row does not end", "is a quote missing?");
    row_.append(1, '\n').append(ahead_);
    is_in_quotes = is_in_quotes && std::count(ahead_.begin(), ahead_.end(), '"') % 2 == 0;
  }
  split();
  if (auto checked = refuse_summary(); !checked) return checked.error();
  if (auto rewritten = rewrite_times(); !rewritten) return rewritten.error();
  return true;
}

bool TableReader::is_continued(bool is_in_quotes) const {
  if (!continues_row) return is_in_quotes;
  const std::size_t first = ahead_.find(separator_);
  const bool is_total =
      first != std::string::npos && is_total_label(std::string_view(ahead_).substr(0, first));
  return !is_total && continues_row(row_, ahead_);
}

Result<void> TableReader::refuse_summary() {
  cells_.resize(fields_.size());
  std::ranges::transform(fields_, cells_.begin(), base::without_blanks);
  const auto found = summaries_.add(cells_, row_line_);
  if (!found) return {};
  row_line_ = found->line;
  return error(found->message, "remove the row");
}

Result<void> TableReader::rewrite_times() {
  if (fields_.size() != header_.size()) return {};
  for (auto& [column, text] : times_) {
    auto time = dates_.rewrite(cells_[column]);
    if (!time) return error(time.error().message, time.error().hint);
    if (*time) fields_[column] = text = std::move(**time);
  }
  return {};
}

void TableReader::split() {
  fields_.clear();
  const std::string_view row = row_;
  if (separator_ == fixed_width) {
    for (std::size_t i = 0; i < starts_.size(); ++i) {
      const std::size_t width = i + 1 < starts_.size() ? starts_[i + 1] - starts_[i] : row.size();
      fields_.push_back(row.substr(std::min(starts_[i], row.size()), width));
    }
    return;
  }
  if (row.find('"') != std::string_view::npos && split_quoted()) return;
  fields_.clear();
  const char* begin = row.data();
  for (const char& c : row) {
    if (c != separator_) continue;
    fields_.emplace_back(begin, &c);
    begin = &c + 1;
  }
  fields_.emplace_back(begin, row.data() + row.size());
}

/// False if the quotes are not those of CSV, but part of a text.
bool TableReader::split_quoted() {
  unquoted_.clear();
  unquoted_.reserve(row_.size());
  for (std::size_t at = 0; at <= row_.size(); ++at) {
    const std::size_t begin = unquoted_.size();
    const std::size_t first = row_.find_first_not_of(' ', at);
    if (first != std::string::npos && row_[first] == '"') {
      for (at = first + 1; at < row_.size() && (row_[at] != '"' || row_[++at] == '"'); ++at) {
        unquoted_ += row_[at];
      }
      at = std::min(row_.find_first_not_of(' ', at), row_.size());
      if (at < row_.size() && row_[at] != separator_) return false;
    } else {
      for (; at < row_.size() && row_[at] != separator_; ++at) unquoted_ += row_[at];
    }
    fields_.push_back(std::string_view(unquoted_).substr(begin));
  }
  return header_.empty() || fields_.size() == header_.size();
}

std::string_view TableReader::operator[](std::size_t column) const {
  return column < fields_.size() ? base::without_blanks(fields_[column]) : std::string_view();
}

core::Error TableReader::error(std::string message, std::string hint) const {
  const auto line = static_cast<int>(std::min<std::uint64_t>(row_line_, INT32_MAX));
  return core::make_error(core::ErrorCode::corrupt, std::move(message), std::move(hint),
                          {name_, line, 0});
}

Result<void> TableReader::check_width() const {
  if (fields_.size() == header_.size()) return {};
  return error(
      fmt::format("the row has {} fields, but the header has {}", fields_.size(), header_.size()),
      "quote fields that contain the separator");
}

}  // namespace nexa::formats
