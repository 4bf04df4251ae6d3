#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/answer.hpp"
#include "core/result.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {

/// What was written of a job's result.
struct WrittenOutputs {
  std::string folder;
  std::vector<std::string> names;  ///< of files and links
  std::uint64_t bytes = 0;
  Answered listing = Answered::object();  ///< the answer to `job.result`
};

/// The first of `wanted`, `wanted.2`, `wanted.3` … that is not there yet.
std::string free_folder(const std::string& wanted);

/// Nothing if `folder` is not there, or is an empty folder. Errors: `conflict`.
core::Result<void> check_is_free(const std::string& folder);

/// The parameters of `job.result`. Replica 0 stands for the accepted result.
Answered result_request(std::uint32_t job, std::uint32_t replica);

/// A warning if the listed outputs are unverified, or stand in for damaged ones; else empty.
std::string listing_warning(const Answered& listing);
/// Whether its level of assurance is the lowest.
bool is_unverified_listing(const Answered& listing);

/// Writes the accepted result of a job, or the outputs of `replica`, into a folder, which is made,
/// or below an `s3://` prefix.
/// `only` names the files or directories to write; none: all.
/// Each file is compared with its SHA-256 while it is copied; nothing that is there is overwritten,
/// no link is followed, and nothing is written outside of the folder, whatever nexad says. Errors:
/// `conflict` for what is there, `corrupt` for a file that is not what it should be, `io`, and
/// those of nexad.
core::Result<WrittenOutputs> write_outputs(protocol::Client& client, std::uint32_t job,
                                           const std::string& folder, std::uint32_t replica = 0,
                                           const std::vector<std::string>& only = {});

/// Writes a file of our own beside outputs. It overwrites only an S3 object of its `series`.
core::Result<void> write_new_output(const std::string& folder, const std::string& name,
                                    std::string_view text, const std::string& series = {});

/// Writes the archive of a job's result to a file, and its signature to `<file>.minisig`.
/// Returns nexad's response.
core::Result<Answered> write_result_archive(protocol::Client& client, std::uint32_t job,
                                            const std::string& file, bool with_environment = false);

}  // namespace nexa::cli
