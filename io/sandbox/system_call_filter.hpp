#pragma once

#include <string>

namespace nexa::io {

/// A program of the kernel's packet filter (seccomp) that a job's sandbox is started with, as bytes
/// for `bwrap --seccomp`; empty for a processor that it is not written for.
///
/// It refuses what no computation needs and what past holes of the kernel were reached by: mounts,
/// modules, keys, other kernels, `bpf`, `perf_event_open`, `userfaultfd`, `io_uring`, joining
/// namespaces, files by handle, and memory that no limit of the sandbox would count (`memfd_create`
/// and System V shared memory and messages; POSIX shared memory lies in `/dev/shm`). Calls of
/// another architecture, such as 32-bit ones, are refused as a whole. `prctl(PR_SET_PDEATHSIG)` has
/// no effect.
const std::string& job_call_filter();

}  // namespace nexa::io
