#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/yaml/codec.hpp"
#include "core/model/availability.hpp"

namespace nexa::formats {

/// One entry of `availability` of a scenario: a model, or a trace in its place.
struct AvailabilitySource {
  core::NodeAvailabilityModel model;  ///< its group is that of `group`
  base::Located<std::string> group;   ///< empty: every group without an entry of its own
  base::Located<std::string> trace;   ///< a file; empty: the model
  std::uint32_t system = 0;           ///< of a trace of several systems; 0: the first
};

base::Codec<std::vector<AvailabilitySource>> availability_codec();

}  // namespace nexa::formats
