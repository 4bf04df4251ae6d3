#include "verify/runs/replica_comparison.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <system_error>
#include <utility>

#include "base/os/read_file.hpp"
#include "isolation/native/changes.hpp"
#include "verify/compare/output_comparer.hpp"
#include "verify/compare/result_tree.hpp"
#include "verify/runs/log_comparison.hpp"

namespace nexa::verify::runs {
namespace {

namespace native = isolation::native;
using judge::Cause;
using judge::subject;

/// The changes whose content was not uploaded.
void add_listed_changes(const std::string& list, judge::Run& run) {
  std::ifstream lines(list);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t colon = std::min(line.find(": link to "), line.rfind(": "));
    const std::string what = colon == std::string::npos ? line : line.substr(colon + 2);
    const bool has_digest = what.find(" bytes, sha256 ") != std::string::npos;
    const judge::RunFile file = has_digest ? judge::RunFile{"a file", what} : judge::RunFile{what};
    if (!run.files.emplace(line.substr(0, colon), file).second) run.files[line] = file;
  }
}

/// In place of a digest, an uploaded file has the path of the first run's with the same bytes.
core::Result<judge::Run> with_files(const ReplicaRun& replica, std::span<const judge::Run> earlier,
                                    const ReplicaRules& rules) {
  namespace fs = std::filesystem;
  judge::Run run = replica.run;
  std::error_code error;
  if (!fs::exists(replica.summary, error) && !error) return run;
  const auto entries = compare::list_tree(replica.summary);
  if (!entries) return entries.error();
  for (const auto& [name, kind] : *entries) {
    const std::string path = replica.summary + '/' + name;
    if (kind != compare::EntryKind::file) {
      if (kind != compare::EntryKind::folder) run.files[name] = {to_string(kind)};
    } else if (name == native::digests_name) {
      add_listed_changes(path, run);
    } else if (const core::JobOutput* const rule = native::comparing_rule(rules.outputs, name)) {
      const bool is_executable =
          rule->comparator == "exact" &&
          (fs::status(path, error).permissions() & fs::perms::owner_exec) != fs::perms::none;
      judge::RunFile& file =
          run.files[name] = {is_executable ? "an executable file" : "a file", path, path};
      for (const judge::Run& other : earlier) {
        const auto found = other.files.find(name);
        if (found != other.files.end() &&
            compare::have_same_bytes(path, found->second.path).value_or(false))
          file.digest = found->second.digest;
      }
    }
  }
  return run;
}

/// Whether the summary has the whole log, because the script wrote no file that is compared.
bool has_only_log(const judge::Run& run, const ReplicaRules& rules) {
  const auto file = run.files.find(native::printed_name);
  if (file == run.files.end()) return false;
  const std::string& log = *run.log;
  if (file->second.path.empty()) return false;
  const auto text = base::read_file(file->second.path, rules.log_bytes);
  return text && native::sorted_lines(*text) == native::sorted_lines(log);
}

/// A script that writes nothing, or only says where and when it ran, has its exit status as result.
bool has_hidden_result(const judge::Part& part) {
  return std::ranges::any_of(part.excuses, [&](const judge::Excuse& excuse) {
    return excuse.cause == Cause::clock || (!part.is_log && excuse.cause < Cause::rounding);
  });
}

/// The part that leaves no result to deliver; null if there is none.
const judge::Part* part_without_result(const ReplicaJudgement& found) {
  const judge::Standing standing = found.conclusion.standing;
  const auto part = std::ranges::find_if(found.parts, [&](const judge::Part& one) {
    return standing == judge::Standing::varies
               ? !one.votes.unverified.empty() || one.differs(found.conclusion.varying_run)
               : standing == judge::Standing::no_result && has_hidden_result(one);
  });
  return part == found.parts.end() ? nullptr : &*part;
}

void describe(ReplicaJudgement& found, bool is_log_alone) {
  const judge::Votes votes = found.votes();
  const judge::Part* const empty = part_without_result(found);
  found.is_decided =
      !found.conclusion.next && !votes.is_open && empty == nullptr && found.has_result();
  found.has_unverified = !votes.unverified.empty() || !found.uncovered.empty();
  found.is_partial =
      found.has_unverified || std::ranges::any_of(found.parts, [](const judge::Part& part) {
        return !part.is_log && std::ranges::any_of(part.excuses, [](const auto& one) {
          return one.cause != Cause::rule;
        });
      });
  const auto contested = found.contested();
  if (contested.empty()) {
    if (found.conclusion.next) found.difference = "an experiment has yet to decide";
    if (empty != nullptr) {
      found.difference =
          empty->name + ": it differs in every replica, and there is no other result";
    }
    found.is_decided = found.difference.empty();
    return;
  }
  found.difference = contested[0]->name + ": " + contested[0]->versions[subject].difference;
  found.may_be_chance =
      !votes.weight.is_apart_from_clock ||
      (!votes.weight.is_precise && std::ranges::any_of(contested, [](const judge::Part* part) {
        return std::ranges::contains(part->excuses, Cause::clock, &judge::Excuse::cause);
      }));
  found.is_only_printed = contested[0]->name == native::printed_name && !is_log_alone;
  found.is_rounding = std::ranges::all_of(contested, &judge::Part::is_rounding);
}

/// Returns whether the stream has lost its middle in a run.
bool align_stream(std::vector<judge::Run>& runs, std::optional<std::string> judge::Run::*stream,
                  std::size_t most_bytes) {
  std::vector<std::string> texts;
  for (judge::Run& run : runs) texts.push_back(std::move(run.*stream).value_or(""));
  const bool is_cut = std::max(texts[subject].size(), texts[judge::reference].size()) >= most_bytes;
  align_cut_logs(texts, most_bytes);
  for (std::size_t run = 0; run < runs.size(); ++run) runs[run].*stream = std::move(texts[run]);
  return is_cut;
}

}  // namespace

bool ReplicaJudgement::supports(std::size_t run, std::size_t side) const {
  const auto is_own_result = [](const judge::Part& part) {
    return part.differs(judge::voter) && !part.differs(subject) && !part.is_log;
  };
  return is_decided && votes().supports(run, side) &&
         (run != judge::voter || std::ranges::none_of(parts, is_own_result));
}

void ReplicaJudgement::yield_to(const ReplicaJudgement& other) {
  const auto varying_in = [](const ReplicaJudgement& found) {
    std::set<std::string> names;
    for (const judge::Part& part : found.parts) {
      if (std::ranges::contains(part.votes.unverified, Cause::varies, &judge::Excuse::cause))
        names.insert(part.name);
    }
    return names;
  };
  std::set<std::string> own = varying_in(*this);
  const std::set<std::string> others = varying_in(other);
  if (!difference.empty() || !other.difference.empty() || own == others ||
      !std::ranges::includes(own, others))
    return;
  for (const std::string& name : others) own.erase(name);
  difference = *own.begin() + ": two other replicas agree on it";
  may_be_chance = true;
}

core::Result<ReplicaJudgement> judge_replicas(std::span<const ReplicaRun> replicas,
                                              const ReplicaRules& rules) {
  std::vector<judge::Run> runs;
  std::vector<judge::Mode> modes;
  for (const ReplicaRun& replica : replicas) {
    auto run = with_files(replica, runs, rules);
    if (!run) return run.error();
    modes.push_back(runs.emplace_back(std::move(*run)).mode);
  }
  const bool is_log_alone =
      has_only_log(runs[subject], rules) && has_only_log(runs[judge::reference], rules);
  const core::JobOutput* const log_rule =
      native::comparing_rule(rules.outputs, native::printed_name);
  std::map<std::string, std::string> uncovered;
  for (const auto& [name, stream] : {std::pair(native::printed_name, &judge::Run::log),
                                     {judge::errors_name, &judge::Run::errors}}) {
    // Without other files, the summary has a digest of the whole standard output.
    if (align_stream(runs, stream, rules.log_bytes) && log_rule != nullptr &&
        !runs[subject].files.contains(name))
      uncovered[name] = "all but its first and last 8 MiB";
  }
  for (judge::Run& run : runs) {
    if (is_log_alone) run.files.erase(native::printed_name);
    if (log_rule == nullptr) run.log = run.errors = std::nullopt;
  }
  isolation::observe::JobTrace trace;
  if (rules.script.find("squeue") != std::string::npos) trace.programs.insert("squeue");
  // A summary has only what is compared, though some of it under an escaped name.
  const core::JobOutput exact{.path = "."};
  judge::Rules asked{
      .workplace = rules.workplace,
      .of_file =
          [&](const std::string& name) {
            const core::JobOutput* const rule = native::comparing_rule(rules.outputs, name);
            return rule == nullptr ? &exact : rule;
          },
      .log = log_rule == nullptr ? exact : *log_rule,
      .is_parallel = rules.has_several_tasks || !is_log_alone,
      .script = rules.script,
      .without_site = [&](std::string text) { return without_additions(std::move(text), trace); },
      .remembered = rules.remembered};
  asked.log.path = native::printed_name;
  ReplicaJudgement found{judge::judge(std::move(runs), asked)};
  found.uncovered = std::move(uncovered);
  found.conclusion = conclude(found, modes, false);
  describe(found, is_log_alone);
  return found;
}

}  // namespace nexa::verify::runs
