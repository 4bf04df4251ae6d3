#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text/source.hpp"
#include "daemon/api/array_calls.hpp"
#include "daemon/api/calls.hpp"
#include "formats/job/task_selector.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

bool is_open_task(const ArrayTask& task) {
  return task.end == JobPhase::waiting;
}

Json array_summary(const Cluster& cluster, std::uint32_t id, const ArrayRecord& array) {
  std::array<std::uint32_t, static_cast<std::size_t>(JobPhase::cancelled) + 1> counts{};
  for (const ArrayTask& task : array.tasks) {
    ++counts.at(static_cast<std::size_t>(phase_of(cluster, task)));
  }
  Json json{{"array", id},
            {"name", array.name},
            {"user", array.user},
            {"submitted_us", cluster.calendar().date_us(array.submitted)},
            {"size", array.tasks.size()}};
  for (std::size_t phase = 0; phase < counts.size(); ++phase) {
    json["counts"][std::string(to_text(static_cast<JobPhase>(phase)))] = counts.at(phase);
  }
  return json;
}

std::optional<formats::job::TaskSelector> selector_or_array(const std::string& text) {
  return formats::job::parse_task_selector(text.find('_') == std::string::npos ? text + "_all"
                                                                               : text);
}

core::Error no_such_array(const Call& call, std::uint32_t id) {
  const JobRecord* const job = call.events.cluster().find(core::JobId{id});
  const bool is_task = job != nullptr && may_see(call.caller, *job) && job->array_first != 0;
  return core::make_error(
      core::ErrorCode::not_found, fmt::format("array {} not found", id),
      is_task ? fmt::format("job {} is task {}_{}", id, job->array_first, job->array_index)
              : "an array has the ID of its first job; 'nexa queue --all' shows yours");
}

}  // namespace

std::optional<std::pair<std::uint32_t, ArrayRecord>> tasks_of_call(const Call& call) {
  const auto text = text_of(call, "tasks");
  if (!text) return std::nullopt;
  auto array = select_tasks(call, *text);
  if (array) return std::pair(selector_or_array(*text)->array, std::move(*array));
  refuse(call, array.error(), "/tasks");
  return std::nullopt;
}

core::Result<ArrayRecord> select_tasks(const Call& call, const std::string& selector) {
  const auto wanted = selector_or_array(selector);
  if (!wanted) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            base::in_quotes(selector) + " does not name tasks of an array",
                            std::string("write ") + formats::job::selector_examples);
  }
  const Cluster& cluster = call.events.cluster();
  const JobRecord* const first = cluster.find(core::JobId{wanted->array});
  const bool is_visible = first != nullptr && may_see(call.caller, *first);
  auto array = is_visible ? find_array(cluster, first->id) : std::nullopt;
  if (!array) return no_such_array(call, wanted->array);
  for (const core::JobArray& range : wanted->ranges) {
    const formats::job::TaskSelector part{wanted->array, {range}, {}};
    const auto is_in_part = [&](const ArrayTask& task) { return part.has_index(task.index); };
    if (std::any_of(array->tasks.begin(), array->tasks.end(), is_in_part)) continue;
    return core::make_error(core::ErrorCode::not_found,
                            fmt::format("array {} has no task {}", wanted->array, range.first),
                            fmt::format("its indexes are from {} to {}", array->tasks.front().index,
                                        array->tasks.back().index));
  }
  std::erase_if(array->tasks, [&](const ArrayTask& task) {
    return !wanted->has_index(task.index) ||
           (!wanted->state.empty() && to_text(phase_of(cluster, task)) != wanted->state);
  });
  return std::move(*array);
}

Json array_rows(const Cluster& cluster, const std::string& user, bool all) {
  Json rows = Json::array();
  for (const auto& [id, array] : cluster.arrays().by_id) {
    if (!user.empty() && array.user != user) continue;
    if (all || std::any_of(array.tasks.begin(), array.tasks.end(), is_open_task)) {
      rows.push_back(array_summary(cluster, id.value, array));
    }
  }
  return rows;
}

Json workflow_rows(const Cluster& cluster, const std::string& user, bool all) {
  Json rows = Json::array();
  for (const auto& [key, steps] : cluster.arrays().workflows) {
    if (!user.empty() && key.user != user) continue;
    Json row{{"name", key.name}, {"user", key.user}, {"steps", Json::array()}};
    if (key.directory) row["directory"] = *key.directory;
    core::Time submitted{};
    bool is_open = false;
    for (const WorkflowStep& step : steps) {
      if (step.is_removed) continue;
      Json one{{"step", step.name}, {"size", 0}, {"counts", Json::object()}};
      const auto array = cluster.arrays().by_id.find(step.job);
      if (array != cluster.arrays().by_id.end()) {
        const Json summary = array_summary(cluster, step.job.value, array->second);
        for (const char* const name : {"array", "size", "counts"}) one[name] = summary[name];
        submitted = std::max(submitted, array->second.submitted);
        const std::vector<ArrayTask>& tasks = array->second.tasks;
        is_open = is_open || std::any_of(tasks.begin(), tasks.end(), is_open_task);
      } else if (const JobRecord* const job = cluster.find(step.job)) {
        one.update({{"job", job->id.value}, {"size", 1}});
        one["counts"][std::string(to_text(job->phase()))] = 1;
        submitted = std::max(submitted, job->submitted);
        is_open = is_open || !job->decided;
      }
      row["steps"].push_back(std::move(one));
    }
    row["submitted_us"] = cluster.calendar().date_us(submitted);
    if (all || is_open) rows.push_back(std::move(row));
  }
  return rows;
}

void call_array_show(Call&& call) {
  const auto array = tasks_of_call(call);
  if (!array) return;
  const Cluster& cluster = call.events.cluster();
  Json result = array_summary(cluster, array->first, array->second);
  Json tasks = Json::array();
  for (const ArrayTask& task : array->second.tasks) {
    tasks.push_back({{"job", task.job.value},
                     {"index", task.index},
                     {"state", to_text(phase_of(cluster, task))}});
  }
  result["tasks"] = std::move(tasks);
  answer_with(call, std::move(result));
}

void call_array_cancel(Call&& call) {
  const auto array = tasks_of_call(call);
  if (!array) return;
  const Cluster& cluster = call.events.cluster();
  Json cancelled = Json::array();
  // In this order, no other task takes the credits or the nodes of a cancelled one.
  for (const JobPhase latest : {JobPhase::held, JobPhase::waiting, JobPhase::running}) {
    for (const ArrayTask& task : array->second.tasks) {
      if (phase_of(cluster, task) > latest) continue;
      if (!tell(call, JobWithdrawn{.job = task.job, .by = call.caller.user})) return;
      cancelled.push_back({{"job", task.job.value}, {"state", to_text(phase_of(cluster, task))}});
    }
  }
  answer_with(call, {{"jobs", std::move(cancelled)}});
}

}  // namespace nexa::daemon
