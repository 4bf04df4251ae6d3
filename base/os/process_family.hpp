#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"

namespace nexa::base {

/// Bytes of memory that a process and all of its descendants hold alone, from `/proc`: their
/// anonymous pages that are in memory, in which pages that several of them share since a fork count
/// once where `exactly` (which takes the kernel longer), otherwise for each. Pages of files are not
/// counted, and neither is what lies in swap. Processes that come or go meanwhile may be missed.
std::uint64_t memory_of_family(pid_t first, bool exactly);

/// Processor time that a process and all of its descendants have used, with those that they have
/// waited for, in the kernel's ticks of a hundredth of a second.
core::Duration processor_time_of_family(pid_t first);

/// The paths of the programs that a process and its descendants run.
std::vector<std::string> programs_of_family(pid_t first);

/// Whether a thread of a descendant of this process computes, or waits for a core or a disk.
bool has_busy_descendant();

struct Descendant {
  std::string name;                        ///< as `ps -o comm` has it
  std::vector<std::string> written_files;  ///< that it has open for writing
  bool is_detached = false;                ///< it has left this process's session, as a daemon does
};

/// Those of this process.
std::vector<Descendant> descendants();

/// Sends SIGTERM to the descendants of a process. One that has children and no handler is spared:
/// the end of a wrapping shell would end the sandbox before its program has saved anything.
void terminate_descendants(pid_t first);

/// Kills all descendants of this process, which must be a subreaper, and waits for them.
void kill_descendants();

/// Kills the processes of a session that run this command (by its short name, as `ps -o comm` has
/// it). A session has the number of the process that made it, and after that has ended, or the
/// machine has started anew, another one may have the same: so others are left alone. Looks at
/// every process of the machine.
void kill_in_session(pid_t session, std::string_view command);

}  // namespace nexa::base
