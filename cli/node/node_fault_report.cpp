#include "cli/node/node_fault_report.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/os/slurm_command.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "core/policy_component.hpp"
#include "validator/evidence/doubted_period.hpp"

namespace nexa::cli {

namespace {

struct FaultReportArguments {
  DaemonChoice daemon;
  std::string node;
};

/// Lines of `job|user|start|end|state|name`. The name comes last, since it may contain anything.
Answered jobs_since(const std::string& lines, std::int64_t since_s) {
  Answered jobs = Answered::array();
  for (const std::string_view line : core::split(lines, '\n')) {
    const auto fields = core::split(line, '|');
    if (fields.size() < 6) continue;
    const auto start = base::parse_integer(fields[2]);
    const auto end = base::parse_integer(fields[3]);
    if (!start || (end && *end < since_s)) continue;
    const std::string_view state = fields[4].substr(0, fields[4].find(' '));
    Answered job{{"job", fields[0]}, {"user", fields[1]}, {"start_us", *start * 1'000'000}};
    if (end && state != "RUNNING") job["end_us"] = *end * 1'000'000;
    job["state"] = state;
    job["name"] = line.substr(static_cast<std::size_t>(fields[5].data() - line.data()));
    jobs.push_back(std::move(job));
  }
  return jobs;
}

/// Marks the jobs that checks have outvoted, and adds those that Slurm no longer lists.
void add_outvoted(Answered& jobs, const Answered& checks, std::int64_t since_s) {
  for (const Answered& check : checks) {
    if (number_in(check, "end_us").value_or(0) / 1'000'000 < since_s) continue;
    // A requeued job has a row for each run.
    bool is_listed = false;
    for (Answered& job : jobs) {
      if (text_in(job, "job") != text_in(check, "job")) continue;
      job["check"] = text_in(check, "outcome");
      is_listed = true;
    }
    if (is_listed) continue;
    jobs.push_back({{"job", text_in(check, "job")},
                    {"user", text_in(check, "user")},
                    {"start_us", member(check, "start_us")},
                    {"end_us", member(check, "end_us")},
                    {"state", "UNKNOWN"},
                    {"name", text_in(check, "name")},
                    {"check", text_in(check, "outcome")}});
  }
}

core::Result<void> add_jobs_of_node(Answered& report, const Answered& checks,
                                    std::int64_t since_s) {
  const std::string node = text_in(report, "node");
  report["source"] = "sacct";
  // To sacct, a start time of zero means today.
  auto lines = base::run_slurm_command(
      {"sacct", "--allusers", "--allocations", "--duplicates", "--noheader", "--parsable2",
       "--nodelist=" + node,
       fmt::format("--starttime=uts{}", std::max<std::int64_t>(since_s, 1'000'000)),
       "--format=JobID,User,Start,End,State,JobName"});
  if (!lines) {
    report["source"] = "squeue";
    report["warning"] = "only recent jobs and outvoted ones are listed: " + lines.error().message;
    lines = base::run_slurm_command({"squeue", "--all", "--states=all", "--noheader",
                                     "--nodelist=" + node, "--format=%i|%u|%S|%e|%T|%j"});
  }
  if (!lines) return lines.error();
  report["jobs"] = jobs_since(*lines, since_s);
  add_outvoted(report["jobs"], checks, since_s);
  std::stable_sort(report["jobs"].begin(), report["jobs"].end(),
                   [](const Answered& a, const Answered& b) {
                     return number_in(a, "start_us") < number_in(b, "start_us");
                   });
  std::set<std::string> users;
  for (const Answered& job : report["jobs"]) users.insert(text_in(job, "user"));
  report["users"] = users;
  return {};
}

std::string fault_report_text(const Answered& report, const GlobalOptions& options) {
  // Scripts read the rest of a line as the name, so --parsable keeps its released columns.
  std::vector<std::string> header{"JOB", "USER", "START", "END", "STATE", "NAME"};
  if (!options.parsable) header.emplace_back("CHECK");
  Table table(header);
  for (const Answered& job : rows_in(report, "jobs")) {
    std::vector<std::string> cells{cell(job, "job"),           cell(job, "user"),
                                   time_cell(job, "start_us"), time_cell(job, "end_us"),
                                   cell(job, "state"),         cell(job, "name")};
    if (!options.parsable) cells.push_back(cell(job, "check"));
    table.add(std::move(cells));
  }
  if (options.parsable) return table.text(options);
  const std::string last_clean =
      number_in(report, "last_clean_us") ? time_cell(report, "last_clean_us") : "never";
  std::string text =
      base::labelled_line("node", fmt::format("{}: {}, {} in Slurm", cell(report, "node"),
                                              cell(report, "status"), cell(report, "slurm_state")));
  if (report.contains("evidence"))
    text += base::labelled_line("evidence", cell(report, "evidence"));
  text += base::labelled_line("last clean", last_clean);
  text += base::labelled_line(
      "users", shown(base::comma_separated(report["users"].get<std::vector<std::string>>())));
  if (report.contains("warning")) text += base::labelled_line("warning", cell(report, "warning"));
  const bool doubts_screenings = number_in(report, "since_us") < number_in(report, "last_clean_us");
  return text + "\nJobs on the node since " +
         (report.contains("last_fault_us")
              ? "its fault of " + time_cell(report, "last_fault_us") + " may have begun:\n"
          : doubts_screenings
              ? "30 days before its first wrong result, which screenings may not show:\n"
              : "its last clean screening:\n") +
         table.text(options);
}

int report_on_node(const FaultReportArguments& given, const GlobalOptions& options) {
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  const auto shown_node = link->client.call("node.show", Answered{{"node", given.node}});
  if (!shown_node) return report_call_error(shown_node.error(), options);
  const Answered& node = shown_node->result;
  if (!node.contains("slurm_state")) {
    return report_call_error(
        core::make_error(core::ErrorCode::unsupported,
                         "Slurm has not reported the node '" + given.node + '\'',
                         "'nexa node show' has the evidence against any node"),
        options);
  }
  const Answered& assessment = member(node, "assessment");
  Answered report{{"node", given.node},
                  {"status", text_in(assessment, "status")},
                  {"slurm_state", text_in(node, "slurm_state")}};
  const std::string reason = text_in(member(node, "fence"), "reason");
  const std::string evidence =
      reason.empty() ? text_in(assessment, "evidence") : reason.substr(0, reason.rfind(';'));
  if (!evidence.empty()) report["evidence"] = evidence;
  const auto last_clean = number_in(member(node, "controls"), "last_clean_us");
  if (last_clean) report["last_clean_us"] = *last_clean;
  std::int64_t since = last_clean.value_or(0);
  if (const auto wrong = number_in(assessment, "wrong_since_us")) {
    since = validator::evidence::doubted_since(core::Time{core::Duration{since}},
                                               core::Time{core::Duration{*wrong}})
                .time_since_epoch()
                .count();
  }
  // Users need time to repeat their jobs, also after the node has returned.
  const auto fault = number_in(member(node, "controls"), "last_fault_us");
  const auto doubted = number_in(member(node, "controls"), "doubted_since_us");
  if (fault && doubted && *doubted < since &&
      std::chrono::system_clock::now().time_since_epoch() - core::Duration{*fault} <
          std::chrono::days(30)) {
    since = *doubted;
    report["last_fault_us"] = *fault;
  }
  report["since_us"] = since;
  const auto added = add_jobs_of_node(report, rows_in(node, "outvoted_checks"), since / 1'000'000);
  if (!added) return report_call_error(added.error(), options);
  return print_answer(
      {.call = "node.show",
       .schema = "nexa.node_report/1",
       .needs = {},
       .text = [&](const Answered& answer) { return fault_report_text(answer, options); }},
      report, options);
}

}  // namespace

void add_node_report_command(CLI::App& node, CommandContext& context) {
  CLI::App* report = add_command(
      node, "report", "List the Slurm jobs that a faulty node may have affected",
      "Shows the evidence against the node, and the jobs and users that ran there since its\n"
      "last clean screening. The jobs come from sacct, with your privileges. The column CHECK\n"
      "marks those that a check has outvoted.\n\n"
      "Examples:\n"
      "  nexa node report n03\n"
      "  nexa node report n03 --json");
  const auto given = std::make_shared<FaultReportArguments>();
  report->add_option("node", given->node, "Name of the node")->required()->type_name("NODE");
  add_daemon_options(*report, given->daemon);
  report->callback(
      [given, &context] { context.exit_code = report_on_node(*given, context.options); });
}

}  // namespace nexa::cli
