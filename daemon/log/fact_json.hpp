#pragma once

#include <string>
#include <string_view>

#include "base/text/json_record.hpp"
#include "core/result.hpp"
#include "daemon/state/cluster_fact.hpp"

namespace nexa::daemon {

/// The line of a journal of facts, schema `nexa.facts/2`, with its line break:
///
///   {"t_us":1700000000000000,"job_withdrawn":{"job":17,"by":"alice"},"decisions":"…","entries":96}
std::string to_line(const RecordedFact& recorded);

/// Reads a line, given without its line break. Errors: `corrupt` with what is wrong.
core::Result<RecordedFact> parse_fact_line(std::string_view line, const std::string& file,
                                           int line_number);

void comparison_fields(base::JsonRecord& json, ResultComparison& comparison);
void correction_fields(base::JsonRecord& json, CorrectedComparison& correction);

}  // namespace nexa::daemon
