#pragma once

#include <string_view>

namespace nexa::formats {

/// The page of the report without its data: web/dist/report.html, embedded by cmake/embed.cmake.
extern const std::string_view report_template;

/// The page of a study likewise: web/dist/study.html.
extern const std::string_view study_template;

/// The page of `nexa sim compare` likewise: web/dist/comparison.html.
extern const std::string_view comparison_template;

/// The page of `nexa node suspects` likewise: web/dist/suspects.html.
extern const std::string_view suspects_template;

/// Stands in each page where its data go.
inline constexpr std::string_view data_marker = "@NEXA_REPORT_DATA@";

}  // namespace nexa::formats
