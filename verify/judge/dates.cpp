#include "verify/judge/dates.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <ctime>
#include <vector>

#include "base/text/characters.hpp"

namespace nexa::verify::judge {
namespace {

using isolation::readings::shift_ns;
using isolation::readings::shift_s;

constexpr std::int64_t hour_s = 3600;
constexpr std::int64_t day_s = 24 * hour_s;
constexpr std::int64_t slack_s = 2;
constexpr std::array<double, 4> units_per_second{1, 1e3, 1e6, 1e9};

std::int64_t modulo(std::int64_t value, std::int64_t base) {
  return (value % base + base) % base;
}

std::string without_padding(std::string_view text) {
  return std::string(text.substr(std::min(text.find_first_not_of('0'), text.size())));
}

std::string formatted(std::time_t time, const char* format) {
  std::tm parts{};
  std::array<char, 64> text{};
  ::gmtime_r(&time, &parts);
  return without_padding({text.data(), std::strftime(text.data(), text.size(), format, &parts)});
}

std::int64_t two_digits(std::string_view text, std::size_t end) {
  const auto digit = [&](std::size_t back) {
    return end >= back && base::is_digit(text[end - back]) ? text[end - back] - '0' : 0;
  };
  return 10 * digit(2) + digit(1);
}

struct TimeOfDay {
  std::int64_t seconds;
  bool has_seconds;
};

TimeOfDay time_of_day(std::string_view text) {
  text = text.substr(0, text.find('.', text.rfind(':')));  // a field may also begin with a dot
  const bool has_seconds = std::count(text.begin(), text.end(), ':') > 1;
  const std::size_t end = text.size() - (has_seconds ? 3 : 0);
  return {two_digits(text, end - 3) * hour_s + two_digits(text, end) * 60 +
              (has_seconds ? two_digits(text, text.size()) : 0),
          has_seconds};
}

/// Such as the milliseconds after a comma.
bool is_shifted_fraction(const Field& from, const Field& to) {
  for (const double base : std::span(units_per_second).subspan(1)) {
    const double apart = std::fmod(to.value() - from.value() + base, base);
    if (from.value() < base && std::abs(apart - shift_ns * base / 1e9) <= 1) return true;
  }
  return false;
}

}  // namespace

Dates::Dates(const Run& first, std::set<std::int64_t> offsets)
    : first_(first), offsets_(std::move(offsets)) {}

bool Dates::is_own_time(const Field& field, const Run& run) const {
  if (run.begin_s == 0) return false;
  const std::int64_t begin = run.begin_s - slack_s;
  const std::int64_t length = run.end_s + slack_s - begin;
  if (field.form == Form::number) {
    return std::any_of(units_per_second.begin(), units_per_second.end(), [&](double unit) {
      const double since = field.value() / unit - static_cast<double>(begin);
      return since >= 0 && since <= static_cast<double>(length);
    });
  }
  if (field.form != Form::time || length > hour_s) return false;
  const TimeOfDay time = time_of_day(field.text);
  return time.has_seconds && std::any_of(offsets_.begin(), offsets_.end(), [&](std::int64_t ahead) {
           return modulo(time.seconds - ahead - begin, day_s / 2) <= length;
         });
}

void Dates::add_parts(std::int64_t from, std::int64_t to, bool with_time) const {
  const auto add = [&](std::initializer_list<const char*> formats) {
    for (const char* const format : formats)
      parts_.emplace(formatted(from, format), formatted(to, format));
  };
  if (with_time) return add({"%H", "%I", "%M", "%H%M"});
  add({"%Y", "%y", "%m", "%d", "%j", "%V", "%Y%m%d", "%a", "%A", "%b", "%B", "%p"});
}

const std::set<std::pair<std::string, std::string>>& Dates::parts() const {
  if (!parts_.empty()) return parts_;
  const std::int64_t end = std::min(first_.end_s, first_.begin_s + 30 * day_s);
  // A script may set any zone, and TZ may be a day from UTC.
  for (std::int64_t at = first_.begin_s - day_s - hour_s; at <= end + day_s + hour_s; at += hour_s)
    add_parts(at, at + shift_s, false);
  constexpr std::int64_t step_s = 15;
  for (std::int64_t at = first_.begin_s - step_s; at <= end + step_s; at += step_s) {
    for (const std::int64_t before : offsets_) {
      for (const std::int64_t after : offsets_) {
        if (std::abs(after - before) <= hour_s) add_parts(at + before, at + shift_s + after, true);
      }
    }
  }
  return parts_;
}

bool Dates::is_part(const Field& field) const {
  std::string text = without_padding(field.text);
  std::erase(text, ':');
  const auto found = parts().lower_bound({text, ""});
  return found != parts().end() && found->first == text;
}

Dates::Match Dates::match_shift(const Field& from, const Field& to) const {
  if (from.form != to.form) return Match::none;
  if (from.form == Form::time) {
    const TimeOfDay before = time_of_day(from.text);
    const std::int64_t error = time_of_day(to.text).seconds - before.seconds - shift_s;
    const std::int64_t most = before.has_seconds ? 1 : 59;
    return modulo(error + most, hour_s) <= 2 * most ? Match::strong : Match::none;
  }
  if (parts().contains({without_padding(from.text), without_padding(to.text)}))
    return from.text.size() > 2 ? Match::strong : Match::weak;
  if (from.form != Form::number) return Match::none;
  for (const double unit : units_per_second) {
    const double apart = (to.value() - from.value()) / unit;
    const double place = std::max(from.last_place(), to.last_place()) / unit;
    if (std::abs(apart - shift_s) <= std::clamp(place, 1.0, 1e4) ||
        std::abs(apart - isolation::readings::monotonic_shift_ns / 1e9) <=
            std::clamp(place, 1e-6, 1e-4))
      return Match::strong;
  }
  const int count = count_shifted_parts(from.text.substr(0, from.text.find('.')),
                                        to.text.substr(0, to.text.find('.')));
  if (count > 1) return Match::strong;
  return count == 1 || is_shifted_fraction(from, to) ? Match::weak : Match::none;
}

/// For digits such as `20270131235959`, in any order. Negative if something else has changed.
int Dates::count_shifted_parts(std::string_view from, std::string_view to) const {
  constexpr std::size_t most_digits = 20;
  constexpr int impossible = -100;
  const std::size_t size = std::max({from.size(), to.size(), std::size_t{2}});
  if (size > most_digits) return impossible;
  const std::string before = std::string(size - from.size(), '0').append(from);
  const std::string after = std::string(size - to.size(), '0').append(to);
  std::vector<int> counts{0};
  for (std::size_t end = 1; end <= size; ++end) {
    counts.push_back(before[end - 1] == after[end - 1] ? counts[end - 1] : impossible);
    if (end < 2) continue;
    const std::int64_t second = two_digits(before, end);
    const std::int64_t later = two_digits(after, end);
    if ((std::max(second, later) < 60 && modulo(later - second - shift_s, 60) <= 1) ||
        parts().contains({without_padding(before.substr(end - 2, 2)),
                          without_padding(after.substr(end - 2, 2))}))
      counts[end] = std::max(counts[end], counts[end - 2] + 1);
  }
  return counts.back();
}

// NOLINTBEGIN(concurrency-mt-unsafe): the processes that judge have one thread.
std::set<std::int64_t> zone_offsets(std::span<const Run> runs, const std::string& zone) {
  std::set<std::int64_t> offsets{0};
  const char* const own = std::getenv("TZ");
  for (const std::string& name : {zone, std::string(own == nullptr ? "" : own)}) {
    name.empty() ? ::unsetenv("TZ") : ::setenv("TZ", name.c_str(), 1);
    ::tzset();
    for (const Run& run : runs) {
      for (const std::time_t time : {run.begin_s, run.begin_s + shift_s}) {
        std::tm parts{};
        ::localtime_r(&time, &parts);
        offsets.insert(parts.tm_gmtoff);
      }
    }
  }
  return offsets;
}
// NOLINTEND(concurrency-mt-unsafe)

}  // namespace nexa::verify::judge
