#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/bytes/sha256_port.hpp"
#include "core/credits.hpp"
#include "core/model/coordinator.hpp"
#include "core/model/defences.hpp"
#include "core/model/requester.hpp"
#include "core/model/screening_policy.hpp"
#include "core/request.hpp"
#include "core/time.hpp"
#include "simulator/model/availability.hpp"
#include "simulator/model/credit_setup.hpp"
#include "validator/config.hpp"
#include "validator/fact.hpp"
#include "validator/redundancy.hpp"

namespace nexa::simulator {

/// How a simulated cluster validates: the rules of all jobs, the parameters of the validator, and
/// which defences are up.
struct ValidationSetup {
  validator::Redundancy rules;
  validator::ValidatorConfig config;
  /// Nodes of these tiers are trusted: they arbitrate, and run nothing else.
  core::TierMask trusted_tiers = 0;
  validator::ComparatorKind comparator = validator::ComparatorKind::exact;
  core::Defences defences;
  /// A machine that comes back under a new name keeps its owner. Otherwise accounts are free.
  bool recognises_machines = true;
  /// What the result of a job is worth: so much per core hour of its time limit.
  core::Credits value_per_core_hour = core::Credits::whole(1);
  std::uint32_t job_classes = 1;    ///< jobs are dealt to classes by the seed
  std::uint32_t answer_bits = 256;  ///< entropy of an answer to who has not computed it
  core::Duration epoch = core::seconds(86'400);  ///< of the audit lottery
  core::Sha256 sha256 = nullptr;

  std::vector<core::RequesterGroup> requesters;  ///< users of no group are honest
  std::vector<GroupAvailability> availability;   ///< nodes of no group never fail
  std::optional<CreditSetup> credits;            ///< none: nobody pays, and nobody is paid
  core::CoordinatorFaults faults;
  std::optional<core::ScreeningPolicy> screening;  ///< none: only suspects are screened
};

/// The setup as it works without the defences that are switched off: where one is a matter of rules
/// and parameters, these change. What an attack needs else, the simulation looks up.
ValidationSetup without_absent_defences(ValidationSetup setup);

}  // namespace nexa::simulator
