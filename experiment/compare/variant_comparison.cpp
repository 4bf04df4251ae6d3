#include "experiment/compare/variant_comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <functional>
#include <iterator>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/text/words.hpp"
#include "core/rng.hpp"
#include "experiment/record/record_findings.hpp"
#include "experiment/run/job_groups.hpp"
#include "experiment/run/run_pool.hpp"
#include "experiment/run/simulate.hpp"
#include "experiment/run/workload_cache.hpp"
#include "experiment/site/gpu_types.hpp"
#include "experiment/site/model_gaps.hpp"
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

using NamedMetrics = std::vector<std::pair<std::string, std::optional<double>>>;

NamedMetrics metrics_of(const simulator::SimulationResult& result) {
  const simulator::JobStatistics& jobs = result.jobs;
  const auto& validation = result.validation;
  const std::optional<double> none;
  return {{"wait_s.p95", jobs.wait_s.p95},
          {"turnaround_s.mean", jobs.turnaround_s.mean},
          {"bounded_slowdown.mean", jobs.bounded_slowdown.mean},
          {"makespan_s", jobs.makespan_s},
          {"utilization", jobs.utilization},
          {"gpu_utilization", jobs.gpu_utilization},
          {"gpu_fragmentation", jobs.gpu_fragmentation},
          {"lost_gpu_hours", jobs.lost_gpu_s / 3600},
          {"lost_core_hours", jobs.lost_core_s / 3600},
          {"memory_utilization", jobs.memory_utilization},
          {"jobs_finished", static_cast<double>(jobs.finished)},
          {"jobs_failed", static_cast<double>(jobs.failed)},
          {"jobs_timed_out", static_cast<double>(jobs.timed_out)},
          {"requeues", static_cast<double>(result.requeues)},
          {"replicas", static_cast<double>(result.replicas_started)},
          {"validation.copies_per_job", validation ? validation->copies_per_job : none},
          {"validation.wrong_accepted",
           validation ? static_cast<double>(validation->wrong_accepted) : none},
          {"credits.cost_per_valid_result",
           result.credits ? static_cast<double>(result.credits->cost_per_valid_result.micro()) / 1e6
                          : none}};
}

/// What a comparison needs of one run, and its form on the way from a worker.
struct RunSample {
  NamedMetrics metrics;
  std::vector<float> wait_s;
  std::vector<std::string> warnings;  ///< of formulas and GPU speeds

  /// A line of JSON with the metrics and the warnings, and then the bytes of the waits.
  [[nodiscard]] std::string encode() const {
    nlohmann::json list = nlohmann::json::array();
    for (const auto& [name, value] : metrics) {
      list.push_back(
          nlohmann::json::array({name, value ? nlohmann::json(*value) : nlohmann::json()}));
    }
    std::string bytes = nlohmann::json::array({list, warnings}).dump() + '\n';
    return bytes.append(reinterpret_cast<const char*>(wait_s.data()),
                        wait_s.size() * sizeof(float));
  }

  static RunSample decode(const std::string& bytes) {
    const std::size_t start = bytes.find('\n') + 1;
    const nlohmann::json line = nlohmann::json::parse(bytes.substr(0, start));
    RunSample sample{{},
                     std::vector<float>((bytes.size() - start) / sizeof(float)),
                     line[1].get<std::vector<std::string>>()};
    for (const nlohmann::json& entry : line[0]) {
      auto& value = sample.metrics.emplace_back(entry[0].get<std::string>(), std::nullopt).second;
      if (entry[1].is_number()) value = entry[1].get<double>();
    }
    std::memcpy(sample.wait_s.data(), bytes.data() + start, bytes.size() - start);
    return sample;
  }
};

/// What is collected of one variant over all seeds.
class VariantSamples {
 public:
  VariantSamples(const core::Workload& workload, const std::vector<JobGrouping>& groupings)
      : workload_(workload), groupings_(groupings), all_(wait_batches) {
    for (const JobGrouping& grouping : groupings)
      groups_.emplace_back(grouping.labels.names.size(), all_);
  }

  void add(const RunSample& baseline, const RunSample& variant) {
    // Nodes that no job uses change only these shares.
    const auto is_alike = [](const auto& a, const auto& b) {
      return a == b || a.first.ends_with("utilization") || a.first.ends_with("fragmentation");
    };
    is_equal_ = is_equal_ && baseline.wait_s == variant.wait_s &&
                std::ranges::equal(baseline.metrics, variant.metrics, is_alike);
    if (baseline_faults_.empty()) baseline_faults_ = baseline.warnings;
    if (faults_.empty()) faults_ = variant.warnings;
    for (std::size_t job = 0; job < baseline.wait_s.size(); ++job) {
      const double before = double{baseline.wait_s[job]};
      const double after = double{variant.wait_s[job]};
      if (!workload_.is_reported(job)) continue;
      if (before >= 0 && after < 0) ++lost_;
      if (before < 0 || after < 0) continue;
      const std::size_t batch = job * wait_batches / baseline.wait_s.size();
      all_[batch].add(before, after);
      for (std::size_t index = 0; index < groupings_.size(); ++index) {
        groups_[index][groupings_[index].labels.of_job[job]][batch].add(before, after);
      }
    }
    const NamedMetrics& before = baseline.metrics;
    const NamedMetrics& after = variant.metrics;
    metrics_.resize(before.size());
    for (std::size_t index = 0; index < before.size(); ++index) {
      metrics_[index].first = before[index].first;
      const std::optional<double>& x = before[index].second;
      const std::optional<double>& y = after[index].second;
      if (x && y) metrics_[index].second.push_back({1, *x, *y});
    }
  }

  void summarise(std::uint64_t seeds, VariantResult& result) const {
    if (is_equal_) {
      result.warnings.emplace(
          result.warnings.begin(),
          "every job starts exactly as in the baseline: these jobs never meet the change, or it "
          "has no effect in the model");
    }
    for (const std::string& fault : baseline_faults_)
      result.warnings.push_back("in the baseline, " + fault);
    result.warnings.insert(result.warnings.end(), faults_.begin(), faults_.end());
    if (lost_ != 0) {
      result.warnings.push_back(base::counted((lost_ + seeds - 1) / seeds, "job") +
                                " of the baseline cannot run, and the others may gain for that "
                                "reason alone; the option rewrite moves, splits or reshapes jobs");
    }
    result.metrics.push_back(difference_of("wait_s.mean", all_, seeds));
    for (const auto& [name, samples] : metrics_) {
      const auto has_any = [](const PairedSample& one) { return one.baseline + one.variant != 0; };
      if ((name == "jobs_failed" || name == "jobs_timed_out" || name == "requeues" ||
           name.starts_with("lost_")) &&
          std::none_of(samples.begin(), samples.end(), has_any))
        continue;
      if (!samples.empty()) result.metrics.push_back(difference_of(name, samples, seeds));
      const PairedDifference& last = result.metrics.back();
      if ((name == "jobs_failed" || name == "jobs_timed_out") &&
          last.variant >= last.baseline + 1) {
        result.warnings.push_back(fmt::format(
            "{:.0f} more jobs {}, and the work that they leave undone shortens the waits",
            last.variant - last.baseline,
            name == "jobs_failed" ? "end without a result" : "reach their time limits"));
      }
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
      if (!groupings_[index].is_ordered) {
        std::stable_sort(groups.begin(), groups.end(),
                         [&](const auto& a, const auto& b) { return effect(a) > effect(b); });
      }
      result.waits.emplace_back(groupings_[index].name, std::move(groups));
    }
  }

 private:
  const core::Workload& workload_;
  const std::vector<JobGrouping>& groupings_;
  bool is_equal_ = true;
  std::uint64_t lost_ = 0;  ///< jobs that finish only in the baseline, over all seeds
  std::vector<std::string>
      baseline_faults_;  ///< `RunSample::warnings` of the first run that has any
  std::vector<std::string> faults_;
  PairedSamples all_;
  std::vector<std::vector<PairedSamples>> groups_;  ///< by grouping and group
  std::vector<std::pair<std::string, PairedSamples>> metrics_;
};

/// Positions in the order of the IDs. Another load moves the reruns of jobs among the others.
/// A job that is split is at the position of its last part.
std::vector<std::size_t> positions_by_id(const core::Workload& workload) {
  std::vector<std::size_t> order(workload.ids.size());
  for (std::size_t job = 0; job < order.size(); ++job) order[job] = job;
  for (const core::Dependency& one : workload.dependencies) {
    if (one.kind == core::Dependency::Kind::continuation) order[one.after] = SIZE_MAX;
  }
  std::erase(order, SIZE_MAX);
  std::stable_sort(order.begin(), order.end(),
                   [&](std::size_t a, std::size_t b) { return workload.ids[a] < workload.ids[b]; });
  return order;
}

bool have_same_jobs(const core::Workload& a, const core::Workload& b) {
  if (a.ids != b.ids) {
    return std::ranges::equal(positions_by_id(a), positions_by_id(b),
                              [&](std::size_t x, std::size_t y) { return a.ids[x] == b.ids[y]; });
  }
  return std::equal(a.jobs.begin(), a.jobs.end(), b.jobs.begin(), b.jobs.end(),
                    [](const auto& x, const auto& y) { return x.number == y.number; });
}

/// What the variant has to assume, ignore or repair beyond the baseline.
std::vector<std::string> new_doubts(const SimInputs& baseline, const SimInputs& variant) {
  std::vector<std::string> doubts;
  const std::vector<formats::ReportFact> known = SiteCheck(baseline).facts();
  for (const auto& [label, value] : SiteCheck(variant).facts()) {
    if (label == "period" || label == "not reported" ||
        std::ranges::count(known, value, &formats::ReportFact::value) != 0)
      continue;
    doubts.push_back(label == "caution" ? value : fmt::format("{}: {}", label, value));
  }
  constexpr double notable_holds = 0.2;
  if (variant.inferred && !variant.inferred->holds.empty() && variant.record &&
      variant.record->waiting.holds >= notable_holds) {
    doubts.push_back(
        fmt::format("inferred holds stand for {:.0f} % of the recorded waiting, and stay in force; "
                    "if those jobs really "
                    "waited for particular nodes, the variant changes more than it shows",
                    100 * variant.record->waiting.holds));
  }
  const std::vector<core::Repair>& repairs = baseline.workload.repairs;
  for (const core::Repair& repair : variant.workload.repairs) {
    const auto before = std::ranges::find(repairs, repair.what, &core::Repair::what);
    const std::uint64_t count = before == repairs.end() ? 0 : before->count;
    if (repair.count > count) {
      doubts.push_back(
          fmt::format("for {}, {}", base::counted(repair.count - count, "more job"), repair.what));
    }
  }
  return doubts;
}

void describe_baseline(const SimInputs& inputs, VariantComparison& comparison) {
  comparison.policy = inputs.policies.text;
  comparison.workload = inputs.workload_name + " on " + inputs.platform.name;
  comparison.jobs = inputs.workload.jobs.size();
  PairedSample recorded;
  const std::vector<float>& waits = inputs.workload.recorded_wait_s;
  for (std::size_t job = 0; job < waits.size(); ++job) {
    if (waits[job] >= 0 && inputs.workload.is_reported(job)) recorded.add(double{waits[job]}, 0);
  }
  comparison.site = SiteCheck(inputs);
  if (recorded.count != 0) comparison.recorded_wait_s = recorded.baseline / recorded.count;
}

/// Run k is variant k % variants with the seed k / variants.
class VariantRuns {
 public:
  VariantRuns(std::span<const SimVariant> variants, std::uint64_t seeds, base::Diagnostics& errors)
      : variants_(variants), diagnostics_(errors), first_seed_(variants.front().flags.seed) {
    comparison_.baseline = variants.front().name;
    comparison_.seeds = seeds;
  }

  std::optional<VariantComparison> compare() {
    if (!check_variants()) return std::nullopt;
    const auto pool =
        RunPool::start(variants_.front().flags.workers, variants_.size() * comparison_.seeds,
                       [this](std::size_t k) { return simulate_run(k); });
    if (!pool) {
      diagnostics_.add(pool.error());
      return std::nullopt;
    }
    if (RunPool::is_helper()) {
      (*pool)->serve();
      return comparison_;
    }
    (*pool)->run_all([this](std::size_t k, const auto& result) { return take(k, result); });
    if (!diagnostics_.ok()) return std::nullopt;
    for (std::size_t index = 0; index < samples_.size(); ++index) {
      samples_[index].summarise(comparison_.seeds, comparison_.variants[index]);
    }
    return comparison_;
  }

 private:
  std::optional<SimInputs> inputs_of(std::size_t k, base::Diagnostics& diagnostics) {
    SimFlags flags = variants_[k % variants_.size()].flags;
    flags.recorded_platform = baseline_platform_;
    // What a variant changes must not be inferred away.
    flags.record = comparison_.site.record;
    flags.infer = flags.infer || infers_;
    if (first_seed_) flags.seed = *first_seed_ + k / variants_.size();
    if (auto spec = variants_[k % variants_.size()].spec) {
      spec->seed = flags.seed.value_or(spec->seed);
      return load_sim_inputs(std::move(*spec), std::ref(cache_), diagnostics);
    }
    return load_sim_inputs(flags, std::ref(cache_), diagnostics);
  }

  bool check_variants() {
    const auto baseline = inputs_of(0, diagnostics_);
    if (!baseline) return false;
    first_seed_ = baseline->spec.seed;
    baseline_platform_ = baseline->spec.platform.value;
    infers_ = baseline->spec.site.infers;
    site_ = baseline->policies.site;
    is_synthetic_ = baseline->spec.workload.synthetic.has_value();
    describe_baseline(*baseline, comparison_);
    workload_ = baseline->workload;
    groupings_ = groupings_of(baseline->workload, baseline->policies.site.get(), !is_synthetic_);
    add_notes(variants_.front().name, baseline->notes, {});
    for (std::size_t index = 1; index < variants_.size(); ++index) {
      const std::string& name = variants_[index].name;
      const auto inputs = inputs_of(index, diagnostics_);
      if (!inputs) return false;
      if (!have_same_jobs(baseline->workload, inputs->workload)) {
        diagnostics_.add(core::make_error(
            core::ErrorCode::invalid_argument,
            fmt::format("'{}' has other jobs than the baseline", name),
            "variants must have the same workload; a platform cores:N drops larger jobs"));
        return false;
      }
      if (auto known = check_changes(*baseline, *inputs, "the variant " + base::in_quotes(name));
          !known) {
        diagnostics_.add(known.error());
        return false;
      }
      add_notes(name, inputs->notes, baseline->notes);
      comparison_.variants.push_back(
          {name, inputs->policies.text, {}, {}, new_doubts(*baseline, *inputs)});
      samples_.emplace_back(workload_, groupings_);
    }
    return true;
  }

  void add_notes(const std::string& name, const std::vector<std::string>& notes,
                 const std::vector<std::string>& known) {
    for (const std::string& note : notes) {
      const bool is_news = std::count(known.begin(), known.end(), note) == 0;
      if (is_news && note.find("repair") == std::string::npos) {
        comparison_.notes.push_back(name + ": " + note);
      }
    }
  }

  core::Result<std::string> simulate_run(std::size_t k) {
    base::Diagnostics diagnostics;
    const auto inputs = inputs_of(k, diagnostics);
    if (!inputs) return diagnostics.first_error();
    simulator::SimulationOptions options;
    options.record_waits = true;
    simulator::SimulationResult result = simulate(*inputs, options);
    if (inputs->workload.ids != workload_.ids) {
      const std::vector<std::size_t> from = positions_by_id(inputs->workload);
      const std::vector<std::size_t> to = positions_by_id(workload_);
      const std::vector<float> own =
          std::exchange(result.wait_s, std::vector<float>(workload_.jobs.size(), -1));
      for (std::size_t at = 0; at < to.size(); ++at) result.wait_s[to[at]] = own[from[at]];
    }
    RunSample sample{metrics_of(result), std::move(result.wait_s), {}};
    for (const auto& warning : result.formula_warnings) sample.warnings.push_back(warning.text);
    if (std::string text = unrated_gpu_warning(inputs->workload, result.unrated_gpu_runs);
        !text.empty())
      sample.warnings.push_back(std::move(text));
    return sample.encode();
  }

  bool take(std::size_t k, const core::Result<std::string>& result) {
    if (diagnostics_.ok() && !result) diagnostics_.add(result.error());
    if (!diagnostics_.ok()) return false;
    if (const std::size_t index = k % variants_.size(); index != 0) {
      samples_[index - 1].add(baseline_, RunSample::decode(*result));
      return true;
    }
    baseline_ = RunSample::decode(*result);
    comparison_.site.fidelity.add(workload_, site_.get(), baseline_.wait_s);
    if (k == 0 || !is_synthetic_) return true;
    // A synthetic workload has other users and sizes with each seed.
    const auto inputs = inputs_of(k, diagnostics_);
    if (inputs) groupings_ = groupings_of(inputs->workload, inputs->policies.site.get(), false);
    return inputs.has_value();
  }

  std::span<const SimVariant> variants_;
  base::Diagnostics& diagnostics_;
  std::optional<std::uint64_t> first_seed_;
  std::string baseline_platform_;
  bool is_synthetic_ = false;
  bool infers_ = false;
  std::shared_ptr<const core::Site> site_;  ///< of the baseline
  WorkloadCache cache_;
  VariantComparison comparison_;
  core::Workload workload_;  ///< of the baseline
  std::vector<JobGrouping> groupings_;
  std::vector<VariantSamples> samples_;
  RunSample baseline_;  ///< of the seed whose runs are being taken
};

}  // namespace

std::optional<VariantComparison> compare_variants(std::span<const SimVariant> variants,
                                                  std::uint64_t seeds,
                                                  base::Diagnostics& diagnostics) {
  return VariantRuns(variants, seeds, diagnostics).compare();
}

}  // namespace nexa::experiment
