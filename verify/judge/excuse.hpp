#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace nexa::verify::judge {

/// Why a value that differs is not disputed. `Lessons` store these numbers.
enum class Cause : std::uint8_t {
  none,
  host,
  process_id,
  temporary_name,
  date,
  clock,       ///< a duration, a speed, or a use of memory
  line_count,  ///< the clock decides how often the line is written
  rounding,
  line_order,
  metadata,  ///< of a known format
  rule,      ///< the user's
  site,      ///< what Slurm adds, and what `ls -l` shows of a private copy
  // The values with the following causes are unverified.
  varies,
  progress,  ///< a timer has written the row at another step than in the other runs
  not_compared,
};

/// Its identifier in JSON.
std::string_view name_of(Cause cause);
/// For a person.
std::string_view explanation_of(Cause cause);

/// What experiments have shown about a field.
struct Lesson {
  Cause cause = Cause::none;
  std::int8_t exponent = 0;  ///< rounding is a relative difference of up to 10 to this power
  friend bool operator==(const Lesson&, const Lesson&) = default;
};

/// What a family has shown, by a hash of the file's name, the line's shape and the field's place.
using Lessons = std::map<std::uint64_t, Lesson>;
inline constexpr std::size_t most_lessons = 50'000;

std::string to_bytes(const Lessons& lessons);
/// Empty if they are damaged or of another version. New experiments then replace them.
Lessons parse_lessons(std::string_view bytes);

/// The lines of one shape whose values have one state, for one cause.
struct Excuse {
  Cause cause = Cause::none;
  std::string member{};        ///< of an archive
  std::uint64_t line = 0;      ///< of the first, from 1; zero: it concerns the whole file
  std::uint64_t count = 1;     ///< of lines
  std::string text{};          ///< the subject's first line, with the excused fields in brackets
  std::string other{};         ///< the same of the reference, unless the fields are excused
  bool is_remembered = false;  ///< from an earlier job of the family
  bool is_doubtful = false;    ///< a field may be random, which a second shifted run shows
};

/// A line as an `Excuse` quotes it.
std::string shortened(std::string_view line);

/// The subject's differences that nothing excuses.
struct Remainder {
  bool varies = false;     ///< one of them changes in an experiment
  bool is_steady = false;  ///< one does not
  /// One is too long for runs to agree on it by chance.
  bool is_precise = false;
  /// One is precise, or is neither beside a timing nor a possible part of a date.
  bool is_apart_from_clock = false;

  Remainder& operator|=(const Remainder& other) {
    return *this = {varies || other.varies, is_steady || other.is_steady,
                    is_precise || other.is_precise,
                    is_apart_from_clock || other.is_apart_from_clock};
  }
};
inline constexpr Remainder plain_difference{false, true, true, true};

}  // namespace nexa::verify::judge
