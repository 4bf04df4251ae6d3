#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "cli/common/command.hpp"
#include "cli/common/status_line.hpp"
#include "core/time.hpp"
#include "simulator/run/simulation.hpp"

namespace nexa::cli {

/// Shows how far a simulation has come.
class ProgressMeter {
 public:
  /// `how` as for `StatusLine`. `last_submit` is when the last job of the workload arrives.
  ProgressMeter(const std::string& how, const GlobalOptions& options, core::Time last_submit);

  void update(const simulator::Progress& progress);
  /// The simulation is over; what follows is shown where the progress was.
  void next_phase(std::string_view what);

 private:
  using Clock = std::chrono::steady_clock;

  void show(const simulator::Progress& progress);
  void learn_speed(Clock::time_point now, const simulator::Progress& progress);
  [[nodiscard]] std::string line(const simulator::Progress& progress, bool with_bar) const;

  StatusLine status_;
  core::Time last_submit_;
  Clock::time_point last_look_;
  simulator::Progress last_{};
  double jobs_per_second_ = 0;    ///< smoothed, for the estimate
  double events_per_second_ = 0;  ///< smoothed
};

/// Shows on a terminal how much of a file has come: one line below the note that it is fetched,
/// from half a second on, which is gone when this is. Elsewhere nothing.
class DownloadMeter {
 public:
  explicit DownloadMeter(const GlobalOptions& options);
  DownloadMeter(const DownloadMeter&) = delete;
  DownloadMeter& operator=(const DownloadMeter&) = delete;
  ~DownloadMeter();

  /// `of` is zero where nobody knows how many there are.
  void update(std::uint64_t bytes, std::uint64_t of);
  /// Prints a note on a line of its own, on a terminal or not.
  void note(std::string_view text);

 private:
  using Clock = std::chrono::steady_clock;
  bool is_shown_;
  Clock::time_point begin_;
  Clock::time_point next_show_;
  bool line_is_open_ = false;
};

}  // namespace nexa::cli
