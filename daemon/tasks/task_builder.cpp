#include "daemon/tasks/task_builder.hpp"

#include <algorithm>
#include <vector>

#include "base/tree/output_tree.hpp"
#include "daemon/state/experiment_plan.hpp"
#include "daemon/state/job_plan.hpp"
#include "daemon/store/environment_files.hpp"
#include "daemon/tasks/changed_rules.hpp"
#include "daemon/tasks/job_sources.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/task_names.hpp"
#include "protocol/key_names.hpp"
#include "worker/result_statement.hpp"

namespace nexa::daemon {
namespace {

constexpr std::string_view scheme = "https://";

std::string uri(const std::string& name) {
  return std::string(scheme) + name;
}

/// Adds the variables that every job gets.
Variables environment_of(const JobRecord& job, Variables environment) {
  environment.emplace_back("NEXA_JOB_ID", std::to_string(job.id.value));
  environment.emplace_back("NEXA_JOB_NAME", job.description.name);
  // For live logs. It can change the order of printed lines, so it must not depend on the node.
  const auto is_buffering = [](const auto& variable) {
    return variable.first == "PYTHONUNBUFFERED";
  };
  if (job.handling.unbuffers_python && std::ranges::none_of(environment, is_buffering))
    environment.emplace_back("PYTHONUNBUFFERED", "1");
  if (job.array_first != 0 && formats::job::gets_array_index(job.description)) {
    environment.emplace_back("NEXA_ARRAY_INDEX", std::to_string(job.array_index));
  }
  return environment;
}

protocol::TaskLimits limits_of(const core::JobDescription& job) {
  protocol::TaskLimits limits{.wall = job.time_limit,
                              .cores = job.resources.cores,
                              .gpus = job.resources.gpus,
                              .memory_bytes = job.resources.memory_kib << 10,
                              .disk_bytes = job.resources.disk_kib << 10,
                              .processes = job.resources.processes,
                              .files = job.resources.files};
  if (job.is_native()) {
    limits.disk_bytes = base::TreeLimits{}.bytes;  // the file systems are the limit
    limits.log_bytes = protocol::native_log_bytes;
  }
  return limits;
}

void make_native(const JobRecord& job, const ReplicaRecord& replica, protocol::ReplicaTask& task) {
  const core::JobNative& native = job.description.native;
  protocol::NativeTask& added = task.native.emplace();
  added.view = {.stage = native.snapshot,
                .replica = replica.replica.value,
                .has_snapshot = !native.snapshot.empty(),
                .directories = {native.directory}};
  added.view.directories.insert(added.view.directories.end(), native.writable.begin(),
                                native.writable.end());
  if (!added.view.has_snapshot) {
    added.view.stage = "job-" + core::to_hex(job.plan.contract_digest).substr(0, 12);
    return;
  }
  added.compared = {job.description.outputs, job.description.resources.task_count() > 1};
  added.mode = mode_of(job, replica);
  if (const ReplicaRecord* const reference = reference_of(job);
      reference != nullptr && is_experiment(replica.purpose))
    added.replayed = reference->replica.value;
  task.outputs = {{.path = ".", .optional = true}};
}

/// A repeat must see the variables, ID, name and array index of its job.
const JobRecord* source_of_run(const EventSink& events, const JobRecord& job) {
  const bool is_repeat = job.control && job.control->repeats != core::JobId{};
  return is_repeat ? events.cluster().find(job.control->repeats) : &job;
}

}  // namespace

std::optional<isolation::readings::Mode> mode_of(const JobRecord& job,
                                                 const ReplicaRecord& replica) {
  using enum isolation::readings::Mode;
  if (runs_recorded(job, replica)) return record;
  if (!is_experiment(replica.purpose)) return std::nullopt;
  const NextExperiment wanted = experiment_of(job, replica);
  return wanted == NextExperiment::distort         ? distort
         : wanted == NextExperiment::distort_again ? distort_again
                                                   : shift;
}

core::Result<Variables> environment_of_run(const EventSink& events, const JobRecord& job) {
  const JobRecord* const source = source_of_run(events, job);
  if (source == nullptr)
    return core::make_error(core::ErrorCode::not_found, "the repeated job has been deleted");
  auto variables = read_environment(events.state(), *source);
  if (!variables) return variables;
  return environment_of(*source, std::move(*variables));
}

core::Result<std::string> without_secrets(const EventSink& events, const JobRecord& job,
                                          const std::string& text) {
  const JobRecord* const source = source_of_run(events, job);
  if (source != nullptr && source->handling.concealed.empty()) return text;
  auto variables = environment_of_run(events, job);
  if (!variables) return variables.error();
  std::erase_if(*variables, [&](const auto& one) { return !source->handling.conceals(one.first); });
  return hide_values(text, *variables);
}

verify::Invocation invocation_of(const JobRecord& job, const ReplicaRecord& replica) {
  return {.job = std::to_string(job.id.value),
          .replica = replica.replica.value,
          .attempt = replica.attempt};
}

verify::JobBinding binding_of(const JobRecord& job, const ReplicaRecord& replica) {
  return {.contract = job.plan.contract_digest,
          .nonce = replica.nonce,
          .comparator = worker::bound_comparator(comparator_text(job.description))};
}

std::string node_uri_of(const Cluster& cluster, const ReplicaRecord& replica) {
  return uri(
      protocol::node_name(cluster.setup().name, cluster.nodes()[replica.node.value].node.name));
}

/// What a node that copies waits for, another replica of the job; and what one that replays hands
/// in again, its own last result.
std::string TaskBuilder::source_of_copies(const JobRecord& job,
                                          const ReplicaRecord& replica) const {
  const NodeRecord& node = events_.cluster().nodes()[replica.node.value];
  if (node.node.misbehaviour.fault == core::VirtualFault::copies) {
    return events_.state().replica(job.id, core::ReplicaId{replica.replica.value == 1 ? 2U : 1U},
                                   0);
  }
  if (node.node.misbehaviour.fault != core::VirtualFault::replays || !node.last_result) return {};
  const JobRecord* const earlier = events_.cluster().find(node.last_result->first);
  if (earlier == nullptr) return {};
  return events_.folder_of(*earlier, *earlier->find(node.last_result->second));
}

protocol::ReplicaTask TaskBuilder::task_of(const JobRecord& job,
                                           const ReplicaRecord& replica) const {
  const core::VirtualNode& node = events_.cluster().nodes()[replica.node.value].node;
  const std::string& cluster = events_.cluster().setup().name;
  protocol::ReplicaTask task;
  task.invocation = invocation_of(job, replica);
  task.binding = binding_of(job, replica);
  task.node_name = node.name;
  task.node_uri = node_uri_of(events_.cluster(), replica);
  task.node_key_file = events_.state().node_key_file(node.name);
  task.build_type = uri(cluster + (job.description.is_native() ? "/native-job/v1" : "/job/v1"));
  task.command = job.description.command;
  task.script = job.description.script;
  if (job.description.container) task.container = job.description.container->image;
  task.images = events_.state().images();
  if (job.control) task.tests = job.control->tests;
  std::string lost_input;
  for (const core::JobInput& input : job.description.inputs) {
    if (formats::job::is_job_source(input.source)) continue;
    const auto path = input.sha256 ? cache_.find(*input.sha256) : std::nullopt;
    if (!path && lost_input.empty()) lost_input = input.name;
    task.inputs.push_back({.name = input.name,
                           .path = path.value_or(""),
                           .sha256 = input.sha256.value_or(core::Digest{}),
                           .executable = input.executable,
                           .packed = input.packed});
  }
  for (const core::JobOutput& output : job.description.outputs) {
    task.outputs.push_back(
        {.path = output.path, .optional = output.optional, .compare = output.compare});
  }
  add_sources(events_, job, task);
  if (auto environment = environment_of_run(events_, job)) {
    task.environment = std::move(*environment);
  } else {
    task.unavailable = environment.error().message;
  }
  if (const auto same = check_rules_unchanged(events_.cluster(), job);
      !same && replica.started >= events_.cluster().outages().upgraded)
    task.unavailable = same.error().message + "; submit it again";
  if (!lost_input.empty()) {
    task.unavailable = "nexad's copy of the input '" + lost_input +
                       "' is damaged or missing; submit the job again";
  }
  if (!task.unavailable.empty()) task.inputs.clear();
  task.limits = limits_of(job.description);
  task.network = job.description.network;
  task.misbehaviour = node.misbehaviour;
  task.copy_from = source_of_copies(job, replica);
  if (job.description.is_native()) make_native(job, replica, task);
  return task;
}

}  // namespace nexa::daemon
