#include "cli/node/suspects_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/text/name_list.hpp"
#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/table.hpp"
#include "formats/slurm/slurm_values.hpp"

namespace nexa::cli {
namespace {

using validator::evidence::JobRun;
using validator::evidence::RankedNode;
using validator::evidence::Standing;

std::string standing_word(const RankedNode& node) {
  return std::string(
      validator::evidence::standing_names.at(static_cast<std::size_t>(node.standing)));
}

}  // namespace

std::vector<std::string> SuspectsReport::warnings() const {
  std::vector<std::string> all;
  for (const core::Repair& repair : outcomes_.repairs.list()) {
    all.push_back(
        fmt::format("{} ({} x, first in line {})", repair.what, repair.count, repair.first_line));
  }
  if (!outcomes_.has_names)
    all.emplace_back("without the column JobName, all programs of a user count as one");
  if (!outcomes_.has_exit_codes) {
    all.emplace_back(
        "without the column ExitCode, crashes look like errors, and those of steps are missed");
  }
  if (!outcomes_.has_steps)
    all.emplace_back("the record has no job steps, so crashes in jobs that complete are missed");
  return all;
}

std::vector<std::string> SuspectsReport::summary() const {
  const auto count = [this](Standing standing) {
    return std::ranges::count(ranking_.nodes, standing, &RankedNode::standing);
  };
  const std::size_t runs = outcomes_.record.runs.size();
  return {fmt::format("{}: {} suspect, {} unclear, {} normal, {} unknown.",
                      base::counted(ranking_.nodes.size(), "node"), count(Standing::suspect),
                      count(Standing::unclear), count(Standing::normal), count(Standing::unknown)),
          fmt::format("Compared {}. Left out: {} without peers on other nodes, {} in hours when "
                      "most nodes failed, {} cancelled or unfinished.",
                      base::counted(ranking_.compared, "job"),
                      runs - ranking_.compared - ranking_.in_outages, ranking_.in_outages,
                      outcomes_.without_outcome)};
}

std::string SuspectsReport::endings(const Sign& sign) const {
  constexpr std::size_t most = 3;
  std::map<std::string_view, std::int64_t> counts;
  for (const std::uint32_t run : sign.runs) ++counts[outcomes_.labels[run].ending];
  std::vector<std::pair<std::string_view, std::int64_t>> sorted(counts.begin(), counts.end());
  std::ranges::stable_sort(sorted, {}, [](const auto& one) { return -one.second; });
  sorted.resize(std::min(sorted.size(), most));
  std::vector<std::string> parts;
  for (const auto& [ending, count] : sorted) parts.push_back(fmt::format("{} ({})", ending, count));
  return base::comma_separated(parts);
}

std::vector<std::string> SuspectsReport::sentences(const Sign& sign) const {
  const std::vector<JobRun>& runs = outcomes_.record.runs;
  const bool is_slow = sign.symptom == validator::evidence::slowness;
  std::vector<std::string> all{
      formats::counts_text(sign, sign.counts) + '.',
      fmt::format("This affected {}, from {} to {}.", base::counted(sign.users, "user"),
                  formats::timestamp_text(runs[sign.runs.front()].start),
                  formats::timestamp_text(runs[sign.runs.back()].end()))};
  if (!is_slow) all.push_back("Most common: " + endings(sign) + '.');
  if ((is_slow ? sign.later.timed : sign.later.runs) != 0)
    all.push_back("Since then, " + formats::counts_text(sign, sign.later) + '.');
  if (sign.has_ended()) all.emplace_back("So the fault seems to have ended.");
  if (sign.only_user) {
    all.push_back(fmt::format("It rests on the jobs of {}, which may be the cause.",
                              outcomes_.users[*sign.only_user]));
  }
  std::vector<std::string_view> partners;
  for (const std::uint32_t node : sign.partners) partners.emplace_back(outcomes_.nodes[node]);
  std::ranges::sort(partners);
  if (!partners.empty()) {
    all.push_back(fmt::format("These jobs also ran on {}, which may be the cause.",
                              base::compress_names(partners)));
  }
  if (sign.equally_slow != 0) {
    all.push_back(fmt::format("{} other nodes are as slow, so it may be slower hardware.",
                              sign.equally_slow));
  }
  return all;
}

std::string SuspectsReport::text(bool lists_all, const GlobalOptions& options) const {
  constexpr std::size_t jobs_shown = 5;
  Table table({"NODE", "STATUS", "SCORE", "JOBS", "FAILED", "EXPECTED", "TIME"});
  std::string evidence;
  for (const RankedNode& node : ranking_.nodes) {
    if (node.standing > Standing::unclear && !node.has_bursts && !lists_all) continue;
    const std::string& name = outcomes_.nodes[node.node];
    table.add({name, standing_word(node), fmt::format("{:.1f}", node.score),
               std::to_string(node.counts.runs), std::to_string(node.counts.failed),
               fmt::format("{:.1f}", node.counts.expected),
               node.counts.timed == 0 ? "-" : fmt::format("{:.2f}", node.counts.slowdown)});
    if (node.has_bursts)
      evidence += '\n' + name + ": the failures came in few bursts, whose jobs may be the cause.\n";
    for (const Sign& sign : node.signs) {
      evidence += '\n' + name + ": ";
      for (const std::string& sentence : sentences(sign)) evidence += shown(sentence) + "\n  ";
      std::vector<std::string> jobs;
      for (const std::uint32_t run :
           std::span(sign.runs).last(std::min(jobs_shown, sign.runs.size())))
        jobs.push_back(shown(outcomes_.labels[run].job));
      evidence += fmt::format("Latest jobs: {}\n", fmt::join(jobs, ","));
    }
  }
  if (options.parsable) return table.text(options);
  const bool has_rows = lists_all || !evidence.empty();
  return fmt::format("{}{}\n", has_rows ? table.text(options) + evidence + '\n' : "",
                     fmt::join(summary(), "\n"));
}

nlohmann::ordered_json SuspectsReport::sign_json(const Sign& sign) const {
  Answered jobs = Answered::array();
  for (const std::uint32_t number : sign.runs) {
    const JobRun& run = outcomes_.record.runs[number];
    const formats::RunLabels& labels = outcomes_.labels[number];
    jobs.push_back({{"job", labels.job},
                    {"user", outcomes_.users[run.user]},
                    {"name", labels.name},
                    {"start", formats::timestamp_text(run.start)},
                    {"elapsed_s", run.elapsed / core::seconds(1)},
                    {"ending", labels.ending}});
  }
  return {{"kind", sign.symptom == validator::evidence::slowness ? "slowness" : "failures"},
          {"text", fmt::format("{}", fmt::join(sentences(sign), " "))},
          {"jobs", std::move(jobs)}};
}

nlohmann::ordered_json SuspectsReport::document() const {
  Answered nodes = Answered::array();
  for (const RankedNode& node : ranking_.nodes) {
    Answered evidence = Answered::array();
    for (const Sign& sign : node.signs) evidence.push_back(sign_json(sign));
    nodes.push_back({{"name", outcomes_.nodes[node.node]},
                     {"status", standing_word(node)},
                     {"score", node.score},
                     {"jobs", node.counts.runs},
                     {"failed", node.counts.failed},
                     {"expected", node.counts.expected},
                     {"time", node.counts.timed == 0 ? Answered() : Answered(node.counts.slowdown)},
                     {"evidence", std::move(evidence)}});
  }
  const auto [first, last] = std::ranges::minmax(outcomes_.record.runs, {}, &JobRun::start);
  return {{"schema", "nexa.node_suspects/1"},
          {"from", formats::timestamp_text(first.start)},
          {"to", formats::timestamp_text(last.start)},
          {"threshold", ranking_.threshold},
          {"compared", ranking_.compared},
          {"summary", summary()},
          {"warnings", warnings()},
          {"nodes", std::move(nodes)}};
}

}  // namespace nexa::cli
