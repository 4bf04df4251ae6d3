#pragma once

#include <string>

#include "core/result.hpp"
#include "validator/compare/comparison.hpp"
#include "validator/compare/parameters.hpp"
#include "verify/compare/content/block_channel.hpp"

namespace nexa::verify::compare {

/// Compares what `reader` finds in two files. `prefix` is put before the names of their parts, for
/// the rules and in the result. The first difference in structure ends the comparison. Errors:
/// `io`.
core::Result<validator::compare::Comparison> compare_blocks(
    const ResultFile& a, const ResultFile& b, const ContentReader& reader,
    const validator::compare::ContentParameters& parameters, const std::string& prefix);

}  // namespace nexa::verify::compare
