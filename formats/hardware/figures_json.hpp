#pragma once

#include <string>

#include "base/text/json_record.hpp"
#include "tier/named_figures.hpp"

namespace nexa::formats {

inline void figures_field(base::JsonRecord& json, tier::NamedFigures& figures) {
  if (!json.has("figures", !figures.empty())) return;
  json.object("figures", [&](base::JsonRecord& part) {
    const auto field = [&](const std::string& key) {
      if (part.has(key, figures.contains(key))) part.field(key, figures[key], 0);
    };
    for (const tier::FigureInfo& one : tier::all_figures()) field(std::string(one.key));
    field("benchmark");
  });
}

}  // namespace nexa::formats
