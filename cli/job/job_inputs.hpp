#pragma once

#include <string>
#include <vector>

#include "cli/common/command.hpp"
#include "core/result.hpp"
#include "formats/job/job_file.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {

/// A file that the job reads, on this machine.
struct LocalInput {
  std::string path;
  std::size_t input = 0;  ///< which input of the job file it is, or is a part of
};

/// A job as it is sent: each of its inputs is one file, and its SHA-256 is known.
struct PreparedJob {
  core::JobDescription description;
  std::vector<LocalInput> files;  ///< one for each input of the description
};

/// Looks for the inputs of a job. Paths count from the folder of the job file; a folder stands for
/// all files below it, where a link to a file is that file. What is on the network is fetched into
/// `$XDG_CACHE_HOME/nexapod` with the user's own rights, unless `fetch` is false;
/// $NEXA_IPFS_GATEWAY and $NEXA_S3_ENDPOINT say where `ipfs://` and `s3://` are served, and the
/// variables of AWS who asks. All errors go to `diagnostics`, at the place of the input; the result
/// repeats the first. A signal ends it with `conflict`, which is no fault of an input.
core::Result<PreparedJob> find_inputs(const formats::JobFile& file, const std::string& path,
                                      bool fetch, const GlobalOptions& options,
                                      base::Diagnostics& diagnostics);

/// Hands all files to nexad, and notes what each of them is. Errors as above: `refused` for one
/// that is not what its pin says.
core::Result<void> send_inputs(protocol::Client& client, PreparedJob& job,
                               const formats::JobFile& file, base::Diagnostics& diagnostics);

/// Computes what each file is without sending it.
core::Result<void> hash_inputs(PreparedJob& job, const formats::JobFile& file,
                               base::Diagnostics& diagnostics);

}  // namespace nexa::cli
