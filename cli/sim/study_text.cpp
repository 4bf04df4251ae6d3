#include "cli/sim/study_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/common/table.hpp"
#include "experiment/study/holdout_assessment.hpp"

namespace nexa::cli {

namespace {

std::string holdout_text(const formats::Study& study, const experiment::StudyOutcome& outcome) {
  std::vector<std::string> header{"HOLD-OUT"};
  header.insert(header.end(), outcome.instances.begin(), outcome.instances.end());
  header.insert(header.end(), {"VS DEFAULT", "95 % INTERVAL", "ASSESSMENT"});
  Table table(header);
  for (const experiment::HoldoutRow& row : outcome.holdout) {
    std::vector<std::string> cells{row.name};
    for (const double mean : row.by_instance) cells.push_back(fmt::format("{:.4g}", mean));
    const tuner::Comparison& comparison = row.to_default;
    const bool is_default = &row == &outcome.holdout.front();
    cells.push_back(is_default ? "" : experiment::difference_text(comparison.difference));
    cells.push_back(is_default
                        ? ""
                        : fmt::format("{} to {}", experiment::difference_text(comparison.low),
                                      experiment::difference_text(comparison.high)));
    cells.push_back(experiment::assessment_of(study, row, outcome.holdout.front()));
    table.add(std::move(cells));
  }
  return table.text({}, 0);
}

std::string responses_text(const formats::Study& study, const experiment::StudyOutcome& outcome) {
  std::string text;
  for (const experiment::HoldoutRow& row : outcome.holdout) {
    for (std::size_t i = 0; i < row.responses.size(); ++i) {
      text += fmt::format("\nbest response to {}: {} is {:.4g} on the hold-out\n", row.name,
                          study.adversary().objectives[i].figure.value, row.responses[i].figure);
      for (const auto& [name, value] : study.attack_at(row.responses[i].attack)) {
        text += base::labelled_line("", fmt::format("{}: {}", name, value));
      }
    }
  }
  return text;
}

std::string point_text(const formats::Study& study, const tuner::SearchResult& result,
                       std::size_t index) {
  const tuner::Candidate& candidate = result.candidates[index];
  std::string text = base::labelled_line(
      experiment::point_name(index),
      fmt::format("{} in training, {}", experiment::difference_text(candidate.scores.front()),
                  base::counted(candidate.blocks, "block")));
  if (candidate.violation > 0) {
    text += base::labelled_line("", "violates the constraints, as do all other points");
  }
  for (const auto& [name, value] : study.values_at(candidate.point)) {
    text += base::labelled_line("", fmt::format("{}: {}", name, value));
  }
  return text;
}

void show_progress(StatusLine& status, const tuner::SearchState& state, std::uint64_t made) {
  const bool is_asked = StopSignals::take_status_request();
  if (!is_asked && !status.is_due()) return;
  const double share = std::min(1.0, state.share);
  if (status.style() == StatusLine::Style::json) {
    status.show(
        fmt::format("{{\"schema\":\"nexa.progress/1\",\"phase\":\"tune\",\"share\":{:.4f},"
                    "\"runs\":{},\"runs_saved\":{},\"elapsed_s\":{:.3f}}}",
                    share, state.runs, state.runs_saved, status.elapsed_s()));
    return;
  }
  std::string text = fmt::format("tune {:3.0f} % ", share * 100);
  if (status.style() == StatusLine::Style::terminal) text += status.bar(share);
  text += fmt::format("{} runs  {} saved", state.runs, state.runs_saved);
  if (state.runs > 0) {
    text += fmt::format("  best {:+.1f} %", (tuner::ratio_of(state.best_score) - 1) * 100);
  }
  if (made > 0 && share > 0 && share < 1) {
    text += "  ETA " + base::clock_text(status.elapsed_s() / share * (1 - share));
  }
  if (is_asked) {
    status.print_plain(text);
  } else {
    status.show(text);
  }
}

}  // namespace

std::string to_text(const formats::Study& study, const experiment::StudyOutcome& outcome) {
  const tuner::SearchResult& result = outcome.search;
  std::string text = base::labelled_line(
      "study",
      fmt::format("{}, {}, {} for training and {} for hold-out", study.options().name,
                  base::counted(study.open_values().size(), "tuned parameter"),
                  base::counted(study.training().size(), "block"), study.holdout().size()));
  text += base::labelled_line("search",
                              fmt::format("{}, {}, {} more saved by racing",
                                          base::counted(result.candidates.size(), "point"),
                                          base::counted(result.runs, "run"), result.runs_saved));
  for (const std::size_t best : result.best) text += point_text(study, result, best);
  if (!outcome.holdout.empty()) text += '\n' + holdout_text(study, outcome);
  for (const std::string& line : experiment::formula_warnings(outcome))
    text += "warning: " + line + '\n';
  return text + responses_text(study, outcome);
}

experiment::StudyRuns::Progress progress_on(StatusLine& status) {
  return [&status](const tuner::SearchState& state, std::uint64_t made) {
    show_progress(status, state, made);
  };
}

}  // namespace nexa::cli
