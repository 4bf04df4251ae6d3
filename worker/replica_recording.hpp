#pragma once

#include <string>
#include <vector>

#include "isolation/native/view.hpp"
#include "isolation/readings/recording.hpp"
#include "protocol/replica_task.hpp"

// All of this runs as the job's user.

namespace nexa::worker {

/// It lies among the replica's inputs, which all of its `nodes` see.
isolation::readings::Recording recording_of(const isolation::native::View& view,
                                            const std::vector<std::string>& nodes);

/// For a replica of `--nexa-redundancy`. Errors: `io`.
core::Result<void> prepare_recording(const isolation::native::View& view,
                                     const protocol::NativeTask& task,
                                     const std::vector<std::string>& nodes);

/// Leaves its readings in the stage for the experiments, and returns its `ReplicaNotes`. `scratch`
/// is that of its `ReplicaJob`.
std::string finish_recording(const isolation::native::View& view, const protocol::NativeTask& task,
                             const std::vector<std::string>& nodes, const std::string& scratch);

}  // namespace nexa::worker
