#include "formats/records/job_columns.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "base/text/loose_text.hpp"
#include "base/text/source.hpp"

namespace nexa::formats {
namespace {

bool is_name_of(const CsvMeaning& meaning, std::string_view word) {
  for (std::string_view names : {meaning.key, meaning.usual_names, meaning.sacct_names}) {
    while (!names.empty()) {
      if (base::same_letters(base::take_until(names, ' '), word)) return true;
    }
  }
  return false;
}

/// Whether most of its words are names of columns, or at least three fields are. A command line has
/// such names too, in its option `--format`.
bool is_job_header(std::string_view line) {
  if (line.find("sacct ") != std::string_view::npos) return false;
  const bool has_separator = line.find_first_of(",;|\t") != std::string_view::npos;
  std::size_t words = 0;
  std::size_t known = 0;
  while (!line.empty()) {
    const std::size_t length = line.find_first_of(has_separator ? ",;|\t\"" : " ");
    const std::string_view word = base::without_blanks(line.substr(0, length));
    line.remove_prefix(std::min(length, line.size() - 1) + 1);
    const auto has_word = [word](const CsvMeaning& meaning) { return is_name_of(meaning, word); };
    if (!word.empty()) ++words;
    if (std::ranges::any_of(csv_meanings, has_word)) ++known;
  }
  return known >= 3 && (has_separator || 3 * known > words);
}

}  // namespace

std::size_t sacct_column(const TableReader& table, CsvMember member) {
  std::string_view names =
      std::ranges::find(csv_meanings, member, &CsvMeaning::member)->sacct_names;
  std::size_t column = TableReader::absent;
  while (!names.empty() && column == TableReader::absent)
    column = table.column_or_cut({base::take_until(names, ' ')});
  return column;
}

std::size_t usual_column(const TableReader& table, const CsvMeaning& meaning) {
  std::size_t column = table.column({meaning.key});
  for (std::string_view names = meaning.usual_names;
       !names.empty() && column == TableReader::absent;)
    column = table.column({base::take_until(names, ' ')});
  return column == TableReader::absent ? sacct_column(table, meaning.member) : column;
}

std::size_t lines_above_job_header(std::string_view head) {
  constexpr std::size_t most_lines = 30;
  for (std::size_t above = 0; above < most_lines && !head.empty(); ++above) {
    const std::string_view line = base::take_until(head, '\n');
    const bool is_comment = line.starts_with('#') || line.starts_with("; ");
    if (!is_comment && is_job_header(line)) return above;
  }
  return 0;
}

std::size_t lines_above_header(std::string_view head) {
  const std::size_t above_jobs = lines_above_job_header(head);
  return above_jobs != 0 ? above_jobs : title_lines(head);
}

core::Result<void> parse_csv_columns(std::string_view text, CsvColumns& columns) {
  std::vector<std::string_view> keys;
  keys.reserve(csv_meanings.size());
  for (const CsvMeaning& meaning : csv_meanings) keys.push_back(meaning.key);
  while (!text.empty()) {
    std::string_view name = base::take_until(text, ',');
    const std::string_view key = base::without_blanks(base::take_until(name, '='));
    const auto known = std::find(keys.begin(), keys.end(), key);
    if (known == keys.end() || name.empty()) {
      return core::make_error(
          core::ErrorCode::invalid_argument,
          fmt::format("--columns has {}, which is not MEANING=COLUMN", base::in_quotes(key)),
          fmt::format("the meanings are {}", fmt::join(keys, ", ")));
    }
    columns.*csv_meanings[static_cast<std::size_t>(known - keys.begin())].member =
        std::string(name);
  }
  return {};
}

}  // namespace nexa::formats
