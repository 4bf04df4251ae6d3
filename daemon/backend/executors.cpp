#include "daemon/backend/executors.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "base/os/posix_file.hpp"
#include "base/os/process_family.hpp"
#include "base/os/read_file.hpp"
#include "base/text/plain_text.hpp"
#include "daemon/tasks/task_builder.hpp"
#include "verify/attest/dsse.hpp"
#include "verify/attest/statement.hpp"
#include "worker/executor.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

/// What an executor has, once it was asked to end, to kill its sandbox and to say so.
constexpr core::Duration time_to_stop = core::seconds(10);
constexpr std::size_t longest_failure_message = 4096;  ///< a node chooses it
constexpr std::size_t longest_record = std::size_t{8} << 20;

/// Ends the bubblewrap that a killed executor has left.
void end_session_of(const std::string& folder) {
  const auto session = worker::last_holder_of(folder);
  if (!session || *session <= 1) return;
  // One of that number that has not ended is another process; one that has may still be listed.
  if (const auto leader = base::Subprocess::find(*session)) {
    pollfd polled{leader->handle(), POLLIN, 0};
    if (::poll(&polled, 1, 0) == 0) return;
  }
  base::kill_in_session(*session, "bwrap");
}

bool exists(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

ReplicaUsage usage_of_record(const isolation::Usage& usage) {
  constexpr std::uint64_t most = std::uint64_t{1} << 52;  // a node may claim anything
  return {.wall = core::Duration{static_cast<std::int64_t>(std::min(usage.wall_us, most))},
          .core_time = core::Duration{static_cast<std::int64_t>(std::min(usage.core_us, most))},
          .memory_peak_kib = std::min(usage.memory_peak_kib, most)};
}

/// Whether the result was computed for a replica that had the same ID before a restore. Its
/// signature is not verified here: a node gains no more by this than by uploading nothing.
bool is_of_lost_replica(const std::string& folder, const JobRecord& job,
                        const ReplicaRecord& replica) {
  const auto text = base::read_file(folder + "/reveal.json", longest_record);
  const auto reveal = text ? protocol::parse_replica_reveal(*text, "reveal.json") : text.error();
  const auto envelope =
      reveal ? verify::parse_envelope(reveal->envelope, "envelope") : reveal.error();
  if (!envelope) return false;
  const auto statement = verify::parse_unverified_statement(envelope->payload, "statement");
  const auto* const result =
      statement ? std::get_if<verify::ResultAttestation>(&*statement) : nullptr;
  return result != nullptr && result->invocation == invocation_of(job, replica) &&
         result->binding &&
         (result->binding->nonce != replica.nonce ||
          result->binding->contract != job.plan.contract_digest);
}

}  // namespace

ClusterFact what_is_left(const std::string& folder, const core::ReplicaAttempt& key, bool stopped,
                         bool has_run) {
  if (const auto text = base::read_file(folder + "/commit.json", longest_record)) {
    if (const auto commit = protocol::parse_replica_commit(*text, "commit.json")) {
      return ReplicaCommitted{.job = key.job,
                              .replica = key.replica,
                              .commitment = commit->commitment,
                              .usage = usage_of_record(commit->usage),
                              .reading = commit->reading};
    }
  }
  ReplicaLost lost{.job = key.job,
                   .replica = key.replica,
                   .ending = coordinator::ReplicaEnding::node_lost,
                   .how = "executor_lost",
                   .message = "its executor was killed",
                   .exit_status = 0,
                   .usage = {}};
  if (const auto text = base::read_file(folder + "/failed.json", longest_record)) {
    if (const auto failure = protocol::parse_replica_failure(*text, "failed.json")) {
      lost.ending = coordinator::ReplicaEnding::error;
      lost.how = to_text(failure->how);
      lost.message = failure->message;
      lost.exit_status = failure->exit_status;
      lost.usage = usage_of_record(failure->usage);
      // Somebody ended the executor from outside, or this machine could not run it or keep what it
      // left, as with a full disk: no fault of the job, nor of its node alone.
      const protocol::FailedHow how = failure->how;
      if (how == protocol::FailedHow::cancelled || how == protocol::FailedHow::sandbox ||
          how == protocol::FailedHow::machine) {
        lost.ending = coordinator::ReplicaEnding::node_lost;
      }
      if (failure->is_of_input && has_run) lost.ending = coordinator::ReplicaEnding::aborted;
    }
  }
  // Bubblewrap dies with the executor, but for one that had only just begun.
  if (lost.how == "executor_lost") end_session_of(folder);
  if (stopped && lost.ending == coordinator::ReplicaEnding::node_lost) {
    lost.ending = coordinator::ReplicaEnding::aborted;
    lost.how = "cancelled";
    lost.message = "it was stopped";
  }
  return lost;
}

void record_end(EventSink& events, const core::ReplicaAttempt& key,
                const std::function<bool(const ReplicaLost&)>& retry) {
  const JobRecord* job = events.cluster().find(key.job);
  const ReplicaRecord* replica = job == nullptr ? nullptr : job->find(key.replica);
  if (replica == nullptr || replica->phase != ReplicaPhase::on_node) return;
  if (replica->attempt != key.attempt) return;
  const std::string folder = events.folder_of(*job, *replica);
  const auto has_result = [](const ReplicaRecord& one) { return one.commitment.has_value(); };
  ClusterFact left =
      what_is_left(folder, key, replica->stopped,
                   job->decided || job->control || std::ranges::any_of(job->replicas, has_result));
  if (std::holds_alternative<ReplicaCommitted>(left) &&
      is_of_lost_replica(folder, *job, *replica)) {
    left = ReplicaLost{.job = key.job,
                       .replica = key.replica,
                       .ending = coordinator::ReplicaEnding::node_lost,
                       .how = "restored",
                       .message = "its result belongs to a replica from before a restore",
                       .exit_status = 0,
                       .usage = {},
                       .may_repeat = true};
  }
  auto* const lost = std::get_if<ReplicaLost>(&left);
  if (lost != nullptr && lost->message.size() > longest_failure_message) {
    lost->message = base::plain_line(lost->message.substr(0, longest_failure_message)) + "…";
  }
  if (lost != nullptr && protocol::is_failure_of_job(lost->how)) {
    lost->message = without_secrets(events, *job, lost->message)
                        .value_or("the job failed; see its standard error");
  }
  if (lost == nullptr || !retry || !retry(*lost)) static_cast<void>(events.tell(left).has_value());
}

Executors::~Executors() {
  for (const auto& [key, running] : replicas_) poller_.remove(running.process.handle());
}

Result<void> Executors::watch(const Key& key, base::Subprocess process) {
  const int handle = process.handle();
  replicas_.insert_or_assign(key, Running{std::move(process), std::nullopt});
  return poller_.add(handle, [this, key](const base::Poller::Happened&) { ended(key); });
}

void Executors::ended(const Key& key) {
  const auto found = replicas_.find(key);
  if (found == replicas_.end()) return;
  poller_.remove(found->second.process.handle());
  static_cast<void>(found->second.process.reap());
  replicas_.erase(found);
  // Two daemons, one after the other, may each have started an executor, of which one had to go.
  const std::string folder = folder_of(key);
  if (auto other = worker::holder_of(folder)) {
    if (watch(key, std::move(*other))) return;
  }
  replica_ended_(key);
}

Result<void> Executors::start(const Key& key, const protocol::ReplicaTask& task) {
  const std::string folder = folder_of(key);
  if (auto made = base::make_folder(state_.job(key.job)); !made) return made;
  if (auto made = base::make_folder(folder); !made) return made;
  // An executor takes its lock before it does anything else.
  if (exists(folder + "/lock")) {
    if (auto process = worker::holder_of(folder)) return watch(key, std::move(*process));
    replica_ended_(key);
    return {};
  }
  if (auto written = worker::write_record(folder + "/task.json", to_json(task)); !written)
    return written;
  auto process = fork_server_.start(worker::execute_replica_mode, folder, folder + "/executor.log",
                                    trial_.sandbox_cache());
  if (!process) return process.error();
  return watch(key, std::move(*process));
}

void Executors::stop(const Key& key, core::Time now) {
  const auto found = replicas_.find(key);
  if (found == replicas_.end() || found->second.kill_at) return;
  found->second.process.signal(SIGTERM);
  found->second.kill_at = now + time_to_stop;
}

void Executors::advance(core::Time now) {
  for (auto& [key, running] : replicas_) {
    if (!running.kill_at || *running.kill_at > now) continue;
    running.process.signal(SIGKILL);
    running.kill_at = now + time_to_stop;
  }
}

std::optional<core::Time> Executors::next_event() const {
  std::optional<core::Time> next;
  for (const auto& [key, running] : replicas_) {
    if (running.kill_at && (!next || *running.kill_at < *next)) next = running.kill_at;
  }
  return next;
}

}  // namespace nexa::daemon
