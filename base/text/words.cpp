#include "base/text/words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "base/text/plain_text.hpp"
#include "base/text/values.hpp"

namespace nexa::base {

std::string comma_separated(const std::vector<std::string>& words) {
  return fmt::format("{}", fmt::join(words, ", "));
}

std::string counted(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string labelled_line(std::string_view label, const std::string& value) {
  return fmt::format("{:<13} {}\n", label, plain_line(value));
}

std::string time_text(core::Time time) {
  return to_text(time.time_since_epoch());
}

void print(const std::string& text, std::FILE* stream) {
  const auto write = [stream](std::string_view bytes) {
    std::fwrite(bytes.data(), 1, bytes.size(), stream);
  };
  if (::isatty(::fileno(stream)) == 1) {
    write(plain_lines(text));
  } else {
    write(text);
  }
}

void print_note(std::string_view kind, std::string_view text) {
  fmt::print(stderr, "{}: {}\n", kind, plain_line(text));
}

std::string clock_text(double seconds) {
  const std::int64_t whole = std::llround(std::max(0.0, seconds));
  if (whole >= 3600) {
    return fmt::format("{}:{:02}:{:02}", whole / 3600, whole / 60 % 60, whole % 60);
  }
  return fmt::format("{}:{:02}", whole / 60, whole % 60);
}

std::string short_count(double count) {
  if (count >= 999.5e6) return fmt::format("{:.1f} G", count / 1e9);
  if (count >= 999.5e3) return fmt::format("{:.1f} M", count / 1e6);
  if (count >= 999.5) return fmt::format("{:.1f} k", count / 1e3);
  return fmt::format("{:.0f}", count);
}

}  // namespace nexa::base
