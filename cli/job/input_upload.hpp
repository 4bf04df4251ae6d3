#pragma once

#include "cli/job/job_inputs.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {

/// Notes the digest of each input. Errors as for `find_inputs`: `refused` for one that differs
/// from its pin.
core::Result<void> hash_inputs(PreparedJob& job, const formats::JobFile& file,
                               base::Diagnostics& diagnostics);

/// Does that, and uploads those that nexad lacks.
core::Result<void> send_inputs(protocol::Client& client, PreparedJob& job,
                               const formats::JobFile& file, base::Diagnostics& diagnostics);

/// For a part of a request that is too long for it. Returns its digest.
core::Result<std::string> upload_text(protocol::Client& client, std::string_view text);

}  // namespace nexa::cli
