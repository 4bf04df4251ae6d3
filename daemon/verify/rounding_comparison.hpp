#pragma once

#include "daemon/verify/examination.hpp"
#include "verify/compare/printed_file.hpp"

namespace nexa::daemon {

/// The replica's directory, and those of the job's software directories that a sandbox may see.
verify::compare::Workplace workplace_of(const Examination& examination);

/// Marks the earlier results from which a proven result differs only by rounding. One that cannot
/// be judged is left as it is.
void mark_rounding(const Examination& examination, const ResultStage& stage, Examined& examined);

}  // namespace nexa::daemon
