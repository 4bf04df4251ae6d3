#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "daemon/backend/slurm_gateway.hpp"
#include "daemon/state/job_record.hpp"

namespace nexa::daemon {

class EventSink;

/// The jobs that users have given to Slurm themselves (`BatchJob`). Each waits there until the
/// jobs that it has asked nexad for are decided. Who ends it ends those jobs, too.
class SlurmBatchJobs {
 public:
  /// Both must outlive this.
  SlurmBatchJobs(EventSink& events, SlurmGateway& gateway) : events_(events), gateway_(gateway) {}

  /// Replicas of the job are about to wait in Slurm.
  void watch(const JobRecord& job);
  void decided(const JobRecord& job);

  /// The gateway has begun anew. `open`: jobs of Slurm, by number, that run or are deferred.
  void compare(const std::vector<std::uint32_t>& open);
  void ended(std::uint32_t id, const std::string& user);

 private:
  EventSink& events_;
  SlurmGateway& gateway_;
};

}  // namespace nexa::daemon
