#pragma once

#include <optional>
#include <string>

#include "core/time.hpp"

namespace nexa::isolation::native {

/// In the environment of a submitting job: the value of `sbatch --signal`.
inline constexpr const char* signal_variable = "SLURM_SPANK_NEXA_SBATCH_SIGNAL";

/// The signal that a job gets shortly before its time limit.
struct WarningSignal {
  int number = 0;
  bool is_for_script = false;  ///< otherwise it goes to the steps
  core::Duration before = core::seconds(60);

  /// From the start of a job with this time limit.
  [[nodiscard]] core::Duration delay(core::Duration limit) const;
};

/// Parses `[{R|B}:]SIGNAL[@SECONDS]`, which sbatch has validated. Nothing for an empty text.
std::optional<WarningSignal> parse_warning_signal(std::string text);

}  // namespace nexa::isolation::native
