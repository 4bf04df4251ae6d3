#include "cli/slurm/check_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/table.hpp"
#include "cli/job/diagnosis_report.hpp"
#include "cli/job/excuse_report.hpp"

namespace nexa::cli {
namespace {

std::string listed_files(const char* label, const Answered& details, const std::string& key) {
  constexpr std::int64_t most_shown = 20;
  std::string text;
  std::int64_t count = 0;
  for (const Answered& file : rows_in(details, key.c_str())) {
    if (++count <= most_shown) {
      text += base::labelled_line(count == 1 ? label : "",
                                  cell(file, "name") + ": " + cell(file, "detail"));
    }
  }
  const std::int64_t more = number_in(details, (key + "_count").c_str()).value_or(0) - most_shown;
  return more > 0 ? text + base::labelled_line("", fmt::format("and {} more", more)) : text;
}

std::string details_text(const Answered& check) {
  const Answered& details = member(check, "details");
  const std::string outcome = text_in(check, "outcome");
  Answered diagnosis = member(details, "diagnosis");
  // A tolerance that hides a wrong result is no remedy.
  if (outcome == "wrong" && diagnosis.is_object()) diagnosis.erase("suggestion");
  const std::string disputed = disputed_values_text(details, "the job");
  std::string text = diagnosis.is_object()
                         ? diagnosis_text(Answered{{"diagnosis", diagnosis}}, SubmittedBy::sbatch)
                     : disputed.empty() ? listed_files("differs", details, "differing")
                                        : "";
  for (std::size_t at = 0; (at = text.find("  replica 0: ", at)) != std::string::npos;)
    text.replace(at, 13, "  the job:   ");
  for (std::size_t at = 0;
       outcome == "wrong" && (at = text.find("  remedy: ")) != std::string::npos;) {
    const std::size_t begin = text.rfind('\n', at) + 1;
    text.erase(begin, text.find('\n', at) + 1 - begin);
  }
  text = disputed + text + unverified_values_text(details);
  // What release 0.3 has stored lists only files.
  text += details.contains("excused") ? excused_text(details)
                                      : listed_files("masked", details, "masked");
  if (details.contains("damage")) text += "  " + cell(details, "damage") + '\n';
  text += listed_files("not compared", details, "not_compared");
  if (details.contains("kept"))
    text += base::labelled_line("kept", "the replicas' files are in " + cell(details, "kept"));
  if (outcome == "wrong")
    text += base::labelled_line("hint", "run the job again with --exclude=" + cell(check, "nodes"));
  if (outcome == "wrong" || outcome == "derived")
    text += base::labelled_line("hint", "'nexa check DIRECTORY' lists the files that are affected");
  if (outcome == "differs") {
    text += base::labelled_line("hint",
                                "the cause is a fault that does not recur, or something that the "
                                "job takes from its node, its clock or its file system; a "
                                "tolerance would also hide a fault of this size");
  }
  return text.empty() ? text : fmt::format("\njob {}:\n{}", cell(check, "job"), text);
}

std::string repeats_text(const Answered& checks, const GlobalOptions& options) {
  Table table({"REPEAT", "NODES", "RESULT", "REASON"});
  bool has_rows = false;
  for (const Answered& check : checks) {
    for (const Answered& repeat : rows_in(check, "repeats")) {
      table.add({cell(check, "job"), cell(repeat, "nodes"), cell(repeat, "outcome"),
                 cell(repeat, "reason")});
      has_rows = true;
    }
  }
  return has_rows ? '\n' + table.text(options, 0) : "";
}

std::vector<std::string> with_tally(std::vector<std::string> cells, const Answered& row) {
  for (const char* const outcome :
       {"confirmed", "partly", "wrong", "differs", "varies", "unchecked"})
    cells.push_back(cell(row, outcome));
  cells.push_back(fmt::format(
      "{:.1f}", static_cast<double>(number_in(row, "confirmed_core_us").value_or(0)) / 3.6e9));
  std::vector<std::string> reasons;
  for (const Answered& obstacle : rows_in(row, "obstacles")) {
    if (reasons.size() < 3)
      reasons.push_back(cell(obstacle, "obstacle") + ' ' + cell(obstacle, "count"));
  }
  cells.push_back(reasons.empty() ? "-" : base::comma_separated(reasons));
  return cells;
}

Table tally_table(std::vector<std::string> header) {
  header.insert(header.end(), {"CONFIRMED", "PARTLY", "WRONG", "DIFFERS", "VARIES", "UNCHECKED",
                               "CONFIRMED_CORE_H", "UNCHECKED_BECAUSE"});
  return Table(std::move(header));
}

}  // namespace

std::string checks_text(const Answered& answer, bool with_details, const GlobalOptions& options) {
  Table table({"JOB", "NODES", "OUTCOME", "REASON"});
  std::string details;
  std::size_t left_out = 0;
  const Answered checks = rows_in(answer, "checks");
  for (const Answered& check : checks) {
    const bool is_left_out =
        text_in(check, "obstacle") == "not_sampled" && checks.size() > 1 && !options.parsable;
    if (is_left_out) ++left_out;
    if (!is_left_out) {
      table.add({cell(check, "job"), cell(check, "nodes"), cell(check, "outcome"),
                 cell(check, "reason")});
    }
    if (with_details) details += details_text(check);
  }
  std::string text = table.text(options, 0);
  if (options.parsable || options.quiet) return text;
  if (left_out != 0)
    text += fmt::format("Tasks that are not in the sample, and unchecked: {}\n", left_out);
  for (const Answered& sample : rows_in(answer, "samples")) {
    text += fmt::format(
        "Array {}: {} of {} tasks confirmed, none wrong. With {} % confidence at most {} of the "
        "others are wrong.\n",
        cell(sample, "job"), cell(sample, "confirmed"), cell(sample, "tasks"),
        cell(sample, "confidence_percent"), cell(sample, "most_wrong"));
  }
  return text + repeats_text(checks, options) + details;
}

std::string check_report_text(const Answered& answer, const GlobalOptions& options) {
  Table nodes = tally_table({"NODE", "SUSPECT"});
  for (const Answered& row : rows_in(answer, "nodes"))
    nodes.add(with_tally({cell(row, "node"), cell(row, "suspect")}, row));
  nodes.add(with_tally({"(all)", "-"}, member(answer, "total")));
  Table programs = tally_table({"PROGRAM", "USER"});
  for (const Answered& row : rows_in(answer, "programs"))
    programs.add(with_tally({cell(row, "program"), cell(row, "user")}, row));
  std::string text = nodes.text(options) + '\n' + programs.text(options);
  if (options.parsable || options.quiet) return text;
  for (const Answered& name : member(answer, "unknown_partitions")) {
    if (name.is_string()) {
      text += "\nwarning: 'checks.partitions' names '" + shown(name.get<std::string>()) +
              "', but Slurm has no node there\n";
    }
  }
  return text +
         fmt::format(
             "\nThe site samples {:g} % of ordinary jobs. Replicas have taken {:.1f} core hours.\n",
             static_cast<double>(number_in(answer, "share_ppm").value_or(0)) / 1e4,
             static_cast<double>(
                 number_in(member(answer, "total"), "replica_core_us").value_or(0)) /
                 3.6e9);
}

}  // namespace nexa::cli
