#include "cli/common/status_line.hpp"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

#include "cli/common/color.hpp"

namespace nexa::cli {

namespace {

using std::chrono::milliseconds;

constexpr milliseconds first_shown_after{500};
constexpr milliseconds terminal_interval{100};
constexpr milliseconds json_interval{500};
constexpr milliseconds plain_interval{30'000};
constexpr int bar_width = 14;
constexpr unsigned width_for_bar = 84;

unsigned width_of_terminal() {
  winsize size{};
  return ::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80U;
}

bool is_in_ci() {
  const char* const ci = std::getenv("CI");
  return ci != nullptr && *ci != '\0';
}

StatusLine::Style style_of(const std::string& how, const GlobalOptions& options) {
  if (how == "json") return StatusLine::Style::json;
  if (how == "none" || options.quiet || is_in_ci()) return StatusLine::Style::none;
  return draws_on_terminal(options) ? StatusLine::Style::terminal : StatusLine::Style::plain;
}

milliseconds interval_of(StatusLine::Style style) {
  if (style == StatusLine::Style::terminal) return terminal_interval;
  return style == StatusLine::Style::json ? json_interval : plain_interval;
}

}  // namespace

bool draws_on_terminal(const GlobalOptions& options) {
  return !options.quiet && !is_in_ci() && ::isatty(STDERR_FILENO) == 1;
}

StatusLine::StatusLine(const std::string& how, const GlobalOptions& options)
    : style_(style_of(how, options)),
      color_(wants_color(options.color, STDERR_FILENO)),
      begin_(Clock::now()),
      next_show_(begin_ + (style_ == Style::plain ? plain_interval : first_shown_after)) {}

StatusLine::~StatusLine() {
  if (is_open_) std::fputc('\n', stderr);
}

double StatusLine::elapsed_s() const {
  return std::chrono::duration<double>(Clock::now() - begin_).count();
}

bool StatusLine::is_due() {
  const Clock::time_point now = Clock::now();
  if (style_ == Style::none || now < next_show_) return false;
  next_show_ = now + interval_of(style_);
  return true;
}

void StatusLine::show(const std::string& text) {
  if (style_ != Style::terminal) {
    fmt::print(stderr, "{}\n", text);
    return;
  }
  fmt::print(stderr, "\r\033[K{}", text);
  std::fflush(stderr);
  is_open_ = true;
}

void StatusLine::print_plain(const std::string& text) {
  fmt::print(stderr, "{}{}\n", is_open_ ? "\n" : "", text);
}

std::string StatusLine::bar(double share) const {
  if (width_of_terminal() < width_for_bar) return {};
  const int halves = static_cast<int>(share * 2 * bar_width);
  std::string done;
  std::string open;
  for (int i = 0; i < bar_width; ++i) {
    if (2 * i + 1 < halves) {
      done += "━";
    } else if (2 * i + 1 == halves) {
      done += "╸";
    } else {
      open += "─";
    }
  }
  return (color_ ? "\033[36m" + done + "\033[0m" + open : done + open) + "  ";
}

}  // namespace nexa::cli
