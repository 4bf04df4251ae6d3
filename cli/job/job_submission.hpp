#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/common/answer.hpp"
#include "cli/common/command.hpp"
#include "core/result.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/workflow_file.hpp"
#include "protocol/client.hpp"
#include "protocol/workflow_reply.hpp"

namespace nexa::cli {

/// A job file that was read, and what nexad says to it.
class JobSubmission {
 public:
  /// With `rerun`, only the tasks that have failed or were cancelled in that array are submitted.
  JobSubmission(std::string path, const GlobalOptions& options, std::uint32_t rerun = 0)
      : path_(std::move(path)), options_(options), rerun_(rerun) {}

  /// A step of the workflow in the file at `path`.
  JobSubmission(std::string path, const GlobalOptions& options, formats::JobFile step)
      : path_(std::move(path)), options_(options), file_(std::move(step)) {}

  /// Reads the file. False: the errors are in `diagnostics()`.
  bool load();
  /// If the file is one, nothing else of this object applies.
  [[nodiscard]] const std::optional<formats::WorkflowFile>& workflow() const { return workflow_; }
  /// Sets the job's quorum to at least two, without lowering its own or the cluster's, which is in
  /// nexad's response to `hello`.
  void demand_comparison(const Answered& hello);
  /// Fetches and sends the inputs, and submits. Where nothing is wrong with the job itself, such as
  /// a connection that was lost, the error is returned and `diagnostics()` is empty.
  core::Result<Answered> submit(protocol::Client& client) { return ask(client, false); }
  /// What nexad would say, without sending or fetching anything.
  core::Result<Answered> try_out(protocol::Client& client) { return ask(client, true); }
  /// Why a job that was tried out would not be taken; nothing where it would.
  [[nodiscard]] std::optional<core::ErrorCode> refusal_of(const Answered& tried) const;

  // The parts of `submit`, for workflows.
  /// Sends the inputs, and returns `description` and `task_list` for `job.submit`.
  core::Result<Answered> prepare(protocol::Client& client, bool dry_run);
  void warn(const protocol::JobWarning& warning) const;
  /// Adds an error of nexad to `diagnostics()`, if it has a pointer.
  core::Error locate(core::Error error, const std::string& pointer);

  [[nodiscard]] const core::JobDescription& job() const { return file_->job; }
  [[nodiscard]] const base::Diagnostics& diagnostics() const { return diagnostics_; }
  /// Prints what went wrong, and gives the exit code.
  [[nodiscard]] int report(const core::Error& error) const;

 private:
  core::Result<Answered> ask(protocol::Client& client, bool dry_run);
  [[nodiscard]] core::ErrorCode code_of(core::ErrorCode told, const std::string& pointer) const;
  [[nodiscard]] base::Place place_of(const std::string& pointer) const;

  std::string path_;
  const GlobalOptions& options_;
  std::uint32_t rerun_ = 0;
  std::vector<std::size_t> input_of_;  ///< in the file, for each input that was sent
  std::optional<formats::JobFile> file_;
  std::optional<formats::WorkflowFile> workflow_;
  base::Diagnostics diagnostics_;
};

/// No signal interrupts this call, so that the caller learns which jobs to cancel.
core::Result<Answered> call_to_submit(protocol::Client& client, const char* call, Answered with);

/// The numbers of the jobs of an answer to `job.submit`.
std::vector<std::uint32_t> submitted_jobs(const Answered& answer);

}  // namespace nexa::cli
