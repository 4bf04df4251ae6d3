#pragma once

#include <cstdint>

#include "core/ids.hpp"
#include "validator/redundancy.hpp"

namespace nexa::validator {

enum class SkippedCheck : std::uint8_t { none, spot_check, cross_class };

/// What a verdict says about host classes, and about a check that was drawn but gave no result.
struct ClassNote {
  HostClassRule pairing = HostClassRule::none;  ///< what the voting replicas had to share
  core::JobId learned_from{};    ///< the job whose results followed the class; zero: none
  bool diverges = false;         ///< classes differ far beyond rounding, so none checks another
  bool is_contradicted = false;  ///< by another class, and no trusted node has decided
  SkippedCheck skipped = SkippedCheck::none;
};

}  // namespace nexa::validator
