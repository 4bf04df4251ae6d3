#pragma once

#include <fmt/format.h>

#include <filesystem>
#include <initializer_list>
#include <span>
#include <string>
#include <system_error>

#include "core/result.hpp"

namespace nexa::base {

/// Refuses an output that is one of the inputs, under any name. Empty names are skipped.
inline core::Result<void> check_spares_inputs(std::initializer_list<std::string> outputs,
                                              std::span<const std::string> inputs) {
  std::error_code ignored;
  for (const std::string& output : outputs) {
    if (!std::filesystem::is_regular_file(output, ignored)) continue;
    for (const std::string& input : inputs) {
      if (!std::filesystem::equivalent(output, input, ignored)) continue;
      return core::make_error(
          core::ErrorCode::invalid_argument,
          fmt::format("the output '{}' would replace the input '{}'", output, input),
          "choose another name for the output");
    }
  }
  return {};
}

}  // namespace nexa::base
