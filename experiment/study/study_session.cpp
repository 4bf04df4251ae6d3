#include "experiment/study/study_session.hpp"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/text/words.hpp"
#include "experiment/study/best_response.hpp"
#include "experiment/study/study_sampler.hpp"

namespace nexa::experiment {

namespace {

using Json = nlohmann::ordered_json;

std::vector<double> means_by_instance(const formats::Study& study,
                                      const std::vector<double>& figures,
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
std::vector<HoldoutRow> rows_to_judge(const formats::Study& study,
                                      const tuner::SearchResult& result) {
  std::vector<HoldoutRow> rows;
  for (const std::string& name : study.baselines()) rows.emplace_back().name = name;
  for (const std::size_t best : result.best) {
    HoldoutRow& row = rows.emplace_back();
    row.name = point_name(best);
    row.point = best;
  }
  return rows;
}

/// Adds the best responses to a policy. False if the runs were interrupted.
bool add_responses(const formats::Study& study, const formats::StudySetting& policy,
                   StudyRuns& runs, std::vector<Attack>& attacks) {
  for (std::size_t i = 0; i < study.adversary().objectives.size(); ++i) {
    const std::optional<Attack> attack = best_response(study, policy, i, runs);
    if (!attack) return false;
    if (std::ranges::find(attacks, *attack) == attacks.end()) attacks.push_back(*attack);
  }
  return true;
}

std::set<std::string> broken_constraints(const formats::Study& study,
                                         std::span<const std::optional<tuner::RunFigures>> runs) {
  const std::vector<StudyBound> bounds = bounds_of(study);
  std::set<std::string> broken;
  for (std::size_t i = 0; !runs.empty() && i < runs.front()->excess.size(); ++i) {
    double sum = 0;
    for (const std::optional<tuner::RunFigures>& run : runs) sum += run->excess[i];
    if (sum > 0) broken.insert(bounds[i % bounds.size()].name);
  }
  return broken;
}

void note_faulty_formulas(const std::string& name, const Figures& figures, StudyOutcome& outcome) {
  for (const std::string_view kind : coordinator::formula_kinds) {
    const auto faults = figures.find(fmt::format("formula_faults.{}", kind));
    if (faults != figures.end() && faults->second > 0) outcome.faulty_formulas[name].emplace(kind);
  }
}

/// Fills in a row from its figures and the default's, each by block and then by attack.
void assess(const formats::Study& study, std::span<const Attack> attacks,
            std::span<const std::optional<Figures>> own,
            std::span<const std::optional<Figures>> usual, HoldoutRow& row) {
  const std::size_t count = attacks.size();
  const bool maximize = study.options().objectives.front().maximize;
  std::vector<std::optional<tuner::RunFigures>> compared;
  for (std::size_t first = 0; first < own.size(); first += count) {
    const auto worst = worst_of(study, own.subspan(first, count), usual.subspan(first, count));
    if (!worst) continue;
    row.figures.push_back(maximize ? -worst->objectives.front() : worst->objectives.front());
    compared.push_back(worst);
  }
  row.violation = tuner::violation_of(compared);
  row.broken = broken_constraints(study, compared);
  for (std::size_t i = 0; i < own.size() && !study.tunes_attacker(); ++i) {
    const auto &here = own[i], &there = usual[i];
    row.strands_jobs = row.strands_jobs || (here && there && strands_jobs(*here, *there));
  }
  for (const formats::StudyObjective& objective : study.adversary().objectives) {
    std::vector<double> means(count);
    for (std::size_t i = 0; i < own.size(); ++i) {
      const auto blocks = static_cast<double>(study.holdout().size());
      if (const auto& here = own[i]) means[i % count] += here->at(objective.figure.value) / blocks;
    }
    const auto best =
        objective.maximize ? std::ranges::max_element(means) : std::ranges::min_element(means);
    row.responses.push_back({attacks[static_cast<std::size_t>(best - means.begin())], *best});
  }
}

/// Runs everything on the hold-out, against the best responses to all of it. Rows of which a run
/// failed are left out; without the default there is nothing to compare with.
bool judge(const formats::Study& study, StudyRuns& runs, std::vector<Attack> attacks,
           StudyOutcome& outcome) {
  std::vector<HoldoutRow> rows = rows_to_judge(study, outcome.search);
  std::vector<formats::StudySetting> settings(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (const auto point = rows[i].point) {
      settings[i].places = outcome.search.candidates[*point].point;
    } else {
      settings[i].baseline = i;
    }
    if (!add_responses(study, settings[i], runs, attacks)) return false;
  }
  if (attacks.empty()) attacks.emplace_back();
  std::vector<StudyRun> wanted;
  for (const formats::StudySetting& setting : settings) {
    for (const formats::StudyBlock& block : study.holdout()) {
      for (const Attack& attack : attacks) {
        wanted.emplace_back(StudyRun{setting, &block}).setting.attack = attack;
      }
    }
  }
  const auto figures = runs.make(wanted);
  if (!figures) return false;
  std::vector<std::size_t> instances;
  for (const formats::StudyBlock& block : study.holdout()) {
    if (std::find(instances.begin(), instances.end(), block.instance) != instances.end()) continue;
    instances.push_back(block.instance);
    outcome.instances.push_back(study.instances()[block.instance]);
  }
  const std::size_t per_row = study.holdout().size() * attacks.size();
  const std::span<const std::optional<Figures>> all(*figures);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    // The default is the first row.
    assess(study, attacks, all.subspan(i * per_row, per_row), all.first(per_row), rows[i]);
    for (const std::optional<Figures>& run : all.subspan(i * per_row, per_row)) {
      if (run) note_faulty_formulas(rows[i].name, *run, outcome);
    }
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

std::vector<std::string> formula_warnings(const StudyOutcome& outcome, std::string_view name) {
  std::vector<std::string> lines;
  for (const auto& [policy, kinds] : outcome.faulty_formulas) {
    if (!name.empty() && name != policy) continue;
    lines.push_back(fmt::format(
        "under {}, the formula for the {} gave values that are undefined or out of range; "
        "'nexa sim run' with its policy shows them",
        policy, fmt::join(kinds, " and the ")));
  }
  return lines;
}

std::string point_name(std::size_t candidate) {
  return fmt::format("#{}", candidate + 1);
}

core::Result<void> check_point(const StudyOutcome& outcome, std::size_t point) {
  const std::size_t count = outcome.search.candidates.size();
  const bool has_runs = !outcome.search.best.empty();
  if (has_runs && point >= 1 && point <= count) return {};
  return core::make_error(core::ErrorCode::not_found,
                          has_runs
                              ? fmt::format("the study has no point {}; it has {}", point,
                                            base::counted(count, "point"))
                              : "the study has no runs yet, or not those that its file asks for",
                          "'nexa tune' makes the missing runs and lists the best points");
}

StudyOutcome conclude(const formats::Study& study, StudyRuns& runs) {
  StudyOutcome outcome;
  const bool has_adversary = !study.adversary().objectives.empty();
  std::vector<Attack> attacks;
  formats::StudySetting policy{.baseline = 0, .places = {}};
  for (std::uint32_t round = 0; round < (has_adversary ? study.adversary().rounds : 1); ++round) {
    outcome.search.is_complete = add_responses(study, policy, runs, attacks);
    if (!outcome.search.is_complete) return outcome;
    if (has_adversary) runs.face(attacks);
    outcome.search = tuner::search(*make_sampler(study), runs.search_options(), runs);
    if (!outcome.search.is_complete) return outcome;
    if (outcome.search.best.empty()) break;
    policy = {.baseline = {},
              .places = outcome.search.candidates[outcome.search.best.front()].point};
  }
  for (const std::size_t best : outcome.search.best) {
    note_faulty_formulas(point_name(best),
                         runs.trials().means_of(outcome.search.candidates[best].point), outcome);
  }
  outcome.is_complete = study.holdout().empty() || judge(study, runs, attacks, outcome);
  return outcome;
}

std::string to_json(const formats::Study& study, const StudyOutcome& outcome) {
  Json document;
  document["schema"] = "nexa.tune/1";
  document["study"] = study.options().name;
  document["complete"] = outcome.is_complete;
  document["points"] = outcome.search.candidates.size();
  document["runs"] = outcome.search.runs;
  document["runs_saved"] = outcome.search.runs_saved;
  for (const InstanceCheck& check : outcome.checks)
    check.site.add_to(document["sites"][check.name]);
  document["formula_warnings"] = formula_warnings(outcome);
  document["best"] = Json::array();
  document["holdout_blocks"] = Json::array();
  for (const formats::StudyBlock& block : study.holdout()) {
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
    Json responses = Json::array();
    for (std::size_t i = 0; i < row.responses.size(); ++i) {
      Json values = Json::object();
      for (const auto& [name, value] : study.attack_at(row.responses[i].attack))
        values[name] = value;
      responses.push_back({{"objective", study.adversary().objectives[i].figure.value},
                           {"mean", row.responses[i].figure},
                           {"values", values}});
    }
    document["holdout"].push_back({{"name", row.name},
                                   {"means", means},
                                   {"figures", row.figures},
                                   {"difference", row.to_default.difference},
                                   {"low", row.to_default.low},
                                   {"high", row.to_default.high},
                                   {"p_value", row.to_default.p_value},
                                   {"violation", row.violation},
                                   {"leaves_jobs_unfinished", row.strands_jobs},
                                   {"best_responses", responses},
                                   {"distinguishable", row.to_default.is_distinguishable()}});
  }
  return document.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

}  // namespace nexa::experiment
