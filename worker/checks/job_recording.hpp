#pragma once

#include <string>

#include "isolation/observe/blob_directory.hpp"
#include "isolation/observe/trace.hpp"
#include "isolation/readings/recording.hpp"
#include "worker/checks/observer_channel.hpp"

namespace nexa::worker::checks {

/// Whether a job has `--nexa-check=replay`, and one node. Others would not find the library.
bool asks_for_replay(const PluginMessage& task);

/// Records the clocks and random bytes of a real job, in its directory in slurmd's spool. If that
/// fails, the job runs and is checked as any other.
class JobRecording {
 public:
  JobRecording(const isolation::observe::Launch& launch, const std::string& node);
  JobRecording(const JobRecording&) = delete;
  JobRecording& operator=(const JobRecording&) = delete;
  /// Before slurmstepd removes the job's directory, which must be empty.
  ~JobRecording() { remove(); }

  /// Sets the notes of the trace.
  void store(isolation::observe::JobTrace& trace,
             const isolation::observe::BlobDirectory& blobs) const;

 private:
  void remove() const;

  isolation::native::JobUser user_;
  std::string directory_;
  isolation::readings::Recording recording_;
};

}  // namespace nexa::worker::checks
