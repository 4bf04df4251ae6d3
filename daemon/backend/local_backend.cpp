#include "daemon/backend/local_backend.hpp"

#include <spdlog/spdlog.h>

#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {
namespace {

/// A fault of this machine, such as a full disk, may be temporary.
constexpr core::Duration retry_after = core::seconds(5);
constexpr std::uint32_t most_retries = 60;
/// Of one replica. An executor that is killed so often is not killed by accident.
constexpr std::uint32_t most_attempts = 3;

}  // namespace

LocalBackend::LocalBackend(base::Poller& poller, EventSink& events, const TaskBuilder& tasks,
                           worker::ForkServer& fork_server)
    : events_(events), tasks_(tasks), executors_(poller, events.state(), fork_server) {
  executors_.on_replica_ended([this](const core::ReplicaAttempt& key) { ended(key); });
}

core::Result<void> LocalBackend::check() {
  // On a full disk the test would fail, although the job only has to wait.
  return events_.cluster().outages().is_paused() ? core::Result<void>() : executors_.try_sandbox();
}

void LocalBackend::ended(const core::ReplicaAttempt& attempt) {
  record_end(events_, attempt, [&](const ReplicaLost& lost) { return retry(attempt, lost); });
}

const ReplicaRecord& LocalBackend::record_of(const core::ReplicaAttempt& attempt) const {
  return *events_.cluster().find(attempt.job)->find(attempt.replica);
}

void LocalBackend::submit(const core::ReplicaAttempt& attempt) {
  const ReplicaRecord& replica = record_of(attempt);
  if (replica.phase != ReplicaPhase::on_node) return;
  const auto started =
      executors_.start(attempt, tasks_.task_of(*events_.cluster().find(attempt.job), replica));
  if (started) return;
  const ReplicaLost lost{.job = attempt.job,
                         .replica = attempt.replica,
                         .ending = coordinator::ReplicaEnding::node_lost,
                         .how = "machine",
                         .message = started.error().message,
                         .exit_status = 0,
                         .usage = {}};
  if (!retry(attempt, lost)) static_cast<void>(events_.tell(lost).has_value());
}

void LocalBackend::cancel(const core::ReplicaAttempt& attempt) {
  if (retry_at_.erase(attempt) > 0) return ended(attempt);
  executors_.stop(attempt, events_.now());
}

void LocalBackend::resume(const core::ReplicaAttempt& attempt) {
  const bool stopped = record_of(attempt).stopped;
  submit(attempt);
  if (stopped) executors_.stop(attempt, events_.now());
}

bool LocalBackend::retry(const core::ReplicaAttempt& attempt, const ReplicaLost& lost) {
  // On a full disk, any failure may be that of a write.
  events_.watch().look_at_disk();
  const bool is_temporary = lost.how == "machine" || events_.cluster().outages().is_paused();
  const bool was_killed = lost.how == "executor_lost" || lost.how == "cancelled";
  const std::uint32_t most = is_temporary ? most_retries : was_killed ? most_attempts : 0;
  if (record_of(attempt).stopped || attempt.attempt + 1 >= most) return false;
  if (is_temporary) {
    spdlog::warn("cannot run replica {} of job {} on this machine: {}", attempt.replica.value,
                 attempt.job.value, lost.message);
    retry_at_[attempt] = events_.now() + retry_after;
  } else {
    start_next_attempt(attempt);
  }
  return true;
}

void LocalBackend::start_next_attempt(const core::ReplicaAttempt& attempt) {
  const ReplicaRetried retried{attempt.job, attempt.replica, attempt.attempt + 1};
  static_cast<void>(events_.tell(retried).has_value());
}

void LocalBackend::advance(core::Time now) {
  executors_.advance(now);
  if (events_.cluster().outages().is_paused()) {
    for (auto& [attempt, time] : retry_at_) time = now + retry_after;
  }
  std::erase_if(retry_at_, [&](const auto& waiting) {
    if (waiting.second > now) return false;
    start_next_attempt(waiting.first);
    return true;
  });
}

std::optional<core::Time> LocalBackend::next_event() const {
  std::optional<core::Time> next = executors_.next_event();
  for (const auto& [attempt, time] : retry_at_) {
    if (!next || time < *next) next = time;
  }
  return next;
}

}  // namespace nexa::daemon
