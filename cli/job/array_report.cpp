#include "cli/job/array_report.hpp"

#include <fmt/format.h>

#include "base/text/words.hpp"
#include "cli/job/assurance_report.hpp"
#include "cli/job/diagnosis_report.hpp"
#include "cli/job/verdict_report.hpp"
#include "verify/attest/assurance.hpp"

namespace nexa::cli {
namespace {

std::string ended_job_line(const Answered& job) {
  std::string text = fmt::format("job {}: {}", cell(job, "job"), cell(job, "outcome"));
  if (const auto assurance = verify::assurance_in(job)) {
    text += ", " + shown(verify::assurance_text(*assurance));
  }
  return text + '\n';
}

}  // namespace

std::string counts_text(const Answered& array) {
  std::string text;
  for (const char* state :
       {"held", "waiting", "running", "accepted", "purged", "failed", "cancelled"}) {
    const std::int64_t count = number_in(member(array, "counts"), state).value_or(0);
    if (count > 0) text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, state);
  }
  return text;
}

std::string tasks_summary(const Answered& jobs, std::uint32_t array) {
  Answered counts = Answered::object();
  std::int64_t compared = 0;
  std::int64_t partly = 0;
  for (const Answered& job : jobs) {
    const std::string state = text_in(job, "state");
    counts[state] = counts.value(state, 0) + 1;
    const auto assurance = verify::assurance_in(job);
    if (assurance && assurance->is_verified()) ++(assurance->partial ? partly : compared);
  }
  const std::int64_t accepted = counts.value("accepted", 0);
  std::string text =
      fmt::format("{}{}: {}\n", array == 0 ? "" : fmt::format("array {}, ", array),
                  base::counted(jobs.size(), "task"), counts_text(Answered{{"counts", counts}}));
  if (accepted > 0) {
    std::string levels = fmt::format("{} verified", compared);
    if (partly > 0) levels += fmt::format(", {} verified in part", partly);
    const std::int64_t others = accepted - compared - partly;
    if (others > 0) levels += fmt::format(", {} NOT verified", others);
    text += base::labelled_line("assurance", levels);
  }
  if (array == 0 || counts.value("failed", 0) + counts.value("cancelled", 0) == 0) return text;
  return text +
         base::labelled_line(
             "next", fmt::format("'nexa queue {0}_all' lists the reasons; "
                                 "--rerun {0}, or a workflow's next run, repeats those tasks",
                                 array));
}

core::Result<std::string> ended_jobs_text(protocol::Client& client, const Answered& waited,
                                          std::uint32_t array) {
  const Answered jobs = rows_in(waited, "jobs");
  std::string text;
  std::size_t explained = 0;
  for (const Answered& job : jobs) {
    if (text_in(job, "outcome") != "failed" || explained++ >= most_explained_tasks) {
      if (array == 0) text += ended_job_line(job);
      continue;
    }
    const auto verdict = client.call("job.verdict", Answered{{"job", member(job, "job")}});
    if (!verdict) return verdict.error();
    text += verdict_line(verdict->result) + diagnosis_line(verdict->result) +
            failure_log_line(verdict->result) + warnings_text(verdict->result);
  }
  return text + (array == 0 ? "" : tasks_summary(jobs, array)) + uncompared_note(waited);
}

}  // namespace nexa::cli
