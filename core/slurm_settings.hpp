#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace nexa::core {

/// The numbers of slurm.conf that the policy `slurm` uses, in Slurm's units. `unset` stands for a
/// value that is taken from elsewhere.
struct SlurmSettings {
  static constexpr std::int64_t unset = -1;

  std::int64_t bf_interval = unset;
  std::int64_t bf_window = unset;
  std::int64_t bf_resolution = unset;
  std::int64_t bf_max_job_test = unset;
  std::int64_t bf_max_job_user = unset;
  std::int64_t bf_max_job_part = unset;
  std::int64_t bf_max_job_start = unset;
  std::int64_t bf_max_job_array_resv = unset;
  std::int64_t default_queue_depth = unset;
  std::int64_t sched_interval = unset;
  std::int64_t batch_sched_delay = unset;
  std::int64_t weight_age = unset;
  std::int64_t weight_assoc = unset;
  std::int64_t weight_fairshare = unset;
  std::int64_t weight_job_size = unset;
  std::int64_t weight_partition = unset;
  std::int64_t weight_qos = unset;
  std::int64_t max_age = unset;
  std::int64_t decay_half_life = unset;
  std::int64_t calc_period = unset;
};

inline constexpr std::int64_t largest_slurm_setting = UINT32_MAX;

struct SlurmSetting {
  std::string_view name;  ///< as a parameter of the policy
  std::string_view key;   ///< in slurm.conf; empty: `name` in SchedulerParameters
  std::int64_t SlurmSettings::*member;
  std::int64_t slurm_default;
  std::int64_t least;
  std::string_view unit;
  std::string_view doc;
  std::int64_t most = largest_slurm_setting;  ///< that Slurm accepts
};

inline constexpr std::array<SlurmSetting, 20> slurm_settings{{
    {"bf_interval", "", &SlurmSettings::bf_interval, 30, 1, "seconds",
     "time between backfill cycles", 10'800},
    {"bf_window", "", &SlurmSettings::bf_window, 1440, 1, "minutes", "how far ahead backfill plans",
     43'200},
    {"bf_resolution", "", &SlurmSettings::bf_resolution, 60, 1, "seconds",
     "granularity of the backfill plan", 3600},
    {"bf_max_job_test", "", &SlurmSettings::bf_max_job_test, 500, 1, "jobs",
     "jobs that a backfill cycle tests", 1'000'000},
    {"bf_max_job_user", "", &SlurmSettings::bf_max_job_user, 0, 0, "jobs",
     "the same per user; 0: no limit"},
    {"bf_max_job_part", "", &SlurmSettings::bf_max_job_part, 0, 0, "jobs",
     "the same per partition; 0: no limit"},
    {"bf_max_job_start", "", &SlurmSettings::bf_max_job_start, 0, 0, "jobs",
     "jobs that a backfill cycle starts; 0: no limit", 10'000},
    {"bf_max_job_array_resv", "", &SlurmSettings::bf_max_job_array_resv, 20, 0, "jobs",
     "tasks of one array that backfill plans", 1000},
    {"default_queue_depth", "", &SlurmSettings::default_queue_depth, 100, 0, "jobs",
     "jobs that the main scheduler tests after an event"},
    {"sched_interval", "", &SlurmSettings::sched_interval, 60, 1, "seconds",
     "time between passes of the main scheduler over all jobs"},
    {"batch_sched_delay", "", &SlurmSettings::batch_sched_delay, 3, 0, "seconds",
     "least time between passes that submissions trigger"},
    {"weight_age", "PriorityWeightAge", &SlurmSettings::weight_age, 0, 0, "", "PriorityWeightAge"},
    {"weight_assoc", "PriorityWeightAssoc", &SlurmSettings::weight_assoc, 0, 0, "",
     "PriorityWeightAssoc"},
    {"weight_fairshare", "PriorityWeightFairshare", &SlurmSettings::weight_fairshare, 0, 0, "",
     "PriorityWeightFairshare"},
    {"weight_job_size", "PriorityWeightJobSize", &SlurmSettings::weight_job_size, 0, 0, "",
     "PriorityWeightJobSize"},
    {"weight_partition", "PriorityWeightPartition", &SlurmSettings::weight_partition, 0, 0, "",
     "PriorityWeightPartition"},
    {"weight_qos", "PriorityWeightQOS", &SlurmSettings::weight_qos, 0, 0, "", "PriorityWeightQOS"},
    {"max_age", "PriorityMaxAge", &SlurmSettings::max_age, 10080, 1, "minutes", "PriorityMaxAge"},
    {"decay_half_life", "PriorityDecayHalfLife", &SlurmSettings::decay_half_life, 10080, 0,
     "minutes", "PriorityDecayHalfLife; 0: no decay"},
    {"calc_period", "PriorityCalcPeriod", &SlurmSettings::calc_period, 5, 1, "minutes",
     "PriorityCalcPeriod"},
}};

/// Each value of `first`, else that of `second`, else Slurm's default; at least its `least`.
constexpr SlurmSettings settings_in_force(const SlurmSettings& first, const SlurmSettings& second) {
  SlurmSettings settings;
  for (const SlurmSetting& setting : slurm_settings) {
    std::int64_t value = first.*setting.member;
    if (value == SlurmSettings::unset) value = second.*setting.member;
    if (value == SlurmSettings::unset) value = setting.slurm_default;
    settings.*setting.member = value < setting.least ? setting.least : value;
  }
  return settings;
}

}  // namespace nexa::core
