#include "formats/records/table_layout.hpp"

#include <algorithm>
#include <cmath>
#include <initializer_list>

#include "base/text/loose_text.hpp"

namespace nexa::formats {
namespace {

bool starts_like_number(std::string_view cell) {
  const std::size_t digit = cell.find_first_not_of("+-.$");
  return digit != cell.npos && base::is_digit(cell[digit]);
}

bool is_one_of(std::string_view cell, std::initializer_list<std::string_view> words) {
  if (cell.ends_with(':')) cell.remove_suffix(1);
  return std::ranges::any_of(words, [cell](auto word) { return base::same_letters(cell, word); });
}

bool is_unit(std::string_view cell) {
  const auto is_within = [cell](char open, char close) {
    return cell.size() > 2 && cell.front() == open && cell.back() == close;
  };
  if (is_within('[', ']') || is_within('(', ')') || cell.starts_with("°") || cell.starts_with("µ"))
    return true;
  if (is_one_of(cell, {"n/a"})) return false;
  const std::string lower = base::lower_case(cell.substr(0, cell.find('/')));
  constexpr std::string_view units =
      " % $ € £ usd eur s sec secs seconds ms us ns min minutes h hr hours d days years hh:mm:ss "
      "b bytes kb mb gb tb kib mib gib tib bp kbp nm um mm cm m km ng ug mg g kg ul ml l mol mmol "
      "k hz khz mhz ghz pa kpa mpa bar v mv w kw kwh j kj ev rpm ppm deg rad count cores cpus ";
  return !lower.empty() && units.contains(' ' + lower + ' ');
}

/// A line of the head of a file, as far as its shape matters.
struct LineShape {
  std::size_t width = 1;
  std::size_t filled = 0;
  bool starts_filled = false;
  bool has_number = false;

  LineShape(std::string_view line, char separator) {
    bool is_quoted = false;
    bool is_filled = false;
    for (std::size_t at = 0; at < line.size(); ++at) {
      if (line[at] == '"') {
        is_quoted = !is_quoted;
      } else if (line[at] == separator && !is_quoted) {
        ++width;
        is_filled = false;
      } else if (!is_filled && !base::is_blank(line[at])) {
        is_filled = true;
        ++filled;
        starts_filled = starts_filled || width == 1;
        const std::string_view rest = line.substr(at);
        const std::string_view cell = rest.substr(0, rest.find(is_quoted ? '"' : separator));
        has_number = has_number || base::real_number_in(base::without_blanks(cell));
      }
    }
  }
};

char widest_separator(std::string_view line) {
  return std::ranges::max({',', '|', '\t', ';'}, {},
                          [line](char separator) { return LineShape(line, separator).width; });
}

struct HeadLine {
  std::string_view text;
  std::size_t above = 0;  ///< the number of lines above it
  bool follows_gap = false;
};

/// The first lines that are neither empty nor comments, up to a quote that spans lines.
std::vector<HeadLine> head_lines(std::string_view head) {
  constexpr std::size_t most_lines = 8;
  std::vector<HeadLine> lines;
  bool has_gap = false;
  for (std::size_t above = 0; !head.empty() && lines.size() < most_lines; ++above) {
    const std::string_view line = base::take_until(head, '\n');
    if (line.starts_with('#') || line.starts_with("sep=")) continue;
    if (std::ranges::count(line, '"') % 2 != 0) break;
    const bool is_empty = line.find_first_not_of(" \t\r,;|\"") == line.npos;
    if (!is_empty) lines.push_back({line, above, has_gap});
    has_gap = is_empty;
  }
  return lines;
}

/// Whether `lines[at]` names several columns, and the next line has as many.
bool starts_table(const std::vector<HeadLine>& lines, std::size_t at) {
  const char separator = widest_separator(lines[at].text);
  const LineShape header(lines[at].text, separator);
  return header.filled > 1 && header.width == LineShape(lines[at + 1].text, separator).width;
}

/// Whether all lines above the header `lines[at]` are titles. A table of one column whose values
/// contain commas looks similar, so something must set the header apart.
bool has_only_titles_above(const std::vector<HeadLine>& lines, std::size_t at) {
  const char separator = widest_separator(lines[at].text);
  const LineShape header(lines[at].text, separator);
  const bool has_gap = lines[at].follows_gap;
  const bool is_padded = header.width > 2 && LineShape(lines[0].text, separator).width > 2;
  const auto is_title = [&](const HeadLine& line) {
    const LineShape title(line.text, separator);
    return (title.filled == 1 && title.starts_filled) ||
           (has_gap && 2 * title.filled <= header.filled);
  };
  return !header.has_number && std::ranges::all_of(std::span(lines).first(at), is_title) &&
         (has_gap || is_padded || LineShape(lines[at + 1].text, separator).has_number);
}

}  // namespace

std::size_t title_lines(std::string_view head) {
  const std::vector<HeadLine> lines = head_lines(head);
  for (std::size_t at = 0; at + 1 < lines.size(); ++at) {
    const std::string_view next = lines[at + 1].text;
    const bool has_fixed_widths =
        next.contains("- -") && next.find_first_not_of("- \r") == next.npos;
    if (!has_fixed_widths && (lines[at + 1].follows_gap || !starts_table(lines, at))) continue;
    return at > 0 && (has_fixed_widths || has_only_titles_above(lines, at)) ? lines[at].above : 0;
  }
  return 0;
}

bool is_total_label(std::string_view cell) {
  return is_one_of(cell, {"total", "totals", "grand total", "subtotal", "summe", "gesamt"});
}

std::optional<SummaryRows::Found> SummaryRows::add(std::span<const std::string_view> cells,
                                                   std::uint64_t line) {
  if (std::ranges::all_of(cells, &std::string_view::empty)) return std::nullopt;
  columns_.resize(std::max(columns_.size(), cells.size()));
  std::optional<Found> found;
  if (rows_ == 1 && has_units_above(cells)) found = {first_line_, "the row seems to hold units"};
  if (rows_ > 0 && is_total(cells)) found = {line, "the row seems to hold totals"};
  if (rows_++ == 0) {
    first_row_.assign(cells.begin(), cells.end());
    first_line_ = line;
  }
  for (std::size_t i = 0; i < cells.size(); ++i) {
    Column& column = columns_[i];
    if (!cells[i].empty()) ++column.filled;
    if (!starts_like_number(cells[i])) continue;
    const double number = base::real_number_in(cells[i]).value_or(0);
    if (column.numeric++ == 0) column.first = number;
    column.varies = column.varies || number != column.first;
    column.sum += number;
  }
  return found;
}

bool SummaryRows::has_units_above(std::span<const std::string_view> cells) const {
  if (std::ranges::any_of(first_row_, starts_like_number)) return false;
  // A dash stands for no unit, unless the row has values.
  const auto is_void = [](const std::string& cell) { return cell.empty() || cell == "-"; };
  const bool has_only_dashes = first_row_.size() > 1 && std::ranges::all_of(first_row_, is_void);
  for (std::size_t i = 0; i < std::min(cells.size(), first_row_.size()); ++i) {
    const std::string& above = first_row_[i];
    if (starts_like_number(cells[i]) && (has_only_dashes ? above == "-" : is_unit(above)))
      return true;
  }
  return false;
}

bool SummaryRows::is_total(std::span<const std::string_view> cells) const {
  const auto label = static_cast<std::size_t>(
      std::ranges::find_if_not(cells, &std::string_view::empty) - cells.begin());
  const bool says_total = is_total_label(cells[label]);
  const bool says_mean = is_one_of(cells[label], {"mean", "average"});
  const bool has_label = says_total || says_mean || is_one_of(cells[label], {"sum"});
  if (!has_label && (label == 0 || columns_[0].filled < rows_)) return false;
  std::size_t numbers = 0;
  std::size_t matches = 0;
  bool has_text = false;
  bool has_unusual_gap = false;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const std::string_view cell = i < cells.size() ? cells[i] : "";
    const Column& column = columns_[i];
    if (has_label && i == label) continue;
    has_unusual_gap = has_unusual_gap || (cell.empty() && column.filled == rows_);
    has_text = has_text || (!cell.empty() && cell != "-" && !starts_like_number(cell));
    const auto number = base::real_number_in(cell);
    if (!number) continue;
    ++numbers;
    const double expected = column.sum / (says_mean ? static_cast<double>(column.numeric) : 1);
    const double rounding = (has_label ? 5e-3 : 1e-9) * std::abs(expected);
    if (std::abs(*number - expected) < rounding && (column.varies || !says_mean)) ++matches;
  }
  const bool all_match = matches > 0 && matches == numbers && rows_ > 1;
  if (!has_label) return all_match && !has_text;
  if (has_text) return says_total && all_match;
  if (matches > 0 && 2 * matches >= numbers && (rows_ > 1 || says_total)) return true;
  return says_total && (has_unusual_gap || columns_[label].numeric == rows_);
}

}  // namespace nexa::formats
