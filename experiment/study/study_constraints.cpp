#include "experiment/study/study_constraints.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "tuner/comparison.hpp"

namespace nexa::experiment {
namespace {

/// By which share honest providers earn less than their costs. A study that tunes no credits need
/// not end a loss that the default has too.
double providers_loss(const formats::Study& study, const Figures& figures,
                      const Figures& of_default) {
  const auto own = figures.find(honest_return_metric);
  const auto usual = of_default.find(honest_return_metric);
  if (!study.options().requires_profit || own == figures.end() || usual == of_default.end())
    return 0;
  return usual->second < 1 && !study.tunes("credits") ? 0 : 1 - own->second;
}

/// By how much a bound is broken, relative to it.
double excess(double value, double bound) {
  return bound == 0 ? value : (value - bound) / std::abs(bound);
}

/// The share of the default's jobs that a run leaves undone. Fewer finished jobs count from 1 % on,
/// because a few more may fail by chance. Journals of 0.2.0 have neither figure.
double stranded_share(const Figures& figures, const Figures& of_default) {
  if (!figures.contains("jobs_finished") || !of_default.contains("jobs_finished")) return 0;
  // Its waits and costs would be zero, and so the best.
  if (figures.at("jobs_finished") == 0) return 1;
  const double usual = std::max(1.0, of_default.at("jobs_finished"));
  const double unfinished = figures.at("jobs_unfinished") - of_default.at("jobs_unfinished");
  const double missing = 0.99 * of_default.at("jobs_finished") - figures.at("jobs_finished");
  return std::max({0.0, unfinished, missing}) / usual;
}

}  // namespace

bool strands_jobs(const Figures& figures, const Figures& of_default) {
  return stranded_share(figures, of_default) > 0;
}

std::optional<tuner::RunFigures> worst_of(const formats::Study& study,
                                          std::span<const std::optional<Figures>> figures,
                                          std::span<const std::optional<Figures>> of_default) {
  std::optional<tuner::RunFigures> worst;
  for (std::size_t i = 0; i < figures.size(); ++i) {
    const std::optional<Figures>& own = figures[i];
    const std::optional<Figures>& usual = of_default[i];
    if (!own) return std::nullopt;
    const tuner::RunFigures one = to_search(study, *own, usual ? &*usual : nullptr);
    if (!worst) worst = tuner::RunFigures{.objectives = one.objectives, .excess = {}};
    for (std::size_t j = 0; j < one.objectives.size(); ++j) {
      worst->objectives[j] = std::max(worst->objectives[j], one.objectives[j]);
    }
    worst->excess.insert(worst->excess.end(), one.excess.begin(), one.excess.end());
  }
  return worst;
}

tuner::RunFigures to_search(const formats::Study& study, const Figures& figures,
                            const Figures* of_default) {
  tuner::RunFigures result;
  for (const formats::StudyObjective& objective : study.options().objectives) {
    const double value = figures.at(objective.figure.value);
    result.objectives.push_back(objective.maximize ? -value : value);
  }
  for (const formats::StudyConstraint& constraint : study.options().constraints) {
    const double value = figures.at(constraint.figure.value);
    if (constraint.at_most) result.excess.push_back(excess(value, *constraint.at_most));
    if (constraint.at_least) result.excess.push_back(-excess(value, *constraint.at_least));
    if (constraint.times_default) {
      const double usual = of_default == nullptr ? value : of_default->at(constraint.figure.value);
      // More than nothing is more than any number of times nothing, but no worse than twice a
      // bound.
      const double own = usual == 0 ? std::min(value, 1.0) : value;
      result.excess.push_back(excess(own, *constraint.times_default * usual));
    }
  }
  // A policy that strands jobs must also lose to one that misses the study's own bounds.
  constexpr double weight_of_stranding = 1000;
  const bool is_bound = of_default != nullptr && !study.tunes_attacker();
  const double stranded = is_bound ? stranded_share(figures, *of_default) : 0;
  result.excess.push_back(stranded > 0 ? weight_of_stranding * (1 + stranded) : 0);
  result.excess.push_back(is_bound ? providers_loss(study, figures, *of_default) : 0);
  return result;
}

std::vector<StudyBound> bounds_of(const formats::Study& study, bool has_first_method) {
  std::vector<StudyBound> bounds;
  for (const formats::StudyConstraint& constraint : study.options().constraints) {
    const std::string& name = constraint.figure.value;
    const bool bounds_errors = name == "wrong_accepted" || name.starts_with("validation.wrong_");
    const double confidence =
        constraint.confidence.value_or(bounds_errors && !has_first_method ? 0.95 : 0.5);
    for (const auto& bound : {constraint.at_most, constraint.at_least, constraint.times_default}) {
      if (bound) bounds.push_back({name, confidence});
    }
  }
  bounds.push_back({"unfinished jobs"});
  bounds.push_back({"profit of honest providers"});
  return bounds;
}

std::vector<std::string> gaps_of(const formats::Study& study, const tuner::SearchOptions& options) {
  std::vector<std::string> gaps;
  const std::size_t blocks = tuner::fit_to_limit(options).blocks;
  if (blocks < options.blocks) {
    gaps.push_back(
        fmt::format("'runs: {}' is enough for only one point, on {} of the {} training blocks",
                    options.runs, blocks, options.blocks));
  }
  if (!study.holdout().empty() && study.holdout().size() < tuner::least_blocks_to_distinguish) {
    gaps.push_back(
        fmt::format("the hold-out needs at least {} blocks to show a gain, and has {}; give it "
                    "more 'seeds' or 'parts'",
                    tuner::least_blocks_to_distinguish, study.holdout().size()));
  }
  for (const StudyBound& bound : bounds_of(study)) {
    if (bound.confidence <= 0.5 || blocks >= least_blocks_for_spread) continue;
    gaps.push_back(
        fmt::format("the spread of {} is unknown, so the result may break its bound; train on at "
                    "least {} blocks",
                    bound.name, least_blocks_for_spread));
  }
  if (!study.options().requires_profit || !study.tunes("credits")) return gaps;
  base::Diagnostics diagnostics;
  const auto spec =
      study.scenario({.baseline = 0, .places = {}}, study.training().front(), diagnostics);
  if (spec && (!spec->economy || spec->economy->cost_per_core_hour == core::Credits{})) {
    gaps.emplace_back(
        "the costs of providers are unknown, so the result may leave them a loss; set 'economy: "
        "{cost: CREDITS}' in the scenario");
  }
  return gaps;
}

}  // namespace nexa::experiment
