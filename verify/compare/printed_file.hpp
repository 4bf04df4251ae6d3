#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "verify/compare/scratch_file.hpp"

namespace nexa::verify::compare {

/// What comparisons may use of this machine.
struct Workplace {
  // NOLINTNEXTLINE(google-explicit-constructor): a directory is all that most comparisons need
  Workplace(std::string directory) : scratch(std::move(directory)) {}

  std::string scratch;                ///< a directory for temporary files
  std::vector<std::string> software;  ///< the job's directories, for the commands of `print`
  std::vector<std::string> hosts;     ///< of its runs, for hints
};

/// Runs the `print` command of an output in the sandbox, and keeps its standard output. The command
/// sees the file as `/input/NAME`, where `name` is the output's. Errors: `corrupt` if it fails,
/// prints nothing or exceeds a limit; `not_found` if its program is not installed; those of
/// `run_sandboxed`.
core::Result<ScratchFile> print_file(const std::string& command, const std::string& path,
                                     const std::string& name, const Workplace& workplace);

}  // namespace nexa::verify::compare
