#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "protocol/replica_task.hpp"
#include "verify/runs/replica_comparison.hpp"

// The replicas and experiments of `--nexa-redundancy`, one after the other on this machine.

namespace nexa::worker {

struct Rehearsal {
  core::JobDescription job;  ///< a native one, whose snapshots have been taken
  std::string script;        ///< its text
  std::string faulty_file;   ///< a digit of it is changed in the first run; empty: none
  std::function<bool()> must_stop;
  std::function<void(verify::judge::Mode)> announce_run;
};

struct Rehearsed {
  verify::runs::ReplicaJudgement judgement;  ///< of the runs that have succeeded, if two have
  std::size_t runs = 0;
  std::optional<protocol::ReplicaFailure> failure{};  ///< of the last run
};

/// Errors: `io`; `not_found` if there is no digit to change.
core::Result<Rehearsed> rehearse(const Rehearsal& rehearsal);

}  // namespace nexa::worker
