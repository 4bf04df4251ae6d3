#pragma once

#include <string>

#include "core/result.hpp"
#include "verify/attest/dsse.hpp"
#include "verify/attest/statement.hpp"

// nexad treats a statement that it cannot read as proof against the node. A job chooses much of
// what a statement holds, so nothing in a job may lead an honest node to sign such a statement.

namespace nexa::worker {

/// `comparator_text` for `verify::JobBinding`: `sha256:` and its digest if it exceeds a statement's
/// limits.
std::string bound_comparator(std::string text);

/// The signed envelope as one line, which nexad's reader accepts. If the list of inputs exceeds the
/// reader's limits, one material `inputs.list` with its digest replaces it; the contract covers
/// each input anyway. Errors: `unsupported` if the statement is still unreadable.
core::Result<std::string> sign_result(verify::ResultAttestation attestation,
                                      const base::SigningKey& key);

}  // namespace nexa::worker
