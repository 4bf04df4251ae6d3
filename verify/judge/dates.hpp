#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "verify/judge/fields.hpp"

namespace nexa::verify::judge {

/// Tells by arithmetic whether fields show the time at which a run took place.
class Dates {
 public:
  /// `offsets` are the seconds by which the job's time zones are ahead of UTC.
  Dates(const Run& first, std::set<std::int64_t> offsets);

  /// Whether it is a Unix time within the run, or a time of day with seconds within a short run.
  [[nodiscard]] bool is_own_time(const Field& field, const Run& run) const;

  /// Whether it may be a part of a date of the first run, such as its day or its minute.
  [[nodiscard]] bool is_part(const Field& field) const;

  /// `weak` matches, such as that of a single day, also occur by chance.
  enum class Match : std::uint8_t { none, weak, strong };
  /// Whether `to` is a field of the first run, advanced by the shift of `Mode::shift`.
  [[nodiscard]] Match match_shift(const Field& from, const Field& to) const;

 private:
  [[nodiscard]] int count_shifted_parts(std::string_view from, std::string_view to) const;
  void add_parts(std::int64_t from, std::int64_t to, bool with_time) const;
  const std::set<std::pair<std::string, std::string>>& parts() const;

  const Run& first_;
  std::set<std::int64_t> offsets_;
  mutable std::set<std::pair<std::string, std::string>> parts_;  ///< made on first use
};

/// The offsets of UTC, of this machine's zone and of the value `zone` of `TZ`, at the start of each
/// run with and without the shift. It changes this process's `TZ` for a moment.
std::set<std::int64_t> zone_offsets(std::span<const Run> runs, const std::string& zone);

}  // namespace nexa::verify::judge
