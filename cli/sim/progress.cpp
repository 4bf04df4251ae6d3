#include "cli/sim/progress.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "base/text/words.hpp"
#include "cli/common/stop_signals.hpp"

namespace nexa::cli {

namespace {

using std::chrono::milliseconds;

constexpr milliseconds download_shown_after{500};
constexpr milliseconds download_interval{100};
constexpr milliseconds speed_interval{100};
constexpr double seconds_per_day = 86'400;
constexpr double weight_of_new_speed = 0.2;

double share_done(const simulator::Progress& progress) {
  if (progress.jobs_total == 0) return 0;
  return static_cast<double>(progress.jobs_submitted) / static_cast<double>(progress.jobs_total);
}

}  // namespace

ProgressMeter::ProgressMeter(const std::string& how, const GlobalOptions& options,
                             core::Time last_submit)
    : status_(how, options), last_submit_(last_submit), last_look_(Clock::now()) {}

void ProgressMeter::update(const simulator::Progress& progress) {
  learn_speed(Clock::now(), progress);
  if (StopSignals::take_status_request()) status_.print_plain(line(progress, false));
  if (status_.is_due()) show(progress);
}

void ProgressMeter::learn_speed(Clock::time_point now, const simulator::Progress& progress) {
  const double seconds = std::chrono::duration<double>(now - last_look_).count();
  if (now - last_look_ < speed_interval) return;
  const double jobs = static_cast<double>(progress.jobs_submitted - last_.jobs_submitted) / seconds;
  const double events = static_cast<double>(progress.events - last_.events) / seconds;
  const double weight = events_per_second_ > 0 ? weight_of_new_speed : 1;
  jobs_per_second_ += weight * (jobs - jobs_per_second_);
  events_per_second_ += weight * (events - events_per_second_);
  last_look_ = now;
  last_ = progress;
}

void ProgressMeter::show(const simulator::Progress& progress) {
  if (status_.style() != StatusLine::Style::json) {
    status_.show(line(progress, status_.style() == StatusLine::Style::terminal));
    return;
  }
  status_.show(fmt::format(
      "{{\"schema\":\"nexa.progress/1\",\"phase\":\"sim\",\"share\":{:.4f},"
      "\"simulated_s\":{:.6f},\"jobs_submitted\":{},\"jobs\":{},\"events\":{},"
      "\"queue\":{},\"elapsed_s\":{:.3f}}}",
      share_done(progress), core::to_seconds(progress.now), progress.jobs_submitted,
      progress.jobs_total, progress.events, progress.queue_length, status_.elapsed_s()));
}

std::string ProgressMeter::line(const simulator::Progress& progress, bool with_bar) const {
  const double share = share_done(progress);
  const double days = core::to_seconds(progress.now) / seconds_per_day;
  const double all_days = core::to_seconds(std::max(progress.now, last_submit_)) / seconds_per_day;
  std::string text = fmt::format("sim {:3.0f} % ", share * 100);
  if (with_bar) text += status_.bar(share);
  text += fmt::format("{:.1f} of {:.1f} days  {} events/s  queue {}", days, all_days,
                      base::short_count(events_per_second_), progress.queue_length);
  if (jobs_per_second_ > 0) {
    const auto left = static_cast<double>(progress.jobs_total - progress.jobs_submitted);
    text += "  ETA " + base::clock_text(left / jobs_per_second_);
  }
  return text;
}

void ProgressMeter::next_phase(std::string_view what) {
  if (status_.style() == StatusLine::Style::json) {
    status_.show(fmt::format("{{\"schema\":\"nexa.progress/1\",\"phase\":\"{}\"}}", what));
  } else if (status_.is_open()) {
    status_.show("sim 100 %  " + std::string(what) + " …");
  }
}

DownloadMeter::DownloadMeter(const GlobalOptions& options)
    : is_shown_(draws_on_terminal(options)),
      begin_(Clock::now()),
      next_show_(begin_ + download_shown_after) {}

DownloadMeter::~DownloadMeter() {
  if (line_is_open_) fmt::print(stderr, "\r\033[K");
}

void DownloadMeter::note(std::string_view text) {
  fmt::print(stderr, "{}note: {}\n", line_is_open_ ? "\r\033[K" : "", text);
  line_is_open_ = false;
}

void DownloadMeter::update(std::uint64_t bytes, std::uint64_t of) {
  const Clock::time_point now = Clock::now();
  if (!is_shown_ || now < next_show_) return;
  next_show_ = now + download_interval;
  const auto megabytes = [](std::uint64_t count) { return static_cast<double>(count) / 1e6; };
  std::string text = fmt::format("{:.1f} MB", megabytes(bytes));
  if (of > 0) text = fmt::format("{:.1f} of {:.1f} MB", megabytes(bytes), megabytes(of));
  const double elapsed = std::chrono::duration<double>(now - begin_).count();
  fmt::print(stderr, "\r\033[K{}  {}", text, base::clock_text(elapsed));
  std::fflush(stderr);
  line_is_open_ = true;
}

}  // namespace nexa::cli
