#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "isolation/native/view.hpp"
#include "isolation/observe/blob_directory.hpp"
#include "isolation/observe/trace.hpp"
#include "protocol/observed_job.hpp"

// All of this runs as the job's user.

namespace nexa::worker::checks {

/// What one replica of a check works with.
struct CheckInputs {
  const protocol::CheckTask& task;
  const isolation::observe::JobTrace& trace;
  const isolation::observe::BlobDirectory& blobs;  ///< from nexad
  const std::vector<std::string>& caches;
  core::Duration ran{};  ///< the replica

  /// The content of a blob; empty if there is none.
  [[nodiscard]] std::string read(const std::string& digest) const;
};

struct EndedReplica {
  isolation::observe::RunResult result;  ///< without its files and log
  isolation::observe::RunNotes notes{};
  std::string readings{};
};

/// Compares a replica with the job and with the earlier replicas. `kept` gets what nexad stores.
/// Returns the members `report`, `details` and `lessons` of the upload. Errors: `io`.
core::Result<nlohmann::ordered_json> judge_replica(const CheckInputs& inputs,
                                                   const isolation::native::View& view,
                                                   const EndedReplica& own,
                                                   const isolation::observe::BlobDirectory& kept);

/// Appends the notice to the job's log. Of a job that the site has drawn, it also stores the first
/// replica's files beside the job's.
void tell_user(const CheckInputs& inputs);

}  // namespace nexa::worker::checks
