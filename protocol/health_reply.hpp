#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/json_record.hpp"

namespace nexa::protocol {

/// One thing that nexad needs in order to work.
struct HealthCondition {
  enum class State : std::uint8_t { ok, warning, problem };
  static constexpr std::array<std::string_view, 3> state_names{"ok", "warning", "problem"};

  std::string name;  ///< `disk`, `clock` …
  State state = State::ok;
  std::string found;
  std::string help{};  ///< what an administrator can do
};

inline void health_fields(base::JsonRecord& json, std::vector<HealthCondition>& conditions) {
  json.list("conditions", conditions, [](base::JsonRecord& item, HealthCondition& condition) {
    item.field("name", condition.name);
    item.choice("state", condition.state, HealthCondition::state_names);
    item.field("found", condition.found);
    item.field("help", condition.help);
  });
}

}  // namespace nexa::protocol
