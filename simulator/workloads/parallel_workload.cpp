#include "simulator/workloads/parallel_workload.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "core/rng.hpp"
#include "simulator/distributions.hpp"

namespace nexa::simulator {
namespace {

// The parameters are those of the model for all jobs, batch and interactive together, as in the
// authors' program. Run times and gaps are logarithms of seconds.

constexpr double serial_share = 0.244;
constexpr double power_of_two_share = 0.576;
constexpr double smallest_size = 0.8;  // logarithms to the base 2, as all sizes here
constexpr double large_sizes = 3.5;    // how far below that of the whole cluster they begin
constexpr double small_share = 0.86;

struct Gamma {
  double shape;
  double scale;
};
constexpr Gamma short_run_time{4.2, 0.94};
constexpr Gamma long_run_time{312, 0.03};
constexpr double short_share = 0.78;
constexpr double short_share_per_slot = -0.0054;
constexpr double longest_run_time = 12;

constexpr Gamma gap_of_jobs{10.2303 * 1.0225, 0.4871};
constexpr double longest_gap = 13;
constexpr Gamma time_of_day{8.1737, 3.9631};  // in half hours, of a day that begins at half past 5
constexpr int half_hours = 48;
constexpr int first_half_hour = 11;
constexpr double half_hour_s = 1800;

/// The draws of one job, as many as it takes.
class JobDraws {
 public:
  JobDraws(std::uint64_t seed, std::uint64_t job) : seed_(seed), job_(job) {}

  double unit() { return core::random_unit(next()); }
  std::uint64_t below(std::uint64_t bound) { return core::random_below(next(), bound); }
  double log_uniform(double low, double high) { return draw_log_uniform(next(), low, high); }

  /// Source: Marsaglia, Tsang, "A simple method for generating gamma variables", ACM TOMS 26
  /// (2000), for shapes of at least 1.
  double gamma(const Gamma& parameters) {
    const double d = parameters.shape - 1.0 / 3;
    const double c = 1 / std::sqrt(9 * d);
    while (true) {
      const double x = draw_normal(next());
      const double v = std::pow(1 + c * x, 3);
      const double u = unit();
      if (v > 0 && std::log(u) < x * x / 2 + d - d * v + d * std::log(v)) {
        return d * v * parameters.scale;
      }
    }
  }

 private:
  core::DrawKey next() { return {seed_, core::RandomStream::workload, job_, draw_++}; }

  std::uint64_t seed_;
  std::uint64_t job_;
  std::uint32_t draw_ = 0;
};

std::uint32_t draw_slots(JobDraws& draws, std::uint64_t cores) {
  const double kind = draws.unit();
  if (kind < serial_share) return 1;
  const double largest = std::log2(static_cast<double>(cores));
  const double middle = std::max(smallest_size, largest - large_sizes);
  const bool is_small = draws.unit() < small_share;
  const double low = is_small ? smallest_size : middle;
  const double high = std::max(low, is_small ? middle : largest);
  double size = low + (high - low) * draws.unit();
  if (kind < serial_share + power_of_two_share) size = std::round(size);
  return static_cast<std::uint32_t>(
      std::clamp(std::round(std::exp2(size)), 1.0, static_cast<double>(cores)));
}

double draw_run_time_s(JobDraws& draws, std::uint32_t slots) {
  const double share = std::clamp(short_share + short_share_per_slot * slots, 0.0, 1.0);
  const Gamma& parameters = draws.unit() < share ? short_run_time : long_run_time;
  double logarithm = draws.gamma(parameters);
  while (logarithm > longest_run_time) logarithm = draws.gamma(parameters);
  return std::max(1.0, std::round(std::exp(logarithm)));
}

double draw_gap(JobDraws& draws) {
  double logarithm = draws.gamma(gap_of_jobs);
  while (logarithm > longest_gap) logarithm = draws.gamma(gap_of_jobs);
  return std::exp(logarithm);
}

/// A clock that runs by the number of jobs that come, more of them by day than by night.
class DailyCycle {
 public:
  DailyCycle() {
    double sum = 0;
    for (int i = 0; i < half_hours; ++i) {
      const double x = first_half_hour + i;
      const double density = std::pow(x, time_of_day.shape - 1) * std::exp(-x / time_of_day.scale);
      rates_[static_cast<std::size_t>((first_half_hour + i - 1) % half_hours)] = density;
      sum += density;
    }
    for (double& rate : rates_) rate *= half_hours / sum;
  }

  /// The time after which so many seconds of a mean day's jobs have come.
  double advance(double seconds) {
    while (true) {
      const double slot = std::floor(now_s_ / half_hour_s);
      const double rate = rates_[static_cast<std::size_t>(std::fmod(slot, half_hours))];
      const double left = (slot + 1) * half_hour_s - now_s_;
      if (seconds <= left * rate) return now_s_ += seconds / rate;
      seconds -= left * rate;
      now_s_ = (slot + 1) * half_hour_s;
    }
  }

 private:
  std::array<double, half_hours> rates_{};
  double now_s_ = 0;
};

/// Users ask for too much, and for round times.
core::Duration draw_time_limit(JobDraws& draws, double run_time_s, std::uint32_t limit_permille) {
  constexpr double round_s = 300;
  const double factor = draws.log_uniform(1, static_cast<double>(limit_permille) / 1000);
  const double limit_s = std::ceil(run_time_s * factor / round_s) * round_s;
  return core::seconds(static_cast<std::int64_t>(limit_s));
}

}  // namespace

core::Workload draw_parallel_workload(const core::WorkloadModel& model, std::uint64_t cores,
                                      double capacity, std::uint64_t seed) {
  core::Workload workload;
  core::Request request;
  request.tiers = model.tiers;
  workload.request_classes.push_back(request);
  workload.jobs.reserve(model.jobs);
  std::vector<double> gaps;
  gaps.reserve(model.jobs);
  double work = 0;
  double sum_of_gaps = 0;
  for (std::uint32_t i = 0; i < model.jobs; ++i) {
    JobDraws draws(seed, i);
    core::WorkloadJob job;
    job.slots = draw_slots(draws, cores);
    const double run_time_s = draw_run_time_s(draws, job.slots);
    job.run_time = core::seconds(static_cast<std::int64_t>(run_time_s));
    job.time_limit = draw_time_limit(draws, run_time_s, model.limit_permille);
    job.user = 1 + static_cast<std::uint32_t>(draws.below(model.users));
    job.number = i + 1;
    workload.jobs.push_back(job);
    gaps.push_back(i == 0 ? 0 : draw_gap(draws));
    work += run_time_s * job.slots;
    sum_of_gaps += gaps.back();
  }
  // The jobs come as quickly as the load says.
  const double length_s = work / (capacity * model.load_permille / 1000);
  const double scale = sum_of_gaps > 0 ? length_s / sum_of_gaps : 0;
  DailyCycle cycle;
  for (std::uint32_t i = 0; i < model.jobs; ++i) {
    workload.jobs[i].submit =
        core::at_seconds(static_cast<std::int64_t>(cycle.advance(gaps[i] * scale)));
  }
  return workload;
}

}  // namespace nexa::simulator
