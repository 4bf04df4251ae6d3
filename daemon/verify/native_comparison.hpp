#pragma once

#include "core/result.hpp"
#include "daemon/verify/examination.hpp"

namespace nexa::daemon {

/// For a native job of sbatch or srun: judges the files and logs of each pair of replicas that the
/// job's rules alone do not make equal, and corrects their comparisons. Errors: those of comparing.
core::Result<void> judge_native_result(const Examination& examination, Examined& examined);

/// After rounding is marked: whether results differ in a way that an experiment may explain.
bool wants_experiment(const Examination& examination, const Examined& examined);

}  // namespace nexa::daemon
