#pragma once

#include <string>

#include "experiment/compare/variant_comparison.hpp"

namespace nexa::experiment {

std::string to_text(const VariantComparison& comparison);

/// The document of schema `nexa.sim_compare/1`, with a line break at its end.
std::string to_json(const VariantComparison& comparison);

/// One HTML file that needs nothing else.
std::string to_page(const VariantComparison& comparison, const std::string& command_line);

}  // namespace nexa::experiment
