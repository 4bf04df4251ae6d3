#include "experiment/run/fidelity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "base/text/words.hpp"
#include "experiment/run/sim_summary.hpp"

namespace nexa::experiment {
namespace {

/// Two runs of a real Slurm with the same jobs have differed by 18 %.
constexpr double tolerated_share = 0.25;
/// Half of the default `bf_interval`.
constexpr double tolerated_s = 15;

/// By job; negative where the wait is unknown or not reported.
std::vector<double> waits_since_eligible(const core::Workload& workload,
                                         std::span<const float> wait_s) {
  std::vector<double> eligible;
  std::vector<double> start;
  for (std::size_t job = 0; job < wait_s.size(); ++job) {
    eligible.push_back(core::to_seconds(workload.jobs[job].submit));
    start.push_back(eligible.back() + double{wait_s[job]});
  }
  const auto end = [&](std::uint32_t job) {
    return start[job] + core::to_seconds(workload.jobs[job].run_time);
  };
  for (const auto& [job, after, on_start, delay] : workload.dependencies) {
    const bool is_hold = after == core::Dependency::submission;
    if (!is_hold && wait_s[after] < 0) continue;
    const double met = is_hold    ? core::to_seconds(workload.jobs[job].submit)
                       : on_start ? start[after]
                                  : end(after);
    eligible[job] = std::max(eligible[job], met + core::to_seconds(delay));
  }
  for (const core::Throttle& throttle : workload.throttles) {
    std::vector<std::pair<double, std::uint32_t>> starts;
    std::vector<double> ends;
    for (const std::uint32_t job : throttle.jobs) {
      if (wait_s[job] < 0) continue;
      starts.emplace_back(start[job], job);
      ends.push_back(end(job));
    }
    std::sort(starts.begin(), starts.end());
    std::sort(ends.begin(), ends.end());
    for (std::size_t at = throttle.most; at < starts.size(); ++at)
      eligible[starts[at].second] = std::max(eligible[starts[at].second], ends[at - throttle.most]);
  }
  std::vector<double> waits(wait_s.size(), -1);
  for (std::size_t job = 0; job < waits.size(); ++job) {
    if (wait_s[job] >= 0 && workload.is_reported(job)) {
      waits[job] = std::max(
          std::min(start[job], core::to_seconds(workload.period.end)) - eligible[job], 0.0);
    }
  }
  return waits;
}

/// Calls `visit(job, simulated, recorded)` for the reported jobs that have a recorded wait.
template <class Visit>
void for_each_wait(const core::Workload& workload, std::span<const float> wait_s, Visit visit) {
  if (wait_s.empty() || workload.recorded_wait_s.empty()) return;
  const std::vector<double> simulated = waits_since_eligible(workload, wait_s);
  const std::vector<double> recorded = waits_since_eligible(workload, workload.recorded_wait_s);
  for (std::size_t job = 0; job < recorded.size(); ++job) {
    if (recorded[job] >= 0) visit(job, simulated[job], recorded[job]);
  }
}

}  // namespace

void Fidelity::Group::add(double simulated, double recorded) {
  ++jobs;
  simulated_s += simulated;
  recorded_s += recorded;
  simulated_squares += simulated * simulated;
  recorded_squares += recorded * recorded;
  products += simulated * recorded;
}

std::optional<double> Fidelity::Group::correlation() const {
  const double of_simulated = jobs * simulated_squares - simulated_s * simulated_s;
  const double of_recorded = jobs * recorded_squares - recorded_s * recorded_s;
  // Waits that vary by less than a second differ only by rounding and polling.
  if (std::min(of_simulated, of_recorded) <= jobs * jobs) return std::nullopt;
  return (jobs * products - simulated_s * recorded_s) / std::sqrt(of_simulated * of_recorded);
}

bool Fidelity::Group::matches() const {
  return std::abs(simulated_s - recorded_s) <=
         std::max(tolerated_share * recorded_s, tolerated_s * jobs);
}

void Fidelity::add(const core::Workload& workload, std::span<const float> wait_s) {
  const core::JobLabels& partitions = workload.partitions;
  if (groups_.empty()) {
    groups_.push_back({"all"});
    for (const std::string& name : partitions.names) groups_.push_back({name});
  }
  ++runs_;
  for_each_wait(workload, wait_s, [&](std::size_t job, double simulated, double recorded) {
    if (simulated < 0) return void(++missing_);
    groups_.front().add(simulated, recorded);
    if (!partitions.of_job.empty()) groups_[partitions.of_job[job] + 1].add(simulated, recorded);
  });
}

std::optional<double> Fidelity::correlation() const {
  return empty() ? std::nullopt : groups_.front().correlation();
}

std::vector<Fidelity::Group> Fidelity::shown_groups() const {
  std::vector<Group> groups = groups_;
  std::erase_if(groups, [](const Group& group) { return group.jobs == 0 || group.name.empty(); });
  std::stable_sort(groups.begin(), groups.end(),
                   [](const Group& a, const Group& b) { return a.jobs > b.jobs; });
  return groups;
}

formats::ReportTable Fidelity::table() const {
  formats::ReportTable table{
      "Simulated and recorded wait since eligibility, by partition",
      {"since eligible", "jobs", "mean wait", "recorded", "difference", "correlation"},
      {}};
  for (const Group& group : shown_groups()) {
    const auto correlation = group.correlation();
    table.rows.push_back(
        {group.name, fmt::format("{:.0f}", group.jobs / runs_),
         rough_duration(group.simulated_s / group.jobs),
         rough_duration(group.recorded_s / group.jobs),
         group.recorded_s == 0
             ? "-"
             : fmt::format("{:+} %",
                           std::llround(100 * (group.simulated_s / group.recorded_s - 1))),
         correlation ? fmt::format("{:.2f}", *correlation) : "-"});
  }
  return table;
}

std::vector<std::string> Fidelity::warnings() const {
  std::vector<std::string> warnings;
  std::vector<std::string> parts;
  const std::vector<Group> groups = shown_groups();
  for (const Group& group : groups) {
    if (!group.matches())
      parts.push_back(&group == groups.data() ? "all jobs" : "partition " + group.name);
  }
  if (!parts.empty()) {
    warnings.push_back(
        fmt::format("the mean wait differs from the record by more than {:.0f} % for {}; do not "
                    "rely on results for these jobs",
                    100 * tolerated_share, base::comma_separated(parts)));
  }
  if (missing_ > 0) {
    warnings.push_back(
        base::counted(static_cast<std::uint64_t>(std::ceil(missing_ / runs_)), "job") +
        " ran on the cluster, but not in the simulation");
  }
  return warnings;
}

nlohmann::ordered_json Fidelity::to_json() const {
  using Document = nlohmann::ordered_json;
  Document document;
  for (const Group& group : shown_groups()) {
    const auto correlation = group.correlation();
    Document row{{"jobs", std::llround(group.jobs / runs_)},
                 {"mean_wait_s", group.simulated_s / group.jobs},
                 {"recorded_mean_wait_s", group.recorded_s / group.jobs},
                 {"correlation", correlation ? Document(*correlation) : Document()},
                 {"matches", group.matches()}};
    (document.is_null() ? document : document["partitions"][group.name]) = std::move(row);
  }
  if (!empty()) document["warnings"] = warnings();
  return document;
}

std::vector<formats::WaitSeries> wait_series(const core::Workload& workload,
                                             std::span<const float> wait_s) {
  constexpr std::size_t most_series = 8;
  constexpr int steps = 40;
  struct Sums {
    double jobs = 0;
    double time_s = 0;
    double simulated_s = 0;
    double recorded_s = 0;
  };
  const core::Period& period = workload.period;
  const core::Duration step =
      period.overlap({}, workload.jobs.back().submit) / steps + core::seconds(1);
  std::map<std::string, std::map<std::int64_t, Sums>> partitions;
  for_each_wait(workload, wait_s, [&](std::size_t job, double simulated, double recorded) {
    if (simulated < 0) return;
    const core::Time time = std::max(workload.jobs[job].submit, period.start);
    Sums& sums = partitions[workload.partitions[job]][(time - period.start) / step];
    sums = {sums.jobs + 1, sums.time_s + core::to_seconds(time), sums.simulated_s + simulated,
            sums.recorded_s + recorded};
  });
  std::vector<formats::WaitSeries> all;
  for (const auto& [name, points] : partitions) {
    formats::WaitSeries& series = all.emplace_back();
    series.name = name;
    for (const auto& [index, sums] : points) {
      series.jobs += sums.jobs;
      series.time_s.push_back(sums.time_s / sums.jobs);
      series.simulated_s.push_back(sums.simulated_s / sums.jobs);
      series.recorded_s.push_back(sums.recorded_s / sums.jobs);
    }
  }
  std::stable_sort(all.begin(), all.end(),
                   [](const auto& a, const auto& b) { return a.jobs > b.jobs; });
  all.resize(std::min(all.size(), most_series));
  return all;
}

}  // namespace nexa::experiment
