#pragma once

#include <span>

#include "isolation/observe/doubts.hpp"
#include "verify/judge/experiments.hpp"
#include "verify/runs/run_comparison.hpp"
#include "worker/checks/check_findings.hpp"

namespace nexa::worker::checks {

struct ReplicaReport {
  protocol::CheckReport report;                ///< its finding and reason
  isolation::observe::RunNotes notes;          ///< for the next replica
  std::size_t shown = verify::judge::subject;  ///< the run whose differences the user sees
  verify::judge::Variation variation = verify::judge::Variation::none;
};

/// What a replica makes of a judgement. It is the last of `runs`, and has `seen` those files.
ReplicaReport report_on(const CheckInputs& inputs, std::span<const verify::runs::ComparedRun> runs,
                        const verify::runs::CheckJudgement& judgement,
                        const isolation::observe::SeenFiles& seen);

}  // namespace nexa::worker::checks
