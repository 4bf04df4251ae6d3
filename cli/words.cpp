#include "cli/words.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>

#include "io/plain_text.hpp"
#include "io/values.hpp"

namespace nexa::cli {

std::string comma_separated(const std::vector<std::string>& words) {
  return fmt::format("{}", fmt::join(words, ", "));
}

std::string counted(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string labelled_line(std::string_view label, const std::string& value) {
  return fmt::format("{:<13} {}\n", label, io::plain_line(value));
}

std::string time_text(core::Time time) {
  return io::to_text(time.time_since_epoch());
}

void print(const std::string& text, std::FILE* stream) {
  const auto write = [stream](std::string_view bytes) {
    std::fwrite(bytes.data(), 1, bytes.size(), stream);
  };
  if (::isatty(::fileno(stream)) == 1) {
    write(io::plain_lines(text));
  } else {
    write(text);
  }
}

void print_note(std::string_view kind, std::string_view text) {
  fmt::print(stderr, "{}: {}\n", kind, io::plain_line(text));
}

}  // namespace nexa::cli
