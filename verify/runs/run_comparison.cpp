#include "verify/runs/run_comparison.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "isolation/native/changes.hpp"
#include "isolation/native/placeholder.hpp"
#include "isolation/observe/end_state.hpp"
#include "verify/runs/log_comparison.hpp"
#include "verify/runs/paired_names.hpp"

namespace nexa::verify::runs {
namespace {

namespace native = isolation::native;
using judge::reference;
using judge::subject;

std::string kind_text(const observe::PathState& state) {
  switch (state.entry.kind) {
    case native::FileKind::file:
      return (state.entry.mode & S_IXUSR) != 0 ? "an executable file" : "a file";
    case native::FileKind::directory:
      return "a directory";
    case native::FileKind::link:
      return "a link to '" + state.link + '\'';
    case native::FileKind::other:
      return "a special file";
    default:
      return "missing";
  }
}

/// Decides which paths of a check are results, and passes those to the judge.
class CheckComparison {
 public:
  CheckComparison(std::span<const ComparedRun> runs, const CheckRules& rules)
      : runs_(runs), rules_(rules), trace_(rules.trace) {
    for (const ComparedRun& run : runs) {
      judged_.push_back({.mode = run.notes.mode,
                         .hosts = run.result.hosts,
                         .ids = run.notes.ids,
                         .begin_s = run.result.begin_s,
                         .end_s = run.result.end_s,
                         .exit_status = run.result.exit_status});
      for (const auto& [path, state] : run.result.files) paths_[name_of(path)] = path;
    }
  }

  CheckJudgement run() && {
    judge::Rules rules{
        .workplace = rules_.scratch,
        .of_file = [this](const std::string& name) { return rules_.rule_of(paths_.at(name)); },
        .shares_log = trace_.shares_log,
        .is_parallel = trace_.is_parallel,
        .script = rules_.script,
        .zone = trace_.launch.variable("TZ"),
        .without_site =
            [this](std::string text) { return without_additions(std::move(text), trace_); },
        .remembered = rules_.remembered,
        .shares_errors =
            trace_.shares_log || trace_.launch.variables.contains("SLURM_ARRAY_TASK_ID")};
    for (const std::string& path : rules_.appended) rules.appended.insert(name_of(path));
    for (const auto& [name, path] : paths_) add_path(name, path);
    for (const std::string& path : runs_[subject].unrepeated) {
      uncovered_[name_of(path)] =
          trace_.may_have_written(path, trace_.after.at(path))
              ? "it was written while the job ran, but not by the replica"
              : "it was deleted, moved or linked while the job ran, but not by the replica";
    }
    add_logs(rules);
    CheckJudgement found{judge::judge(std::move(judged_), rules), {}};
    found.moves = moves_;
    found.not_compared = std::move(not_compared_);
    found.uncovered = std::move(uncovered_);
    std::erase_if(found.parts, [&](const judge::Part& part) { return note_sharing(part, found); });
    if (found.files == 0 && !found.shared.empty()) found.has_computed = false;
    return found;
  }

 private:
  [[nodiscard]] std::string name_of(const std::string& path) const {
    return observe::name_in_result(trace_.launch, path);
  }

  [[nodiscard]] observe::PathState state_in(std::size_t run, const std::string& path) const {
    for (const observe::PathStates* states : {&runs_[run].result.files, &trace_.before}) {
      if (const auto found = states->find(path); found != states->end()) return found->second;
    }
    return {};
  }

  void add_path(const std::string& name, const std::string& path) {
    using native::FileKind;
    const auto is = [&](std::size_t run, FileKind kind) {
      return state_in(run, path).entry.kind == kind;
    };
    if (rules_.rule_of(path) == nullptr) {
      if (is(subject, FileKind::file) || is(reference, FileKind::file))
        not_compared_[name] = "excluded, temporary, or a cache";
      return;
    }
    const auto earlier = trace_.before.find(path);
    const bool is_deleted = earlier != trace_.before.end() &&
                            earlier->second.entry.kind == FileKind::file &&
                            is(subject, FileKind::deleted) && is(reference, FileKind::deleted);
    const bool is_moved =
        is(subject, FileKind::file) && native::is_placeholder(state_in(reference, path).entry);
    if (is_moved && trace_.result.files.contains(path)) {
      uncovered_[name] = "the job copied it, and the replica moved it";
      return;
    }
    if (is_moved || is_deleted) return void(++moves_);
    if (is(subject, FileKind::link) &&
        state_in(subject, path).link == state_in(reference, path).link)
      return;
    // A directory counts through its files, whose names may be paired.
    const bool lacks_directory = is(reference, FileKind::directory) &&
                                 is(subject, FileKind::deleted) && !name.starts_with('@') &&
                                 is_empty_result(runs_[reference], path, name);
    for (std::size_t run = 0; run < runs_.size(); ++run) {
      const bool counts = is(run, FileKind::file) || is(run, FileKind::link) ||
                          (lacks_directory && is(run, FileKind::directory));
      if (!counts) continue;
      observe::PathState state = state_in(run, path);
      // sbcast creates files with mode 0700, which slurmd cannot correct under root_squash.
      if (trace_.programs.contains("sbcast")) state.entry.mode = 0;
      const auto content = runs_[run].contents.find(path);
      const bool is_unknown = run == subject && is(run, FileKind::file) && state.digest.empty();
      judged_[run].files[name] = {is_unknown ? "changed since" : kind_text(state), state.digest,
                                  content == runs_[run].contents.end() ? "" : content->second,
                                  is_unknown};
    }
  }

  void add_logs(judge::Rules& rules) {
    const std::string name = native::printed_name;
    const observe::Launch& launch = trace_.launch;
    const core::JobOutput* const asked = native::comparing_rule(launch.rules, name);
    if (asked == nullptr) return void(not_compared_[name] = "excluded");
    rules.log = *asked;
    rules.log.path = name;
    if (launch.output.empty()) {
      not_compared_[name] = "the job has no output file";
    } else {
      add_stream(name, trace_.result.log, &ComparedRun::log, &judge::Run::log);
    }
    if (launch.errors != launch.output && !launch.errors.empty()) {
      add_stream(judge::errors_name, trace_.result.errors, &ComparedRun::errors,
                 &judge::Run::errors);
    }
  }

  void add_stream(const std::string& name, const std::string& digest,
                  std::string ComparedRun::*from, std::optional<std::string> judge::Run::*to) {
    if (digest.empty()) return void(uncovered_[name] = "the job's version was not kept");
    std::vector<std::string> logs;
    for (const ComparedRun& run : runs_) logs.push_back(run.*from);
    // Otherwise the digests of their middles are compared as lines.
    if (compare_middles(logs[subject], logs[reference]) == Middles::unknown) {
      uncovered_[name] = "all but its first and last 8 MiB";
      align_cut_logs(logs, observe::longest_log);
    }
    for (std::size_t run = 0; run < logs.size(); ++run) judged_[run].*to = std::move(logs[run]);
  }

  /// Returns whether other writers leave nothing of the part to compare.
  bool note_sharing(const judge::Part& part, CheckJudgement& found) const {
    if (part.is_log && trace_.shares_log && part.differs(subject)) {
      // Its lines may differ only in timings. One check of the family finds that out.
      constexpr std::uint64_t examined = 0;
      if (!rules_.remembered.contains(examined) && part.remainder.is_steady && runs_.size() < 4 &&
          trace_.notes.readings.empty())
        return false;
      found.lessons[examined];
      found.uncovered[part.name] =
          "other jobs write to the same file, and it lacks lines that the replica printed";
      found.has_log = false;
      found.has_computed = found.has_computed && found.files != 0;
      return true;
    }
    if (part.foreign_lines == 0 || part.differs(subject)) return false;
    if (!part.is_log && trace_.overwritten.contains(paths_.at(part.name)) &&
        !part.has_foreign_lines_between) {
      found.not_compared[part.name] = "the lines before those that the replica appended";
      return false;
    }
    found.uncovered[part.name] =
        "it has the replica's lines, and " + std::to_string(part.foreign_lines) +
        " more that other jobs may have appended, such as '" +
        part.foreign_example.substr(0, part.foreign_example.find('\n')) + '\'';
    // The tasks of an array are known to have company.
    if (!part.is_log && !trace_.launch.variables.contains("SLURM_ARRAY_TASK_ID")) {
      --found.files;
      found.shared = part.name;
    }
    return false;
  }

  std::span<const ComparedRun> runs_;
  const CheckRules& rules_;
  const observe::JobTrace& trace_;
  std::vector<judge::Run> judged_;
  std::map<std::string, std::string> paths_;  ///< by name
  std::map<std::string, std::string> not_compared_;
  std::map<std::string, std::string> uncovered_;
  std::uint64_t moves_ = 0;
};

}  // namespace

CheckJudgement judge_check(std::span<const ComparedRun> runs, const CheckRules& rules) {
  return CheckComparison(runs, rules).run();
}

}  // namespace nexa::verify::runs
