// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/result.hpp"
#include "plugins/slurm/gateway/protocol.hpp"

namespace nexa::slurm {

/// Slurm has done what it was asked for.
struct Accepted {
  std::uint32_t id = 0;    ///< of the job
  std::uint32_t user = 0;  ///< the number of the job's user
};

struct Refused {
  std::string message;
  bool may_pass = false;  ///< the same request may succeed later
  /// slurmctld updates no job while it requests the job's index from slurmdbd. If it stops
  /// meanwhile, it restores the job in that state, and the lock stays. Slurm 24.11 has no such
  /// lock.
  bool is_locked = false;
};

/// Slurm's controller has not answered.
struct NoAnswer {
  std::string message;
  bool was_sent = true;  ///< the request may have been carried out all the same
};

using Answer = std::variant<Accepted, Refused, NoAnswer>;

enum class BatchState : std::uint8_t { waiting, deferred, running, ended };

/// A job that is no replica. `deferred`: it is not to begin before some time.
struct BatchJob {
  std::uint32_t id = 0;
  BatchState state = BatchState::waiting;
};

/// What Slurm knows at one instant.
struct Look {
  std::vector<ReplicaJob> jobs;      ///< all that carry the mark of a replica
  std::vector<BatchJob> batch_jobs;  ///< all others
  bool is_complete = true;           ///< false: only those of the users that were asked for
  std::chrono::microseconds cost{0};
};

/// Nothing has changed since the last look that was complete.
struct Unchanged {};

/// Slurm's controller, as far as the gateway needs it. Each call waits for the answer.
class Controller {
 public:
  Controller() = default;
  Controller(const Controller&) = delete;
  Controller& operator=(const Controller&) = delete;
  virtual ~Controller() = default;

  virtual Answer submit(const SubmitCommand& command) = 0;

  /// Ends the job if it still runs this replica: a controller that has forgotten jobs gives their
  /// numbers to others.
  virtual Answer cancel(std::uint32_t id, const ReplicaAttempt& key) = 0;

  /// The same for a job that is one too many for its replica. No look shows its end: it would pass
  /// for a user's wish to end the replica.
  virtual Answer cancel_surplus(std::uint32_t id, const ReplicaAttempt& key) = 0;

  /// Lets a deferred job begin, with the rights of `user`.
  virtual Answer release(std::uint32_t id, const std::string& user) = 0;

  /// Sets the site factor of the job, if it still waits to run this replica.
  virtual Answer prefer(std::uint32_t id, const ReplicaAttempt& key, std::uint32_t site_factor) = 0;

  /// Moves the job forward in the queue by so many points of priority, if it still waits to run
  /// this replica.
  virtual Answer advance(std::uint32_t id, const ReplicaAttempt& key, std::uint32_t points) = 0;

  /// `users`: whose replicas matter, which may be cheaper to ask for. `needs_all`: asks for
  /// everything, whether it has changed or not.
  virtual std::variant<Look, Unchanged, NoAnswer> look(const std::set<std::uint32_t>& users,
                                                       bool needs_all) = 0;

  /// How jobs of these replicas have ended that no look shows any more, as far as jobcomp/nexapod
  /// has recorded it; none without that plugin. Errors: `io`, `unreachable`.
  virtual core::Result<std::vector<ReplicaJob>> recall(const std::set<ReplicaAttempt>& keys) = 0;
};

}  // namespace nexa::slurm
