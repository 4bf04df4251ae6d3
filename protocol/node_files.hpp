#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "protocol/node_stream.hpp"
#include "protocol/replica_task.hpp"

// How files travel between a node and nexad: a line for each, and its bytes behind it.

namespace nexa::protocol {

/// The signed log of a replica that an agent has run; see `protocol/signed_log.hpp`.
inline constexpr const char* job_log_file = "log.json";
/// Of a native replica of sbatch or srun; see `verify::runs::ReplicaNotes`.
inline constexpr const char* run_notes_file = "run-notes";

/// Sends what an executor has left in the folder of a replica and nexad wants of it: commit.json
/// and reveal.json, or failed.json; stdout, stderr and outputs/. Holes of files are not sent.
/// Errors: `io`, `not_found` for what cannot be read here; those of the stream.
core::Result<void> send_replica_files(NodeStream& stream, const std::string& folder);

/// Receives them into a new folder, which is made. Nothing outside of it is touched, whatever the
/// names and links are that come, and no more is taken than the task allows. The disk need not have
/// the bytes yet. Errors: `corrupt` for what no node may send; `limit_exceeded`; `io`, such as a
/// full disk; those of the stream. What was made by then is left.
core::Result<void> receive_replica_files(NodeStream& stream, const std::string& folder,
                                         const TaskLimits& limits);

/// Whether so many bytes more leave enough free on the file system of an open file: what
/// `bytes_kept_free` says, and half of it where they are of a result.
bool has_room(int file, std::uint64_t bytes, bool of_result);

/// Sends the bytes of an open file from `at` to `end`, and exactly those, which were promised.
/// `path` is for errors: `io`, those of the stream.
core::Result<void> send_part(NodeStream& stream, const base::FileDescriptor& file,
                             const std::string& path, off_t at, off_t end);

/// Sends a file that is an input. Errors as above.
core::Result<void> send_input(NodeStream& stream, const std::string& path);
/// Receives it into a new file at its path. Errors: also `corrupt` where it has another digest.
core::Result<void> receive_input(NodeStream& stream, const TaskInput& input,
                                 std::uint64_t most_bytes = UINT64_MAX);

}  // namespace nexa::protocol
