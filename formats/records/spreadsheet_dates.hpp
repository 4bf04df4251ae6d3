#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "core/result.hpp"

namespace nexa::formats {

/// Reads the times of one table as spreadsheets save them: `1/13/2025 8:00 PM`, `13/01/2025 20:00`,
/// `13.01.2025 20:00`, `2025/01/13 20:00` and `13 Jan 2025 20:00`, with or without seconds.
class SpreadsheetDates {
 public:
  /// `head` is the start of the file. A day above 12 in it shows the order of day and month.
  explicit SpreadsheetDates(std::string_view head);

  /// The time as `YYYY-MM-DDTHH:MM:SS`; nothing if the cell is in none of these forms. Errors,
  /// without a place: `corrupt` if the order of day and month is unknown, or changes.
  core::Result<std::optional<std::string>> rewrite(std::string_view cell);

  /// Whether all numbers so far, as days from 1900, lie in the years 1995 to 2050, and most have
  /// decimals. They could also be seconds.
  [[nodiscard]] bool has_serial_dates() const;

 private:
  void note_number(std::string_view cell);

  bool has_day_first_ = false;
  bool has_month_first_ = false;
  bool has_other_numbers_ = false;
  std::size_t serials_ = 0;
  std::size_t with_decimals_ = 0;
};

}  // namespace nexa::formats
