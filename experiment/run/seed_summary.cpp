#include "experiment/run/seed_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <optional>
#include <string_view>
#include <utility>

#include "base/text/words.hpp"
#include "formats/results/report_table.hpp"
#include "tuner/comparison.hpp"

namespace nexa::experiment {
namespace {

struct MeanEstimate {
  double mean = 0;
  std::optional<double> half_width;  ///< of the 95 % interval, by Student's t; needs two samples
};

MeanEstimate estimate_mean(const std::vector<double>& sample) {
  const auto count = static_cast<double>(sample.size());
  MeanEstimate estimate{std::accumulate(sample.begin(), sample.end(), 0.0) / count, std::nullopt};
  if (sample.size() < 2) return estimate;
  double squares = 0;
  for (const double value : sample) squares += std::pow(value - estimate.mean, 2);
  estimate.half_width =
      tuner::student_quantile(0.975, count - 1) * std::sqrt(squares / (count - 1) / count);
  return estimate;
}

/// Four significant digits, without an exponent for large numbers.
std::string four_digits(double value) {
  return std::abs(value) >= 1000 ? fmt::format("{:.0f}", value) : fmt::format("{:.4g}", value);
}

constexpr std::array<std::string_view, 5> unsummarized_keys{"seed", "read_s", "simulate_s",
                                                            "wall_s", "peak_rss_mib"};
constexpr std::array<std::pair<std::string_view, std::string_view>, 12> main_metrics{{
    {"wait_s.mean", "mean wait (s)"},
    {"wait_s.p95", "p95 wait (s)"},
    {"bounded_slowdown.mean", "mean slowdown"},
    {"utilization", "core utilization"},
    {"gpu_utilization", "GPU utilization"},
    {"validation.copies_per_job", "replicas per job"},
    {"validation.copies_per_job_steady", "in the second half"},
    {"validation.wrong_accepted", "wrong results accepted"},
    {"validation.honest_convicted", "honest nodes convicted"},
    {"validation.undetected", "wrong nodes undetected"},
    {"credits.cost_per_valid_result", "cost per valid result"},
    {"credits.gini", "Gini of earnings"},
}};

}  // namespace

void SeedSummary::add(const std::string& run) {
  collect(runs_.emplace_back(nlohmann::ordered_json::parse(run)), {});
}

void SeedSummary::collect(const nlohmann::ordered_json& object, const std::string& prefix) {
  for (const auto& [key, value] : object.items()) {
    const std::string name = prefix + key;
    if (value.is_object()) collect(value, name + '.');
    const bool is_metric = value.is_number() && std::count(unsummarized_keys.begin(),
                                                           unsummarized_keys.end(), name) == 0;
    if (is_metric) samples_[name].push_back(value.get<double>());
  }
}

std::string SeedSummary::to_text(const std::string& name) const {
  formats::ReportTable table{{}, {"", "mean", "95 % interval", "least", "most"}, {}};
  for (const auto& [key, label] : main_metrics) {
    const auto found = samples_.find(std::string(key));
    if (found == samples_.end()) continue;
    const auto [mean, half] = estimate_mean(found->second);
    const auto [least, most] = std::minmax_element(found->second.begin(), found->second.end());
    table.rows.push_back({std::string(label), four_digits(mean),
                          half ? "+/- " + four_digits(*half) : "-", four_digits(*least),
                          four_digits(*most)});
  }
  std::string warnings;
  for (const nlohmann::ordered_json& run : runs_) {
    if (!warnings.empty()) break;
    for (const auto& text : run.at("formula_warnings")) {
      warnings += fmt::format("warning: with seed {}, {}\n", run.at("seed").dump(),
                              text.get<std::string>());
    }
  }
  return fmt::format("== {}: {} from {}, policy {}\n{}{}", name,
                     base::counted(runs_.size(), "seed"), runs_.front().at("seed").dump(),
                     runs_.front().at("policy").get<std::string>(),
                     formats::to_text(table, table.rows.size()), warnings);
}

nlohmann::ordered_json SeedSummary::to_json() const {
  nlohmann::ordered_json document{{"seeds", runs_.size()}};
  for (const auto& [name, sample] : samples_) {
    const auto [mean, half] = estimate_mean(sample);
    nlohmann::ordered_json& metric = document["metrics"][name];
    metric = {{"mean", mean}, {"low", nullptr}, {"high", nullptr}};
    if (!half) continue;
    metric["low"] = mean - *half;
    metric["high"] = mean + *half;
  }
  document["runs"] = runs_;
  return document;
}

}  // namespace nexa::experiment
