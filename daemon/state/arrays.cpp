#include "daemon/state/arrays.hpp"

#include <algorithm>
#include <utility>

#include "base/text/plain_text.hpp"
#include "daemon/state/cluster.hpp"
#include "formats/job/task_names.hpp"

namespace nexa::daemon {
namespace {

template <class Tasks>
auto task_at_least(Tasks& tasks, std::uint32_t index) {
  return std::lower_bound(
      tasks.begin(), tasks.end(), index,
      [](const ArrayTask& task, std::uint32_t wanted) { return task.index < wanted; });
}

WorkflowKey workflow_key(const JobRecord& job) {
  return {job.user, job.description.name.substr(0, job.description.name.rfind('.'))};
}

/// Null if the job is no step of a workflow.
template <class Workflows>
auto step_of_job(Workflows& workflows, const JobRecord& job)
    -> decltype(workflows.begin()->second.data()) {
  const std::string& name = job.description.name;
  // The names of both the workflow and the step may have dots.
  for (std::size_t dot = name.find('.'); dot != std::string::npos; dot = name.find('.', dot + 1)) {
    const auto workflow =
        workflows.find({job.user, name.substr(0, dot), job.handling.workflow_directory});
    if (workflow == workflows.end()) continue;
    const auto step =
        std::ranges::find(workflow->second, name.substr(dot + 1), &WorkflowStep::name);
    if (step != workflow->second.end()) return &*step;
  }
  return nullptr;
}

/// Zero if the array has lost that index.
core::JobId job_at_index(const ArrayRecord& array, std::uint32_t index) {
  const auto task = task_at_least(array.tasks, index);
  return task != array.tasks.end() && task->index == index ? task->job : core::JobId{};
}

}  // namespace

core::JobId Arrays::successor_of(const JobRecord& job) const {
  if (const auto array = by_id.find(core::JobId{job.array_first}); array != by_id.end()) {
    return std::max(job.id, job_at_index(array->second, job.array_index));
  }
  const WorkflowStep* const step = step_of_job(workflows, job);
  return step == nullptr || step->job < job.id || by_id.contains(step->job) ? job.id : step->job;
}

bool Arrays::is_current(const JobRecord& job) const {
  const WorkflowStep* const step = step_of_job(workflows, job);
  const core::JobId first = job.array_first == 0 ? job.id : core::JobId{job.array_first};
  if (step != nullptr && (step->is_removed || step->job > first)) return false;
  const auto array = by_id.find(first);
  return array == by_id.end() || job_at_index(array->second, job.array_index) == job.id;
}

std::string Arrays::values_text(const JobRecord& job) const {
  constexpr std::size_t most_bytes = 120;
  const auto array = by_id.find(core::JobId{job.array_first});
  if (array == by_id.end() || !array->second.naming) return {};
  const core::TaskNaming& naming = *array->second.naming;
  std::string text;
  for (const bool is_in_name : {true, false}) {
    for (const auto& [name, value] : job.description.environment) {
      if (text.size() > most_bytes || !std::ranges::binary_search(naming.variables, name) ||
          (std::ranges::count(naming.name_by, name) != 0) != is_in_name)
        continue;
      if (!text.empty()) text += ' ';
      if (name != "NEXA_ARRAY_VALUE") text += name + '=';
      text += value.substr(0, most_bytes + 1);
    }
  }
  return base::plain_line(text.substr(0, most_bytes)) + (text.size() > most_bytes ? "…" : "");
}

core::Result<void> Arrays::define(const Cluster& cluster, const ArrayDefined& event) {
  auto array = find_array(cluster, event.array);
  const std::vector<std::uint32_t> jobs = formats::job::numbers_in_ranges(event.tasks.jobs);
  const std::vector<std::uint32_t> indexes = formats::job::numbers_in_ranges(event.tasks.indexes);
  if (!array || jobs.size() != indexes.size() || !std::ranges::is_sorted(indexes))
    return core::make_error(core::ErrorCode::not_found, "no array has such tasks");
  array->naming = event.tasks.naming;
  if (!jobs.empty()) {
    std::map<std::uint32_t, JobPhase> ends;
    for (const ArrayTask& task : std::exchange(array->tasks, {})) ends[task.job.value] = task.end;
    for (std::size_t i = 0; i < jobs.size(); ++i) {
      if (!ends.contains(jobs[i]))
        return core::make_error(core::ErrorCode::not_found, "the array lacks a job");
      array->tasks.push_back({indexes[i], core::JobId{jobs[i]}, ends[jobs[i]]});
    }
    array->failures = static_cast<std::uint32_t>(
        std::ranges::count(array->tasks, JobPhase::failed, &ArrayTask::end));
  }
  by_id[event.array] = std::move(*array);
  return {};
}

void Arrays::define(const WorkflowDefined& event) {
  constexpr std::size_t most_steps = 2000;
  if (event.adopts) workflows.erase(WorkflowKey{event.user, event.name});
  std::vector<WorkflowStep>& steps = workflows[{event.user, event.name, event.directory}];
  for (WorkflowStep& former : std::exchange(steps, event.steps)) {
    if (steps.size() >= most_steps ||
        std::ranges::count(event.steps, former.name, &WorkflowStep::name) != 0)
      continue;
    former.is_removed = true;
    steps.push_back(std::move(former));
  }
}

void ArrayRecord::put(const JobRecord& job) {
  if (tasks.empty()) {
    user = job.user;
    name = job.description.name;
    submitted = job.submitted;
  }
  auto task = task_at_least(tasks, job.array_index);
  if (task == tasks.end() || task->index != job.array_index) task = tasks.insert(task, ArrayTask{});
  if (task->job > job.id) return;
  if (task->end == JobPhase::failed) --failures;
  *task = {job.array_index, job.id, job.decided ? job.phase() : JobPhase::waiting};
  if (task->end == JobPhase::failed) ++failures;
}

void Arrays::add(const Cluster& cluster, const JobRecord& job,
                 const std::vector<std::string>& steps) {
  if (!steps.empty()) {
    std::vector<WorkflowStep>& workflow = workflows[workflow_key(job)];
    std::map<std::string, core::JobId> earlier;
    for (const WorkflowStep& step : std::exchange(workflow, {})) earlier[step.name] = step.job;
    for (const std::string& name : steps) workflow.push_back({name, earlier[name]});
  }
  const core::JobId first{job.array_first};
  if (WorkflowStep* const step = step_of_job(workflows, job)) {
    step->job = first.value == 0 ? job.id : first;
  }
  if (first.value == 0) return;
  if (!by_id.contains(first)) {
    ArrayRecord earlier = find_array(cluster, first).value_or(ArrayRecord{});
    by_id.emplace(first, std::move(earlier));
  }
  by_id.at(first).put(job);
}

std::vector<core::JobId> Arrays::note_verdict(const JobRecord& job) {
  const auto found = by_id.find(core::JobId{job.array_first});
  // Under release 0.3, the failure of a replaced task could stop its array too.
  if (found == by_id.end() ||
      (found->second.naming && job_at_index(found->second, job.array_index) != job.id))
    return {};
  ArrayRecord& array = found->second;
  array.put(job);
  array.last_verdict = job.decided->time;
  const std::uint32_t most = job.description.array ? job.description.array->max_failures : 0;
  if (job.phase() != JobPhase::failed || most == 0 || array.failures < most) return {};
  std::vector<core::JobId> open;
  for (const ArrayTask& task : array.tasks) {
    if (task.end == JobPhase::waiting) open.push_back(task.job);
  }
  return open;
}

void Arrays::forget_workflows(const JobIds& ids) {
  std::erase_if(workflows, [&](const auto& workflow) {
    const auto has_run = [](const WorkflowStep& step) { return step.job.value != 0; };
    const auto is_kept = [&](const WorkflowStep& step) { return ids.contains(step.job); };
    return std::ranges::any_of(workflow.second, has_run) &&
           std::ranges::none_of(workflow.second, is_kept);
  });
}

std::optional<ArrayRecord> find_array(const Cluster& cluster, core::JobId first) {
  const auto& known = cluster.arrays().by_id;
  if (const auto found = known.find(first); found != known.end()) return found->second;
  ArrayRecord array;
  for (core::JobId id = first; id.value != 0; ++id.value) {
    const JobRecord* const job = cluster.find(id);
    if (job == nullptr || job->array_first != first.value) break;
    array.put(*job);
  }
  return array.tasks.empty() ? std::nullopt : std::optional(std::move(array));
}

core::TaskNaming naming_of(const Cluster& cluster, const ArrayRecord& array) {
  if (array.naming) return *array.naming;
  core::TaskNaming naming;
  const JobRecord* const job = array.tasks.empty() ? nullptr : cluster.find(array.tasks[0].job);
  if (job == nullptr) return naming;
  for (const auto& [name, value] : job->description.environment) {
    if (!job->handling.conceals(name)) naming.variables.push_back(name);
  }
  return naming;
}

core::TaskList task_list(const std::vector<ArrayTask>& tasks, core::TaskNaming naming) {
  std::vector<std::uint32_t> indexes;
  std::vector<std::uint32_t> jobs;
  for (const ArrayTask& task : tasks) {
    indexes.push_back(task.index);
    jobs.push_back(task.job.value);
  }
  return {formats::job::ranges_text(indexes), formats::job::ranges_text(jobs), std::move(naming)};
}

JobPhase phase_of(const Cluster& cluster, const ArrayTask& task) {
  if (task.end != JobPhase::waiting) return task.end;
  const auto live = cluster.jobs().find(task.job);
  return live == cluster.jobs().end() ? task.end : live->second.phase();
}

}  // namespace nexa::daemon
