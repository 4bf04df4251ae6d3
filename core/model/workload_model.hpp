#pragma once

#include <cstdint>
#include <vector>

#include "core/request.hpp"
#include "core/time.hpp"

namespace nexa::core {

enum class WorkloadKind : std::uint8_t {
  /// Short jobs of one size, which is what redundancy is for. Arrivals are a Poisson process; run
  /// times are log-uniform, as those of many recorded workloads nearly are.
  /// Source: Downey, "A parallel workload model and its implications for processor allocation",
  /// HPDC'97.
  independent,
  /// Parallel jobs as on a cluster: sizes, run times and a daily cycle as of recorded workloads.
  /// Source: Lublin, Feitelson, "The workload on parallel supercomputers: modeling the
  /// characteristics of rigid jobs", J. Parallel Distrib. Comput. 63 (2003).
  parallel
};

/// One size of independent job in a mix.
struct JobShape {
  std::uint32_t weight_ppm = 1'000'000;  ///< shapes are drawn in proportion to it
  std::uint32_t slots = 1;
  Resources per_slot{1, 0, 0};
  TierMask tiers = all_tiers;

  friend constexpr bool operator==(const JobShape&, const JobShape&) = default;
};

/// A workload that is drawn instead of read.
struct WorkloadModel {
  WorkloadKind kind = WorkloadKind::independent;
  std::uint32_t jobs = 200'000;
  Duration min_run_time = seconds(60);   ///< of independent jobs
  Duration max_run_time = seconds(600);  ///< of independent jobs
  /// Time limit of a job, of its run time. Of parallel jobs the longest: users guess badly.
  std::uint32_t limit_permille = 2000;
  /// Part of the cores that the jobs keep busy if each is run once. The rate of arrival follows.
  std::uint32_t load_permille = 600;
  std::uint32_t cores = 1;      ///< of each independent job, on one node
  TierMask tiers = all_tiers;   ///< jobs run on these; the load is that of their cores
  std::uint32_t users = 10;     ///< drawn per job, equally likely
  std::vector<JobShape> mix{};  ///< of independent jobs, in place of `cores`

  friend bool operator==(const WorkloadModel&, const WorkloadModel&) = default;
};

}  // namespace nexa::core
