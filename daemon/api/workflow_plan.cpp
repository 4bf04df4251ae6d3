#include "daemon/api/workflow_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/job_admission.hpp"
#include "daemon/api/job_reuse.hpp"
#include "daemon/state/admission.hpp"
#include "formats/job/job_source.hpp"

namespace nexa::daemon {
namespace {

/// The most frequent ones. Tasks with files of their own each have another.
std::vector<protocol::RunReason> main_reasons(const std::map<std::string, std::uint32_t>& counts) {
  constexpr std::size_t most_reasons = 6;
  std::vector<protocol::RunReason> reasons;
  for (const auto& [text, jobs] : counts) reasons.push_back({text, jobs});
  std::ranges::stable_sort(reasons, std::greater(), &protocol::RunReason::jobs);
  for (; reasons.size() > most_reasons; reasons.pop_back()) {
    protocol::RunReason& last = reasons[most_reasons - 1];
    last = {"other reasons", last.jobs + reasons.back().jobs};
  }
  return reasons;
}

}  // namespace

WorkflowPlan::WorkflowPlan(const Call& call, const SoftwareVersions& software, WorkflowKey key,
                           bool is_dry_run)
    : call_(call),
      software_(software),
      key_(std::move(key)),
      is_dry_run_(is_dry_run),
      next_id_(call.events.cluster().next_job().value) {
  const auto& workflows = call.events.cluster().arrays().workflows;
  has_unknown_past_ = !workflows.contains(key_);
  const auto known = workflows.find(has_unknown_past_ ? WorkflowKey{key_.user, key_.name} : key_);
  if (known == workflows.end()) return;
  for (const WorkflowStep& step : known->second) earlier_[step.name] = step.job;
}

core::Result<void> WorkflowPlan::add(const std::string& step, core::JobDescription job,
                                     const StepOptions& options) {
  constexpr std::size_t most_tasks = 500'000;
  Step added{step, {}, {step}};
  AskedJobs& asked = added.asked;
  auto done = formats::bind_steps(job, jobs_);
  if (done) done = check_readable(job, "");
  if (done) done = add_uploads(call_, options.task_list, is_dry_run_, job);
  if (done && call_.backends.slurm() != nullptr) done = call_.backends.slurm()->fit(job);
  if (done && job.array && !job.array->follow.empty()) done = follow(job, added);
  if (done) done = expand_jobs(call_, std::move(job), arrays_, asked);
  if (!done) return done;
  if ((task_count_ += asked.indexes.size()) > most_tasks) {
    return array_error(core::ErrorCode::limit_exceeded,
                       fmt::format("with this step the workflow has {} jobs; the limit is {}",
                                   task_count_, most_tasks),
                       "let each task do more");
  }
  asked.handling.may_await_credits = true;
  asked.handling.workflow_directory = key_.directory;
  asked.handling.software = software_.digest_of(asked.common);
  if (options.is_forced) {
    asked.reasons["forced"] = static_cast<std::uint32_t>(asked.indexes.size());
  } else {
    reuse_earlier(call_, software_, earlier_[step], asked);
  }
  if (done = check(added); !done) return done;
  assign_ids(added);
  steps_.push_back(std::move(added));
  return {};
}

/// Moves what the job takes from the steps of its chain to `AskedJobs::followed`.
core::Result<void> WorkflowPlan::follow(core::JobDescription& job, Step& step) const {
  const core::JobArray own = *job.array;
  const auto leader =
      std::ranges::find_if(steps_, [&](const Step& one) { return one.reply.step == own.follow; });
  if (leader == steps_.end() || !leader->reply.is_array) {
    return array_error(core::ErrorCode::invalid_argument,
                       "the step '" + own.follow + "' has no tasks to follow",
                       "name a step with an 'array'");
  }
  step.chain = leader->chain;
  job.array = leader->asked.common.array;
  job.array->max_failures = own.max_failures;
  job.array->name_by = own.name_by;
  for (const core::JobTask& task : leader->asked.tasks)
    job.array->tasks.push_back({task.environment, {}});
  for (const Step& other : steps_) {
    const std::string selector = jobs_.at(other.reply.step).selector();
    if (other.chain != step.chain) continue;
    if (std::erase(job.after, core::JobDependency{other.reply.job, selector}) == 0 &&
        &other != &*leader)
      continue;
    FollowedArray& followed = step.asked.followed.emplace_back();
    followed.tasks = arrays_.at(selector).tasks;
    std::erase_if(job.inputs, [&](const core::JobInput& input) {
      const auto source = formats::job::parse_job_source(input.source);
      if (!source || source->tasks != selector) return false;
      followed.inputs.push_back(input);
      return true;
    });
  }
  return {};
}

core::Result<void> WorkflowPlan::check(Step& step) {
  AskedJobs& asked = step.asked;
  ledger::Amount cost = 0;
  if (!asked.indexes.empty()) {
    // A private nexad grants what is missing.
    const auto plan =
        admit_jobs(call_, asked, {.planned_until = next_id_, .is_free = call_.events.is_private()});
    if (!plan) return plan.error();
    cost = maximum_cost(asked.common, *plan) * asked.indexes.size();
  }
  worst_case_ += cost;
  step.reply.worst_case = credit_text(cost);
  step.reply.reasons = main_reasons(asked.reasons);
  step.reply.warnings = asked.warnings;
  return {};
}

void WorkflowPlan::assign_ids(Step& step) {
  const AskedJobs& asked = step.asked;
  protocol::StepReply& reply = step.reply;
  reply.job = asked.reused != 0 ? asked.reused : next_id_;
  reply.is_array = asked.common.array.has_value();
  reply.kept = static_cast<std::uint32_t>(asked.kept.size());
  reply.submitted = static_cast<std::uint32_t>(asked.indexes.size());
  reply.first_submitted = next_id_;
  ArrayRecord array;
  array.tasks = asked.kept;
  for (const std::uint32_t index : asked.indexes)
    array.tasks.push_back({index, core::JobId{next_id_++}});
  std::ranges::sort(array.tasks, {}, &ArrayTask::index);
  array.naming = asked.naming;
  jobs_[reply.step] = {reply.job, reply.is_array};
  if (reply.is_array) arrays_[jobs_[reply.step].selector()] = std::move(array);
}

std::vector<core::JobId> WorkflowPlan::superseded() const {
  if (has_unknown_past_) return {};
  std::set<core::JobId> own;
  std::set<core::JobId> kept;
  for (const auto& [step, job] : earlier_) own.insert(job);
  for (const Step& step : steps_) {
    for (const ArrayTask& task : step.asked.kept) kept.insert(task.job);
  }
  std::vector<core::JobId> open;
  for (const auto& [id, job] : call_.events.cluster().jobs()) {
    const core::JobId first = job.array_first == 0 ? id : core::JobId{job.array_first};
    if (!job.decided && own.contains(first) && !kept.contains(id)) open.push_back(id);
  }
  return open;
}

protocol::WorkflowReply WorkflowPlan::reply() const {
  protocol::WorkflowReply reply{{}, static_cast<std::uint32_t>(superseded().size())};
  for (const Step& step : steps_) reply.steps.push_back(step.reply);
  return reply;
}

core::Result<void> WorkflowPlan::submit() const {
  if (LocalBackend* const local = call_.backends.local();
      local != nullptr && next_id_ != call_.events.cluster().next_job().value) {
    if (auto able = local->check(); !able) return able;
  }
  WorkflowDefined workflow{key_.user, key_.name, {}, key_.directory};
  std::vector<const AskedJobs*> all;
  for (const Step& step : steps_) {
    all.push_back(&step.asked);
    if (has_unknown_past_ && !step.asked.kept.empty()) workflow.adopts = true;
    workflow.steps.push_back({step.reply.step, core::JobId{step.reply.job}});
  }
  grant_missing_credits(call_, worst_case_);
  const auto done = submit_jobs(call_, all, superseded());
  return done ? call_.record(workflow) : done;
}

}  // namespace nexa::daemon
