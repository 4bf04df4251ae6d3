#pragma once

#include <map>
#include <optional>
#include <set>

#include "daemon/events/event_sink.hpp"
#include "daemon/events/keys.hpp"
#include "daemon/tasks/task_builder.hpp"
#include "daemon/verify/examiners.hpp"

namespace nexa::daemon {

/// Opens the committed results of each job, one at a time, verifies and compares them, and sends
/// `ResultRevealed`. Nothing here is stored.
class Verifier {
 public:
  /// All must outlive this.
  Verifier(base::Poller& poller, EventSink& events, const Keys& keys, const TaskBuilder& tasks,
           worker::ForkServer& fork_server);

  /// After a restart: takes over all jobs with open replicas. The results of a job stay closed for
  /// `upload_timeout` if a remote node may still upload one.
  void resume(core::Duration upload_timeout);
  /// Opens the next result of these jobs, whose events are durable, and of those whose time has
  /// come.
  void open_results(const std::set<core::JobId>& jobs);

  void advance(core::Time now);
  [[nodiscard]] std::optional<core::Time> next_event() const;

 private:
  void reveal_if_closed(core::JobId id);
  void examine(const JobRecord& job, const ReplicaRecord& replica);
  [[nodiscard]] core::Result<Examination> examination_of(const JobRecord& job,
                                                         const ReplicaRecord& replica) const;
  void examined(const core::ReplicaAttempt& key, const core::Result<Examined>& result);

  EventSink& events_;
  const Keys& keys_;
  const TaskBuilder& tasks_;
  Examiners examiners_;
  std::set<core::JobId> to_reveal_;
  std::set<core::JobId> examining_;
  std::map<core::JobId, core::Time> open_at_;  ///< results, though other replicas compute
  std::map<core::JobId, core::Time> examine_again_;
  std::map<core::JobId, int> examinations_failed_;  ///< in a row
  core::Duration upload_timeout_{};
};

}  // namespace nexa::daemon
