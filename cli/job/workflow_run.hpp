#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/common/daemon_link.hpp"
#include "formats/job/workflow_file.hpp"

namespace nexa::cli {

struct WorkflowOptions {
  std::string file;
  bool compare = false;
  bool is_dry_run = false;
  std::vector<std::string> forced{};  ///< steps that run even if they are unchanged
  bool waits = false;
  std::string output{};  ///< a new directory for the outputs; with it, a signal cancels the steps
  std::function<core::Result<protocol::Client>()> connect{};
  bool outlasts_nexad = true;
};

/// Submits the steps that are new, have changed or have no result, prints what becomes of all, and
/// returns the exit code.
int run_workflow(DaemonLink& link, const formats::WorkflowFile& workflow,
                 const WorkflowOptions& given, const GlobalOptions& options);

/// A job that needs as large a node as any step, for sizing a private cluster.
core::JobDescription largest_step(const formats::WorkflowFile& workflow);

}  // namespace nexa::cli
