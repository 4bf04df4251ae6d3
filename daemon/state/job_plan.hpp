#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/credits.hpp"
#include "core/model/job_description.hpp"
#include "core/request.hpp"
#include "core/result.hpp"
#include "daemon/state/workflow_events.hpp"
#include "ledger/contracts/job_terms.hpp"
#include "validator/fact.hpp"
#include "validator/redundancy.hpp"

namespace nexa::daemon {

/// What a cluster makes of a job: where it may run, by which rules, at what price.
struct JobPlan {
  core::Request request;
  validator::Redundancy rules;
  validator::ComparatorKind comparator = validator::ComparatorKind::exact;
  core::Duration limit{};  ///< the job's own, and time to hash and hand over its outputs
  core::Credits value{};   ///< see `validator::JobSubmitted`
  ledger::Quote quote;
  /// What all replicas are held to, as one line of JSON: the same for all of them.
  std::string contract;
  core::Digest contract_digest;
};

/// The rules of a cluster with what the job wants otherwise. Errors: `invalid_argument` with the
/// key of the description that is to blame in `where.file` (a JSON Pointer).
core::Result<validator::Redundancy> rules_of(const core::JobDescription& job,
                                             const validator::Redundancy& defaults);

/// `exact` where all outputs are compared so, otherwise each output with its comparator:
/// `field.h5=hdf5:rtol=1e-06;log.txt=exact ignore_lines;timing.txt=none`.
std::string comparator_text(const core::JobDescription& job);

/// The description for the contract, which has no value of any variable.
core::JobDescription without_values(core::JobDescription job, const JobHandling& handling);

/// The same contract with these values of its variables.
std::string contract_with(const std::string& contract,
                          const std::vector<std::pair<std::string, std::string>>& variables);

/// The contract of a job: `{"schema":"nexa.contract/1","cluster":…,"job":…,"user":…,…}`.
std::string contract_text(const std::string& cluster, core::JobId id, const std::string& user,
                          const core::JobDescription& job, const validator::Redundancy& rules);

}  // namespace nexa::daemon
