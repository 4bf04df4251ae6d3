#include "experiment/study/study_session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "io/text/words.hpp"
#include "tuner/cma_es_sampler.hpp"
#include "tuner/nsga2_sampler.hpp"
#include "tuner/random_sampler.hpp"
#include "tuner/sobol_sampler.hpp"
#include "tuner/tpe_sampler.hpp"

namespace nexa::experiment {

namespace {

using io::SamplerKind;
using Json = nlohmann::ordered_json;

constexpr std::size_t usual_batch = 16;
constexpr std::size_t usual_population = 40;

SamplerKind sampler_kind(const io::Study& study) {
  const SamplerKind asked = study.options().search.sampler;
  if (asked != SamplerKind::automatic) return asked;
  if (study.options().objectives.size() > 1) return SamplerKind::nsga2;
  const bool has_choices =
      std::any_of(study.open_values().begin(), study.open_values().end(),
                  [](const io::OpenValue& value) { return !value.choices.empty(); });
  return has_choices ? SamplerKind::tpe : SamplerKind::cma_es;
}

std::unique_ptr<tuner::Sampler> make_sampler(const io::Study& study) {
  tuner::SpaceShape space;
  for (const io::OpenValue& value : study.open_values()) {
    space.choices.push_back(value.choices.size());
  }
  const std::uint64_t seed = study.options().seed;
  const std::size_t asked = study.options().search.batch;
  const std::size_t batch = asked > 0 ? asked : usual_batch;
  tuner::CmaEsSampler::Options of_cma_es;
  of_cma_es.batch = asked;
  switch (sampler_kind(study)) {
    case SamplerKind::random:
      return std::make_unique<tuner::RandomSampler>(space, seed, batch);
    case SamplerKind::sobol:
      return std::make_unique<tuner::SobolSampler>(space, seed, batch);
    case SamplerKind::cma_es:
      return std::make_unique<tuner::CmaEsSampler>(space, seed, of_cma_es);
    case SamplerKind::nsga2:
      return std::make_unique<tuner::Nsga2Sampler>(
          space, seed, std::max<std::size_t>(4, asked > 0 ? asked : usual_population));
    case SamplerKind::automatic:
    case SamplerKind::tpe:
      break;
  }
  return std::make_unique<tuner::TpeSampler>(space, seed, batch);
}

std::vector<double> means_by_instance(const io::Study& study, const std::vector<double>& figures,
                                      const std::vector<std::size_t>& instances) {
  std::vector<double> means;
  for (const std::size_t instance : instances) {
    double sum = 0;
    std::size_t count = 0;
    for (std::size_t i = 0; i < figures.size(); ++i) {
      if (study.holdout()[i].instance != instance) continue;
      sum += figures[i];
      ++count;
    }
    means.push_back(sum / static_cast<double>(count));
  }
  return means;
}

/// All baselines, the default first, and then the best points.
std::vector<HoldoutRow> rows_to_judge(const io::Study& study, const tuner::SearchResult& result) {
  std::vector<HoldoutRow> rows;
  for (const std::string& name : study.baselines()) rows.emplace_back().name = name;
  for (const std::size_t best : result.best) {
    HoldoutRow& row = rows.emplace_back();
    row.name = point_name(best);
    row.point = best;
  }
  return rows;
}

/// Runs everything on the hold-out. Rows of which a run failed are left out; without the default
/// there is nothing to compare with.
bool judge(const io::Study& study, StudyRuns& runs, StudyOutcome& outcome) {
  std::vector<HoldoutRow> rows = rows_to_judge(study, outcome.search);
  std::vector<StudyRun> wanted;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    io::StudySetting setting;
    if (rows[i].point) {
      setting.places = outcome.search.candidates[*rows[i].point].point;
    } else {
      setting.baseline = i;
    }
    for (const io::StudyBlock& block : study.holdout()) wanted.push_back({setting, &block});
  }
  const auto figures = runs.make(wanted);
  if (!figures) return false;
  std::vector<std::size_t> instances;
  for (const io::StudyBlock& block : study.holdout()) {
    if (std::find(instances.begin(), instances.end(), block.instance) != instances.end()) continue;
    instances.push_back(block.instance);
    outcome.instances.push_back(study.instances()[block.instance]);
  }
  const std::string& figure = study.options().objectives.front().figure.value;
  auto next = figures->begin();
  for (HoldoutRow& row : rows) {
    std::vector<std::optional<tuner::RunFigures>> compared;
    for (std::size_t i = 0; i < study.holdout().size(); ++i, ++next) {
      if (!*next) continue;
      row.figures.push_back((*next)->at(figure));
      const std::optional<Figures>& usual = (*figures)[i];  // the default is the first row
      compared.emplace_back(to_search(study, **next, usual ? &*usual : nullptr));
    }
    row.violation = tuner::violation_of(compared);
  }
  if (rows.front().figures.size() < study.holdout().size()) return true;
  for (HoldoutRow& row : rows) {
    if (row.figures.size() < study.holdout().size()) continue;
    row.by_instance = means_by_instance(study, row.figures, instances);
    row.to_default = tuner::compare(row.figures, rows.front().figures, study.options().seed);
    outcome.holdout.push_back(row);
  }
  return true;
}

}  // namespace

std::string difference_text(double difference) {
  return fmt::format("{:+.1f} %", (tuner::ratio_of(difference) - 1) * 100);
}

std::string point_name(std::size_t candidate) {
  return fmt::format("#{}", candidate + 1);
}

core::Result<void> check_point(const StudyOutcome& outcome, std::size_t point) {
  const std::size_t count = outcome.search.candidates.size();
  const bool has_runs = !outcome.search.best.empty();
  if (has_runs && point >= 1 && point <= count) return {};
  return core::make_error(core::ErrorCode::not_found,
                          has_runs ? fmt::format("the study has no point {}; it has {}", point,
                                                 io::counted(count, "point"))
                                   : "the study has no runs yet",
                          "'nexa tune' runs a study and lists the best points");
}

StudyOutcome conclude(const io::Study& study, StudyRuns& runs) {
  StudyOutcome outcome;
  const auto sampler = make_sampler(study);
  outcome.search = tuner::search(*sampler, search_options(study), runs);
  if (!outcome.search.is_complete) return outcome;
  outcome.is_complete = study.holdout().empty() || judge(study, runs, outcome);
  return outcome;
}

std::string to_json(const io::Study& study, const StudyOutcome& outcome) {
  Json document;
  document["schema"] = "nexa.tune/1";
  document["study"] = study.options().name;
  document["complete"] = outcome.is_complete;
  document["points"] = outcome.search.candidates.size();
  document["runs"] = outcome.search.runs;
  document["runs_saved"] = outcome.search.runs_saved;
  document["best"] = Json::array();
  document["holdout_blocks"] = Json::array();
  for (const io::StudyBlock& block : study.holdout()) {
    document["holdout_blocks"].push_back(block.name);
  }
  document["holdout"] = Json::array();
  for (const std::size_t best : outcome.search.best) {
    const tuner::Candidate& candidate = outcome.search.candidates[best];
    Json values = Json::object();
    for (const auto& [name, value] : study.values_at(candidate.point)) values[name] = value;
    document["best"].push_back({{"point", best + 1},
                                {"values", values},
                                {"differences", candidate.scores},
                                {"violation", candidate.violation},
                                {"blocks", candidate.blocks}});
  }
  for (const HoldoutRow& row : outcome.holdout) {
    Json means = Json::object();
    for (std::size_t i = 0; i < outcome.instances.size(); ++i) {
      means[outcome.instances[i]] = row.by_instance[i];
    }
    document["holdout"].push_back({{"name", row.name},
                                   {"means", means},
                                   {"figures", row.figures},
                                   {"difference", row.to_default.difference},
                                   {"low", row.to_default.low},
                                   {"high", row.to_default.high},
                                   {"p_value", row.to_default.p_value},
                                   {"violation", row.violation},
                                   {"distinguishable", row.to_default.is_distinguishable()}});
  }
  return document.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

}  // namespace nexa::experiment
