#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/bytes/digest.hpp"
#include "verify/attest/archive.hpp"

// The directory `JOB.evidence` of an archive. No node attests it, and the archive's signature is a
// file that can be left behind, so the signed verdict has its digest.

namespace nexa::verify {

inline constexpr std::string_view evidence_prefix = "NEXA_EVIDENCE_";
/// The property of a verdict that has replaced the result of an earlier one.
inline constexpr std::string_view replaced_property = "NEXA_RESULT_REPLACED";

/// The SHA-256 of the lines of `SHA256SUMS` for those of the files that lie in the directory.
core::Digest digest_of_evidence(const std::string& job, std::vector<OutputFile> files);

/// The property of a verdict: the prefix, and that digest in hexadecimal.
std::string evidence_property(const core::Digest& digest);

/// The text of `environment.json`, with which the digests in a contract can be computed again.
std::string disclosure_text(const core::Digest& salt,
                            const std::vector<std::pair<std::string, std::string>>& variables);

/// Adds to the report what does not hold: the directory has the digest in the verdict; the contract
/// is the attested one; disclosed values have the digests in the contract.
void check_evidence_files(const Archive& archive, BundleReport& report);

}  // namespace nexa::verify
