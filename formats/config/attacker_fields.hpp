#pragma once

#include "base/yaml/codec.hpp"
#include "core/strategy.hpp"

namespace nexa::formats {

/// `attacker` of a scenario.
base::Codec<core::Strategy> attacker_codec();

}  // namespace nexa::formats
