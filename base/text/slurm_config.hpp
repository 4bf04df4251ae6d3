#pragma once

#include <string>
#include <string_view>

#include "core/policy_component.hpp"

namespace nexa::base {

/// A value in the output of `scontrol show config`; empty if it is missing or `(null)`.
inline std::string slurm_setting(std::string_view config, std::string_view name) {
  for (const std::string_view line : core::split(config, '\n')) {
    const std::size_t equals = line.find("= ");
    if (equals == std::string_view::npos || line.substr(0, line.find_first_of(" =")) != name)
      continue;
    const std::string_view value = line.substr(equals + 2);
    return std::string(value == "(null)" ? "" : value);
  }
  return {};
}

}  // namespace nexa::base
