#include "verify/runs/replica_comparison.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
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

bool is_uncompared(const judge::Excuse& excuse) {
  return excuse.cause == Cause::varies || excuse.cause == Cause::clock ||
         excuse.cause == Cause::line_count;
}

/// Why the excuses leave too little to call the replicas equal; empty if they do not.
std::string lack_of_evidence(const judge::Judgement& judgement, const ReplicaRules& rules) {
  for (const judge::Part& part : judgement.parts) {
    for (const judge::Excuse& excuse : part.excuses) {
      const Cause cause = excuse.cause;
      if (cause == Cause::varies && !rules.is_witness_independent)
        return part.name + ": it differs, and no third node can tell why";
      const bool may_hide_result =
          is_uncompared(excuse) || (!part.is_log && (cause == Cause::host || cause == Cause::date ||
                                                     cause == Cause::temporary_name));
      if (may_hide_result && !(part.is_log ? judgement.has_computed : judgement.has_solid_result))
        return part.name + ": it differs in every replica, and there is no other result";
    }
  }
  return {};
}

bool witness_agrees(const ReplicaJudgement& found, std::size_t run) {
  return found.has_evidence &&
         std::ranges::none_of(found.differing(subject), [run](const judge::Part* part) {
           return part->differs(judge::witness, run);
         });
}

core::Result<ReplicaJudgement> judge_in_order(std::span<const ReplicaRun> replicas,
                                              const ReplicaRules& rules) {
  std::vector<judge::Run> runs;
  std::vector<std::string> logs;
  for (const ReplicaRun& replica : replicas) {
    auto run = with_files(replica, runs, rules);
    if (!run) return run.error();
    logs.push_back(*runs.emplace_back(std::move(*run)).log);
  }
  const bool is_log_alone =
      has_only_log(runs[subject], rules) && has_only_log(runs[judge::reference], rules);
  const core::JobOutput* const log_rule =
      native::comparing_rule(rules.outputs, native::printed_name);
  align_cut_logs(logs, rules.log_bytes);
  for (std::size_t run = 0; run < runs.size(); ++run) {
    if (is_log_alone) runs[run].files.erase(native::printed_name);
    runs[run].log = log_rule == nullptr ? std::nullopt : std::optional(std::move(logs[run]));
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
      .remembered = rules.remembered,
      .is_tie_break = true};
  asked.log.path = native::printed_name;
  const auto is_like = [&](std::size_t run) {
    return std::ranges::equal(runs[run].files, runs.back().files, [](const auto& a, const auto& b) {
      return a.first == b.first && a.second.digest == b.second.digest;
    });
  };
  // A tie-break is attested with its own files, such as those with its dates.
  const bool has_own_files =
      is_distorted(runs.back().mode) && !is_like(subject) && !is_like(judge::reference);
  ReplicaJudgement found{judge::judge(std::move(runs), asked)};
  const auto disputed = found.differing(subject);
  found.difference = lack_of_evidence(found, rules);
  found.has_evidence = found.difference.empty();
  found.is_partial = std::ranges::any_of(found.parts, [&](const judge::Part& part) {
    if (!part.is_log) {
      return std::ranges::any_of(part.excuses,
                                 [](const auto& one) { return one.cause != Cause::rule; });
    }
    return is_log_alone &&
           std::ranges::count(part.excuses, Cause::varies, &judge::Excuse::cause) != 0;
  });
  found.is_partial = found.is_partial || has_own_files;
  if (disputed.empty()) return found;
  found.difference = disputed[0]->name + ": " + disputed[0]->versions[subject].difference;
  found.may_be_chance = std::ranges::all_of(disputed, [](const judge::Part* part) {
    return !part->remainder.is_apart_from_clock ||
           (!part->remainder.is_precise && std::ranges::any_of(part->excuses, is_uncompared));
  });
  found.is_only_printed = disputed[0]->is_log && !is_log_alone;
  found.is_rounding = std::ranges::all_of(disputed, &judge::Part::is_rounding);
  return found;
}

}  // namespace

core::Result<ReplicaJudgement> judge_replicas(std::span<const ReplicaRun> replicas,
                                              const ReplicaRules& rules) {
  auto found = judge_in_order(replicas, rules);
  if (!found || replicas.size() <= judge::witness) return found;
  found->supported = {witness_agrees(*found, subject), witness_agrees(*found, judge::reference)};
  const bool follows_reference = found->supported[judge::reference];
  if (found->difference.empty() || !found->has_evidence ||
      (found->supported[subject] && !follows_reference))
    return found;
  // An excuse gives the witness the value of whichever is the reference. That is a vote only if it
  // does so for just one of the replicas.
  const auto swapped = judge_in_order(
      std::array{replicas[judge::reference], replicas[subject], replicas[judge::witness]}, rules);
  if (!swapped) return swapped.error();
  const bool follows_subject = witness_agrees(*swapped, judge::reference);
  found->supported[judge::reference] = follows_reference && !follows_subject;
  if (follows_subject && !follows_reference && !swapped->difference.empty())
    found->supported[subject] = true;
  return found;
}

}  // namespace nexa::verify::runs
