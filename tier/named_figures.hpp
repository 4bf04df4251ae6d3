#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "tier/catalog.hpp"
#include "tier/figures.hpp"

namespace nexa::tier {

/// A machine's known figures by their keys, and its `benchmark`. nexad keeps those of an agent, to
/// find its tier in each catalogue.
using NamedFigures = std::map<std::string, std::int64_t>;

NamedFigures named_figures(const Catalog& catalog, const Profile& profile);
std::string tier_by_figures(const Catalog& catalog, const NamedFigures& named);

}  // namespace nexa::tier
