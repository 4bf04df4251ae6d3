// Turns a submitted description into those of its jobs, which name other jobs by ID.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "daemon/api/array_calls.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/tasks/job_sources.hpp"
#include "formats/job/array_tasks.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/task_names.hpp"
#include "formats/job/task_selector.hpp"

namespace nexa::daemon {
namespace {

using core::ErrorCode;
using core::Result;
using JobLimits = formats::job::Limits;

core::Error with_pointer(std::string pointer, core::Error error) {
  error.where = {.file = std::move(pointer), .line = 0, .column = 0};
  return error;
}

/// A job that follows less of an array than its author may think.
void warn_of_partial_arrays(const Call& call, AskedJobs& asked) {
  const core::JobDescription& job = asked.common;
  std::set<std::string> selectors;
  std::set<std::uint32_t> ids;
  for (const core::JobDependency& earlier : job.after) ids.insert(earlier.job);
  for (const core::JobDependency& earlier : job.after) {
    if (!earlier.tasks.empty()) selectors.insert(earlier.tasks);
    if (!earlier.tasks.empty() || ids.contains(earlier.job + 1)) continue;
    const auto array = select_tasks(call, std::to_string(earlier.job));
    if (!array || array->tasks.size() == 1) continue;
    asked.warn("one_task", "/after",
               fmt::format("job {} is only the first task of its array", earlier.job),
               fmt::format("write {}_all for all tasks", earlier.job));
  }
  for (const core::JobInput& input : job.inputs) {
    if (const auto source = formats::job::parse_job_source(input.source)) {
      selectors.insert(source->tasks);
    }
  }
  for (const std::string& text : selectors) {
    const auto selector = formats::job::parse_task_selector(text);
    if (!selector || selector->state.empty()) continue;
    const auto array = select_tasks(call, std::to_string(selector->array));
    const auto is_open = [](const ArrayTask& task) { return task.end == JobPhase::waiting; };
    if (!array || std::none_of(array->tasks.begin(), array->tasks.end(), is_open)) continue;
    asked.warn("open_array", "/after",
               text + " selects by the current states, and the array has not finished",
               fmt::format("run 'nexa wait {}_all' first", selector->array));
  }
}

/// Inputs have no modification times, so to make, a target among them looks up to date.
void warn_of_stale_targets(AskedJobs& asked) {
  const core::JobDescription& job = asked.common;
  std::string text = job.script;
  for (const std::string& word : job.command) text += ' ' + word;
  std::replace_if(
      text.begin(), text.end(),
      [](char c) { return std::string_view("\n\t;&|()'\"").find(c) != std::string_view::npos; },
      ' ');
  text = ' ' + text + ' ';
  const auto has = [&](const char* word) {
    return text.find(fmt::format(" {} ", word)) != std::string::npos;
  };
  constexpr std::array forcing{"-B", "--always-make", "-F", "--forceall", "clean"};
  if (!(has("make") || has("snakemake")) || std::any_of(forcing.begin(), forcing.end(), has))
    return;
  for (const core::JobInput& input : job.inputs) {
    const auto is_it = [&](const core::JobOutput& output) {
      return ('/' + input.name + '/').find('/' + output.path + '/') != std::string::npos;
    };
    if (!input.name.ends_with(".o") && std::none_of(job.outputs.begin(), job.outputs.end(), is_it))
      continue;
    return asked.warn("stale_target", "/inputs",
                      fmt::format("the input '{}' may not be rebuilt, because inputs do not keep "
                                  "their modification times",
                                  input.name),
                      "run 'make -B' or 'snakemake -F', or leave it out of the inputs");
  }
}

Result<ArrayRecord> tasks_to_follow(const Call& call, const PlannedArrays& planned,
                                    const std::string& selector) {
  if (const auto found = planned.find(selector); found != planned.end()) return found->second;
  auto array = select_tasks(call, selector);
  if (!array || !array->tasks.empty()) return array;
  return core::make_error(ErrorCode::not_found, selector + " selects no task");
}

Result<void> check_task_inputs(const Call& call, const core::JobDescription& common,
                               const core::JobTask& task) {
  if (common.inputs.size() + task.inputs.size() > JobLimits::inputs ||
      common.environment.size() + task.environment.size() > JobLimits::variables) {
    return array_error(ErrorCode::limit_exceeded, "a task has more than 1000 inputs or variables");
  }
  for (const core::JobInput& input : task.inputs) {
    const auto source = formats::job::parse_job_source(input.source);
    if (!source) continue;
    // The user may read the jobs in `after`.
    const auto is_source = [&](const auto& earlier) { return earlier.job == source->job; };
    if (!source->tasks.empty() || !input.gathered.jobs.empty() ||
        std::none_of(common.after.begin(), common.after.end(), is_source)) {
      return array_error(ErrorCode::unsupported,
                         "a task's own input must name a job in 'after' by its ID");
    }
    core::JobDescription probe;
    probe.inputs = {input};
    if (auto there = check_sources(call.events, probe); !there) {
      return with_pointer("/array", there.error());
    }
  }
  return {};
}

/// Replaces the selectors in `after` by job IDs, and notes the jobs of those in `job://` inputs.
Result<void> resolve_selectors(const Call& call, const PlannedArrays& planned,
                               core::JobDescription& job) {
  const core::JobDescription given = job;
  std::set<std::uint32_t> known;
  std::size_t selected = 0;
  const auto follow = [&](const std::string& selector, const char* pointer) -> Result<ArrayRecord> {
    auto array = tasks_to_follow(call, planned, selector);
    if (!array) return with_pointer(pointer, array.error());
    if ((selected += array->tasks.size()) > JobLimits::dependencies) {
      return with_pointer(
          pointer, core::make_error(ErrorCode::limit_exceeded,
                                    fmt::format("with {} the job selects {} tasks; the limit is {}",
                                                selector, selected, JobLimits::dependencies),
                                    "combine them in several jobs first"));
    }
    for (const ArrayTask& task : array->tasks) {
      if (known.insert(task.job.value).second) job.after.push_back({task.job.value});
    }
    return array;
  };
  for (const core::JobDependency& earlier : std::exchange(job.after, {})) {
    if (earlier.tasks.empty()) {
      if (known.insert(earlier.job).second) job.after.push_back(earlier);
    } else if (const auto array = follow(earlier.tasks, "/after"); !array) {
      return array.error();
    }
  }
  selected = 0;
  for (core::JobInput& input : job.inputs) {
    input.gathered = {};  // a client must not name jobs that `after` lacks
    const auto source = formats::job::parse_job_source(input.source);
    if (!source || source->tasks.empty()) continue;
    const auto array = follow(source->tasks, "/inputs");
    if (!array) return array.error();
    if (source->is_one_task) {
      input.source = formats::job::job_source_text(array->tasks.front().job.value, source->path);
    } else {
      input.gathered = task_list(array->tasks, naming_of(call.events.cluster(), *array));
    }
  }
  return job == given ? Result<void>() : check_readable(job, "/inputs");
}

}  // namespace

core::Error array_error(ErrorCode code, std::string message, std::string hint) {
  return with_pointer("/array", core::make_error(code, std::move(message), std::move(hint)));
}

Result<void> check_readable(const core::JobDescription& job, const char* pointer) {
  const auto read = formats::parse_job_json(formats::to_json(job), "description");
  return read ? Result<void>() : with_pointer(pointer, read.error());
}

core::JobDescription AskedJobs::description_at(std::uint32_t index) const {
  core::JobDescription job = common;
  if (!tasks.empty()) formats::job::add_task(job, tasks[index]);
  for (const FollowedArray& array : followed) {
    const core::JobDependency earlier{
        std::ranges::lower_bound(array.tasks, index, {}, &ArrayTask::index)->job.value};
    if (std::ranges::count(job.after, earlier) == 0) job.after.push_back(earlier);
    for (const core::JobInput& input : array.inputs) {
      const std::string path = formats::job::parse_job_source(input.source)->path;
      job.inputs.push_back(
          {input.name, formats::job::job_source_text(earlier.job, path), {}, input.executable});
    }
  }
  return job;
}

JobAsked AskedJobs::event_at(const Call& call, std::uint32_t first, std::uint32_t index) const {
  JobAsked fact{.job = call.events.cluster().next_job(),
                .user = call.caller.user,
                .description = description_at(index),
                .array_first = common.array ? first : 0,
                .array_index = index,
                .batch_job = batch_job,
                .handling = handling};
  if (index == indexes.front()) fact.steps = steps;
  fact.handling.awaits_staging = formats::job::reads_other_jobs(fact.description);
  fact.handling.unbuffers_python = !batch_job && !common.is_native();
  return fact;
}

Result<void> expand_jobs(const Call& call, core::JobDescription job, const PlannedArrays& planned,
                         AskedJobs& asked) {
  asked.common = std::move(job);
  std::optional<core::JobArray>& array = asked.common.array;
  if (array && !(array->csv.empty() && array->files.empty())) {
    return array_error(ErrorCode::unsupported, "nexad cannot read the array's table or files",
                       "submit the job with nexa or the Python client, or list its 'tasks'");
  }
  if (array && !array->follow.empty())
    return array_error(ErrorCode::invalid_argument, "only a step of a workflow can follow another");
  if (array) {
    auto naming = formats::job::naming_of(*array);
    if (!naming) return with_pointer("/array/name_by", naming.error());
    asked.naming = std::move(*naming);
    asked.tasks = std::exchange(array->tasks, {});
  }
  const core::JobArray range = array.value_or(core::JobArray{});
  for (std::uint64_t index = range.first; index <= range.last; index += range.step) {
    asked.indexes.push_back(static_cast<std::uint32_t>(index));
  }
  warn_of_partial_arrays(call, asked);
  warn_of_stale_targets(asked);
  if (auto done = resolve_selectors(call, planned, asked.common); !done) return done.error();
  if (!asked.followed.empty()) {
    if (auto done = check_readable(asked.description_at(range.first), "/after"); !done) return done;
  }
  for (const core::JobTask& task : asked.tasks) {
    if (auto done = check_task_inputs(call, asked.common, task); !done) return done.error();
  }
  return {};
}

}  // namespace nexa::daemon
