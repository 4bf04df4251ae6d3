#pragma once

#include <string>
#include <vector>

#include "base/yaml/codec.hpp"
#include "core/model/screening_policy.hpp"

namespace nexa::formats {

/// The section `screening` of a cluster file.
struct ScreeningSettings : core::ScreeningPolicy {
  std::vector<std::string> partitions;  ///< empty: all
  bool drain = true;
  std::string notify;  ///< a program; empty: none

  [[nodiscard]] bool is_periodic() const { return share_ppm != 0; }
};

base::Codec<ScreeningSettings> screening_codec();

/// `validation.screening` of a scenario.
base::Codec<core::ScreeningPolicy> screening_policy_codec();

/// The absolute path of a program that nexad runs.
base::Codec<std::string> hook_codec();

}  // namespace nexa::formats
