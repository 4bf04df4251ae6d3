#pragma once

#include <set>
#include <string>

#include "verify/compare/result_file.hpp"

namespace nexa::verify::compare {

/// The datasets and attributes of a NetCDF-4 file that hold neither plain numbers nor text, as
/// `/group/name` and `/group/name@attribute`. netCDF-C leaves out some of them in silence.
std::set<std::string> parts_of_unusual_type(const ResultFile& file);

}  // namespace nexa::verify::compare
