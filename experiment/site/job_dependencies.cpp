#include "experiment/site/job_dependencies.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/text/loose_text.hpp"

namespace nexa::experiment {
namespace {

/// Shorter holds are the time that slurmctld takes to look at a job.
constexpr core::Duration shortest_hold = core::seconds(10);
constexpr std::size_t most_pairs_of_two_arrays = 1'000'000;

class DependencyFinder {
 public:
  DependencyFinder(const formats::LoggedJobs& log, core::Workload& workload)
      : log_(log), workload_(workload) {
    for (std::uint32_t job = 0; job < log.jobs.size(); ++job) {
      if (is_array(job) || !log.dependencies.empty())
        by_number_[log.jobs[job].number].push_back(job);
    }
  }

  void add_all() {
    std::map<std::string, std::vector<std::uint32_t>> singletons;
    std::unordered_map<std::uint32_t, core::Duration> array_holds;
    for (std::uint32_t job = 0; job < log_.jobs.size(); ++job) {
      if (!is_array(job) || log_.jobs[job].previous_run) continue;
      core::Duration& hold =
          array_holds.try_emplace(log_.jobs[job].number, formats::unlimited_time).first->second;
      hold = std::min(hold, log_.jobs[job].hold);
    }
    for (std::uint32_t job = 0; job < log_.jobs.size(); ++job) {
      const formats::LoggedJob& logged = log_.jobs[job];
      if (const auto name = log_.singletons.find(logged.id); name != log_.singletons.end())
        singletons[name->second].push_back(job);
      if (logged.previous_run) {
        workload_.dependencies.push_back({job, *logged.previous_run, false, logged.hold});
        continue;
      }
      const auto text = log_.dependencies.find(logged.id.substr(0, logged.id.find('_')));
      if (text != log_.dependencies.end() && add_list(job, text->second)) continue;
      // The tasks of an array become eligible as earlier ones start, which is scheduling.
      const core::Duration hold = is_array(job) ? array_holds[logged.number] : logged.hold;
      if (hold >= shortest_hold) workload_.dependencies.push_back({.job = job, .delay = hold});
    }
    for (auto& [name, jobs] : singletons) workload_.throttles.push_back({std::move(jobs), 1});
    for (const auto& [number, most] : log_.array_throttles)
      workload_.throttles.push_back({by_number_[number], most});
  }

 private:
  [[nodiscard]] bool is_array(std::uint32_t job) const {
    return log_.requests[log_.jobs[job].request].is_array;
  }

  /// `afterok:1:2_3,after:4+10`. False if a job of it is unknown or has never started.
  bool add_list(std::uint32_t job, std::string_view list) {
    if (list.find('?') != std::string_view::npos) return false;
    bool is_whole = true;
    while (!list.empty()) {
      std::string_view ids = base::take_until(list, ',');
      const std::string_view type =
          base::is_digit(ids.empty() ? ' ' : ids[0]) ? "afterany" : base::take_until(ids, ':');
      if (type == "singleton") is_whole = is_whole && log_.singletons.contains(log_.jobs[job].id);
      while (!ids.empty()) is_whole = add_one(job, type, base::take_until(ids, ':')) && is_whole;
    }
    return is_whole;
  }

  bool add_one(std::uint32_t job, std::string_view type, std::string_view minutes) {
    std::string id(base::take_until(minutes, '+'));
    const std::string& own = log_.jobs[job].id;
    if (type == "aftercorr" && is_array(job)) id += own.substr(own.find('_'));
    const auto number = base::whole_number_in(std::string_view(id).substr(0, id.find('_')));
    const auto others = by_number_.find(number.value_or(0));
    if (others == by_number_.end() ||
        others->second.size() * by_number_.at(log_.jobs[job].number).size() >
            most_pairs_of_two_arrays) {
      return false;
    }
    const bool is_task = id.find('_') != std::string::npos && !id.ends_with('*');
    bool is_found = false;
    bool have_started = true;
    for (const std::uint32_t other : others->second) {
      // Only earlier jobs, so that there is no cycle.
      if (*number >= log_.jobs[job].number || (is_task && log_.jobs[other].id != id)) continue;
      if (type == "after" && log_.jobs[other].previous_run) continue;
      if (!log_.jobs[other].has_started()) {
        have_started = false;
        continue;
      }
      const std::int64_t delay_min =
          std::min(base::whole_number_in(minutes).value_or(0), 1'000'000U);
      workload_.dependencies.push_back(
          {job, other, type == "after", core::seconds(60 * delay_min)});
      is_found = true;
    }
    return is_found && have_started;
  }

  const formats::LoggedJobs& log_;
  core::Workload& workload_;
  std::unordered_map<std::uint32_t, std::vector<std::uint32_t>> by_number_;
};

}  // namespace

void add_dependencies(const formats::LoggedJobs& log, core::Workload& workload) {
  DependencyFinder(log, workload).add_all();
}

}  // namespace nexa::experiment
