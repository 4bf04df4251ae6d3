#include "cli/job/workflow_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <numeric>
#include <set>
#include <utility>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/job/array_report.hpp"
#include "cli/job/diagnosis_report.hpp"
#include "cli/job/job_outputs.hpp"
#include "cli/job/job_wait.hpp"
#include "cli/job/stderr_notes.hpp"
#include "cli/job/task_listing.hpp"
#include "cli/job/workflow_submission.hpp"

namespace nexa::cli {
namespace {

using core::Result;

class WorkflowRun {
 public:
  WorkflowRun(DaemonLink& link, const formats::WorkflowFile& workflow, const WorkflowOptions& given,
              const GlobalOptions& options)
      : link_(link), workflow_(workflow), given_(given), options_(options) {}

  int run() {
    WorkflowSubmission submission(workflow_, given_, options_);
    const auto reply = submission.submit(link_);
    if (!reply) return submission.report(reply.error(), link_.client.error_pointer());
    if (given_.is_dry_run) return print_plan(*reply);
    for (const protocol::StepReply& step : reply->steps) note_step(step);
    if (reply->cancelled != 0)
      say(base::counted(reply->cancelled, "open job") + " of an earlier version cancelled\n");
    const auto ended = given_.waits ? finish(*reply) : Result<bool>(true);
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

  [[nodiscard]] int print_plan(const protocol::WorkflowReply& reply) const {
    for (const protocol::StepReply& step : reply.steps) {
      say(fmt::format("step {}: {}\n", step.step, step_plan_text(step, true)));
      if (options_.parsable && !options_.json)
        base::print(fmt::format("{}|{}\n", step.step, step.submitted));
    }
    if (reply.cancelled != 0) {
      say(base::counted(reply.cancelled, "open job") +
          " of an earlier version would be cancelled\n");
    }
    Answered document{{"schema", "nexa.workflow_dry_run/1"}, {"name", workflow_.name}};
    base::JsonRecord record(document);
    workflow_fields(record, base::for_writing(reply));
    if (options_.json) base::print(document_text(document));
    return exit_done;
  }

  void note_step(const protocol::StepReply& step) {
    const std::string selector = formats::StepJob{step.job, step.is_array}.selector();
    std::vector<std::uint32_t> started(step.submitted);
    std::iota(started.begin(), started.end(), step.first_submitted);
    started_.insert(started_.end(), started.begin(), started.end());
    Answered row{{"step", step.step}, {"selector", selector}, {"submitted", started}};
    base::JsonRecord(row).list("reasons", base::for_writing(step.reasons), protocol::reason_fields);
    rows_.push_back(std::move(row));
    say(fmt::format("step {} is {}: {}\n", step.step, selector, step_plan_text(step, false)));
    if (options_.parsable && !options_.json) base::print(step.step + '|' + selector + '\n');
  }

  /// Whether all steps were accepted.
  Result<bool> finish(const protocol::WorkflowReply& reply) {
    // Before the wait, because another run of a workflow of this name may replace tasks.
    std::vector<formats::job::TaskTable> tables;
    std::vector<std::uint32_t> all;
    for (const protocol::StepReply& step : reply.steps) {
      auto table = step.is_array ? fetch_task_table(link_.client, std::to_string(step.job))
                                 : formats::job::TaskTable{};
      if (!table) return table.error();
      if (!step.is_array) table->rows.emplace_back().job = step.job;
      for (const formats::job::TaskRow& task : table->rows) all.push_back(task.job);
      tables.push_back(std::move(*table));
    }
    bool are_accepted = true;
    // More IDs than those of the largest array would not fit into a request.
    for (auto next = all.begin(); next != all.end();) {
      const auto end = next + std::min<std::ptrdiff_t>(all.end() - next, 100'000);
      const auto waited = wait_for_jobs(link_.client, {std::exchange(next, end), end}, options_,
                                        given_.outlasts_nexad ? given_.connect : nullptr);
      if (!waited) return waited.error();
      ended_.merge(ended_jobs(*waited));
      are_accepted = are_accepted && all_accepted(*waited);
    }
    for (std::size_t i = 0; i < tables.size(); ++i) {
      if (auto done = finish_step(reply.steps[i], tables[i], rows_[i]); !done) return done.error();
    }
    if (has_outputs_) say(base::labelled_line("outputs", given_.output + "/STEP"));
    return are_accepted;
  }

  Result<void> finish_step(const protocol::StepReply& step, formats::job::TaskTable& table,
                           Answered& row) {
    for (formats::job::TaskRow& task : table.rows) note_end(ended_[task.job], task);
    if (step.is_array && !given_.output.empty()) {
      if (auto done = write_task_table(table, given_.output + '/' + step.step); !done) return done;
      has_outputs_ = true;
    }
    for (const formats::job::TaskRow& task : table.rows) {
      Answered job = ended_[task.job];
      if (step.is_array) job.update({{"index", task.index}, {"state", member(job, "outcome")}});
      if (auto done = fetch(job, step.is_array ? step.step + '/' + task.directory : step.step);
          !done)
        return done;
      row["jobs"].push_back(std::move(job));
    }
    const auto text = ended_jobs_text(link_.client, row, step.is_array ? step.job : 0);
    if (!text) return text.error();
    say(fmt::format("step {}: {}", step.step, *text));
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
    base::print(listing_warning(written->listing), stderr);
    // The tasks of a step mostly have the same.
    const std::string step = below.substr(0, below.find('/'));
    std::string messages;
    for (const Answered& warning : rows_in(job, "warnings")) messages += cell(warning, "message");
    if (warned_.insert(step + '/' + messages).second)
      base::print(warnings_text(written->listing), stderr);
    if (!options_.quiet) base::print(stderr_notes_[step].note_on(written->listing), stderr);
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
  std::map<std::uint32_t, Answered> ended_;
  std::set<std::string> warned_;
  std::map<std::string, StderrNotes> stderr_notes_;  ///< by step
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
