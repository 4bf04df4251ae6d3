#pragma once

#include "core/strategy.hpp"
#include "io/yaml/codec.hpp"

namespace nexa::io {

/// `attacker` of a scenario.
Codec<core::Strategy> attacker_codec();

}  // namespace nexa::io
