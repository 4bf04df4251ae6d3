#pragma once

#include "base/os/posix_file.hpp"
#include "core/result.hpp"

namespace nexa::isolation {

/// The seccomp filter of a job's sandbox, as a file for `bwrap --seccomp`. Errors: `io`.
///
/// It refuses what no computation needs and what past holes of the kernel were reached by: mounts,
/// modules, keys, other kernels, `bpf`, `perf_event_open`, `userfaultfd`, `io_uring`, joining
/// namespaces, files by handle, and memory that no limit of the sandbox would count (`memfd_create`
/// and System V shared memory and messages; POSIX shared memory lies in `/dev/shm`). Calls of
/// another architecture, such as 32-bit ones, are refused as a whole. `prctl(PR_SET_PDEATHSIG)` has
/// no effect. It also has the rules of `checker_call_filter`, but for sockets if `may_use_network`.
core::Result<base::FileDescriptor> job_call_filter(bool may_use_network);
/// Compiles it once for the processes that this one will fork. Not for a process with threads.
void prepare_job_call_filter();

/// The filter of a checker's sandbox. It replaces what `sandbox_support()` lacks, by denying
/// sockets or new user namespaces.
core::Result<base::FileDescriptor> checker_call_filter();

}  // namespace nexa::isolation
