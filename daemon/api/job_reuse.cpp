#include "daemon/api/job_reuse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "daemon/events/event_sink.hpp"
#include "daemon/tasks/changed_rules.hpp"
#include "daemon/tasks/job_sources.hpp"
#include "formats/job/fingerprint.hpp"
#include "formats/job/task_names.hpp"
#include "formats/job/variable_digest.hpp"

namespace nexa::daemon {
namespace {

bool has_read_replaced_result(const Cluster& cluster, const JobRecord& job) {
  return std::ranges::any_of(jobs_read_by(cluster, job), [&](const JobRecord* earlier) {
    return result_read_by(job, *earlier) != earlier->canonical();
  });
}

/// Compares earlier jobs with those that are asked for.
struct JobComparison {
  const Call& call;
  const SoftwareVersions& software;
  const AskedJobs& asked;

  /// Empty if nothing has. The index of `task` may be newer than that of its job.
  [[nodiscard]] std::string changes(const ArrayTask& task, std::uint32_t index) const {
    using formats::job::Fingerprint;
    constexpr std::size_t most_named = 4;
    const JobRecord& job = *call.events.cluster().find(task.job);
    core::JobDescription now = asked.description_at(index);
    // A variable that has become a parameter counts as changed, since the task table lacks it.
    for (auto& [name, value] : now.environment) {
      if (job.handling.conceals(name) && !std::ranges::binary_search(asked.naming.variables, name))
        value = formats::job::variable_digest(*job.handling.salt, name, value);
    }
    std::vector<std::string> parts;
    if (now != job.description || index != task.index) {
      parts =
          Fingerprint(now, index)
              .changes_since({job.description, task.index},
                             job.decided ? Fingerprint::Scope::result : Fingerprint::Scope::whole);
    }
    if (now.software == job.description.software && software.has_changed_since(call.events, job))
      parts.emplace_back("a file under 'software'");
    if (job.decided && !is_result_of_current_rules(call.events.cluster(), job))
      parts.emplace_back("nexapod's way to run it");
    if (parts.size() > most_named) {
      parts[most_named - 1] = fmt::format("{} more", parts.size() - most_named + 1);
      parts.resize(most_named);
    }
    if (parts.size() < 2) return parts.empty() ? "" : parts[0] + " has changed";
    return fmt::format("{} and {} have changed", fmt::join(parts.begin(), parts.end() - 1, ", "),
                       parts.back());
  }

  /// Empty if the earlier task will do.
  [[nodiscard]] std::string reason_to_run(const ArrayTask& task, std::uint32_t index) const {
    const JobRecord& job = *call.events.cluster().find(task.job);
    if (job.phase() == JobPhase::failed) return "the last run failed";
    if (!job.withdrawn.empty() && job.phase() != JobPhase::accepted)
      return "the last run was cancelled";
    if (std::string text = changes(task, index); !text.empty()) return text;
    if (job.purged && job.purged->outputs) return "the outputs were purged";
    if (has_read_replaced_result(call.events.cluster(), job))
      return "a result that it read was wrong";
    return {};
  }
};

void drop_kept_indexes(AskedJobs& asked) {
  std::erase_if(asked.indexes, [&](std::uint32_t index) {
    return std::ranges::binary_search(asked.kept, index, {}, &ArrayTask::index);
  });
}

/// Otherwise the array would mix the results of two different lists of tasks.
bool is_same_task(const core::JobDescription& earlier, const core::JobTask& task) {
  return std::ranges::includes(earlier.environment, task.environment) &&
         std::ranges::all_of(task.inputs, [&](const core::JobInput& input) {
           return std::ranges::count(earlier.inputs, input) != 0;
         });
}

core::Result<void> check_kept_task(const core::JobDescription& kept, std::uint32_t index,
                                   const AskedJobs& asked) {
  if (!asked.tasks.empty() && !is_same_task(kept, asked.tasks[index])) {
    return array_error(core::ErrorCode::invalid_argument,
                       fmt::format("task {}_{} has not failed, but its values or files differ now",
                                   asked.rerun, index),
                       "submit a new array");
  }
  const auto path = &core::JobOutput::path;
  if (asked.common.name == kept.name &&
      std::ranges::equal(asked.common.outputs, kept.outputs, {}, path, path))
    return {};
  return array_error(core::ErrorCode::invalid_argument,
                     fmt::format("array {} has another name or other outputs", asked.rerun),
                     "check its ID, or submit a new array");
}

}  // namespace

void reuse_earlier(const Call& call, const SoftwareVersions& software, core::JobId earlier,
                   AskedJobs& asked) {
  const Cluster& cluster = call.events.cluster();
  const JobRecord* const first = cluster.find(earlier);
  std::vector<ArrayTask> tasks;
  if (first != nullptr && !first->control && first->user == call.caller.user) {
    tasks = first->array_first == 0 ? std::vector{ArrayTask{0, earlier}}
                                    : find_array(cluster, earlier).value_or(ArrayRecord{}).tasks;
  }
  // Tasks that their values name may have changed their order.
  const core::TaskNaming naming =
      formats::job::is_named_by_values(asked.naming.name_by) ? asked.naming : core::TaskNaming{};
  std::map<std::string, ArrayTask> by_name;
  std::set<core::JobId> open;
  for (const ArrayTask& task : tasks) {
    const JobRecord* const job = cluster.find(task.job);
    if (job == nullptr) continue;
    by_name.emplace(formats::job::task_name(naming, task.index, job->description.environment),
                    task);
    if (!job->decided && job->description.name == asked.common.name) open.insert(task.job);
  }
  const JobComparison comparison{call, software, asked};
  const core::JobTask plain;
  for (const std::uint32_t index : asked.indexes) {
    const auto found = by_name.find(formats::job::task_name(
        naming, index, (asked.tasks.empty() ? plain : asked.tasks[index]).environment));
    const std::string reason =
        found == by_name.end() ? "new" : comparison.reason_to_run(found->second, index);
    if (!reason.empty()) {
      ++asked.reasons[reason];
      continue;
    }
    asked.kept.push_back({index, found->second.job});
    open.erase(found->second.job);
  }
  asked.superseded.assign(open.begin(), open.end());
  if (asked.kept.empty()) return;
  drop_kept_indexes(asked);
  asked.reused = earlier.value;
  if (asked.common.array) asked.rerun = earlier.value;
  if (asked.common.software.empty() || software.digest_of(asked.common)) return;
  asked.warn("unseen_software", "/software",
             "nexad cannot list this software, so earlier results are kept even if it has changed",
             "after an upgrade, pass --force STEP");
}

core::Result<void> keep_accepted_tasks(const Call& call, const SoftwareVersions& software,
                                       core::JobId array, AskedJobs& asked) {
  asked.rerun = array.value;
  const auto earlier = select_tasks(call, std::to_string(array.value));
  if (!earlier) return earlier.error();
  if (earlier->user != call.caller.user)
    return core::make_error(core::ErrorCode::refused, "only its submitter can run an array again");
  if (!asked.common.array ||
      !std::ranges::equal(earlier->tasks, asked.indexes, {}, &ArrayTask::index)) {
    return array_error(core::ErrorCode::invalid_argument,
                       fmt::format("the job does not have the {} tasks of array {}",
                                   earlier->tasks.size(), array.value));
  }
  const JobComparison comparison{call, software, asked};
  std::string stale;
  std::string replaced;
  for (const ArrayTask& task : earlier->tasks) {
    const JobRecord* const job = call.events.cluster().find(task.job);
    if (task.end == JobPhase::failed || task.end == JobPhase::cancelled || job == nullptr) continue;
    if (auto same = check_kept_task(job->description, task.index, asked); !same) return same;
    if (job->decided && stale.empty()) stale = comparison.changes(task, task.index);
    if (std::string text = job->decided ? "" : comparison.changes(task, task.index); text.empty()) {
      asked.kept.push_back(task);
    } else {
      replaced = std::move(text);
      asked.superseded.push_back(task.job);
    }
  }
  drop_kept_indexes(asked);
  if (!stale.empty()) {
    asked.warn("changed_input", "/inputs",
               stale + ", and the accepted tasks keep their earlier results",
               "submit a new array if the change affects them");
  }
  if (!replaced.empty()) {
    asked.warn(
        "replaced_tasks", "",
        fmt::format("{}, so the open tasks start again: {}", replaced, asked.superseded.size()),
        "to let them finish, wait for the array before a rerun");
  }
  if (!asked.indexes.empty()) return {};
  return core::make_error(core::ErrorCode::conflict,
                          fmt::format("array {} has no failed or cancelled task", array.value));
}

}  // namespace nexa::daemon
