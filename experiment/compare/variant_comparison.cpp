#include "experiment/compare/variant_comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <deque>
#include <functional>
#include <utility>

#include "core/rng.hpp"
#include "experiment/run/job_groups.hpp"
#include "experiment/run/simulate.hpp"
#include "experiment/run/workload_cache.hpp"
#include "tuner/comparison.hpp"

namespace nexa::experiment {
namespace {

constexpr std::size_t wait_batches = 20;

/// Sums over pairs of observations.
struct PairedSample {
  double count = 0;
  double baseline = 0;
  double variant = 0;

  void add(double of_baseline, double of_variant) {
    count += 1;
    baseline += of_baseline;
    variant += of_variant;
  }
};
using PairedSamples = std::vector<PairedSample>;

/// The interval is the estimate plus and minus its bootstrap standard error times Student's t,
/// which a percentile interval of so few samples would fall short of.
PairedDifference difference_of(std::string name, PairedSamples samples, std::uint64_t seeds) {
  constexpr std::uint32_t resamples = 1000;
  std::erase_if(samples, [](const PairedSample& sample) { return sample.count == 0; });
  PairedSample all;
  for (const PairedSample& sample : samples)
    all = {all.count + sample.count, all.baseline + sample.baseline, all.variant + sample.variant};
  const double count = std::max(all.count, 1.0);
  PairedDifference result{
      std::move(name),
      static_cast<std::uint64_t>(std::ceil(all.count / static_cast<double>(seeds))),
      all.baseline / count, all.variant / count};
  if (samples.size() < 2) return result;
  const double estimate = result.variant - result.baseline;
  double squares = 0;
  for (std::uint32_t resample = 0; resample < resamples; ++resample) {
    double pairs = 0;
    double difference = 0;
    for (std::uint32_t draw = 0; draw < samples.size(); ++draw) {
      const PairedSample& sample = samples[core::random_below(
          {1, core::RandomStream::bootstrap, resample, draw}, samples.size())];
      pairs += sample.count;
      difference += sample.variant - sample.baseline;
    }
    squares += std::pow(difference / pairs - estimate, 2);
  }
  const auto freedom = static_cast<double>(samples.size() - 1);
  const double half = tuner::student_quantile(0.975, freedom) *
                      std::sqrt(squares / resamples * (freedom + 1) / freedom);
  result.low = estimate - half;
  result.high = estimate + half;
  return result;
}

std::vector<std::pair<std::string, std::optional<double>>> metrics_of(
    const simulator::SimulationResult& result) {
  const simulator::JobStatistics& jobs = result.jobs;
  return {{"wait_s.p95", jobs.wait_s.p95},
          {"turnaround_s.mean", jobs.turnaround_s.mean},
          {"bounded_slowdown.mean", jobs.bounded_slowdown.mean},
          {"makespan_s", jobs.makespan_s},
          {"utilization", jobs.utilization},
          {"gpu_utilization", jobs.gpu_utilization},
          {"memory_utilization", jobs.memory_utilization},
          {"jobs_finished", static_cast<double>(jobs.finished)},
          {"replicas", static_cast<double>(result.replicas_started)}};
}

/// What is collected of one variant over all seeds.
class VariantSamples {
 public:
  explicit VariantSamples(const std::vector<JobGrouping>& groupings)
      : groupings_(groupings), all_(wait_batches) {
    for (const JobGrouping& grouping : groupings)
      groups_.emplace_back(grouping.labels.names.size(), all_);
  }

  void add(const simulator::SimulationResult& baseline,
           const simulator::SimulationResult& variant) {
    for (std::size_t job = 0; job < baseline.wait_s.size(); ++job) {
      const double before = double{baseline.wait_s[job]};
      const double after = double{variant.wait_s[job]};
      if (before < 0 || after < 0) continue;
      const std::size_t batch = job * wait_batches / baseline.wait_s.size();
      all_[batch].add(before, after);
      for (std::size_t index = 0; index < groupings_.size(); ++index) {
        groups_[index][groupings_[index].labels.of_job[job]][batch].add(before, after);
      }
    }
    const auto before = metrics_of(baseline);
    const auto after = metrics_of(variant);
    metrics_.resize(before.size());
    for (std::size_t index = 0; index < before.size(); ++index) {
      metrics_[index].first = before[index].first;
      const std::optional<double>& x = before[index].second;
      const std::optional<double>& y = after[index].second;
      if (x && y) metrics_[index].second.push_back({1, *x, *y});
    }
  }

  void summarise(std::uint64_t seeds, VariantResult& result) const {
    result.metrics.push_back(difference_of("wait_s.mean", all_, seeds));
    for (const auto& [name, samples] : metrics_) {
      if (!samples.empty()) result.metrics.push_back(difference_of(name, samples, seeds));
    }
    for (std::size_t index = 0; index < groupings_.size(); ++index) {
      std::vector<PairedDifference> groups;
      for (std::size_t group = 0; group < groups_[index].size(); ++group) {
        groups.push_back(
            difference_of(groupings_[index].labels.names[group], groups_[index][group], seeds));
      }
      std::erase_if(groups, [](const PairedDifference& group) { return group.jobs == 0; });
      const auto effect = [](const PairedDifference& group) {
        return std::abs(group.variant - group.baseline) * static_cast<double>(group.jobs);
      };
      if (groupings_[index].name != "size") {
        std::stable_sort(groups.begin(), groups.end(),
                         [&](const auto& a, const auto& b) { return effect(a) > effect(b); });
      }
      result.waits.emplace_back(groupings_[index].name, std::move(groups));
    }
  }

 private:
  const std::vector<JobGrouping>& groupings_;
  PairedSamples all_;
  std::vector<std::vector<PairedSamples>> groups_;  ///< by grouping and group
  std::vector<std::pair<std::string, PairedSamples>> metrics_;
};

bool have_same_jobs(const core::Workload& a, const core::Workload& b) {
  return std::equal(a.jobs.begin(), a.jobs.end(), b.jobs.begin(), b.jobs.end(),
                    [](const auto& x, const auto& y) { return x.number == y.number; });
}

void describe_baseline(const SimInputs& inputs, VariantComparison& comparison) {
  comparison.policy = inputs.policies.text;
  comparison.workload = inputs.workload_name + " on " + inputs.platform.name;
  comparison.jobs = inputs.workload.jobs.size();
  PairedSample recorded;
  for (const float wait : inputs.workload.recorded_wait_s) {
    if (wait >= 0) recorded.add(double{wait}, 0);
  }
  if (recorded.count != 0) comparison.recorded_wait_s = recorded.baseline / recorded.count;
}

}  // namespace

std::optional<VariantComparison> compare_variants(std::span<const SimVariant> variants,
                                                  std::uint64_t seeds,
                                                  io::Diagnostics& diagnostics) {
  VariantComparison comparison;
  comparison.baseline = variants.front().name;
  comparison.seeds = seeds;
  comparison.variants.resize(variants.size() - 1);
  WorkloadCache cache;
  std::vector<JobGrouping> groupings;
  std::vector<VariantSamples> samples;
  std::optional<std::uint64_t> seed = variants.front().flags.seed;
  for (std::uint64_t round = 0; round < seeds; ++round, seed = *seed + 1) {
    std::deque<SimInputs> inputs;
    for (const SimVariant& variant : variants) {
      SimFlags flags = variant.flags;
      flags.seed = seed;
      auto loaded = load_sim_inputs(flags, std::ref(cache), diagnostics);
      if (!loaded) return std::nullopt;
      seed = loaded->spec.seed;
      inputs.push_back(std::move(*loaded));
      if (!have_same_jobs(inputs.front().workload, inputs.back().workload)) {
        diagnostics.add(core::make_error(
            core::ErrorCode::invalid_argument,
            fmt::format("'{}' has other jobs than the baseline", variant.name),
            "variants must have the same workload; a platform cores:N drops larger jobs"));
        return std::nullopt;
      }
      for (const std::string& note : inputs.back().notes) {
        const bool is_news =
            inputs.size() == 1 ||
            std::count(inputs.front().notes.begin(), inputs.front().notes.end(), note) == 0;
        if (round == 0 && is_news && note.find("repair") == std::string::npos)
          comparison.notes.push_back(variant.name + ": " + note);
      }
    }
    // A synthetic workload has other users and sizes with each seed.
    groupings = groupings_of(inputs.front().workload, inputs.front().policies.site.get(),
                             !inputs.front().spec.workload.synthetic);
    if (round == 0) describe_baseline(inputs.front(), comparison);
    while (samples.size() + 1 < variants.size()) samples.emplace_back(groupings);
    simulator::SimulationOptions options;
    options.record_waits = true;
    const simulator::SimulationResult baseline = simulate(inputs.front(), options);
    for (std::size_t index = 0; index < samples.size(); ++index) {
      samples[index].add(baseline, simulate(inputs[index + 1], options));
      comparison.variants[index].name = variants[index + 1].name;
      comparison.variants[index].policy = inputs[index + 1].policies.text;
    }
  }
  for (std::size_t index = 0; index < samples.size(); ++index)
    samples[index].summarise(seeds, comparison.variants[index]);
  return comparison;
}

}  // namespace nexa::experiment
