#include "experiment/study/study_page.hpp"

#include <nlohmann/json.hpp>
#include <string_view>

#include "base/os/atomic_file.hpp"
#include "experiment/study/holdout_assessment.hpp"
#include "formats/results/report_json.hpp"
#include "formats/results/report_template.hpp"

namespace nexa::experiment {

namespace {

using Json = nlohmann::ordered_json;

Json parameters_json(const formats::Study& study) {
  Json list = Json::array();
  for (const formats::OpenValue& value : study.open_values()) {
    list.push_back({{"name", value.name},
                    {"choices", value.choices.empty() ? Json() : Json(value.choices)},
                    {"from", value.from},
                    {"to", value.to},
                    {"logarithmic", value.is_logarithmic}});
  }
  return list;
}

Json points_json(const formats::Study& study, const tuner::SearchResult& result) {
  Json list = Json::array();
  for (const tuner::Candidate& candidate : result.candidates) {
    if (candidate.blocks == 0) break;  // the search ended before it ran
    Json texts = Json::array();
    for (const auto& text : study.texts_at(candidate.point)) {
      texts.push_back(text ? Json(*text) : Json());
    }
    list.push_back({{"places", candidate.point},
                    {"texts", texts},
                    {"scores", candidate.scores},
                    {"violation", candidate.violation},
                    {"blocks", candidate.blocks}});
  }
  return list;
}

Json holdout_json(const formats::Study& study, const StudyOutcome& outcome) {
  Json list = Json::array();
  for (const HoldoutRow& row : outcome.holdout) {
    list.push_back({{"name", row.name},
                    {"point", row.point ? Json(*row.point) : Json()},
                    {"means", row.by_instance},
                    {"difference", row.to_default.difference},
                    {"low", row.to_default.low},
                    {"high", row.to_default.high},
                    {"violation", row.violation},
                    {"distinguishable", row.to_default.is_distinguishable()},
                    {"assessment", assessment_of(study, row, outcome.holdout.front())}});
  }
  return list;
}

Json schedules_json(std::span<const StudySchedule> schedules) {
  Json list = Json::array();
  for (const StudySchedule& schedule : schedules) {
    Json tiers = Json::array();
    for (const formats::ReportTier& tier : schedule.run.tiers) {
      tiers.push_back({{"name", tier.name}, {"cores", tier.cores}});
    }
    list.push_back(
        {{"name", schedule.name}, {"tiers", tiers}, {"gantt", formats::gantt_json(schedule.run)}});
  }
  return list;
}

std::string page_json(const formats::Study& study, const StudyOutcome& outcome,
                      std::span<const StudySchedule> schedules, const std::string& file) {
  Json data;
  data["schema"] = "nexa.study/1";
  data["name"] = study.options().name;
  data["file"] = file;
  data["complete"] = outcome.is_complete;
  data["runs"] = outcome.search.runs;
  data["runs_saved"] = outcome.search.runs_saved;
  data["objectives"] = Json::array();
  for (const formats::StudyObjective& objective : study.options().objectives) {
    data["objectives"].push_back(
        {{"figure", objective.figure.value}, {"maximize", objective.maximize}});
  }
  data["parameters"] = parameters_json(study);
  data["baselines"] = study.baselines();
  data["best"] = outcome.search.best;
  data["points"] = points_json(study, outcome.search);
  data["instances"] = outcome.instances;
  data["holdout_blocks"] = Json::array();
  for (const formats::StudyBlock& block : study.holdout())
    data["holdout_blocks"].push_back(block.name);
  for (const InstanceCheck& check : outcome.checks)
    data["sites"][check.name] = formats::site_page_json(check.site.for_page());
  data["holdout"] = holdout_json(study, outcome);
  data["schedules"] = schedules_json(schedules);
  return formats::text_for_page(data);
}

}  // namespace

core::Result<void> write_study_page(const formats::Study& study, const StudyOutcome& outcome,
                                    std::span<const StudySchedule> schedules,
                                    const std::string& file, const std::string& path) {
  const std::size_t marker = formats::study_template.find(formats::data_marker);
  std::string page(formats::study_template.substr(0, marker));
  page += page_json(study, outcome, schedules, file);
  page += formats::study_template.substr(marker + formats::data_marker.size());
  return base::write_file(path, page);
}

}  // namespace nexa::experiment
