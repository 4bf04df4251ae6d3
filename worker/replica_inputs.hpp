#pragma once

#include <string>
#include <vector>

#include "core/result.hpp"
#include "isolation/sandbox/job_stage.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::worker {

/// Hashes all inputs. Replicas on one machine read the same file, so they would agree on the result
/// of a damaged one. Errors: `refused`.
core::Result<void> verify_inputs(const protocol::ReplicaTask& task);

/// Verifies the inputs, and makes the outputs of earlier jobs readable for the job. Errors:
/// `refused`, `io`.
core::Result<void> prepare_sources(const protocol::ReplicaTask& task);

/// The inputs of a sandboxed replica. Unpacked directories last as long as this object.
class SandboxInputs {
 public:
  /// `directory` is created if an input is packed.
  explicit SandboxInputs(std::string directory);
  SandboxInputs(const SandboxInputs&) = delete;
  SandboxInputs& operator=(const SandboxInputs&) = delete;
  ~SandboxInputs();

  /// Errors: `refused` for an invalid packed directory; `io`.
  [[nodiscard]] core::Result<std::vector<isolation::StageInput>> provide(
      const std::vector<protocol::TaskInput>& inputs) const;

 private:
  std::string directory_;
};

}  // namespace nexa::worker
