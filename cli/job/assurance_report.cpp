#include "cli/job/assurance_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "base/text/words.hpp"
#include "verify/attest/assurance.hpp"

namespace nexa::cli {
namespace {

std::string used_by_lines(const Answered& response) {
  if (!response.contains("used_by")) {
    return base::labelled_line("", fmt::format("'nexa job verdict {}' lists the jobs that used it",
                                               cell(response, "job")));
  }
  std::string text;
  const auto add = [&](const std::string& line) {
    text += base::labelled_line(text.empty() ? "used by" : "", line);
  };
  for (const Answered& job : rows_in(response, "used_by")) {
    add(fmt::format("job {} ({}): {}", cell(job, "job"), cell(job, "name"), cell(job, "use")));
  }
  if (!flag_in(response, "used_by_complete")) add("further jobs may have used it");
  if (text.empty()) add("none of your jobs");
  return text;
}

}  // namespace

bool lacks_comparison(const Answered& response) {
  const auto assurance = verify::assurance_in(response);
  return assurance && assurance->compared_with == 0;
}

std::string assurance_lines(const Answered& response) {
  const auto assurance = verify::assurance_in(response);
  if (!assurance) return "";
  std::string text = base::labelled_line("assurance", verify::assurance_text(*assurance));
  if (assurance->level == core::AssuranceLevel::node_record) {
    text += base::labelled_line("", verify::comparison_hint);
  }
  if (!number_in(response, "replaced_us")) return text;
  return text +
         base::labelled_line("replaced", time_cell(response, "replaced_us") +
                                             ": the earlier result was WRONG; discard its copies") +
         used_by_lines(response);
}

std::string assurance_cell(const Answered& job) {
  const auto assurance = verify::assurance_in(job);
  if (!assurance) return "-";
  return std::string(assurance->level_name()) +
         (assurance->is_verified() && assurance->partial ? ",partial" : "") +
         (number_in(job, "replaced_us") ? ",replaced" : "");
}

std::string uncompared_note(const Answered& list) {
  for (const Answered& job : rows_in(list, "jobs")) {
    const auto assurance = verify::assurance_in(job);
    if (assurance && assurance->level == core::AssuranceLevel::node_record) {
      return fmt::format("note: {}\n", verify::comparison_hint);
    }
  }
  return "";
}

std::string replaced_warning(const Answered& list) {
  std::vector<std::string> jobs;
  for (const Answered& job : rows_in(list, "replaced")) jobs.push_back(cell(job, "job"));
  if (jobs.empty()) return "";
  return fmt::format(
      "warning: {} {}: the accepted result was wrong and has been replaced\n"
      "     = help: fetch it again; 'nexa job verdict {}' lists the jobs that used it\n",
      jobs.size() == 1 ? "job" : "jobs", fmt::join(jobs, ", "), jobs.front());
}

}  // namespace nexa::cli
