#pragma once

#include <string>
#include <vector>

#include "core/screening_policy.hpp"
#include "io/yaml/codec.hpp"

namespace nexa::io {

/// The section `screening` of a cluster file.
struct ScreeningSettings : core::ScreeningPolicy {
  std::vector<std::string> partitions;  ///< empty: all
  bool drain = true;
  std::string notify;  ///< a program; empty: none

  [[nodiscard]] bool is_periodic() const { return share_ppm != 0; }
};

Codec<ScreeningSettings> screening_codec();

/// `validation.screening` of a scenario.
Codec<core::ScreeningPolicy> screening_policy_codec();

/// The absolute path of a program that nexad runs.
Codec<std::string> hook_codec();

}  // namespace nexa::io
