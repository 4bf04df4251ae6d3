#include "cli/job/workflow_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <utility>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/job/array_report.hpp"
#include "cli/job/diagnosis_report.hpp"
#include "cli/job/job_outputs.hpp"
#include "cli/job/job_selection.hpp"
#include "cli/job/job_submission.hpp"
#include "cli/job/job_wait.hpp"

namespace nexa::cli {
namespace {

using core::Result;

/// The user's last job with this name, or its array; zero if there is none.
Result<std::uint32_t> last_job_named(DaemonLink& link, const std::string& name) {
  Answered with{{"all", true},
                {"user", text_in(link.hello, "user")},
                {"name", name},
                {"newest_first", true},
                {"limit", 1}};
  while (true) {
    const auto page = link.client.call("job.list", with);
    if (!page) return page.error();
    if (const Answered jobs = rows_in(page->result, "jobs"); !jobs.empty()) {
      const auto first = number_in(member(jobs.front(), "array"), "first");
      return static_cast<std::uint32_t>(first.value_or(number_in(jobs.front(), "job").value_or(0)));
    }
    if (!page->result.contains("next_cursor")) return 0U;
    with["cursor"] = page->result["next_cursor"];
  }
}

class WorkflowRun {
 public:
  WorkflowRun(DaemonLink& link, const formats::WorkflowFile& workflow, const WorkflowOptions& given,
              const GlobalOptions& options)
      : link_(link), workflow_(workflow), given_(given), options_(options) {}

  int run() {
    for (const formats::WorkflowStep& step : workflow_.steps) {
      if (const int code = submit(step); code != exit_done) return cancel_if_interrupted(code);
    }
    const auto ended = given_.waits ? finish() : Result<bool>(true);
    if (!ended) return cancel_if_interrupted(report_call_error(ended.error(), options_));
    if (options_.json) {
      base::print(document_text(document_of(
          "nexa.workflow/1", Answered{{"name", workflow_.name}, {"steps", std::move(rows_)}})));
    }
    return *ended ? exit_done : exit_failed;
  }

 private:
  void say(const std::string& text) const {
    if (!options_.json && !options_.quiet && !options_.parsable) base::print(text);
  }

  int submit(const formats::WorkflowStep& step) {
    const auto earlier = last_job_named(link_, step.file.job.name);
    if (!earlier) return report_call_error(earlier.error(), options_);
    formats::JobFile file = step.file;
    formats::bind_steps(file.job, jobs_);
    std::string steps;
    for (const formats::WorkflowStep& one : workflow_.steps) {
      steps += (steps.empty() ? "" : ",") + one.name;
    }
    JobSubmission submission(given_.file, options_, std::move(file), *earlier, std::move(steps));
    if (given_.compare) submission.demand_comparison(link_.hello);
    const auto answer = submission.submit(link_.client);
    // An earlier step may fail before this one is submitted.
    if (!answer && answer.error().code == core::ErrorCode::conflict) explain_failures();
    if (!answer) return submission.report(answer.error());
    const std::vector<std::uint32_t> started = submitted_jobs(*answer);
    const auto reused = number_in(*answer, "reused");
    if (started.empty() && !reused) {
      return report_call_error(
          core::make_error(core::ErrorCode::corrupt, "invalid response from nexad: missing job ID"),
          options_);
    }
    const formats::StepJob job{reused ? static_cast<std::uint32_t>(*reused) : started.front(),
                               step.file.job.array.has_value()};
    jobs_[step.name] = job;
    if (given_.waits) {
      // Now, because another run of a workflow of this name may replace tasks.
      const auto array = tasks_of(job, "_all");
      if (!array) return report_call_error(array.error(), options_);
      tasks_[step.name] = rows_in(*array, "tasks");
    }
    started_.insert(started_.end(), started.begin(), started.end());
    rows_.push_back({{"step", step.name}, {"selector", job.selector()}, {"submitted", started}});
    const std::string count = base::counted(started.size(), job.is_array ? "task" : "job");
    say(fmt::format("step {} is {}: {}\n", step.name, job.selector(),
                    started.empty() ? "unchanged"
                    : reused        ? count + " submitted, the others are unchanged"
                                    : count + " submitted"));
    if (options_.parsable && !options_.json) base::print(step.name + '|' + job.selector() + '\n');
    return exit_done;
  }

  /// As `array.show` lists them. A single job is listed whatever its state.
  Result<Answered> tasks_of(const formats::StepJob& job, const char* which) {
    if (job.is_array) return show_array(link_.client, std::to_string(job.id) + which);
    return Answered{{"tasks", Answered::array({Answered{{"job", job.id}}})}};
  }

  void explain_failures() {
    for (const auto& [name, job] : jobs_) {
      const auto shown_job = tasks_of(job, "_failed");
      const Answered tasks = shown_job ? rows_in(*shown_job, "tasks") : Answered::array();
      if (tasks.empty()) continue;
      const auto verdict =
          link_.client.call("job.verdict", {{"job", member(tasks.front(), "job")}});
      if (!verdict || text_in(verdict->result, "outcome") != "failed") continue;
      const auto text =
          ended_jobs_text(link_.client, Answered{{"jobs", Answered::array({verdict->result})}}, 0);
      if (text) say(fmt::format("step {}: {}", name, *text));
    }
  }

  /// Whether all steps were accepted.
  Result<bool> finish() {
    std::vector<std::uint32_t> all;
    for (const auto& [name, tasks] : tasks_) {
      for (const Answered& task : tasks) {
        all.push_back(static_cast<std::uint32_t>(number_in(task, "job").value_or(0)));
      }
    }
    const auto waited = wait_for_jobs(link_.client, all, options_,
                                      given_.outlasts_nexad ? given_.connect : nullptr);
    if (!waited) return waited.error();
    std::map<std::int64_t, Answered> ended;
    for (Answered& job : rows_in(*waited, "jobs")) {
      const std::int64_t id = number_in(job, "job").value_or(0);
      ended[id] = std::move(job);
    }
    for (Answered& row : rows_) {
      if (auto done = finish_step(row, ended); !done) return done.error();
    }
    if (has_outputs_) say(base::labelled_line("outputs", given_.output + "/STEP"));
    return all_accepted(*waited);
  }

  Result<void> finish_step(Answered& row, std::map<std::int64_t, Answered>& ended) {
    const std::string name = text_in(row, "step");
    const formats::StepJob& step = jobs_.at(name);
    Answered jobs = Answered::array();
    for (const Answered& task : tasks_.at(name)) {
      const std::int64_t id = number_in(task, "job").value_or(0);
      Answered job = ended[id];
      job.update(task);
      if (step.is_array) job["state"] = member(job, "outcome");
      const std::string index = std::to_string(number_in(task, "index").value_or(0));
      if (auto done = fetch(job, step.is_array ? fmt::format("{}/{}", name, index) : name); !done) {
        return done;
      }
      jobs.push_back(std::move(job));
    }
    row["jobs"] = std::move(jobs);
    const auto text = ended_jobs_text(link_.client, row, step.is_array ? step.id : 0);
    if (!text) return text.error();
    say(fmt::format("step {}: {}", name, *text));
    return {};
  }

  Result<void> fetch(Answered& job, const std::string& below) {
    if (given_.output.empty() || text_in(job, "outcome") != "accepted") return {};
    const auto written =
        write_outputs(link_.client, static_cast<std::uint32_t>(number_in(job, "job").value_or(0)),
                      given_.output + '/' + below);
    if (!written) return written.error();
    has_outputs_ = true;
    job["output"] = written->folder;
    if (written->listing.contains("warnings")) job["warnings"] = written->listing["warnings"];
    if (options_.json) return {};
    base::print(listing_warning(written->listing) + warnings_text(written->listing), stderr);
    return {};
  }

  int cancel_if_interrupted(int code) {
    if (!StopSignals::stop_wanted() || given_.output.empty()) return code;
    auto client = given_.connect();
    for (auto job = started_.rbegin(); client && job != started_.rend(); ++job) {
      static_cast<void>(client->call("job.cancel", Answered{{"job", *job}}).has_value());
    }
    return code;
  }

  DaemonLink& link_;
  const formats::WorkflowFile& workflow_;
  const WorkflowOptions& given_;
  const GlobalOptions& options_;
  std::map<std::string, formats::StepJob> jobs_;
  std::map<std::string, Answered> tasks_;
  std::vector<std::uint32_t> started_;
  Answered rows_ = Answered::array();
  bool has_outputs_ = false;
};

}  // namespace

int run_workflow(DaemonLink& link, const formats::WorkflowFile& workflow,
                 const WorkflowOptions& given, const GlobalOptions& options) {
  return WorkflowRun(link, workflow, given, options).run();
}

core::JobDescription largest_step(const formats::WorkflowFile& workflow) {
  core::JobDescription largest = workflow.steps.front().file.job;
  core::JobResources& most = largest.resources;
  for (const formats::WorkflowStep& step : workflow.steps) {
    const core::JobDescription& job = step.file.job;
    most.cores = std::max(most.cores, job.resources.cores);
    most.memory_kib = std::max(most.memory_kib, job.resources.memory_kib);
    most.disk_kib = std::max(most.disk_kib, job.resources.disk_kib);
    if (job.array) largest.array = job.array;
  }
  return largest;
}

}  // namespace nexa::cli
