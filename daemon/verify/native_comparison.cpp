#include "daemon/verify/native_comparison.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "daemon/state/printed_difference.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/tasks/task_builder.hpp"
#include "daemon/verify/rounding_comparison.hpp"
#include "protocol/node_files.hpp"
#include "verify/runs/replica_comparison.hpp"
#include "verify/runs/replica_notes.hpp"

namespace nexa::daemon {
namespace {

using core::Result;
using verify::runs::ReplicaJudgement;
namespace judge = verify::judge;

std::string text_or_nothing(const std::string& path) {
  return base::read_file(path, protocol::native_log_bytes).value_or(std::string());
}

NextExperiment experiment_for(judge::Mode mode) {
  return mode == judge::Mode::distort         ? NextExperiment::distort
         : mode == judge::Mode::distort_again ? NextExperiment::distort_again
                                              : NextExperiment::shift;
}

/// Judges each ordinary replica against the reference, and tells the validator what follows for
/// each pair. Replicas are numbered as in `Examination::earlier`, and the examined one follows.
class NativeComparison {
 public:
  NativeComparison(const Examination& examination, Examined& examined)
      : examination_(examination),
        examined_(examined),
        own_(examination.earlier.size()),
        rules_{workplace_of(examination), examination.outputs, protocol::native_log_bytes,
               text_or_nothing(examination.script), examination.has_several_tasks} {
    rules_.workplace.scratch += "/judged";
    for (const EarlierResult& earlier : examination.earlier)
      add_run(earlier.replica, earlier.folder, earlier.run);
    add_run(core::ReplicaId{examination.invocation.replica}, examination.folder, examination.run);
    std::ranges::sort(experiments_, {}, [this](std::size_t run) { return replicas_[run]; });
    rules_.remembered = judge::lessons_for(
        read_checked_file(examination.lessons, protocol::native_log_bytes).value_or(""), sources_);
  }

  Result<void> run() {
    std::vector<ResultComparison>& comparisons = examined_.comparisons;
    for (const EarlierResult& earlier : examination_.earlier) {
      if (examination_.exact) {
        comparisons.push_back(
            {.other = earlier.replica, .equal = earlier.digest == examined_.digest, .reason = {}});
      }
    }
    if (auto done = judge_subjects(); !done) return done;
    for (std::size_t earlier = 0; earlier < own_; ++earlier) {
      if (auto done = correct_comparisons_of(earlier); !done) return done;
      // A comparator may accept what the judge cannot read.
      if (comparisons[earlier].equal && experiments_.empty() && has_same_streams(earlier)) {
        comparisons[earlier].is_partial = comparisons[earlier].has_unverified = std::ranges::any_of(
            subjects_, [](const auto& one) { return !one.second.uncovered.empty(); });
        continue;
      }
      if (auto done = compare(own_, earlier, comparisons[earlier]); !done) return done;
    }
    report();
    // Where digests suffice, the validator need not wait for slow replicas.
    if (examination_.exact && experiments_.empty() &&
        std::ranges::all_of(comparisons,
                            [](const auto& one) { return one.equal && !one.is_partial; }) &&
        std::ranges::count(examination_.earlier, examined_.digest, &EarlierResult::digest) ==
            std::ssize(comparisons))
      comparisons.clear();
    return {};
  }

 private:
  void add_run(core::ReplicaId replica, const std::string& folder, const NativeRunFacts& facts) {
    auto notes =
        verify::runs::parse_replica_notes(text_or_nothing(folder + '/' + protocol::run_notes_file));
    (facts.is_experiment() ? experiments_ : ordinary_).push_back(runs_.size());
    if (facts.is_reference) {
      reference_ = runs_.size();
      sources_ = std::move(notes.sources);
    }
    replicas_.push_back(replica);
    runs_.push_back({{.mode = facts.mode,
                      .hosts = facts.hosts,
                      .ids = std::move(notes.ids),
                      .begin_s = facts.begin_s,
                      .end_s = facts.end_s,
                      .log = text_or_nothing(folder + "/stdout"),
                      .errors = text_or_nothing(folder + "/stderr")},
                     folder + "/outputs"});
  }

  Result<ReplicaJudgement> judge_runs(const std::vector<std::size_t>& chosen) const {
    std::vector<verify::runs::ReplicaRun> runs;
    for (const std::size_t run : chosen) runs.push_back(runs_[run]);
    if (auto made = base::make_folder(rules_.workplace.scratch); !made) return made.error();
    auto found = judge_replicas(runs, rules_);
    std::error_code ignored;
    std::filesystem::remove_all(rules_.workplace.scratch, ignored);
    return found;
  }

  Result<void> judge_subjects() {
    for (const std::size_t subject : ordinary_) {
      if (subject == reference_) continue;
      std::vector<std::size_t> chosen{subject, reference_};
      chosen.append_range(experiments_);
      auto found = judge_runs(chosen);
      const auto third = std::ranges::find_if(
          ordinary_, [&](std::size_t run) { return run != subject && run != reference_; });
      // It can vote in their place, but excuses no timing.
      if (found && found->conclusion.next && examination_.has_failed_experiment &&
          third != ordinary_.end()) {
        found = judge_runs({subject, reference_, *third});
        has_stand_in_ = true;
      }
      if (!found) return found.error();
      subjects_.emplace(subject, std::move(*found));
    }
    for (auto& [subject, found] : subjects_) {
      for (const auto& [other, theirs] : subjects_) found.yield_to(theirs);
    }
    return {};
  }

  [[nodiscard]] bool has_same_streams(std::size_t run) const {
    return runs_[run].run.log == runs_[own_].run.log &&
           runs_[run].run.errors == runs_[own_].run.errors;
  }

  [[nodiscard]] bool is_experiment(std::size_t run) const {
    return std::ranges::contains(experiments_, run);
  }

  /// Whether an experiment has the result of an ordinary replica.
  [[nodiscard]] bool supports(std::size_t experiment, std::size_t run) const {
    const auto place =
        judge::voter + static_cast<std::size_t>(std::ranges::find(experiments_, experiment) -
                                                experiments_.begin());
    if (has_stand_in_) return false;
    if (run != reference_ && !subjects_.at(run).difference.empty())
      return subjects_.at(run).supports(place, judge::subject);
    // Equal results must have the same support, or they would form two classes that tie.
    return std::ranges::all_of(
        subjects_, [&](const auto& one) { return one.second.supports(place, judge::reference); });
  }

  /// For two runs that were judged only against others. What varies in a subject that differs says
  /// nothing about those that agree.
  void set_equal(ResultComparison& comparison) const {
    const auto agrees = [](const auto& one) { return one.second.difference.empty(); };
    const bool has_any_agreed = std::ranges::any_of(subjects_, agrees);
    ReplicaJudgement all;
    for (const auto& one : subjects_) {
      all.is_partial |= one.second.is_partial;
      all.has_unverified |= one.second.has_unverified && (agrees(one) || !has_any_agreed);
    }
    set_equal(comparison, all);
  }

  void compare_experiment(std::size_t experiment, std::size_t other,
                          ResultComparison& comparison) const {
    const bool agrees = !is_experiment(other)
                            ? supports(experiment, other)
                            : std::ranges::any_of(ordinary_, [&](std::size_t run) {
                                return supports(experiment, run) && supports(other, run);
                              });
    comparison = {.other = comparison.other,
                  .equal = agrees,
                  .reason = agrees ? "" : "the experiment has another result"};
    if (agrees) set_equal(comparison);
  }

  Result<void> correct_comparisons_of(std::size_t later) {
    for (const ResultComparison& before : examination_.earlier[later].comparisons) {
      const auto other =
          static_cast<std::size_t>(std::ranges::find(replicas_, before.other) - replicas_.begin());
      if (other >= own_ || (experiments_.empty() && !examination_.has_failed_experiment)) continue;
      ResultComparison now = before;
      if (auto done = compare(later, other, now); !done) return done;
      if (now != before) examined_.corrections.push_back({replicas_[later], now});
    }
    return {};
  }

  Result<void> compare(std::size_t later, std::size_t earlier, ResultComparison& comparison) const {
    if (is_experiment(later) || is_experiment(earlier)) {
      is_experiment(later) ? compare_experiment(later, earlier, comparison)
                           : compare_experiment(earlier, later, comparison);
      return {};
    }
    if (later == reference_ || earlier == reference_) {
      apply(subjects_.at(later == reference_ ? earlier : later), comparison);
      return {};
    }
    const ReplicaJudgement& a = subjects_.at(earlier);
    const ReplicaJudgement& b = subjects_.at(later);
    if (a.is_decided && b.is_decided && a.difference.empty() != b.difference.empty()) {
      apply(a.difference.empty() ? b : a, comparison);
    } else if ((a.difference.empty() && b.difference.empty()) || have_won_alike(a, b)) {
      set_equal(comparison);
    } else {
      const auto found = judge_runs({earlier, later});
      if (!found) return found.error();
      apply(*found, comparison);
    }
    return {};
  }

  /// Whether two subjects have outvoted the reference, and on the same values.
  static bool have_won_alike(const ReplicaJudgement& a, const ReplicaJudgement& b) {
    const auto has_won = [](const ReplicaJudgement& found) {
      return found.runs > judge::voter && found.supports(judge::voter, judge::subject);
    };
    const auto place_of = [](const judge::Excuse& row) { return std::pair(row.other, row.count); };
    return has_won(a) && has_won(b) &&
           std::ranges::equal(a.votes().refuted, b.votes().refuted, {}, place_of, place_of);
  }

  static void set_equal(ResultComparison& comparison, const ReplicaJudgement& found) {
    if (!comparison.equal) comparison = {.other = comparison.other, .equal = true, .reason = {}};
    comparison.is_partial = found.is_partial;
    comparison.has_unverified = found.has_unverified;
  }

  void apply(const ReplicaJudgement& found, ResultComparison& comparison) const {
    if (found.difference.empty()) return set_equal(comparison, found);
    if (comparison.equal || comparison.reason.empty()) comparison.reason = found.difference;
    if (found.is_only_printed) comparison.reason = printed_difference;
    comparison.equal = false;
    comparison.is_partial = comparison.has_unverified = false;
    comparison.is_unjudged =
        comparison.is_unjudged || (found.is_decided && found.may_be_chance && !found.is_rounding);
    comparison.distance = 0;
    comparison.is_rounding =
        comparison.is_rounding || (found.is_rounding && examination_.marks_rounding);
  }

  /// The next experiment, the states of each replica's values, and the lessons.
  void report() {
    nlohmann::ordered_json judged{{"results", runs_.size()}};
    for (auto& [subject, found] : subjects_) {
      if (found.conclusion.next && examined_.next_experiment == NextExperiment::none)
        examined_.next_experiment = experiment_for(*found.conclusion.next);
      judged[std::to_string(replicas_[subject].value)] = states_of(found, judge::subject);
      const std::string reference = std::to_string(replicas_[reference_].value);
      if (!judged.contains(reference)) judged[reference] = states_of(found, judge::reference);
      if (is_experiment(own_) && found.difference.empty()) remember(std::move(found.lessons));
    }
    examined_.judged = judged.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  }

  static nlohmann::ordered_json states_of(judge::Judgement found, std::size_t quoted) {
    // The verdict lists the user's rules elsewhere.
    for (judge::Part& part : found.parts)
      std::erase_if(part.excuses, [](const auto& one) { return one.cause == judge::Cause::rule; });
    auto all = judge::to_json(found, judge::subject, quoted);
    auto states = nlohmann::ordered_json::object();
    constexpr std::size_t most_rows = 100;
    for (const std::string list : {"disputed", "unverified", "excused"}) {
      if (all[list].empty()) continue;
      while (all[list].size() > most_rows) all[list].erase(most_rows);
      states[list] = std::move(all[list]);
      states[list + "_count"] = all[list + "_count"];
    }
    return states;
  }

  /// Losing them only costs experiments.
  void remember(judge::Lessons lessons) const {
    if (lessons.empty() || !base::make_folder_of(examination_.lessons)) return;
    const std::string stored = to_stored(std::move(lessons), rules_.remembered, sources_);
    static_cast<void>(base::write_file(examination_.lessons, checked_text(stored)).has_value());
  }

  const Examination& examination_;
  Examined& examined_;
  std::size_t own_;
  verify::runs::ReplicaRules rules_;
  std::vector<verify::runs::ReplicaRun> runs_;
  std::vector<core::ReplicaId> replicas_;
  std::vector<std::size_t> ordinary_;
  std::vector<std::size_t> experiments_;
  std::size_t reference_ = 0;
  bool has_stand_in_ = false;  ///< an ordinary replica has voted in place of the experiments
  judge::Sources sources_;
  std::map<std::size_t, ReplicaJudgement> subjects_;
};

}  // namespace

Result<void> judge_native_result(const Examination& examination, Examined& examined) {
  return NativeComparison(examination, examined).run();
}

bool wants_experiment(const Examination& examination, const Examined& examined) {
  if (examined.next_experiment == NextExperiment::none) return false;
  if (examination.run.is_experiment()) return true;
  // The rules for host classes deal with their rounding.
  return std::ranges::any_of(examined.comparisons, [&](const ResultComparison& one) {
    const auto other = std::ranges::find(examination.earlier, one.other, &EarlierResult::replica);
    return !one.equal && !(one.is_rounding && other->is_of_other_class);
  });
}

}  // namespace nexa::daemon
