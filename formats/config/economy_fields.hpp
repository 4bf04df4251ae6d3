#pragma once

#include "base/yaml/codec.hpp"
#include "core/model/economy.hpp"

namespace nexa::formats {

/// `economy` of a scenario: what providers reckon with.
base::Codec<core::Economy> economy_codec();

}  // namespace nexa::formats
