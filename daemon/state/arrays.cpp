#include "daemon/state/arrays.hpp"

#include <algorithm>
#include <utility>

#include "daemon/state/cluster.hpp"

namespace nexa::daemon {
namespace {

template <class Tasks>
auto task_at_least(Tasks& tasks, std::uint32_t index) {
  return std::lower_bound(
      tasks.begin(), tasks.end(), index,
      [](const ArrayTask& task, std::uint32_t wanted) { return task.index < wanted; });
}

std::pair<std::string, std::string> workflow_key(const JobRecord& job) {
  return {job.user, job.description.name.substr(0, job.description.name.rfind('.'))};
}

/// Null if the job is no step of a workflow.
template <class Workflows>
auto step_of_job(Workflows& workflows, const JobRecord& job)
    -> decltype(workflows.begin()->second.data()) {
  const auto workflow = workflows.find(workflow_key(job));
  if (workflow == workflows.end()) return nullptr;
  for (auto& step : workflow->second) {
    if (workflow->first.second + '.' + step.name == job.description.name) return &step;
  }
  return nullptr;
}

}  // namespace

core::JobId Arrays::successor_of(const JobRecord& job) const {
  if (const auto array = by_id.find(core::JobId{job.array_first}); array != by_id.end()) {
    return task_at_least(array->second.tasks, job.array_index)->job;
  }
  const WorkflowStep* const step = step_of_job(workflows, job);
  return step == nullptr || step->job < job.id || by_id.contains(step->job) ? job.id : step->job;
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
  if (WorkflowStep* const step = step_of_job(workflows, job))
    step->job = first.value == 0 ? job.id : first;
  if (first.value == 0) return;
  if (!by_id.contains(first)) {
    ArrayRecord earlier = find_array(cluster, first).value_or(ArrayRecord{});
    by_id.emplace(first, std::move(earlier));
  }
  by_id.at(first).put(job);
}

std::vector<core::JobId> Arrays::note_verdict(const JobRecord& job) {
  const auto found = by_id.find(core::JobId{job.array_first});
  if (found == by_id.end()) return {};
  ArrayRecord& array = found->second;
  array.put(job);
  const std::uint32_t most = job.description.array ? job.description.array->max_failures : 0;
  if (job.phase() != JobPhase::failed || most == 0 || array.failures < most) return {};
  std::vector<core::JobId> open;
  for (const ArrayTask& task : array.tasks) {
    if (task.end == JobPhase::waiting) open.push_back(task.job);
  }
  return open;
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

JobPhase phase_of(const Cluster& cluster, const ArrayTask& task) {
  if (task.end != JobPhase::waiting) return task.end;
  const auto live = cluster.jobs().find(task.job);
  return live == cluster.jobs().end() ? task.end : live->second.phase();
}

}  // namespace nexa::daemon
