#pragma once

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>

#include "core/result.hpp"

// A mistyped output option must not destroy a key, an input or a user's notes. So a command
// replaces only a file that it recognizes, by its content, as an earlier output of the same kind.

namespace nexa::formats {

enum class OutputKind : std::uint8_t {
  run_hdf5,
  run_report,
  run_summary,
  run_meta,
  jobs_csv,
  event_log,
  simulated_ledger,
  inferred_settings,
  comparison_report,
  study_hdf5,
  study_report,
  study_journal,
  tuned_policy,
  tuned_scenario,
  suspects_report,
  ensemble_summary,
  result_archive,
  archive_signature,
  attestations,
  ledger_proof,
  checkpoint,
  agent_metrics,
};

struct PlannedOutput {
  std::string path;  ///< empty: it is not written
  OutputKind kind;
};

/// The first line of an `OutputKind::tuned_scenario`, which otherwise looks like a user's scenario.
inline constexpr const char* tuned_scenario_heading = "# Written by 'nexa tune apply'.\n";

/// Call it before the command's work. A path passes if it is free, a device or pipe, an empty file,
/// or an output of its kind that is none of `inputs`. Errors: `invalid_argument`; `io` for a file
/// that cannot be read.
core::Result<void> check_replaceable(std::initializer_list<PlannedOutput> outputs,
                                     std::span<const std::string> inputs = {});

/// The same for a result archive and its signature.
core::Result<void> check_archive_replaceable(const std::string& path);

}  // namespace nexa::formats
