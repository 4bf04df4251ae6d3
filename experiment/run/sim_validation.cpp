#include "experiment/run/sim_validation.hpp"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "base/crypto/sha256.hpp"
#include "base/text/values.hpp"
#include "coordinator/price_terms.hpp"
#include "core/assert.hpp"

namespace nexa::experiment {
namespace {

/// The secret of the audit lottery, made from the seed: in a simulation nobody tries to guess it.
core::Digest lottery_secret(std::uint64_t seed) {
  return base::sha256("nexapod simulation " + std::to_string(seed));
}

/// A part of a scenario or of the command line that would do nothing without a section.
struct Part {
  bool is_there;
  const char* name;  ///< as people wrote it
  const char* key;   ///< of the scenario; empty: an option
};

void refuse_without(const char* section, const char* hint, std::initializer_list<Part> parts,
                    const formats::ScenarioSpec& spec, base::Diagnostics& diagnostics) {
  for (const Part& part : parts) {
    if (!part.is_there) continue;
    const std::string message = std::string(part.name) + " requires '" + section + '\'';
    const auto key = spec.keys.find(std::string_view(part.key));
    if (key == spec.keys.end()) {
      diagnostics.add(core::make_error(core::ErrorCode::unsupported, message, hint));
    } else {
      diagnostics.add(key->second, message, hint, core::ErrorCode::unsupported);
    }
  }
}

bool pays(const core::RequesterGroup& group) {
  return group.budget.has_value() || group.bounty > core::Credits{} || group.withholds ||
         group.dispute_ppm > 0 || group.notice_ppm > 0 || group.slander_ppm > 0;
}

simulator::CreditSetup credit_setup(const formats::CreditSource& source) {
  simulator::CreditSetup setup;
  const ledger::CreditRules& rules = source;
  static_cast<ledger::CreditRules&>(setup) = rules;
  // The file's reader has made them once already.
  setup.price = ledger::make_price_policy(source.price).value();
  setup.reward = ledger::make_reward_policy(source.reward).value();
  return setup;
}

}  // namespace

void check_sections(const formats::ScenarioSpec& spec, const SimFlags& flags,
                    base::Diagnostics& diagnostics) {
  if (!spec.validation) {
    refuse_without("validation", "without it, every job runs once, unverified",
                   {{!spec.requesters.empty(), "'requesters'", "requesters"},
                    {spec.defences != core::Defences{}, "'defences'", "defences"},
                    {spec.attacker.has_value(), "'attacker'", "attacker"},
                    {spec.credits.has_value(), "'credits'", "credits"}},
                   spec, diagnostics);
  }
  if (spec.credits) return;
  refuse_without(
      "credits", "without it, jobs are not charged and no ledger is kept",
      {{std::any_of(spec.requesters.begin(), spec.requesters.end(), pays),
        "a budget, bounty, dispute or rating of 'requesters'", "requesters"},
       {!flags.ledger.empty(), "--ledger", ""},
       {spec.economy.has_value(), "'economy'", "economy"},
       {!(spec.coordinator.faults == core::CoordinatorFaults{}), "'coordinator'", "coordinator"}},
      spec, diagnostics);
}

std::vector<simulator::GroupAvailability> availability_of(const SimInputs& inputs) {
  std::vector<simulator::GroupAvailability> groups;
  for (const formats::AvailabilitySource& source : inputs.spec.availability) {
    groups.push_back(
        {source.model, source.trace.value.empty() ? nullptr : &inputs.failures[groups.size()]});
  }
  return groups;
}

void enlist_attacker(const formats::ScenarioSpec& spec, core::Platform& platform,
                     base::Diagnostics& diagnostics) {
  if (!spec.attacker) return;
  std::uint64_t nodes = 0;
  std::uint64_t enlisted = 0;
  for (core::NodeGroup& group : platform.groups) {
    if ((spec.trusted_tiers >> group.spec.tier.value & 1U) != 0) continue;
    std::uint64_t honest = group.count;
    for (const core::BehaviourShare& share : group.behaviours) {
      if (core::intent_of(share.behaviour) == core::Intent::hostile) honest -= share.nodes;
    }
    // Rounded over all groups, so that small ones have their share too.
    nodes += group.count;
    const std::uint64_t wanted = (nodes * spec.attacker->share_ppm + 500'000) / 1'000'000;
    const auto more = static_cast<std::uint32_t>(std::min(wanted - enlisted, honest));
    if (more > 0) group.behaviours.push_back({.behaviour = *spec.attacker, .nodes = more});
    enlisted += more;
  }
  const auto key = spec.keys.find("attacker");
  if (enlisted > 0 || key == spec.keys.end()) return;
  diagnostics.add(key->second, "the attacker controls no node",
                  "raise 'attacker.share', or add nodes that are neither trusted nor hostile");
}

std::vector<std::string> credit_warnings(const formats::ScenarioSpec& spec,
                                         const core::Platform& platform) {
  if (!spec.credits || !spec.validation) return {};
  std::vector<std::string> warnings;
  const core::Credits stake = spec.economy ? spec.economy->stake : core::Credits{};
  if (stake < spec.credits->stake_per_replica) {
    warnings.push_back("only trusted nodes can run replicas: 'credits.stake_per_replica' is " +
                       base::to_text(spec.credits->stake_per_replica) +
                       ", but 'economy.stake' is " + base::to_text(stake));
  }
  const auto policy = ledger::make_price_policy(spec.credits->price);
  if (!policy || !spec.validation->features().nodes_set_prices()) return warnings;
  for (const core::NodeGroup& group : platform.groups) {
    const core::Credits highest =
        coordinator::PriceRange(*spec.credits, coordinator::rate_of(**policy, group.spec.tier))
            .highest();
    const bool is_trusted = (spec.trusted_tiers >> group.spec.tier.value & 1U) != 0;
    if (is_trusted || group.spec.price_per_core_hour <= highest) continue;
    warnings.push_back(
        "group '" + group.name + "' asks " + base::to_text(group.spec.price_per_core_hour) +
        " per core hour and is paid " + base::to_text(highest) +
        "; agents with that price get no work, unless 'credits.highest_price' is raised");
  }
  return warnings;
}

simulator::ValidationSetup validation_setup(const SimInputs& inputs) {
  const formats::ScenarioSpec& spec = inputs.spec;
  NEXA_ASSERT(spec.validation.has_value(), "the scenario validates");
  const formats::ValidationSource& source = *spec.validation;
  simulator::ValidationSetup setup;
  setup.rules = source.rules();
  setup.config = source.config();
  setup.config.lottery_secret = lottery_secret(spec.seed);
  setup.trusted_tiers = spec.trusted_tiers;
  setup.comparator = source.comparator;
  setup.defences = spec.defences;
  setup.recognises_machines = source.recognises_machines;
  setup.value_per_core_hour = source.value_per_core_hour;
  setup.job_classes = source.job_classes;
  setup.answer_bits = source.answer_bits;
  setup.epoch = source.epoch;
  if (source.screening && source.screening->share_ppm != 0) setup.screening = source.screening;
  setup.sha256 = base::sha256_of_parts;
  if (spec.credits) {
    setup.credits = credit_setup(*spec.credits);
    setup.credits->economy = spec.economy;
    setup.credits->origin = "simulation/" + spec.name;
  }
  setup.faults = spec.coordinator.faults;
  setup.requesters = spec.requesters;
  setup.availability = availability_of(inputs);
  return setup;
}

}  // namespace nexa::experiment
