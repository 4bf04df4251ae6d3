#pragma once

#include <chrono>
#include <string>

#include "cli/common/command.hpp"

namespace nexa::cli {

/// A line on standard error that says how far a long command has come.
///
/// On a terminal: one line that is redrawn at most ten times a second, from half a second on.
/// Elsewhere: a plain line every 30 s. With `json`: a JSON line at most twice a second, for
/// programs that show their own. SIGUSR1 gives a plain line at once, whatever else was asked for.
class StatusLine {
 public:
  enum class Style { none, terminal, plain, json };

  /// `how` is `auto`, `json` or `none`.
  StatusLine(const std::string& how, const GlobalOptions& options);
  StatusLine(const StatusLine&) = delete;
  StatusLine& operator=(const StatusLine&) = delete;
  /// Leaves the line on the terminal as it is and goes to the next.
  ~StatusLine();

  [[nodiscard]] Style style() const { return style_; }
  [[nodiscard]] double elapsed_s() const;
  /// Whether it is time for a new text; then the next one is due an interval later.
  [[nodiscard]] bool is_due();
  /// Shows a text in the way that was asked for. It ends no line.
  void show(const std::string& text);
  /// A line of its own.
  void print_plain(const std::string& text);
  /// A line on the terminal is there to be replaced.
  [[nodiscard]] bool is_open() const { return is_open_; }

  /// `━━━╸───`, where the line is wide enough for it; otherwise nothing.
  [[nodiscard]] std::string bar(double share) const;

 private:
  using Clock = std::chrono::steady_clock;

  Style style_;
  bool color_;
  Clock::time_point begin_;
  Clock::time_point next_show_;
  bool is_open_ = false;
};

/// Whether lines may be redrawn on standard error.
bool draws_on_terminal(const GlobalOptions& options);

}  // namespace nexa::cli
