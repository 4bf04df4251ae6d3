#pragma once

#include <string>
#include <utility>

#include "base/tree/content_cache.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/store/environment_files.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::daemon {

/// None: the replica runs untouched.
std::optional<isolation::readings::Mode> mode_of(const JobRecord& job,
                                                 const ReplicaRecord& replica);

/// Describes replicas to the nodes that run them, with their inputs from the cache.
class TaskBuilder {
 public:
  /// `events` must outlive this.
  TaskBuilder(const EventSink& events, base::ContentCache cache)
      : events_(events), cache_(std::move(cache)) {}

  [[nodiscard]] const base::ContentCache& cache() const { return cache_; }
  /// What a node needs to run a replica.
  [[nodiscard]] protocol::ReplicaTask task_of(const JobRecord& job,
                                              const ReplicaRecord& replica) const;

 private:
  [[nodiscard]] std::string source_of_copies(const JobRecord& job,
                                             const ReplicaRecord& replica) const;

  const EventSink& events_;
  base::ContentCache cache_;
};

/// All variables of the job's replicas. Errors: those of `read_environment`.
core::Result<Variables> environment_of_run(const EventSink& events, const JobRecord& job);

/// What a replica has said, in the form that the event log may keep. Errors: the same.
core::Result<std::string> without_secrets(const EventSink& events, const JobRecord& job,
                                          const std::string& text);

// What the attestation of a replica must repeat from its task.
verify::Invocation invocation_of(const JobRecord& job, const ReplicaRecord& replica);
verify::JobBinding binding_of(const JobRecord& job, const ReplicaRecord& replica);
std::string node_uri_of(const Cluster& cluster, const ReplicaRecord& replica);

}  // namespace nexa::daemon
