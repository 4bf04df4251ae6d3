// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <sys/types.h>

#include <string>

#include "core/result.hpp"
#include "io/native/view.hpp"
#include "io/os/posix_file.hpp"

namespace nexa::slurm {

/// Puts a step of a native replica into the replica's view. slurmstepd opens the files of
/// `srun --output` and enters the working directory itself, so its main thread is in the view until
/// it has forked the tasks.
class StepView {
 public:
  StepView(io::native::View view, io::native::JobUser user, std::string scratch);

  /// In slurmstepd. After an error it is where it was.
  core::Result<void> enter();
  void leave();
  /// In a task, while it is still root's. A job_container plugin may have moved it into another
  /// mount namespace, which then gets the view too.
  core::Result<void> ensure_in_task();

 private:
  io::native::View view_;
  io::native::JobUser user_;
  std::string scratch_;
  std::string spool_;
  io::FileDescriptor outside_;
  ino_t inside_ = 0;  ///< identifies the namespace
};

}  // namespace nexa::slurm
