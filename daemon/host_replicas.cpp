// What a host does for replicas: executors that run them, and the examination of their results.

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/text/plain_text.hpp"
#include "base/tree/output_tree.hpp"
#include "core/assert.hpp"
#include "daemon/api/job_sources.hpp"
#include "daemon/host.hpp"
#include "daemon/state/job_plan.hpp"
#include "daemon/verify/native_findings.hpp"
#include "formats/job/job_source.hpp"
#include "validator/compare/comparator.hpp"
#include "worker/result_statement.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr std::string_view scheme = "https://";
constexpr core::Duration examine_again_after = core::seconds(5);
constexpr std::size_t longest_failure_message = 4096;  ///< a node chooses it
constexpr int most_examinations = 60;                  ///< that fail in a row, of one job

core::ReplicaAttempt key_of(const JobRecord& job, const ReplicaRecord& replica) {
  return {job.id, replica.replica, replica.attempt};
}

verify::Invocation invocation_of(const JobRecord& job, const ReplicaRecord& replica) {
  return {.job = std::to_string(job.id.value),
          .replica = replica.replica.value,
          .attempt = replica.attempt};
}

std::string uri(const std::string& name) {
  return std::string(scheme) + name;
}

/// Whoever submits a job says what its checker may use: no more than the job itself, or than a
/// checker gets if nothing is said.
void bound_by(const core::JobDescription& job, validator::compare::ScriptParameters& script) {
  const validator::compare::ScriptParameters usual;
  const auto seconds = static_cast<std::uint64_t>(job.time_limit / core::seconds(1));
  script.wall = std::min(script.wall, std::max(usual.wall, seconds));
  script.cpu = std::min(script.cpu, std::max(usual.cpu, seconds));
  script.memory = std::min(script.memory, std::max(usual.memory, job.resources.memory_kib >> 10U));
  script.disk = std::min(script.disk, std::max(usual.disk, job.resources.disk_kib >> 10U));
  script.processes =
      std::min(script.processes, std::max<std::uint64_t>(usual.processes, job.resources.processes));
}

/// The comparator as it is used here: what names an input of the job names a file of the cache.
Result<std::string> local_comparator(const std::string& text, const core::JobDescription& job,
                                     const base::ContentCache& cache) {
  auto comparator = validator::compare::parse_comparator(text);
  if (!comparator) return comparator.error();
  std::string* file = nullptr;
  if (auto* script = std::get_if<validator::compare::ScriptParameters>(&*comparator)) {
    file = &script->path;
    bound_by(job, *script);
  } else if (auto* ensemble = std::get_if<validator::compare::EnsembleParameters>(&*comparator)) {
    file = &ensemble->summary;
  }
  if (file == nullptr) return text;
  const auto input = std::find_if(job.inputs.begin(), job.inputs.end(),
                                  [&](const core::JobInput& one) { return one.name == *file; });
  const auto path =
      input == job.inputs.end() || !input->sha256 ? std::nullopt : cache.find(*input->sha256);
  if (!path) {
    return core::make_error(core::ErrorCode::not_found,
                            "the comparator's file '" + *file + "' is not among the inputs");
  }
  *file = *path;
  return validator::compare::to_text(*comparator);
}

std::vector<std::pair<std::string, std::string>> environment_of(const JobRecord& job) {
  std::vector<std::pair<std::string, std::string>> environment = job.description.environment;
  environment.emplace_back("NEXA_JOB_ID", std::to_string(job.id.value));
  environment.emplace_back("NEXA_JOB_NAME", job.description.name);
  if (job.array_first != 0) {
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
    limits.log_bytes = native_log_bytes;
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
  task.outputs = {{.path = ".", .optional = true}};
}

}  // namespace

std::string Host::folder_of(const JobRecord& job, const ReplicaRecord& replica) const {
  return state_.replica(job.id, replica.replica, replica.attempt);
}

/// What a node that copies waits for, another replica of the job; and what one that replays hands
/// in again, its own last result.
std::string Host::source_of_copies(const JobRecord& job, const ReplicaRecord& replica) const {
  const NodeRecord& node = cluster_->nodes()[replica.node.value];
  if (node.node.misbehaviour.fault == core::VirtualFault::copies) {
    return state_.replica(job.id, core::ReplicaId{replica.replica.value == 1 ? 2U : 1U}, 0);
  }
  if (node.node.misbehaviour.fault != core::VirtualFault::replays || !node.last_result) return {};
  const JobRecord& earlier = *cluster_->find(node.last_result->first);
  return folder_of(earlier, *earlier.find(node.last_result->second));
}

protocol::ReplicaTask Host::task_of(const JobRecord& job, const ReplicaRecord& replica) const {
  const core::VirtualNode& node = cluster_->nodes()[replica.node.value].node;
  const std::string& cluster = cluster_->setup().name;
  protocol::ReplicaTask task;
  task.invocation = invocation_of(job, replica);
  task.binding = {.contract = job.plan.contract_digest,
                  .nonce = replica.nonce,
                  .comparator = worker::bound_comparator(comparator_text(job.description))};
  task.node_name = node.name;
  task.node_uri = uri(node_name(cluster, node.name));
  task.node_key_file = state_.node_key_file(node.name);
  task.build_type = uri(cluster + (job.description.is_native() ? "/native-job/v1" : "/job/v1"));
  task.command = job.description.command;
  task.script = job.description.script;
  if (job.description.container) task.container = job.description.container->image;
  task.images = state_.images();
  task.environment = environment_of(job);
  for (const core::JobInput& input : job.description.inputs) {
    if (formats::job::is_job_source(input.source)) continue;
    const auto path = input.sha256 ? cache_.find(*input.sha256) : std::nullopt;
    task.inputs.push_back({.name = input.name,
                           .path = path.value_or(cache_.folder() + "/absent"),
                           .sha256 = input.sha256.value_or(core::Digest{}),
                           .executable = input.executable});
  }
  for (const core::JobOutput& output : job.description.outputs) {
    task.outputs.push_back({.path = output.path, .optional = output.optional});
  }
  add_sources(*this, job, task);
  task.limits = limits_of(job.description);
  task.network = job.description.network;
  task.misbehaviour = node.misbehaviour;
  task.copy_from = source_of_copies(job, replica);
  if (job.description.is_native()) make_native(job, replica, task);
  return task;
}

Backend& Host::backend_of(const ReplicaRecord& replica) const {
  return cluster_->nodes()[replica.node.value].agent ? *agents_ : *backend_;
}

void Host::perform(const StartExecutor& effect) {
  const JobRecord* job = cluster_->find(effect.job);
  const ReplicaRecord* replica = job == nullptr ? nullptr : job->find(effect.replica);
  NEXA_ASSERT(replica != nullptr, "the cluster knows what it starts");
  backend_of(*replica).submit(key_of(*job, *replica));
  changed_.insert(effect.job);
}

void Host::perform(const QueueReplica& effect) {
  const JobRecord& job = *cluster_->find(effect.job);
  const QueuedReplica* replica = job.find_queued(effect.replica);
  changed_.insert(effect.job);
  if (replica == nullptr) return;
  const core::ReplicaAttempt key{job.id, replica->replica, replica->attempt};
  if (!agents_->place(key)) backend_->submit(key);
}

void Host::perform(const UnqueueReplica& effect) {
  backend_->cancel({effect.job, effect.replica, effect.attempt});
}

void Host::perform(const StopExecutor& effect) {
  const JobRecord& job = *cluster_->find(effect.job);
  const ReplicaRecord& replica = *job.find(effect.replica);
  backend_of(replica).cancel(key_of(job, replica));
}

void Host::perform(const JobWasDecided& effect) {
  const JobRecord& job = *cluster_->find(effect.job);
  if (!job.control) verdict_times_.add(job.decided->time - job.submitted);
  backend_->job_decided(job);
  changed_.insert(effect.job);
}

void Host::perform(const VerdictWasRevised& effect) {
  const JobRecord& job = *cluster_->find(effect.job);
  if (job.revisions.back().canonical_changed) {
    spdlog::warn("job {} of {}: the accepted result was wrong and has been replaced", job.id.value,
                 job.user);
  }
  changed_.insert(effect.job);
}

void Host::replica_ended(const core::ReplicaAttempt& key) {
  const JobRecord* job = cluster_->find(key.job);
  const ReplicaRecord* replica = job == nullptr ? nullptr : job->find(key.replica);
  if (replica == nullptr || replica->phase != ReplicaPhase::on_node) return;
  if (replica->attempt != key.attempt) return;
  ClusterFact left = what_is_left(folder_of(*job, *replica), key, replica->stopped);
  auto* const lost = std::get_if<ReplicaLost>(&left);
  if (lost != nullptr && lost->message.size() > longest_failure_message) {
    lost->message = base::plain_line(lost->message.substr(0, longest_failure_message));
  }
  if (lost == nullptr || !backend_of(*replica).retry(key, *lost))
    static_cast<void>(tell(left).has_value());
}

// --- results

void Host::reveal_if_closed(core::JobId id) {
  const JobRecord* job = cluster_->find(id);
  if (job == nullptr || examining_.contains(id) || examine_again_.contains(id)) return;
  const auto of_phase = [](ReplicaPhase phase) {
    return [phase](const ReplicaRecord& replica) { return replica.phase == phase; };
  };
  // As long as one of those that were started computes, nobody's result is opened, so that there
  // is nothing that it could copy; unless it has had its time, and the others can do without it.
  const auto& replicas = job->replicas;
  if (std::any_of(replicas.begin(), replicas.end(), of_phase(ReplicaPhase::on_node))) {
    const auto time = job->results_open_at();
    if (!time) return;
    core::Time& due = open_at_[id];
    due = std::max(due, *time);
    if (due > now()) return;
  }
  open_at_.erase(id);
  const auto next =
      std::find_if(replicas.begin(), replicas.end(), of_phase(ReplicaPhase::committed));
  if (next == replicas.end()) return;
  examining_.insert(id);
  examine(*job, *next);
}

Result<Examination> Host::examination_of(const JobRecord& job, const ReplicaRecord& replica) const {
  const std::string& node = cluster_->nodes()[replica.node.value].node.name;
  const auto key = node_note_key(node);
  if (!key) return key.error();
  Examination wanted;
  wanted.folder = folder_of(job, replica);
  wanted.commitment = replica.commitment.value_or(core::Digest{});
  wanted.node_key = key->key().bytes;
  wanted.node_uri = uri(node_name(cluster_->setup().name, node));
  wanted.invocation = invocation_of(job, replica);
  wanted.binding = {.contract = job.plan.contract_digest,
                    .nonce = replica.nonce,
                    .comparator = worker::bound_comparator(comparator_text(job.description))};
  wanted.handed_in = backend_of(replica).is_remote();
  wanted.exact = job.plan.comparator == validator::ComparatorKind::exact;
  wanted.files = job.description.resources.files;
  wanted.outputs = job.description.outputs;
  for (std::size_t i = 0; i < wanted.outputs.size(); ++i) {
    core::JobOutput& output = wanted.outputs[i];
    auto comparator = local_comparator(output.comparator, job.description, cache_);
    if (!comparator) return comparator.error();
    if (*comparator != output.comparator) wanted.submitted_comparators[i] = output.comparator;
    output.comparator = std::move(*comparator);
  }
  const auto class_of = [this](const ReplicaRecord& one) {
    return cluster_->nodes()[one.node.value].spec.host_class;
  };
  wanted.has_several_tasks = job.description.resources.task_count() > 1;
  for (const ReplicaRecord& other : job.replicas) {
    if (!job.description.native.snapshot.empty()) {
      wanted.hosts.push_back(cluster_->nodes()[other.node.value].node.name);
      for (const core::NodeId id : other.other_nodes) {
        wanted.hosts.push_back(cluster_->nodes()[id.value].node.name);
      }
    }
    if (!other.digest) continue;
    wanted.earlier.push_back({.replica = other.replica,
                              .folder = folder_of(job, other),
                              .digest = *other.digest,
                              .is_of_other_class = class_of(other) != class_of(replica)});
  }
  wanted.marks_rounding = cluster_->rules() == validator::RuleSet::lottery;
  if (!job.description.software.empty()) wanted.software = task_of(job, replica).software;
  return wanted;
}

void Host::examine(const JobRecord& job, const ReplicaRecord& replica) {
  const core::ReplicaAttempt key = key_of(job, replica);
  const auto wanted = examination_of(job, replica);
  if (!wanted) {
    examined(key, wanted.error());
  } else if (wanted->outputs.empty()) {
    // Nothing of a stranger is read but a record.
    examined(key, daemon::examine(*wanted));
  } else if (auto started = executors_.examine(key, *wanted); !started) {
    examined(key, started.error());
  }
}

void Host::examined(const core::ReplicaAttempt& key, const Result<Examined>& result) {
  examining_.erase(key.job);
  ResultRevealed fact;
  fact.job = key.job;
  fact.replica = key.replica;
  if (!result) {
    // A fault of this machine, such as a full disk: nobody is blamed for it, and it may pass.
    spdlog::warn("cannot verify the result of replica {} of job {}: {}", key.replica.value,
                 key.job.value, result.error().message);
    const bool may_pass = result.error().code == core::ErrorCode::io;
    if (may_pass && ++examinations_failed_[key.job] < most_examinations) {
      examine_again_[key.job] = now() + examine_again_after;
      return;
    }
    fact.proven = false;
    fact.blameless = true;
    fact.problem = "it could not be verified: " + result.error().message;
    static_cast<void>(tell(fact).has_value());
    return;
  }
  examinations_failed_.erase(key.job);
  fact.proven = result->proven;
  fact.problem = result->problem;
  fact.digest = result->digest;
  fact.comparisons = result->comparisons;
  static_cast<void>(tell(fact).has_value());
}

}  // namespace nexa::daemon
