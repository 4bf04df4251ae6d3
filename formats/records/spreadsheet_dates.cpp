#include "formats/records/spreadsheet_dates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "base/text/loose_text.hpp"
#include "base/text/source.hpp"

namespace nexa::formats {
namespace {

struct WrittenDate {
  std::uint32_t year = 0;
  std::uint32_t month = 0;
  std::uint32_t day = 0;
  bool may_be_swapped = false;
};

std::optional<std::uint32_t> month_named(std::string_view name) {
  constexpr std::array<std::string_view, 12> months{"jan", "feb", "mar", "apr", "may", "jun",
                                                    "jul", "aug", "sep", "oct", "nov", "dec"};
  const auto found = std::ranges::find(months, base::lower_case(name.substr(0, 3)));
  if (found == months.end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - months.begin() + 1);
}

/// Takes a date, and the blank behind it, from the start of the text.
std::optional<WrittenDate> take_date(std::string_view& text) {
  const std::size_t length = text.find_first_of("/.- ");
  if (length == text.npos) return std::nullopt;
  const char separator = text[length];
  const auto first = base::whole_number_in(base::take_until(text, separator));
  const std::string_view middle = base::take_until(text, separator);
  const std::string_view last_text = base::take_until(text, ' ');
  const auto last = base::whole_number_in(last_text);
  const auto named = month_named(middle);
  const auto month = named ? named : base::whole_number_in(middle);
  if (!first || !month || !last) return std::nullopt;
  if (length == 4) return WrittenDate{*first, *month, *last};
  if (last_text.size() != 4) return std::nullopt;
  return WrittenDate{*last, *month, *first, !named && separator != '.'};
}

std::optional<std::string> clock_text(std::string_view text) {
  std::string_view clock = base::take_until(text, ' ');
  auto hour = base::whole_number_in(base::take_until(clock, ':'));
  const auto minute = base::whole_number_in(base::take_until(clock, ':'));
  const auto second = clock.empty() ? 0 : base::whole_number_in(clock);
  const bool is_late = base::same_letters(text, "pm");
  if (!hour || !minute || !second) return std::nullopt;
  if (!text.empty()) {
    if (*hour > 12 || !(is_late || base::same_letters(text, "am"))) return std::nullopt;
    hour = *hour % 12 + (is_late ? 12 : 0);
  }
  return fmt::format("{:02}:{:02}:{:02}", *hour, *minute, *second);
}

}  // namespace

SpreadsheetDates::SpreadsheetDates(std::string_view head) {
  while (!head.empty()) {
    const std::size_t length = std::min(head.find_first_of(",;|\t\"\r\n"), head.size() - 1);
    std::string_view cell = base::without_blanks(head.substr(0, length));
    head.remove_prefix(length + 1);
    const auto date = take_date(cell);
    if (!date || !date->may_be_swapped || !clock_text(cell)) continue;
    has_day_first_ = has_day_first_ || date->day > 12;
    has_month_first_ = has_month_first_ || date->month > 12;
  }
}

core::Result<std::optional<std::string>> SpreadsheetDates::rewrite(std::string_view cell) {
  const std::optional<std::string> unchanged;
  if (!cell.contains(':')) note_number(cell);
  if (!cell.contains(' ')) return unchanged;
  std::string_view rest = cell;
  auto date = take_date(rest);
  const auto clock = date ? clock_text(base::without_blanks(rest)) : std::nullopt;
  if (!clock) return unchanged;
  if (date->may_be_swapped && date->day != date->month) {
    has_day_first_ = has_day_first_ || date->day > 12;
    has_month_first_ = has_month_first_ || date->month > 12;
    if (has_day_first_ == has_month_first_) {
      return core::make_error(
          core::ErrorCode::corrupt,
          fmt::format("{} could start with the day or the month", base::in_quotes(cell)),
          "save the times as YYYY-MM-DD HH:MM:SS");
    }
    if (has_month_first_) std::swap(date->day, date->month);
  }
  return std::optional(
      fmt::format("{:04}-{:02}-{:02}T{}", date->year, date->month, date->day, *clock));
}

void SpreadsheetDates::note_number(std::string_view cell) {
  const auto number = has_other_numbers_ ? std::nullopt : base::real_number_in(cell);
  // -1 stands for a time that is missing.
  if (!number || *number == -1) return;
  has_other_numbers_ = *number < 34'700 || *number > 54'800;
  ++serials_;
  if (*number != std::floor(*number)) ++with_decimals_;
}

bool SpreadsheetDates::has_serial_dates() const {
  return !has_other_numbers_ && with_decimals_ != 0 && 2 * with_decimals_ >= serials_;
}

}  // namespace nexa::formats
