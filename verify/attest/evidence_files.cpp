#include "verify/attest/evidence_files.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/crypto/sha256.hpp"
#include "base/text/hex.hpp"
#include "base/text/json_members.hpp"
#include "base/text/strict_json.hpp"
#include "base/text/words.hpp"
#include "formats/job/variable_digest.hpp"
#include "verify/attest/manifest.hpp"

namespace nexa::verify {
namespace {

class EvidenceFilesCheck {
 public:
  EvidenceFilesCheck(const Archive& archive, BundleReport& report)
      : archive_(archive),
        report_(report),
        verdict_(report.verdict->verdict),
        directory_(verdict_.job + ".evidence/") {}

  void check_digest() {
    const auto signed_digest = std::ranges::find_if(
        verdict_.properties, [](const auto& one) { return one.starts_with(evidence_prefix); });
    if (signed_digest == verdict_.properties.end()) return check_unsealed();
    if (*signed_digest != evidence_property(digest_of_evidence(verdict_.job, archive_.files))) {
      return fail("the files in '" + directory_ + "' do not match the digest in the verdict",
                  "one of them was changed, added or removed");
    }
    // Every bit of the manifest follows from the signed digests.
    std::vector<OutputFile> listed = archive_.files;
    std::erase_if(listed, [](const OutputFile& file) { return file.name == manifest_name; });
    std::ranges::sort(listed, {}, &OutputFile::name);
    if (report_.holds() && archive_.manifest != manifest_text(listed))
      fail(std::string(manifest_name) + " was changed", "");
  }

  void check_contract() {
    const std::string* const contract = text_of("contract.json");
    if (contract != nullptr && base::sha256(*contract) != verdict_.contract)
      return fail("'" + directory_ + "contract.json' is not the attested contract", "");
    const std::string* const values = text_of("environment.json");
    if (values != nullptr) check_values(contract != nullptr ? *contract : "", *values);
  }

 private:
  /// The verdict is of release 0.4.0 or earlier, or of another tool.
  void check_unsealed() {
    const auto is_uncovered = [this](const OutputFile& file) {
      return file.name.starts_with(directory_) && file.name != directory_ + "contract.json";
    };
    if (archive_.is_signed || std::ranges::none_of(archive_.files, is_uncovered)) return;
    report_.notes.push_back("only " + std::string(manifest_name) + " covers the files in '" +
                            directory_ + "' other than the contract, and it is not signed");
  }

  void check_values(const std::string& contract_text, const std::string& values_text) {
    const std::string name = directory_ + "environment.json";
    const nlohmann::ordered_json contract =
        base::parse_strict_json(contract_text, "").value_or(nlohmann::ordered_json());
    const nlohmann::ordered_json disclosed =
        base::parse_strict_json(values_text, "").value_or(nlohmann::ordered_json());
    const nlohmann::ordered_json& digests =
        base::member(base::member(contract, "description"), "environment");
    const nlohmann::ordered_json& values = base::member(disclosed, "values");
    const auto salt = base::digest_of_hex(base::text_in(disclosed, "salt"));
    if (!salt || !values.is_object() || !digests.is_object() || values.size() != digests.size())
      return fail("'" + name + "' does not have the variables of the contract", "");
    for (const auto& [variable, value] : values.items()) {
      if (!value.is_string() ||
          base::text_in(digests, variable.c_str()) !=
              formats::job::variable_digest(*salt, variable, value.get<std::string>()))
        return fail("the value of " + variable + " does not match the digest in the contract", "");
    }
    report_.notes.push_back("'" + name + "' discloses " + base::counted(values.size(), "value") +
                            " with the digests in the contract");
  }

  [[nodiscard]] const std::string* text_of(const char* name) const {
    const auto found = archive_.evidence.find(directory_ + name);
    return found == archive_.evidence.end() ? nullptr : &found->second;
  }

  void fail(const std::string& message, std::string hint) {
    report_.failures.push_back({.check = "archive",
                                .line = 0,
                                .message = "'" + archive_.path + "': " + message,
                                .hint = std::move(hint)});
  }

  const Archive& archive_;
  BundleReport& report_;
  const JobVerdict& verdict_;
  std::string directory_;
};

}  // namespace

core::Digest digest_of_evidence(const std::string& job, std::vector<OutputFile> files) {
  const std::string directory = job + ".evidence/";
  std::erase_if(files, [&](const OutputFile& file) { return !file.name.starts_with(directory); });
  std::ranges::sort(files, {}, &OutputFile::name);
  return base::sha256(manifest_text(files));
}

std::string evidence_property(const core::Digest& digest) {
  return std::string(evidence_prefix) + to_hex(digest);
}

std::string disclosure_text(const core::Digest& salt,
                            const std::vector<std::pair<std::string, std::string>>& variables) {
  const nlohmann::ordered_json document{
      {"schema", "nexa.environment/1"},
      {"salt", to_hex(salt)},
      {"values", nlohmann::ordered_json::object_t(variables.begin(), variables.end())}};
  return document.dump(1) + '\n';
}

void check_evidence_files(const Archive& archive, BundleReport& report) {
  if (!report.verdict) return;
  EvidenceFilesCheck check(archive, report);
  check.check_digest();
  check.check_contract();
}

}  // namespace nexa::verify
