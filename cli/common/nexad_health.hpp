#pragma once

#include <vector>

#include "cli/common/answer.hpp"
#include "core/result.hpp"
#include "protocol/health_reply.hpp"

namespace nexa::cli {

/// Reads the answer to `health.list` or `clock.confirm`. Errors: `corrupt`.
inline core::Result<std::vector<protocol::HealthCondition>> conditions_in(const Answered& answer) {
  std::vector<protocol::HealthCondition> conditions;
  const auto read = base::read_json(answer, "the response", [&](base::JsonRecord& json) {
    protocol::health_fields(json, conditions);
  });
  if (!read) return read.error();
  return conditions;
}

}  // namespace nexa::cli
