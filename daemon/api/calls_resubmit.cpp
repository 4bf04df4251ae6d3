// Runs failed and cancelled jobs again, with the descriptions that nexad has stored.

#include <fmt/format.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/text/json_record.hpp"
#include "base/text/values.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/job_admission.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/task_names.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

bool has_no_result(JobPhase phase) {
  return phase == JobPhase::failed || phase == JobPhase::cancelled;
}

core::Result<std::vector<core::JobId>> jobs_to_resubmit(const Call& call, const std::string& text) {
  std::vector<core::JobId> jobs;
  const auto number = base::parse_integer(text);
  if (!number || text.find('_') != std::string::npos) {
    const auto array = select_tasks(call, text);
    if (!array) return array.error();
    for (const ArrayTask& task : array->tasks) {
      if (has_no_result(task.end)) jobs.push_back(task.job);
    }
    return jobs;
  }
  const Cluster& cluster = call.events.cluster();
  const core::JobId id{static_cast<std::uint32_t>(*number)};
  const JobRecord* const job = id.value == *number ? cluster.find(id) : nullptr;
  if (job == nullptr || !may_see(call.caller, *job)) {
    return core::make_error(core::ErrorCode::not_found, "job " + text + " not found");
  }
  if (has_no_result(job->phase())) jobs.push_back(id);
  return jobs;
}

class Resubmission {
 public:
  explicit Resubmission(const Call& call)
      : call_(call), cluster_(call.events.cluster()), files_(call.events.state()) {}

  core::Result<void> add(core::JobId id) {
    const JobRecord& old = *cluster_.find(id);
    if (submitted_.contains(id) || !cluster_.arrays().is_current(old)) return {};
    if (old.user != call_.caller.user || old.control || old.batch_job) {
      return core::make_error(core::ErrorCode::refused,
                              "only its submitter can run a job again, and not one from Slurm");
    }
    auto environment = read_environment(call_.events.state(), old);
    if (!environment) return environment.error();
    AskedJobs asked;
    asked.common = old.description;
    asked.common.environment = std::move(*environment);
    asked.indexes = {old.array_index};
    asked.handling.may_await_credits = old.handling.may_await_credits;
    asked.handling.workflow_directory = old.handling.workflow_directory;
    for (core::JobDependency& earlier : asked.common.after) {
      earlier.job = successor_of(core::JobId{earlier.job}).value;
    }
    for (core::JobInput& input : asked.common.inputs) {
      if (auto done = renew_input(input); !done) return done;
    }
    if (auto done = check_readable(asked.common, "/after"); !done) return done;
    if (const auto plan = admit_jobs(call_, asked); !plan) return plan.error();
    const auto job = record_job(call_, asked.event_at(call_, old.array_first, old.array_index),
                                naming_of_array(old), files_);
    if (!job) return job.error();
    submitted_[id] = *job;
    return {};
  }

  core::Result<void> sync() { return files_.sync(); }

  [[nodiscard]] Json rows() const {
    Json rows = Json::array();
    for (const auto& [old, job] : submitted_) {
      rows.push_back({{"job", job.value}, {"replaces", old.value}});
    }
    return rows;
  }

 private:
  core::Result<void> renew_input(core::JobInput& input) const {
    if (input.sha256 && !has_input(call_, *input.sha256)) {
      return core::make_error(core::ErrorCode::not_found,
                              "its input '" + input.name + "' is no longer stored",
                              "submit the job file again");
    }
    std::vector<std::uint32_t> jobs;
    const auto sources = formats::job::source_jobs(input);
    for (const auto& source : sources) jobs.push_back(successor_of(core::JobId{source.job}).value);
    if (!input.gathered.jobs.empty()) {
      input.gathered.jobs = formats::job::ranges_text(jobs);
    } else if (!jobs.empty()) {
      input.source = formats::job::job_source_text(jobs[0], sources[0].path);
    }
    return {};
  }

  /// A job with a result stays what its dependents read.
  [[nodiscard]] core::JobId successor_of(core::JobId id) const {
    if (const auto found = submitted_.find(id); found != submitted_.end()) return found->second;
    const JobRecord* const job = cluster_.find(id);
    if (job == nullptr || !has_no_result(job->phase())) return id;
    const JobRecord* const next = cluster_.find(cluster_.arrays().successor_of(*job));
    return next != nullptr && name_of_task(*next) == name_of_task(*job) ? next->id : id;
  }

  [[nodiscard]] core::TaskNaming naming_of_array(const JobRecord& job) const {
    const auto array = cluster_.arrays().by_id.find(core::JobId{job.array_first});
    return array == cluster_.arrays().by_id.end() ? core::TaskNaming{}
                                                  : naming_of(cluster_, array->second);
  }

  /// Empty unless its values name it. Another task may then have taken its index.
  [[nodiscard]] std::string name_of_task(const JobRecord& job) const {
    const auto array = cluster_.arrays().by_id.find(core::JobId{job.array_first});
    if (array == cluster_.arrays().by_id.end()) return {};
    const std::optional<core::TaskNaming>& naming = array->second.naming;
    if (!naming || !formats::job::is_named_by_values(naming->name_by)) return {};
    return formats::job::task_name(*naming, 0, job.description.environment);
  }

  const Call& call_;
  const Cluster& cluster_;
  EnvironmentWriter files_;
  std::map<core::JobId, core::JobId> submitted_;
};

}  // namespace

void call_job_resubmit(Call&& call) {
  constexpr std::size_t most_selectors = 1000;
  std::vector<std::string> selectors;
  const auto fields = [&](base::JsonRecord& json) {
    json.field("jobs", selectors);
    json.require(selectors.size() <= most_selectors, "jobs", "a list of at most 1000 selectors");
  };
  if (!read_params(call, fields)) return;
  std::vector<core::JobId> jobs;
  for (const std::string& selector : selectors) {
    const auto selected = jobs_to_resubmit(call, selector);
    if (!selected) return refuse(call, selected.error(), "/jobs");
    jobs.insert(jobs.end(), selected->begin(), selected->end());
  }
  Resubmission resubmission(call);
  for (const core::JobId id : jobs) {
    const auto done = resubmission.add(id);
    if (done) continue;
    static_cast<void>(resubmission.sync().has_value());
    const std::size_t count = resubmission.rows().size();
    return refuse(
        call, done.error().code,
        fmt::format("cannot run job {} again{}: {}", id.value,
                    count == 0 ? "" : fmt::format(", after {} others were submitted", count),
                    done.error().message),
        done.error().hint, "/jobs");
  }
  if (const auto done = resubmission.sync(); !done) return refuse(call, done.error());
  answer_with(call, {{"jobs", resubmission.rows()}});
}

}  // namespace nexa::daemon
