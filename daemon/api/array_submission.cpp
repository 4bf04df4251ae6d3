// Turns a submitted description into those of its jobs, which name no selectors and no other tasks.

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

core::Error array_error(ErrorCode code, std::string message, std::string hint = {}) {
  return with_pointer("/array", core::make_error(code, std::move(message), std::move(hint)));
}

void add_warning(AskedJobs& asked, const char* code, const char* pointer,
                 const std::string& message, const std::string& hint) {
  asked.warnings.push_back(
      {{"code", code}, {"message", message}, {"hint", hint}, {"pointer", pointer}});
}

/// A job that follows less of an array than its author may think.
void warn_of_partial_arrays(const Call& call, AskedJobs& asked) {
  const core::JobDescription& job = asked.common;
  std::set<std::string> selectors;
  for (const core::JobDependency& earlier : job.after) {
    const auto is_of_it = [&](const core::JobDependency& one) {
      return one.job == earlier.job + 1;
    };
    if (!earlier.tasks.empty()) selectors.insert(earlier.tasks);
    if (!earlier.tasks.empty() || std::any_of(job.after.begin(), job.after.end(), is_of_it))
      continue;
    const auto array = select_tasks(call, std::to_string(earlier.job));
    if (!array || array->tasks.size() == 1) continue;
    add_warning(asked, "one_task", "/after",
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
    add_warning(asked, "open_array", "/after",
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
    return add_warning(asked, "stale_target", "/inputs",
                       fmt::format("the input '{}' may not be rebuilt, because inputs do not keep "
                                   "their modification times",
                                   input.name),
                       "run 'make -B' or 'snakemake -F', or leave it out of the inputs");
  }
}

Result<std::vector<ArrayTask>> tasks_to_follow(const Call& call, const std::string& selector) {
  auto array = select_tasks(call, selector);
  if (!array) return array.error();
  if (array->tasks.empty()) {
    return core::make_error(ErrorCode::not_found, selector + " selects no task");
  }
  if (array->tasks.size() <= JobLimits::dependencies) return std::move(array->tasks);
  return core::make_error(ErrorCode::limit_exceeded,
                          fmt::format("{} has {} tasks; a job can follow at most {}", selector,
                                      array->tasks.size(), JobLimits::dependencies),
                          "combine ranges of them in several jobs first");
}

/// The event log must be able to read the description again.
Result<void> check_readable(const core::JobDescription& job, const char* pointer) {
  const auto read = formats::parse_job_json(formats::to_json(job), "description");
  return read ? Result<void>() : with_pointer(pointer, read.error());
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
    if (!source->tasks.empty() ||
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

/// Otherwise the array would mix the results of two different lists of tasks.
bool is_same_task(const core::JobDescription& earlier, const core::JobTask& task) {
  const auto has_input = [&](const core::JobInput& input) {
    return std::find(earlier.inputs.begin(), earlier.inputs.end(), input) != earlier.inputs.end();
  };
  return std::includes(earlier.environment.begin(), earlier.environment.end(),
                       task.environment.begin(), task.environment.end()) &&
         std::all_of(task.inputs.begin(), task.inputs.end(), has_input);
}

/// A changed input may be the fix, or may shift what each index means.
Result<void> compare_with_kept_task(const core::JobDescription& kept, AskedJobs& asked) {
  const core::JobDescription& job = asked.common;
  const auto same_path = [](const auto& a, const auto& b) { return a.path == b.path; };
  if (job.name != kept.name || !std::equal(job.outputs.begin(), job.outputs.end(),
                                           kept.outputs.begin(), kept.outputs.end(), same_path)) {
    return array_error(ErrorCode::invalid_argument,
                       fmt::format("array {} has another name or other outputs", asked.rerun),
                       "check its ID, or submit a new array");
  }
  const auto changed = std::find_if(job.inputs.begin(), job.inputs.end(), [&](const auto& input) {
    return std::find(kept.inputs.begin(), kept.inputs.end(), input) == kept.inputs.end();
  });
  if (changed == job.inputs.end()) return {};
  add_warning(asked, "changed_input", "/inputs",
              fmt::format("the input '{}' has changed, and the tasks that have not failed keep the "
                          "results of the earlier one",
                          changed->name),
              "submit a new array if the change affects them");
  return {};
}

Result<void> keep_failed_tasks(const Call& call, AskedJobs& asked) {
  const auto array = select_tasks(call, std::to_string(asked.rerun));
  if (!array) return array.error();
  if (array->user != call.caller.user) {
    return core::make_error(ErrorCode::refused, "only its submitter can run an array again");
  }
  const auto has_index = [](const ArrayTask& task, std::uint32_t index) {
    return task.index == index;
  };
  if (!asked.common.array || !std::equal(array->tasks.begin(), array->tasks.end(),
                                         asked.indexes.begin(), asked.indexes.end(), has_index)) {
    return array_error(ErrorCode::invalid_argument,
                       fmt::format("the job does not have the {} tasks of array {}",
                                   array->tasks.size(), asked.rerun));
  }
  asked.indexes.clear();
  const JobRecord* kept = nullptr;
  for (const ArrayTask& task : array->tasks) {
    if (task.end == JobPhase::failed || task.end == JobPhase::cancelled) {
      asked.indexes.push_back(task.index);
      continue;
    }
    if (kept == nullptr) kept = call.events.cluster().find(task.job);
    const JobRecord* const job =
        asked.tasks.empty() ? nullptr : call.events.cluster().find(task.job);
    if (job == nullptr || is_same_task(job->description, asked.tasks[task.index])) continue;
    return array_error(ErrorCode::invalid_argument,
                       fmt::format("task {}_{} has not failed, but its values or files differ now",
                                   asked.rerun, task.index),
                       "submit a new array");
  }
  if (!asked.indexes.empty()) {
    return kept == nullptr ? Result<void>() : compare_with_kept_task(kept->description, asked);
  }
  return core::make_error(ErrorCode::conflict,
                          fmt::format("array {} has no failed or cancelled task", asked.rerun));
}

/// Replaces the selectors in `after` and in `job://` inputs by job IDs.
Result<void> resolve_selectors(const Call& call, core::JobDescription& job) {
  const core::JobDescription given = job;
  std::set<std::uint32_t> known;
  const auto follow = [&](std::uint32_t id) {
    if (known.insert(id).second) job.after.push_back({id});
  };
  job.after.clear();
  job.inputs.clear();
  for (const core::JobDependency& earlier : given.after) {
    if (earlier.tasks.empty()) {
      follow(earlier.job);
      continue;
    }
    const auto tasks = tasks_to_follow(call, earlier.tasks);
    if (!tasks) return with_pointer("/after", tasks.error());
    for (const ArrayTask& task : *tasks) follow(task.job.value);
  }
  for (const core::JobInput& input : given.inputs) {
    const auto source = formats::job::parse_job_source(input.source);
    if (!source || source->tasks.empty()) {
      job.inputs.push_back(input);
      continue;
    }
    const auto tasks = tasks_to_follow(call, source->tasks);
    if (!tasks) return with_pointer("/inputs", tasks.error());
    const std::string path = source->path.empty() ? "" : '/' + source->path;
    for (const ArrayTask& task : *tasks) {
      follow(task.job.value);
      core::JobInput& one = job.inputs.emplace_back(input);
      one.source = fmt::format("job://{}{}", task.job.value, path);
      if (!source->is_one_task) one.name += fmt::format("/{}{}", task.index, path);
    }
    if (job.inputs.size() > JobLimits::inputs) break;
  }
  return job == given ? Result<void>() : check_readable(job, "/inputs");
}

}  // namespace

core::JobDescription AskedJobs::description_at(std::uint32_t index) const {
  core::JobDescription job = common;
  if (!tasks.empty()) formats::job::add_task(job, tasks[index]);
  return job;
}

Result<AskedJobs> asked_jobs(const Call& call, core::JobDescription job, std::uint32_t rerun) {
  AskedJobs asked{.common = std::move(job), .tasks = {}, .indexes = {}, .rerun = rerun};
  std::optional<core::JobArray>& array = asked.common.array;
  if (array && !(array->csv.empty() && array->files.empty())) {
    return array_error(ErrorCode::unsupported, "nexad cannot read the array's table or files",
                       "submit the job with nexa or the Python client, or list its 'tasks'");
  }
  if (array) asked.tasks = std::exchange(array->tasks, {});
  const core::JobArray range = array.value_or(core::JobArray{});
  for (std::uint64_t index = range.first; index <= range.last; index += range.step) {
    asked.indexes.push_back(static_cast<std::uint32_t>(index));
  }
  warn_of_partial_arrays(call, asked);
  warn_of_stale_targets(asked);
  if (auto done = resolve_selectors(call, asked.common); !done) return done.error();
  for (const core::JobTask& task : asked.tasks) {
    if (auto done = check_task_inputs(call, asked.common, task); !done) return done.error();
  }
  if (auto done = rerun == 0 ? Result<void>() : keep_failed_tasks(call, asked); !done) {
    return done.error();
  }
  return asked;
}

}  // namespace nexa::daemon
