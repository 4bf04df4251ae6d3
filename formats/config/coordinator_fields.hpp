#pragma once

#include <string>

#include "base/yaml/codec.hpp"
#include "core/model/coordinator.hpp"
#include "core/model/defences.hpp"

namespace nexa::formats {

/// `defences` of a scenario: which of them are on.
base::Codec<core::Defences> defences_codec();

/// `coordinator` of a scenario.
struct CoordinatorSource {
  core::CoordinatorFaults faults;             ///< its group is that of `favoured_group`
  base::Located<std::string> favoured_group;  ///< empty: all
};

base::Codec<CoordinatorSource> coordinator_codec();

}  // namespace nexa::formats
