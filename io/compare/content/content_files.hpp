#pragma once

#include <string>

#include "core/result.hpp"
#include "io/compare/line_filter.hpp"
#include "validator/compare/comparison.hpp"
#include "validator/compare/parameters.hpp"

namespace nexa::io::compare {

/// The comparator `content` on two regular files, whose format is detected. `filter` applies to
/// text and to unknown formats. Temporary files go to `scratch`. Errors: `io`; `unsupported` if the
/// format's library is not installed.
core::Result<validator::compare::Comparison> compare_by_content(
    const std::string& a, const std::string& b,
    const validator::compare::ContentParameters& parameters, const LineFilter& filter,
    const std::string& scratch);

}  // namespace nexa::io::compare
