#include "cli/sim/export_period.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/text/loose_text.hpp"
#include "formats/slurm/slurm_conf.hpp"
#include "formats/traces/workload_file.hpp"

namespace nexa::cli {

std::optional<core::Time> sacct_time(std::string_view text, core::Time now) {
  if (text == "now") return now;
  if (text == "today")
    return core::Time{std::chrono::floor<std::chrono::days>(now.time_since_epoch())};
  if (!text.starts_with("now-"))
    return text.find('-') == 4 ? formats::parse_date_or_time(text) : std::nullopt;
  text.remove_prefix(4);
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  const auto count = base::whole_number_in(digits);
  for (const auto& [unit, seconds] : {std::pair<std::string_view, std::int64_t>("seconds", 1),
                                      {"minutes", 60},
                                      {"hours", 3600},
                                      {"days", 86'400},
                                      {"weeks", 604'800}}) {
    if (count && *count * seconds <= UINT32_MAX && unit.starts_with(text.substr(digits.size())))
      return now - core::seconds(*count * seconds);
  }
  return std::nullopt;
}

core::Duration usage_memory(const std::string& slurm_conf) {
  constexpr std::int64_t half_lives = 5;  // after which 3 % are left
  constexpr core::Duration longest = std::chrono::days{120};
  auto text = base::open_text(base::memory_bytes(slurm_conf, "slurm.conf"));
  const auto conf = text ? formats::read_slurm_conf(std::move(*text), {}) : text.error();
  const std::int64_t minutes =
      core::settings_in_force({}, conf ? conf->rules.settings : core::SlurmSettings{})
          .decay_half_life;
  return minutes == 0 ? longest : std::min(core::seconds(60 * minutes * half_lives), longest);
}

std::optional<JobTimes> job_times(const std::string& sacct) {
  auto text = base::open_text(base::memory_bytes(sacct, "sacct.txt"));
  const auto file = text ? formats::read_workload(std::move(*text), {}) : text.error();
  if (!file || !file->log) return std::nullopt;
  JobTimes times;
  for (const formats::LoggedJob& job : file->log->jobs) {
    if (!job.has_started()) continue;
    times = {std::min(times.first_end, job.end()), std::max(times.last_start, job.start()),
             std::max(times.last_end, job.end())};
  }
  return times;
}

}  // namespace nexa::cli
