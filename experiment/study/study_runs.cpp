#include "experiment/study/study_runs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/crypto/sha256.hpp"

namespace nexa::experiment {

namespace {

using core::Result;
using Json = nlohmann::ordered_json;

constexpr std::chrono::milliseconds look_interval{100};
constexpr std::size_t most_problems = 5;

double seconds_from(std::chrono::steady_clock::time_point begin) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
}

/// The lists of blocks, by their names in requests.
std::array<std::pair<const char*, const std::vector<formats::StudyBlock>*>, 3> lists_of(
    const formats::Study& study) {
  return {{{"training", &study.training()},
           {"short_training", &study.short_training()},
           {"holdout", &study.holdout()}}};
}

}  // namespace

tuner::SearchOptions StudyRuns::search_options() const {
  const formats::StudySearch& search = study_.options().search;
  tuner::SearchOptions options{.objectives = study_.options().objectives.size(),
                               .blocks = study_.training().size(),
                               .runs = search.runs,
                               .prefix = search.prefix,
                               .first_blocks = search.first_blocks,
                               .finalists = search.finalists,
                               .wave = search.wave,
                               .level = search.level,
                               .has_hard_limit = !journal_.has_first_method()};
  for (const StudyBound& bound : bounds_of(study_, journal_.has_first_method())) {
    options.confidence.push_back(bound.confidence);
    // A point with fewer runs would show no spread, and seem safer than the others.
    if (bound.confidence > 0.5)
      options.first_blocks = std::max(options.first_blocks, least_blocks_for_spread);
  }
  return options;
}

Result<void> StudyRuns::try_out(bool is_quick) {
  // Some metrics exist only with enough jobs, so it takes the whole run to refuse one.
  formats::StudyBlock beginning = study_.training().front();
  beginning.prefix = 0.01;
  if (is_quick) {
    const auto figures = simulator_.run({{.baseline = 0, .places = {}}, &beginning});
    if (figures && figures->at("jobs_finished") > 0) return {};
  }
  const auto figures = simulator_.run({{.baseline = 0, .places = {}}, &study_.training().front()});
  if (!figures) return figures.error();
  if (figures->at("jobs_finished") > 0) return {};
  const auto notes = simulator_.read_workloads();
  return core::make_error(
      core::ErrorCode::invalid_argument,
      "no job finishes under the default, so there is nothing to compare the points with",
      notes && !notes->empty() ? fmt::format("{}", fmt::join(*notes, "; "))
                               : "simulate the study's scenario with 'nexa sim run'");
}

std::string StudyRuns::key_of(const StudyRun& run) const {
  constexpr std::size_t digits = 16;
  return core::to_hex(base::sha256(study_.identity(run.setting, *run.block))).substr(0, digits);
}

std::string StudyRuns::request_of(const StudyRun& run) const {
  const auto index_in = [&run](const std::vector<formats::StudyBlock>& blocks) -> std::size_t {
    const formats::StudyBlock* const first = blocks.data();
    const bool is_there = run.block >= first && run.block < first + blocks.size();
    return is_there ? static_cast<std::size_t>(run.block - first) : SIZE_MAX;
  };
  Json request{{"places", run.setting.places}};
  if (!run.setting.attack.empty()) request["attack"] = run.setting.attack;
  if (run.setting.baseline) request["baseline"] = *run.setting.baseline;
  for (const auto& [name, blocks] : lists_of(study_)) {
    if (const std::size_t index = index_in(*blocks); index != SIZE_MAX) request[name] = index;
  }
  return request.dump();
}

std::string StudyRuns::answer(std::string_view text) {
  const auto begin = std::chrono::steady_clock::now();
  try {
    const Json request = Json::parse(text);
    StudyRun run;
    request.at("places").get_to(run.setting.places);
    if (request.contains("attack")) request["attack"].get_to(run.setting.attack);
    if (request.contains("baseline")) run.setting.baseline = request["baseline"].get<std::size_t>();
    for (const auto& [name, blocks] : lists_of(study_)) {
      if (request.contains(name)) run.block = &blocks->at(request[name]);
    }
    const auto figures = simulator_.run(run);
    if (!figures) return Json{{"error", figures.error().message}}.dump();
    return Json{{"figures", *figures}, {"s", seconds_from(begin)}}.dump();
  } catch (const std::exception& error) {
    return Json{{"error", error.what()}}.dump();
  }
}

void StudyRuns::look_up(std::span<const std::string> keys, Queue& queue,
                        FiguresOfRuns& figures) const {
  std::erase_if(queue, [&](std::size_t position) {
    const formats::JournalRun* const known = journal_.find(keys[position]);
    if (known == nullptr) return false;
    // Another try may end better: memory was short, or a rank was lost.
    if (!known->problem.empty()) return workers_ == nullptr;
    figures[position] = known->figures;
    return true;
  });
}

std::optional<StudyRuns::FiguresOfRuns> StudyRuns::make(std::span<const StudyRun> runs) {
  FiguresOfRuns figures(runs.size());
  std::vector<std::string> keys;
  keys.reserve(runs.size());
  std::map<std::string, std::size_t> first_of;
  Queue queue;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    keys.push_back(key_of(runs[i]));
    if (first_of.emplace(keys.back(), i).second) queue.push_back(i);
  }
  look_up(keys, queue, figures);
  if (!queue.empty() && workers_ == nullptr) return std::nullopt;
  if (!queue.empty() && !work_off(runs, keys, std::move(queue), figures)) return std::nullopt;
  // Points that differ only in what has no say are one to the simulator.
  for (std::size_t i = 0; i < runs.size(); ++i) figures[i] = figures[first_of.at(keys[i])];
  return figures;
}

bool StudyRuns::work_off(std::span<const StudyRun> runs, std::span<const std::string> keys,
                         Queue queue, FiguresOfRuns& figures) {
  std::size_t running = 0;
  auto last_refresh = std::chrono::steady_clock::now();
  while (running > 0 || !queue.empty()) {
    if (stop_) return false;
    while (!queue.empty() && workers_->idle() > 0) {
      const std::size_t next = queue.front();
      queue.pop_front();
      if (auto asked = workers_->ask(next, request_of(runs[next])); !asked) {
        error_ = asked.error();
        return false;
      }
      ++running;
    }
    for (const base::Workforce::Answer& answer : workers_->wait(look_interval)) {
      --running;
      const auto taken = take(runs[answer.id], keys[answer.id], answer, figures[answer.id]);
      if (!taken) {
        error_ = taken.error();
        return false;
      }
    }
    // Another process may work on the same study.
    if (seconds_from(last_refresh) > 1) {
      last_refresh = std::chrono::steady_clock::now();
      if (journal_.refresh()) look_up(keys, queue, figures);
    }
    if (progress_) progress_(state_, made_);
  }
  return true;
}

Result<void> StudyRuns::take(const StudyRun& run, const std::string& key,
                             const base::Workforce::Answer& answer,
                             std::optional<Figures>& figures) {
  ++made_;
  formats::JournalRun entry;
  entry.key = key;
  entry.block = run.block->name;
  if (run.setting.baseline) {
    entry.values.emplace_back("baseline", study_.baselines()[*run.setting.baseline]);
  } else {
    entry.values = study_.values_at(run.setting.places);
  }
  for (auto& value : study_.attack_at(run.setting.attack)) entry.values.push_back(std::move(value));
  const Json parsed = Json::parse(answer.text, nullptr, false);
  if (parsed.contains("figures")) {
    parsed.at("figures").get_to(entry.figures);
    entry.seconds = parsed.at("s").get<double>();
    figures = entry.figures;
  } else {
    entry.problem = parsed.contains("error") ? parsed["error"].get<std::string>() : answer.problem;
    if (entry.problem.empty()) entry.problem = "the run returned no result";
    if (problems_.size() < most_problems) {
      problems_.push_back(fmt::format("{}: {}", run.block->name, entry.problem));
    }
  }
  return journal_.add(std::move(entry));
}

std::optional<std::vector<std::optional<tuner::RunFigures>>> StudyRuns::run(
    std::span<const tuner::WantedRun> wanted) {
  const std::size_t count = attacks_.size();
  std::vector<StudyRun> runs;
  runs.reserve(wanted.size() * count);
  for (const tuner::WantedRun& run : wanted) {
    StudyRun next;
    next.block = &(run.is_short ? study_.short_training() : study_.training())[run.block];
    if (run.point) {
      next.setting.places = *run.point;
    } else {
      next.setting.baseline = 0;
    }
    for (const Attack& attack : attacks_) runs.emplace_back(next).setting.attack = attack;
  }
  const auto figures = make(runs);
  if (!figures) return std::nullopt;
  of_default_.resize(study_.training().size() * count);
  const auto own = [&](std::size_t i) { return std::span(*figures).subspan(i * count, count); };
  const auto usual = [&](std::size_t i) {
    return std::span(of_default_).subspan(wanted[i].block * count, count);
  };
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    if (!wanted[i].point) std::ranges::copy(own(i), usual(i).begin());
    trials_.add(wanted[i], own(i));
  }
  std::vector<std::optional<tuner::RunFigures>> answers(wanted.size());
  for (std::size_t i = 0; i < wanted.size(); ++i) answers[i] = worst_of(study_, own(i), usual(i));
  return answers;
}

}  // namespace nexa::experiment
