#include "daemon/verify/printed_comparison.hpp"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "daemon/state/printed_difference.hpp"
#include "daemon/tasks/task_builder.hpp"
#include "daemon/verify/native_findings.hpp"
#include "daemon/verify/rounding_comparison.hpp"
#include "isolation/native/changes.hpp"
#include "verify/compare/diagnosis/diagnosis.hpp"
#include "verify/compare/output_comparer.hpp"
#include "verify/compare/printed_output.hpp"

namespace nexa::daemon {
namespace {

using core::Result;
using verify::compare::PrintedLines;

std::string text_in_replica(const std::string& folder, const std::string& name) {
  return base::read_file(folder + '/' + name, native_log_bytes).value_or(std::string());
}

class PrintedComparison {
 public:
  PrintedComparison(const Examination& examination, Examined& examined, const core::JobOutput& rule,
                    base::LineFilter filter)
      : examination_(examination),
        examined_(examined),
        comparator_(rule.comparator),
        masks_{std::move(filter), examination.hosts, std::time(nullptr)},
        log_(text_in_replica(examination.folder, "stdout")) {}

  Result<void> run() {
    const std::vector<ResultComparison> before = examined_.comparisons;
    for (const EarlierResult& earlier : examination_.earlier) {
      if (!examination_.exact) break;
      ResultComparison& comparison = examined_.comparisons.emplace_back();
      comparison.other = earlier.replica;
      comparison.equal = earlier.digest == examined_.digest;
    }
    const std::vector<ResultComparison> of_files = examined_.comparisons;
    auto done = is_only_printed(examination_.folder) ? compare_as_result() : compare_beside_files();
    // Where digests suffice, the validator need not wait for slow replicas.
    if (examined_.comparisons == of_files) examined_.comparisons = before;
    return done;
  }

 private:
  /// Whether the summary has the log because the script wrote no file that is compared.
  static bool is_only_printed(const std::string& folder) {
    const std::string result =
        text_in_replica(folder + "/outputs", isolation::native::printed_name);
    return !result.empty() &&
           isolation::native::sorted_lines(result) ==
               isolation::native::sorted_lines(text_in_replica(folder, "stdout"));
  }

  /// There is no other result, so a line that differs in every replica is not excused.
  Result<void> compare_as_result() {
    std::vector<core::JobOutput> others = examination_.outputs;
    std::erase_if(others,
                  [](const auto& one) { return one.path == isolation::native::printed_name; });
    others.push_back({.path = isolation::native::printed_name, .optional = true, .compare = false});
    verify::compare::OutputComparer comparer(others, workplace_of(examination_));
    for (std::size_t i = 0; i < examination_.earlier.size(); ++i) {
      const std::string& folder = examination_.earlier[i].folder;
      ResultComparison& comparison = examined_.comparisons[i];
      if (comparison.equal || !is_only_printed(folder)) continue;
      const auto paths = comparer.compare(examination_.folder + "/outputs", folder + "/outputs",
                                          verify::compare::OutputComparer::Until::first_difference);
      if (!paths) return paths.error();
      if (!paths->empty() && !paths->back().outcome.equal) continue;
      PrintedLines own = masked_lines(log_, masks_);
      PrintedLines other = masked_lines(text_in_replica(folder, "stdout"), masks_);
      if (examination_.has_several_tasks) {
        for (PrintedLines* lines : {&own, &other}) std::sort(lines->begin(), lines->end());
      }
      if (are_equivalent(own, other)) {
        set(comparison, true);
      } else {
        comparison.is_rounding = differ_by_rounding(own, other);
      }
    }
    return {};
  }

  Result<void> compare_beside_files() {
    std::vector<std::string> texts;
    std::vector<ResultComparison*> agreeing;
    for (std::size_t i = 0; i < examination_.earlier.size(); ++i) {
      if (!examined_.comparisons[i].equal) continue;
      agreeing.push_back(&examined_.comparisons[i]);
      texts.push_back(text_in_replica(examination_.earlier[i].folder, "stdout"));
    }
    if (std::count(texts.begin(), texts.end(), log_) == std::ssize(texts)) return {};
    texts.push_back(log_);
    verify::compare::align_cut_logs(texts, native_log_bytes);
    std::vector<PrintedLines> logs;
    for (const std::string& text : texts) {
      PrintedLines lines = masked_lines(text, masks_);
      // Logs that are within the tolerance are one version.
      const auto close = std::find_if(logs.begin(), logs.end(), [&](const PrintedLines& other) {
        return are_equivalent(lines, other);
      });
      logs.push_back(close == logs.end() ? std::move(lines) : PrintedLines(*close));
    }
    logs = verify::compare::decisive_lines(std::move(logs));
    for (std::size_t i = 0; i < agreeing.size(); ++i) {
      if (are_equivalent(logs[i], logs.back())) continue;
      set(*agreeing[i], false);
      agreeing[i]->is_rounding = differ_by_rounding(logs[i], logs.back());
    }
    return {};
  }

  static void set(ResultComparison& comparison, bool is_equal) {
    comparison.equal = is_equal;
    comparison.distance = 0;
    comparison.reason = is_equal ? std::string_view() : printed_difference;
  }

  /// `judge` gets the two logs as the file `printed_name` in a directory each.
  template <class Judge>
  bool as_files(const PrintedLines& left, const PrintedLines& right, Judge judge) const {
    const std::string first = examination_.folder + "/printed-1";
    const std::string second = examination_.folder + "/printed-2";
    const auto write = [](const std::string& directory, const PrintedLines& lines) {
      std::string text;
      for (const std::string& line : lines) text += line + '\n';
      return base::make_folder(directory) &&
             base::write_file(directory + '/' + isolation::native::printed_name, text);
    };
    const bool holds = write(first, left) && write(second, right) && judge(first, second);
    std::error_code ignored;
    for (const std::string& directory : {first, second})
      std::filesystem::remove_all(directory, ignored);
    return holds;
  }

  /// Other comparators than those for numbers in text are meant for the job's files.
  [[nodiscard]] core::JobOutput log_rules() const {
    const bool reads_text = comparator_.starts_with("absrel") || comparator_.starts_with("ulp") ||
                            comparator_.starts_with("content");
    return {.path = isolation::native::printed_name,
            .comparator = reads_text ? comparator_ : "exact"};
  }

  /// Equal, or within the job's tolerance.
  [[nodiscard]] bool are_equivalent(const PrintedLines& left, const PrintedLines& right) const {
    if (left == right) return true;
    if (log_rules().comparator == "exact") return false;
    return as_files(left, right, [this](const std::string& a, const std::string& b) {
      const auto paths = verify::compare::OutputComparer({log_rules()}, examination_.folder)
                             .compare(a, b, verify::compare::OutputComparer::Until::end);
      return paths && paths->size() == 1 && paths->front().outcome.equal;
    });
  }

  [[nodiscard]] bool differ_by_rounding(const PrintedLines& left, const PrintedLines& right) const {
    return examination_.marks_rounding &&
           as_files(left, right, [this](const std::string& a, const std::string& b) {
             return verify::compare::closeness_of({log_rules()}, a, b, examination_.folder) ==
                    verify::compare::Closeness::rounding;
           });
  }

  const Examination& examination_;
  Examined& examined_;
  std::string comparator_;
  verify::compare::PrintedMasks masks_;
  std::string log_;
};

}  // namespace

Result<void> compare_printed(const Examination& examination, Examined& examined) {
  const core::JobOutput* const rule =
      isolation::native::comparing_rule(examination.outputs, isolation::native::printed_name);
  if (examination.hosts.empty() || rule == nullptr) return {};
  auto filter = base::LineFilter::compile(rule->ignore_lines);
  if (!filter) return filter.error();
  return PrintedComparison(examination, examined, *rule, std::move(*filter)).run();
}

}  // namespace nexa::daemon
