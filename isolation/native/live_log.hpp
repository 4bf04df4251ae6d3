#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "isolation/native/stage.hpp"

namespace nexa::isolation::native {

/// In the environment of a stage: the submitting job's output and error files.
inline constexpr std::array<const char*, 2> log_variables{"SLURM_NEXA_STDOUT", "SLURM_NEXA_STDERR"};

/// Starts the logs of a replica with the content of `Stage::named_log`. Errors: `io`.
core::Result<void> copy_earlier_logs(const Stage& stage, std::uint32_t replica);

/// Where the replica's own output begins in its log of `stream`.
std::uint64_t start_of_log(const Stage& stage, std::uint32_t replica, const std::string& stream);

/// Copies the logs of one replica to the job's output and error files while it runs.
class LiveLog {
 public:
  /// The first replica of a job to construct this shows its log. An empty path gets nothing.
  LiveLog(const Stage& stage, std::uint32_t replica, const std::array<std::string, 2>& files);

  /// Appends what the replica has printed since the last call.
  void update();

 private:
  Stage stage_;
  std::uint32_t replica_;
  std::array<std::string, 2> files_;
  std::array<base::FileDescriptor, 2> logs_;
  std::array<base::FileDescriptor, 2> outputs_;
};

/// Ends the live log, and removes it from each file to which nobody else has written since.
void erase_live_log(const Stage& stage, const std::array<std::string, 2>& files);

/// The replica that shows its log; 0 if none does.
std::uint32_t live_replica(const Stage& stage);

}  // namespace nexa::isolation::native
