#include "daemon/api/job_admission.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/os/read_file.hpp"
#include "base/text/hex.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/setting_warnings.hpp"
#include "daemon/backend/slurm_submission.hpp"
#include "daemon/state/admission.hpp"
#include "daemon/store/environment_files.hpp"
#include "daemon/tasks/job_sources.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/job_source.hpp"

namespace nexa::daemon {
namespace {

core::Error fault_at(const char* pointer, core::ErrorCode code, std::string message,
                     std::string hint) {
  core::Error error = core::make_error(code, std::move(message), std::move(hint));
  error.where.file = pointer;
  return error;
}

/// What is wrong because of who asks: others' jobs and files are not there for everybody.
core::Result<void> check_rights(const Call& call, const core::JobDescription& job) {
  for (const core::JobDependency& dependency : job.after) {
    const JobRecord* earlier = call.events.cluster().find(core::JobId{dependency.job});
    if (earlier != nullptr && !earlier->control && may_see(call.caller, *earlier)) continue;
    return fault_at("/after", core::ErrorCode::not_found,
                    "job " + std::to_string(dependency.job) + " not found",
                    "'nexa queue --all' shows your jobs");
  }
  if (call.caller.is_over_http() && job.is_native()) {
    return fault_at("/isolation", core::ErrorCode::refused,
                    "a token cannot run native jobs, which have the rights of a Unix account",
                    "submit the job on the cluster, or remove 'isolation: native'");
  }
  // Its replicas are submitted as another user, whose rights in Slurm are not the caller's.
  if (call.events.cluster().setup().slurm && job.slurm != core::JobSlurmWishes{} &&
      !has_account(call.caller.user)) {
    return fault_at("/slurm", core::ErrorCode::refused,
                    "Slurm options need an account on the cluster", "remove the key 'slurm'");
  }
  const bool is_of_folder = job.container && job.container->image.starts_with("oci:");
  if (!is_of_folder || call.caller.is_admin) return {};
  return fault_at("/container/image", core::ErrorCode::refused,
                  "a local image directory would be read with nexad's privileges instead of yours",
                  "use a docker:// image, or run the job with 'nexa run'");
}

/// Each task is kept, and recorded, with the whole description.
core::Result<void> check_size(const core::JobDescription& job, std::uint32_t tasks) {
  constexpr std::uint64_t most_bytes = std::uint64_t{64} << 20;
  const std::uint64_t bytes = formats::to_json(job).size() * tasks;
  if (tasks == 1 || bytes <= most_bytes) return {};
  return fault_at(
      "/array", core::ErrorCode::limit_exceeded,
      fmt::format("{} jobs with this description have {} MiB of text, and so exceed 64 MiB", tasks,
                  (bytes >> 20) + 1),
      "move the script into an input file, which is stored only once");
}

/// The most that the user's open jobs can return.
ledger::Amount reserved_credits(const Cluster& cluster, const std::string& user) {
  ledger::Amount sum = 0;
  for (const auto& [id, job] : cluster.jobs()) {
    if (!job.decided && !job.held && job.user == user && job.description.money.sponsor.empty())
      sum += job.plan.quote.job;
  }
  return sum;
}

core::Result<void> check_credits(const Call& call, AskedJobs& asked, const JobPlan& plan) {
  const Cluster& cluster = call.events.cluster();
  const std::string& user = call.caller.user;
  const auto tasks = static_cast<std::uint32_t>(asked.indexes.size());
  auto all = check_balance(cluster, asked.common, plan, user, tasks);
  if (all || !asked.handling.may_await_credits) return all;
  const std::uint32_t prepaid = std::min(tasks, cluster.setup().prepaid_tasks.value_or(tasks));
  asked.warn("awaits_credits", "/time_limit", all.error().message,
             "jobs are held until others return their unused credits, or until a grant if those "
             "run out; a lower 'time_limit' reserves less");
  return check_balance(cluster, asked.common, plan, user, prepaid, reserved_credits(cluster, user));
}

core::Result<void> submit_array(const Call& call, const AskedJobs& asked, EnvironmentWriter& files,
                                std::vector<core::JobId>& taken) {
  const Cluster& cluster = call.events.cluster();
  const std::uint32_t first = asked.rerun != 0 ? asked.rerun : cluster.next_job().value;
  for (const std::uint32_t index : asked.indexes) {
    const auto job = record_job(call, asked.event_at(call, first, index), asked.naming, files);
    if (!job) return job.error();
    taken.push_back(*job);
  }
  if (!asked.common.array || asked.rerun != 0) return {};
  return call.record(ArrayDefined{core::JobId{first}, {.naming = asked.naming}});
}

}  // namespace

core::Result<core::JobId> record_job(const Call& call, JobAsked event,
                                     const core::TaskNaming& naming, EnvironmentWriter& files) {
  const core::JobId id = event.job;
  auto done = files.conceal(event, naming.variables);
  if (done) done = call.record(std::move(event));
  if (done) return id;
  static_cast<void>(delete_environment(call.events.state(), id).has_value());
  return done.error();
}

core::Result<std::string> uploaded_path(const Call& call, const std::string& digest,
                                        const std::string& what) {
  const auto sha256 = base::digest_of_hex(digest);
  auto path = sha256 && has_input(call, *sha256) ? call.tasks.cache().find(*sha256) : std::nullopt;
  if (path && !call.tasks.cache().verify(*sha256).value_or(false)) {
    return core::make_error(core::ErrorCode::corrupt, "nexad's copy of " + what + " is damaged",
                            "upload it again");
  }
  if (path) return std::move(*path);
  return core::make_error(core::ErrorCode::not_found, what + " has not been uploaded");
}

core::Result<std::string> uploaded_text(const Call& call, const std::string& digest,
                                        const std::string& what) {
  constexpr std::size_t most_bytes = std::size_t{128} << 20;
  const auto path = uploaded_path(call, digest, what);
  return path ? base::read_file(*path, most_bytes) : path;
}

core::Result<void> add_uploads(const Call& call, const std::string& task_list, bool is_dry_run,
                               core::JobDescription& job) {
  if (!task_list.empty()) {
    const auto lines = uploaded_text(call, task_list, "the list of tasks");
    const auto added = lines ? formats::add_task_lines(job, *lines) : lines.error();
    if (!added) return array_error(added.error().code, added.error().message, added.error().hint);
  }
  const auto check = [&](const std::vector<core::JobInput>& inputs) -> core::Result<void> {
    for (std::size_t i = 0; i < inputs.size(); ++i) {
      const core::JobInput& input = inputs[i];
      if (formats::job::is_job_source(input.source)) continue;
      if (input.sha256 && (is_dry_run || has_input(call, *input.sha256))) continue;
      const std::string pointer =
          &inputs == &job.inputs ? "/inputs/" + std::to_string(i) : "/array";
      return fault_at(pointer.c_str(), core::ErrorCode::not_found,
                      "the input '" + input.name + "' has not been uploaded",
                      "upload inputs before submitting the job");
    }
    return {};
  };
  auto done = check(job.inputs);
  for (std::size_t i = 0; done && job.array && i < job.array->tasks.size(); ++i)
    done = check(job.array->tasks[i].inputs);
  return done;
}

core::Result<JobPlan> admit_jobs(const Call& call, AskedJobs& asked, const AdmissionTerms& terms) {
  const Cluster& cluster = call.events.cluster();
  core::JobDescription job = asked.common;
  std::erase_if(job.after, [&](const core::JobDependency& earlier) {
    return earlier.job >= cluster.next_job().value && earlier.job < terms.planned_until;
  });
  auto done = check_rights(call, job);
  if (done) done = check_sources(call.events, job);
  if (done) done = check_size(asked.common, static_cast<std::uint32_t>(asked.indexes.size()));
  if (!done) return done.error();
  if (job.deadline &&
      *job.deadline <= call.events.now() + call.events.cluster().calendar().confirmed_offset()) {
    return fault_at("/deadline", core::ErrorCode::invalid_argument,
                    "the deadline has already passed", "omit it, or specify a later time");
  }
  auto plan = plan_job(cluster, job, call.caller.user, 0);
  if (!plan) return plan;
  if (!terms.is_free) done = check_credits(call, asked, *plan);
  if (!done) return done.error();
  add_setting_warnings(cluster.setup(), job, *plan, asked.warnings);
  if (!call.params.contains("batch_job")) add_script_warnings(job, asked.warnings);
  return plan;
}

void grant_missing_credits(const Call& call, ledger::Amount cost) {
  const std::string& user = call.caller.user;
  for (std::int64_t credits = 1000; credits <= 1'000'000'000'000; credits *= 10) {
    // Without a sponsor, whose limits may leave the whole cost to the user.
    if (!call.events.is_private() || available_credits(call.events.cluster(), user, "") >= cost)
      return;
    if (!call.record(
            CreditGranted{.user = user, .amount = core::Credits::whole(credits), .by = user}))
      return;
  }
}

/// Running jobs come last, so that no waiting one takes their nodes.
void cancel_open_jobs(const Call& call, const std::vector<core::JobId>& jobs) {
  for (const JobPhase phase : {JobPhase::held, JobPhase::waiting, JobPhase::running}) {
    for (const core::JobId id : jobs) {
      if (call.events.cluster().find(id)->phase() > phase) continue;
      static_cast<void>(call.record(JobWithdrawn{id, call.caller.user}).has_value());
    }
  }
}

core::Result<void> submit_jobs(const Call& call, std::span<const AskedJobs* const> all,
                               const std::vector<core::JobId>& superseded) {
  core::Result<void> done;
  // First, so that no job that fails with a cancelled one counts towards `max_failures`.
  for (const AskedJobs* const asked : all) {
    if (done && asked->rerun != 0) {
      done = call.record(
          ArrayDefined{core::JobId{asked->rerun}, task_list(asked->kept, asked->naming)});
    }
  }
  cancel_open_jobs(call, superseded);
  std::vector<core::JobId> taken;
  EnvironmentWriter files(call.events.state());
  for (const AskedJobs* const asked : all) {
    if (done) done = submit_array(call, *asked, files, taken);
  }
  if (done) done = files.sync();
  // Nothing starts before the commit.
  if (!done) cancel_open_jobs(call, taken);
  return done;
}

}  // namespace nexa::daemon
