#pragma once

#include <optional>
#include <string>

#include "cli/common/exit_code.hpp"
#include "core/model/assurance.hpp"
#include "verify/attest/check.hpp"

namespace nexa::cli {

/// What `nexa attest verify` has to tell.
struct AttestReport {
  std::string bundle;  ///< as it is called in messages
  std::optional<std::string> archive;
  /// What the archive's signature says of itself; empty where there is no signature.
  std::string archive_comment;
  verify::BundleReport found;
  bool has_files = false;  ///< an archive or artifacts were compared with the verdict
};

/// All that the report may claim. The text, the JSON and the exit status only repeat it.
struct AttestConclusion {
  const char* word;  ///< `verified`, `partly`, `unverified`, `replaced`, `wrong` or `invalid`
  ExitCode exit_code;
  core::Assurance assurance;
  std::string text;  ///< the last lines for a person
};
AttestConclusion conclusion_of(const AttestReport& report);

/// Lines for a person. What does not hold stands at the end, with its place in the bundle.
std::string to_text(const AttestReport& report);

/// One document of schema `nexa.attest_verify/1`.
std::string to_json(const AttestReport& report);

}  // namespace nexa::cli
