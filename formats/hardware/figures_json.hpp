#pragma once

#include <algorithm>
#include <optional>

#include "base/text/json_record.hpp"
#include "tier/figures.hpp"

namespace nexa::formats {

/// What an agent sends, so that nexad can find its tier in the site's catalogue.
struct MachineFigures {
  tier::Figures figures = tier::smallest_machine();
  std::optional<std::int64_t> benchmark;
};

inline void figures_field(base::JsonRecord& json, std::optional<MachineFigures>& machine) {
  if (!json.has("figures", machine.has_value())) return;
  if (!machine) machine.emplace();
  json.object("figures", [&](base::JsonRecord& part) {
    // At least what it was, because the lowest tier takes nothing below the smallest machine.
    const auto field = [&](std::string_view key, std::optional<std::int64_t> known) {
      if (!part.has(key, known.has_value())) return known;
      std::int64_t value = known.value_or(0);
      part.field(key, value, 0);
      return std::optional(std::max(value, known.value_or(0)));
    };
    for (const tier::FigureInfo& one : tier::all_figures())
      machine->figures.set(one.figure, field(one.key, machine->figures.get(one.figure)));
    machine->benchmark = field("benchmark", machine->benchmark);
  });
}

}  // namespace nexa::formats
