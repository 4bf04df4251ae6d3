#pragma once

#include <string_view>

#include "coordinator/run_records.hpp"
#include "core/model/outcome.hpp"

namespace nexa::simulator {

/// Where a simulation reports jobs that have left the system, in the order in which they leave.
///
/// The other calls come of runs that are validated, if `SimulationOptions::record_replicas` is set.
/// What they are given is valid during the call only.
class ResultSink {
 public:
  ResultSink() = default;
  ResultSink(const ResultSink&) = delete;
  ResultSink& operator=(const ResultSink&) = delete;
  virtual ~ResultSink() = default;

  virtual void add(const core::JobOutcome& outcome) = 0;

  /// Each replica that was started comes once, when nothing can change what became of it. That is
  /// at the end of the run, in the order of jobs, or in a large run some time after the validator
  /// has forgotten the job. Those of a job come one after another.
  virtual void add_replica(const coordinator::ReplicaRecord& /*replica*/) {}
  /// Verdicts and revisions, in the order in which they are made.
  virtual void add_verdict(const coordinator::VerdictRecord& /*verdict*/) {}
  /// Each node under each of its names, at the end of the run and in the order of numbers.
  virtual void add_identity(const coordinator::IdentityRecord& /*identity*/) {}

  /// Of runs that keep books: an account, before the first transfer that names it. Accounts are
  /// numbered from 1 in the order in which they come.
  virtual void add_account(std::string_view /*name*/) {}
  /// What was booked, in that order.
  virtual void add_transfer(const coordinator::TransferRecord& /*transfer*/) {}
};

}  // namespace nexa::simulator
