#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "experiment/run/sim_inputs.hpp"
#include "experiment/run/site_check.hpp"

namespace nexa::experiment {

struct SimVariant {
  std::string name;
  SimFlags flags;
  std::optional<formats::ScenarioSpec> spec{};  ///< in place of what the flags name
};

/// A metric of a variant and of the baseline, as means over the seeds.
struct PairedDifference {
  std::string name;  ///< of the metric, or of the group of jobs whose mean wait it is
  std::uint64_t jobs = 0;
  double baseline = 0;
  double variant = 0;
  /// The 95 % confidence interval of `variant - baseline`; nothing with fewer than two samples.
  std::optional<double> low{};
  std::optional<double> high{};
};

struct VariantResult {
  std::string name;
  std::string policy;
  std::vector<PairedDifference> metrics;  ///< named as in `nexa.sim_run/1`
  std::vector<std::pair<std::string_view, std::vector<PairedDifference>>>
      waits;  ///< by `JobGrouping`
  std::vector<std::string> warnings{};
};

struct VariantComparison {
  std::string baseline;
  std::string policy;
  std::string workload;
  std::uint64_t jobs = 0;
  std::uint64_t seeds = 0;
  std::optional<double> recorded_wait_s;
  SiteCheck site;  ///< of the baseline
  std::vector<std::string> notes;
  std::vector<VariantResult> variants;
};

/// Simulates each variant with the same `seeds` seeds, from that of the first, which is the
/// baseline. All must have the same jobs. Errors go to `diagnostics`; nothing is returned then.
/// The runs are made by a `RunPool`; a rank that only helps gets a comparison without results.
///
/// Waits are paired by job, over the jobs that finish in both runs. Their intervals are from a
/// bootstrap over batches of jobs that were submitted one after another, so they cover the
/// variation of the workload. Other metrics are paired by seed.
std::optional<VariantComparison> compare_variants(std::span<const SimVariant> variants,
                                                  std::uint64_t seeds,
                                                  base::Diagnostics& diagnostics);

}  // namespace nexa::experiment
