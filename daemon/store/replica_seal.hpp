#pragma once

#include <array>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/os/posix_file.hpp"
#include "core/bytes/digest.hpp"
#include "core/result.hpp"

// The digests of a replica's files as nexad received them, in the file `checksums` beside them. The
// event log has only the digest of a proven result. The seal also covers logs, statements and the
// files of a failure, and tells damage to a result that is not examined yet from a node's lie.

namespace nexa::daemon {

inline constexpr const char* seal_file = "checksums";
/// A checked file that the examiner writes later.
inline constexpr const char* findings_file = "findings.json";
/// Those of a replica's directory that are read after it has ended, besides `outputs/`.
inline constexpr std::array sealed_files{"commit.json", "reveal.json", "failed.json", "stdout",
                                         "stderr",      "log.json",    "run-notes"};

/// By the names in `sealed_files`, and `outputs`. Empty if the replica has no seal, because its
/// executor was killed or an earlier release has stored it.
using ReplicaSeal = std::map<std::string, core::Digest, std::less<>>;

/// Writes the seal, unless there is one. Errors: `io`.
core::Result<void> seal_replica(const std::string& directory);

/// `bytes` are the content of the checked file. Errors: `corrupt`.
core::Result<ReplicaSeal> parse_seal(std::string_view bytes, const std::string& path);

/// Whether the files of a directory that has not been purged match its seal, if it has one.
[[nodiscard]] bool matches_seal(const std::string& directory);
/// The same for its logs and notes alone, which may have been purged.
[[nodiscard]] bool log_matches_seal(const std::string& directory);

/// The digest that a seal has for a directory of outputs. Errors: those of `base::hash_tree`.
core::Result<core::Digest> digest_of_outputs(const std::string& directory);

/// Leaves the file's offset as it is. Errors: `io`.
core::Result<core::Digest> digest_of_open_file(const base::FileDescriptor& file);

}  // namespace nexa::daemon
