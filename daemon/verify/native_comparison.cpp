#include "daemon/verify/native_comparison.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "daemon/state/printed_difference.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/tasks/task_builder.hpp"
#include "daemon/verify/rounding_comparison.hpp"
#include "verify/runs/replica_comparison.hpp"

namespace nexa::daemon {
namespace {

using core::Result;
using verify::runs::ReplicaJudgement;
namespace judge = verify::judge;

std::string text_or_nothing(const std::string& path) {
  return base::read_file(path, native_log_bytes).value_or(std::string());
}

/// Replicas are numbered as in `Examination::earlier`, and the examined one follows.
class NativeComparison {
 public:
  NativeComparison(const Examination& examination, Examined& examined)
      : examination_(examination),
        examined_(examined),
        own_(examination.earlier.size()),
        is_supported_(own_ + 1, true),
        rules_{workplace_of(examination), examination.outputs, native_log_bytes,
               text_or_nothing(examination.script), examination.has_several_tasks} {
    rules_.workplace.scratch += "/judged";
    rules_.remembered =
        judge::parse_lessons(read_checked_file(examination.lessons, native_log_bytes).value_or(""));
    for (const EarlierResult& earlier : examination.earlier) add_run(earlier.folder, earlier.run);
    add_run(examination.folder, examination.run);
  }

  Result<void> run() {
    std::vector<ResultComparison>& comparisons = examined_.comparisons;
    for (const EarlierResult& earlier : examination_.earlier) {
      if (examination_.exact) {
        comparisons.push_back(
            {.other = earlier.replica, .equal = earlier.digest == examined_.digest, .reason = {}});
      }
    }
    for (std::size_t earlier = 0; earlier < own_; ++earlier) {
      if (earlier == distorted_) continue;
      if (auto done = correct_comparisons_of(earlier); !done) return done;
      if (own_ == distorted_ ||
          (comparisons[earlier].equal && runs_[earlier].run.log == runs_[own_].run.log))
        continue;
      if (auto done = compare(own_, earlier, comparisons[earlier]); !done) return done;
    }
    for (std::size_t earlier = 0; earlier < own_; ++earlier) {
      if (earlier != distorted_ && own_ != distorted_) continue;
      const bool agrees = earlier == distorted_ ? is_own_supported() : is_supported_[earlier];
      comparisons[earlier] = {.other = comparisons[earlier].other,
                              .equal = agrees,
                              .reason = agrees ? "" : "the tie-break has another result",
                              .is_partial = agrees && is_partial_};
    }
    // Where digests suffice, the validator need not wait for slow replicas.
    if (examination_.exact && !distorted_ &&
        std::ranges::all_of(comparisons, &ResultComparison::equal) &&
        std::ranges::count(examination_.earlier, examined_.digest, &EarlierResult::digest) ==
            std::ssize(comparisons))
      comparisons.clear();
    return {};
  }

 private:
  void add_run(const std::string& folder, const NativeRunFacts& facts) {
    if (facts.is_distorted) distorted_ = runs_.size();
    if (facts.shares_nodes) rules_.is_witness_independent = false;
    runs_.push_back({{.mode = facts.is_distorted ? judge::Mode::distort : judge::Mode::record,
                      .hosts = facts.hosts,
                      .begin_s = facts.begin_s,
                      .end_s = facts.end_s,
                      .log = text_or_nothing(folder + "/stdout")},
                     folder + "/outputs"});
  }

  /// Equal results must have the same support, or they would form two classes that tie.
  [[nodiscard]] bool is_own_supported() const {
    for (const ResultComparison& vote : examination_.earlier[*distorted_].comparisons) {
      const auto own =
          std::ranges::find(examined_.comparisons, vote.other, &ResultComparison::other);
      if (own != examined_.comparisons.end() && own->equal) return vote.equal;
    }
    return is_supported_[own_];
  }

  /// The distorted replica, or else the latest third one.
  [[nodiscard]] std::optional<std::size_t> witness_of(std::size_t a, std::size_t b) const {
    for (std::size_t run = own_ + 1; !distorted_ && run-- > 0;) {
      if (run != a && run != b) return run;
    }
    return distorted_;
  }

  Result<void> correct_comparisons_of(std::size_t later) {
    const std::vector<EarlierResult>& all = examination_.earlier;
    for (const ResultComparison& before : all[later].comparisons) {
      const auto other = static_cast<std::size_t>(
          std::ranges::find(all, before.other, &EarlierResult::replica) - all.begin());
      if (before.equal || other == own_ || witness_of(later, other) != own_) continue;
      ResultComparison now = before;
      if (auto done = compare(later, other, now); !done) return done;
      if (now != before) examined_.corrections.push_back({all[later].replica, now});
    }
    return {};
  }

  Result<ReplicaJudgement> judge_runs(const std::vector<verify::runs::ReplicaRun>& runs) const {
    if (auto made = base::make_folder(rules_.workplace.scratch); !made) return made.error();
    auto found = judge_replicas(runs, rules_);
    std::error_code ignored;
    std::filesystem::remove_all(rules_.workplace.scratch, ignored);
    return found;
  }

  /// The earlier replica is the subject, whose lines the excuses quote.
  Result<void> compare(std::size_t later, std::size_t earlier, ResultComparison& comparison) {
    const auto witness = witness_of(later, earlier);
    auto found = distorted_ ? judge_runs({runs_[earlier], runs_[later], runs_[*distorted_]})
                            : judge_runs({runs_[earlier], runs_[later]});
    if (found && !found->difference.empty() && witness && !distorted_)
      found = judge_runs({runs_[earlier], runs_[later], runs_[*witness]});
    if (!found) return found.error();
    is_partial_ = is_partial_ || found->is_partial;
    if (distorted_) {
      is_supported_[earlier] = is_supported_[earlier] && found->is_supported(judge::subject);
      is_supported_[later] = is_supported_[later] && found->is_supported(judge::reference);
    }
    if (found->difference.empty() || distorted_) list_excuses(*found);
    if (!found->difference.empty()) {
      if (comparison.equal || comparison.reason.empty()) comparison.reason = found->difference;
      if (found->is_only_printed) comparison.reason = printed_difference;
      comparison.equal = false;
      comparison.is_unjudged =
          comparison.is_unjudged || (distorted_ && found->may_be_chance && !found->is_rounding);
      comparison.distance = 0;
      comparison.is_rounding =
          comparison.is_rounding || (found->is_rounding && examination_.marks_rounding);
      return {};
    }
    if (!comparison.equal) comparison = {.other = comparison.other, .equal = true, .reason = {}};
    comparison.is_partial = found->is_partial;
    if (own_ == distorted_) remember(std::move(found->lessons));
    return {};
  }

  void list_excuses(const ReplicaJudgement& found) {
    // The verdict lists the user's rules elsewhere.
    for (judge::Part part : found.parts) {
      std::erase_if(part.excuses, [&](const judge::Excuse& one) {
        return one.cause == judge::Cause::rule ||
               !listed_places_.emplace(part.name, one.member, one.cause, one.line).second;
      });
      listed_.parts.push_back(std::move(part));
    }
    auto all = judge::to_json(listed_, judge::subject);
    if (all["excused"].empty()) return;
    const nlohmann::ordered_json listed{{"excused", all["excused"]},
                                        {"excused_count", all["excused_count"]}};
    examined_.excused = listed.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  }

  /// Losing them only costs tie-breaks.
  void remember(judge::Lessons lessons) const {
    if (lessons.size() + rules_.remembered.size() <= judge::most_lessons)
      lessons.insert(rules_.remembered.begin(), rules_.remembered.end());
    if (!lessons.empty() && base::make_folder_of(examination_.lessons)) {
      static_cast<void>(
          base::write_file(examination_.lessons, checked_text(judge::to_bytes(lessons)))
              .has_value());
    }
  }

  const Examination& examination_;
  Examined& examined_;
  std::size_t own_;
  std::vector<bool> is_supported_;  ///< by the distorted replica, against all others
  verify::runs::ReplicaRules rules_;
  std::vector<verify::runs::ReplicaRun> runs_;
  std::optional<std::size_t> distorted_;
  bool is_partial_ = false;
  judge::Judgement listed_;  ///< the excuses of all pairs
  std::set<std::tuple<std::string, std::string, judge::Cause, std::uint64_t>> listed_places_;
};

}  // namespace

Result<void> judge_native_result(const Examination& examination, Examined& examined) {
  return NativeComparison(examination, examined).run();
}

bool wants_tie_break(const Examination& examination, const Examined& examined) {
  // The rules for host classes deal with their rounding.
  return std::ranges::any_of(examined.comparisons, [&](const ResultComparison& one) {
    const auto other = std::ranges::find(examination.earlier, one.other, &EarlierResult::replica);
    return !one.equal && !(one.is_rounding && other->is_of_other_class);
  });
}

}  // namespace nexa::daemon
