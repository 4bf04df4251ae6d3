#include "daemon/verify/verifier.hpp"

#include <spdlog/spdlog.h>
#include <algorithm>
#include <utility>

#include "daemon/state/experiment_plan.hpp"
#include "daemon/state/job_family.hpp"
#include "daemon/store/check_files.hpp"
#include "validator/compare/comparator.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr core::Duration examine_again_after = core::seconds(5);
constexpr int most_examinations = 60;  ///< that fail in a row, of one job

/// Whether the replica runs on another machine, which uploads its result.
bool is_remote(const Cluster& cluster, const ReplicaRecord& replica) {
  return cluster.setup().slurm || cluster.nodes()[replica.node.value].agent;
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
                                     const base::ContentCache& cache,
                                     std::vector<std::string>& inputs) {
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
  *file = inputs.emplace_back(*path);
  return validator::compare::to_text(*comparator);
}

NativeRunFacts facts_of_run(const Cluster& cluster, const JobRecord& job,
                            const ReplicaRecord& replica, const ReplicaRecord& examined) {
  const auto unix_time = [&](core::Time time) {
    return cluster.calendar().date_of(time).time_since_epoch() / core::seconds(1);
  };
  NativeRunFacts run{.hosts = {cluster.nodes()[replica.node.value].node.name},
                     .begin_s = unix_time(replica.started),
                     .end_s = unix_time(replica.left.value_or(replica.started)),
                     .mode = mode_of(job, replica).value_or(isolation::readings::Mode::record_job),
                     .is_reference = &replica == reference_of(job, &examined)};
  for (const core::NodeId id : replica.other_nodes)
    run.hosts.push_back(cluster.nodes()[id.value].node.name);
  return run;
}

void add_native_facts(Examination& wanted, const EventSink& events, const JobRecord& job,
                      const ReplicaRecord& replica, const base::ContentCache& cache) {
  wanted.run = facts_of_run(events.cluster(), job, replica, replica);
  wanted.hosts = wanted.run.hosts;
  for (EarlierResult& earlier : wanted.earlier) {
    earlier.run = facts_of_run(events.cluster(), job, *job.find(earlier.replica), replica);
    earlier.comparisons = job.find(earlier.replica)->comparisons;
    wanted.hosts.insert(wanted.hosts.end(), earlier.run.hosts.begin(), earlier.run.hosts.end());
  }
  for (const core::JobInput& input : job.description.inputs) {
    if (input.name == "script" && input.sha256)
      wanted.script = cache.find(*input.sha256).value_or("");
  }
  if (!wanted.script.empty()) wanted.inputs.push_back(wanted.script);
  wanted.lessons = CheckFiles(events.state().checks())
                       .verified_lessons(job.user, program_of(job.description).value);
  wanted.has_failed_experiment = !is_experiment(replica.purpose) &&
                                 std::ranges::any_of(job.replicas, [](const ReplicaRecord& one) {
                                   return is_experiment(one.purpose) && one.has_failed();
                                 });
}

}  // namespace

Verifier::Verifier(base::Poller& poller, EventSink& events, const Keys& keys,
                   const TaskBuilder& tasks, worker::ForkServer& fork_server)
    : events_(events),
      keys_(keys),
      tasks_(tasks),
      examiners_(poller, events.state(), fork_server,
                 [this](const core::ReplicaAttempt& key, const Result<Examined>& result) {
                   examined(key, result);
                 }) {}

void Verifier::resume(core::Duration upload_timeout) {
  upload_timeout_ = upload_timeout;
  for (const auto& [id, job] : events_.cluster().jobs()) {
    for (const ReplicaRecord& replica : job.replicas) {
      if (replica.phase != ReplicaPhase::ended) to_reveal_.insert(id);
      if (replica.phase == ReplicaPhase::on_node && is_remote(events_.cluster(), replica)) {
        open_at_[id] = events_.now() + upload_timeout;
      }
    }
  }
}

void Verifier::open_results(const std::set<core::JobId>& jobs) {
  to_reveal_.insert(jobs.begin(), jobs.end());
  for (const core::JobId job : std::exchange(to_reveal_, {})) reveal_if_closed(job);
}

void Verifier::advance(core::Time now) {
  for (auto* const waiting : {&examine_again_, &open_at_}) {
    std::erase_if(*waiting, [&](const auto& due) {
      if (due.second > now) return false;
      to_reveal_.insert(due.first);
      return true;
    });
  }
}

std::optional<core::Time> Verifier::next_event() const {
  std::optional<core::Time> next;
  for (const auto* const waiting : {&examine_again_, &open_at_}) {
    for (const auto& [job, time] : *waiting) next = earlier(next, time);
  }
  return next;
}

void Verifier::reveal_if_closed(core::JobId id) {
  const JobRecord* job = events_.cluster().find(id);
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
    const Outages& outages = events_.cluster().outages();
    const auto waits_for_nexad = [&](const ReplicaRecord& replica) {
      return replica.phase == ReplicaPhase::on_node && is_remote(events_.cluster(), replica) &&
             replica.started <= outages.latest(events_.now());
    };
    due = std::max(due, *time);
    if (std::ranges::any_of(replicas, waits_for_nexad))
      due = std::max(due, outages.latest(events_.now()) + upload_timeout_);
    if (due > events_.now()) return;
  }
  open_at_.erase(id);
  const auto next =
      std::find_if(replicas.begin(), replicas.end(), of_phase(ReplicaPhase::committed));
  if (next == replicas.end()) return;
  examining_.insert(id);
  examine(*job, *next);
}

Result<Examination> Verifier::examination_of(const JobRecord& job,
                                             const ReplicaRecord& replica) const {
  const std::string& node = events_.cluster().nodes()[replica.node.value].node.name;
  const auto key = keys_.of_node(node);
  if (!key) return key.error();
  Examination wanted;
  wanted.folder = events_.folder_of(job, replica);
  wanted.commitment = replica.commitment.value_or(core::Digest{});
  wanted.node_key = key->key().bytes;
  wanted.node_uri = node_uri_of(events_.cluster(), replica);
  wanted.invocation = invocation_of(job, replica);
  wanted.binding = binding_of(job, replica);
  wanted.handed_in = is_remote(events_.cluster(), replica);
  wanted.exact = job.plan.comparator == validator::ComparatorKind::exact;
  wanted.files = job.description.resources.files;
  wanted.outputs = job.description.outputs;
  for (std::size_t i = 0; i < wanted.outputs.size(); ++i) {
    core::JobOutput& output = wanted.outputs[i];
    auto comparator =
        local_comparator(output.comparator, job.description, tasks_.cache(), wanted.inputs);
    if (!comparator) return comparator.error();
    if (*comparator != output.comparator) wanted.submitted_comparators[i] = output.comparator;
    output.comparator = std::move(*comparator);
  }
  const auto class_of = [this](const ReplicaRecord& one) {
    return events_.cluster().nodes()[one.node.value].spec.host_class;
  };
  wanted.has_several_tasks = job.description.resources.task_count() > 1;
  for (const ReplicaRecord& other : job.replicas) {
    if (!other.digest) continue;
    // A damaged pack is treated as a missing directory is.
    const auto restored = events_.files_of(job, other).restore();
    if (!restored && restored.error().code == core::ErrorCode::io) return restored.error();
    wanted.earlier.push_back({.replica = other.replica,
                              .folder = events_.folder_of(job, other),
                              .digest = *other.digest,
                              .is_of_other_class = class_of(other) != class_of(replica)});
  }
  if (!job.description.native.snapshot.empty())
    add_native_facts(wanted, events_, job, replica, tasks_.cache());
  wanted.marks_rounding = events_.cluster().features().knows_host_classes();
  if (!job.description.software.empty()) wanted.software = tasks_.task_of(job, replica).software;
  return wanted;
}

void Verifier::examine(const JobRecord& job, const ReplicaRecord& replica) {
  const core::ReplicaAttempt key{job.id, replica.replica, replica.attempt};
  const auto wanted = examination_of(job, replica);
  if (!wanted) {
    examined(key, wanted.error());
  } else if (wanted->outputs.empty()) {
    // Nothing of a stranger is read but a record.
    examined(key, daemon::examine(*wanted));
  } else if (auto started = examiners_.examine(key, *wanted); !started) {
    examined(key, started.error());
  }
}

void Verifier::examined(const core::ReplicaAttempt& key, const Result<Examined>& result) {
  examining_.erase(key.job);
  ResultRevealed fact;
  fact.job = key.job;
  fact.replica = key.replica;
  if (!result) {
    // A fault of this machine, such as a full disk: nobody is blamed for it, and it may pass.
    spdlog::warn("cannot verify the result of replica {} of job {}: {}", key.replica.value,
                 key.job.value, result.error().message);
    events_.damage().suspect({StoredPart::job, key.job});
    const bool may_pass = result.error().code == core::ErrorCode::io;
    if (may_pass && ++examinations_failed_[key.job] < most_examinations) {
      examine_again_[key.job] = events_.now() + examine_again_after;
      return;
    }
    fact.proven = false;
    fact.blameless = true;
    fact.problem = "it could not be verified: " + result.error().message;
    static_cast<void>(events_.tell(fact).has_value());
    return;
  }
  examinations_failed_.erase(key.job);
  fact.proven = result->proven;
  fact.problem = result->problem;
  fact.digest = result->digest;
  fact.comparisons = result->comparisons;
  fact.corrections = result->corrections;
  fact.wants_tie_break = result->wants_tie_break;
  fact.next_experiment = result->next_experiment;
  const JobRecord* const job = events_.cluster().find(key.job);
  const ReplicaRecord* const replica = job == nullptr ? nullptr : job->find(key.replica);
  fact.is_recorded = fact.proven && replica != nullptr && runs_recorded(*job, *replica);
  static_cast<void>(events_.tell(fact).has_value());
}

}  // namespace nexa::daemon
