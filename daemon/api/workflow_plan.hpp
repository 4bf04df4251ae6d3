#pragma once

#include <map>
#include <string>
#include <vector>

#include "daemon/api/array_calls.hpp"
#include "daemon/api/software_versions.hpp"
#include "formats/job/workflow_file.hpp"
#include "protocol/workflow_reply.hpp"

namespace nexa::daemon {

/// Decides which jobs a workflow needs, and checks all of them before any is submitted. No event
/// may come between its construction and `submit`, since it assigns the job IDs.
class WorkflowPlan {
 public:
  struct StepOptions {
    bool is_forced = false;
    std::string task_list{};  ///< the digest of an upload with its tasks
  };

  /// `call` and `software` must outlive this.
  WorkflowPlan(const Call& call, const SoftwareVersions& software, WorkflowKey key,
               bool is_dry_run);

  /// After the steps that it needs. In errors, `where.file` is a JSON Pointer into `job`.
  core::Result<void> add(const std::string& step, core::JobDescription job,
                         const StepOptions& options);

  [[nodiscard]] protocol::WorkflowReply reply() const;
  core::Result<void> submit() const;

 private:
  struct Step {
    std::string chain;  ///< the step that defines its tasks
    AskedJobs asked;
    protocol::StepReply reply;
  };

  core::Result<void> follow(core::JobDescription& job, Step& step) const;
  core::Result<void> check(Step& step);
  void assign_ids(Step& step);
  /// The open jobs of the workflow's present and former steps that it does not keep.
  [[nodiscard]] std::vector<core::JobId> superseded() const;

  const Call& call_;
  const SoftwareVersions& software_;
  WorkflowKey key_;
  bool is_dry_run_;
  /// `earlier_` is of a workflow without a directory. It may be another project's, so its results
  /// are reused, but its jobs are not cancelled.
  bool has_unknown_past_ = false;
  std::map<std::string, core::JobId> earlier_;
  std::vector<Step> steps_;
  std::map<std::string, formats::StepJob> jobs_;
  PlannedArrays arrays_;
  std::uint32_t next_id_;
  std::size_t task_count_ = 0;
  ledger::Amount worst_case_ = 0;
};

}  // namespace nexa::daemon
