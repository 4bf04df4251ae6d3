#pragma once

#include <string>

#include "base/text/line_filter.hpp"
#include "core/result.hpp"
#include "validator/compare/comparison.hpp"
#include "validator/compare/parameters.hpp"

namespace nexa::verify::compare {

/// The comparator `content` on two regular files, whose format is detected. `filter` applies to
/// text and to unknown formats. Temporary files go to `scratch`. Errors: `io`; `unsupported` if the
/// format's library is not installed.
core::Result<validator::compare::Comparison> compare_by_content(
    const std::string& a, const std::string& b,
    const validator::compare::ContentParameters& parameters, const base::LineFilter& filter,
    const std::string& scratch);

}  // namespace nexa::verify::compare
