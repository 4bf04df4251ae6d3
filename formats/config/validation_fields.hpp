#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/yaml/codec.hpp"
#include "core/credits.hpp"
#include "core/model/screening_policy.hpp"
#include "core/time.hpp"
#include "validator/config.hpp"
#include "validator/fact.hpp"
#include "validator/redundancy.hpp"

namespace nexa::formats {

/// `validation` of a scenario or a cluster: the rules for the replicas of every job, the parameters
/// of the validator, and what a host has to know besides.
struct ValidationSource : validator::Redundancy, validator::ValidatorConfig {
  base::Located<std::string>
      trusted_tier;  ///< whose nodes arbitrate and run nothing else; empty: none
  validator::ComparatorKind comparator = validator::ComparatorKind::exact;
  core::Credits value_per_core_hour = core::Credits::whole(1);
  std::uint32_t job_classes = 1;  ///< jobs are dealt to them by the seed
  std::uint32_t answer_bits = 256;
  bool recognises_machines = true;
  core::Duration epoch = core::seconds(86'400);
  base::Place distinct_place;  ///< of `distinct`, or else of what says how many replicas there are
  bool names_distinct = false;
  std::optional<bool> strict_quorum_key;  ///< as written, or as a written `min_quorum` implies
  std::optional<std::uint32_t> vest_results_key;
  std::optional<core::ScreeningPolicy> screening;  ///< of a scenario

  /// The earlier rule sets keep their shorter default, under which their histories were recorded.
  [[nodiscard]] std::uint32_t vest_results_under(validator::RuleSet set) const {
    return vest_results_key.value_or(validator::RuleFeatures(set).pursues_rare_faults() ? 1000
                                                                                        : 300);
  }
  [[nodiscard]] const validator::Redundancy& rules() const { return *this; }
  [[nodiscard]] const validator::ValidatorConfig& config() const { return *this; }
};

/// The codec checks that the rules go together.
base::Codec<ValidationSource> validation_codec();

/// The same for a cluster that runs jobs: without what only simulations have to know, and without
/// the policies of others that they imitate.
base::Codec<ValidationSource> cluster_validation_codec();

}  // namespace nexa::formats
