#include "daemon/verify/evidence.hpp"

#include <algorithm>
#include <cctype>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "verify/attest/assurance.hpp"
#include "verify/attest/dsse.hpp"
#include "verify/attest/evidence_files.hpp"
#include "verify/attest/excused_files.hpp"

namespace nexa::daemon {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;
using validator::Ground;
using validator::ReplicaState;

std::string upper_case(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return upper;
}

/// What a replica's own node states about it, under its signature.
Result<verify::ResultAttestation> read_own_statement(const JobEvidence& evidence,
                                                     const EvidenceReplica& replica) {
  const std::string what = "the envelope of replica " + to_text(replica.invocation);
  const auto envelope = verify::parse_envelope(replica.envelope, what);
  if (!envelope) return envelope.error();
  const base::PublicKey key = replica.key.key();
  const auto payload = verify::verify_envelope(*envelope, std::span(&key, 1));
  if (!payload) {
    return make_error(ErrorCode::conflict, what + " is not signed by its node " + replica.node);
  }
  auto statement = verify::parse_statement(*payload, what);
  if (!statement) return std::move(statement).error();
  auto* const attestation = std::get_if<verify::ResultAttestation>(&*statement);
  if (attestation == nullptr) {
    return make_error(ErrorCode::conflict, what + " is not a result attestation");
  }
  if (attestation->invocation != replica.invocation) {
    return make_error(ErrorCode::conflict,
                      what + " belongs to replica " + to_text(attestation->invocation));
  }
  if (!attestation->binding || attestation->binding->contract != evidence.contract_digest) {
    return make_error(ErrorCode::conflict, what + " was signed for another contract");
  }
  return std::move(*attestation);
}

/// A disagreement about the result; other grounds say nothing about what was computed.
bool is_about_the_result(Ground ground) {
  return ground == Ground::disagrees || ground == Ground::arbiter;
}

/// `NEXA_DISTINCT_OWNER` where the valid results come from as many owners as there are of them.
std::vector<std::string> distinct_properties(
    const std::vector<const EvidenceReplica*>& valid_replicas) {
  std::vector<std::string> properties;
  if (valid_replicas.size() < 2) return properties;
  for (const auto& domain : valid_replicas.front()->domains) {
    std::set<std::string> values;
    for (const EvidenceReplica* replica : valid_replicas) {
      for (const auto& each : replica->domains) {
        if (each.first == domain.first && !each.second.empty()) values.insert(each.second);
      }
    }
    if (values.size() == valid_replicas.size()) {
      properties.push_back("NEXA_DISTINCT_" + upper_case(domain.first));
    }
  }
  return properties;
}

class BundleMaker {
 public:
  BundleMaker(const JobEvidence& evidence, const base::NoteSigner& coordinator)
      : evidence_(evidence), coordinator_(coordinator) {}

  Result<EvidenceBundle> run() {
    for (const EvidenceReplica& replica : evidence_.replicas) add(replica);
    if (!has_canonical_) {
      return make_error(ErrorCode::conflict,
                        "the canonical result of job " + evidence_.job + ", " +
                            to_text(evidence_.canonical) + ", is not attested by its node" +
                            (bundle_.left_out.empty() ? "" : ": " + bundle_.left_out.front()));
    }
    complete_verdict();
    const verify::Envelope envelope =
        verify::sign_envelope(std::string(verify::statement_payload_type),
                              verify::to_json(bundle_.verdict), coordinator_.signing_key());
    bundle_.text += verify::to_json(envelope) + '\n';
    return std::move(bundle_);
  }

 private:
  void add(const EvidenceReplica& replica) {
    if (replica.envelope.empty()) return;
    auto attestation = read_own_statement(evidence_, replica);
    if (!attestation) {
      bundle_.left_out.push_back(attestation.error().message);
      return;
    }
    bundle_.text += replica.envelope + '\n';
    verify::JobVerdict& verdict = bundle_.verdict;
    if (replica.invocation == evidence_.canonical) {
      has_canonical_ = true;
      verdict.outputs = attestation->outputs;
    }
    if (replica.state == ReplicaState::valid && !differs_harmlessly(replica.ground)) {
      valid_.push_back(&replica);
      valid_outputs_.push_back(std::move(attestation->outputs));
    } else if (replica.state == ReplicaState::invalid && is_about_the_result(replica.ground)) {
      verdict.invalid.push_back(replica.invocation);
    }
  }

  /// Two results of one node confirm nothing; the canonical one is the one that stays.
  [[nodiscard]] std::vector<const EvidenceReplica*> valid_of_distinct_nodes() const {
    std::vector<const EvidenceReplica*> chosen;
    std::set<base::PublicKey> keys;
    const auto choose = [&](bool canonical) {
      for (const EvidenceReplica* replica : valid_) {
        if ((replica->invocation == evidence_.canonical) != canonical) continue;
        if (keys.insert(replica->key.key()).second) chosen.push_back(replica);
      }
    };
    choose(true);
    choose(false);
    return chosen;
  }

  /// A job's record says only that some files have excused differences.
  void name_excused_files(verify::JobVerdict& verdict) const {
    std::set<std::string> names;
    for (const auto& outputs : valid_outputs_)
      names.merge(differing_files(outputs, verdict.outputs));
    if (names.empty() || std::erase(verdict.unverified, verify::excused_file("*")) == 0) return;
    for (const std::string& name : names) verdict.unverified.push_back(verify::excused_file(name));
  }

  void complete_verdict() {
    const std::vector<const EvidenceReplica*> counted = valid_of_distinct_nodes();
    verify::JobVerdict& verdict = bundle_.verdict;
    verdict.verifier = "https://" + coordinator_.key().name();
    verdict.time = evidence_.decided;
    verdict.policy = evidence_.policy;
    verdict.job = evidence_.job;
    verdict.contract = evidence_.contract_digest;
    verdict.canonical = evidence_.canonical;
    for (const EvidenceReplica* replica : counted) verdict.valid.push_back(replica->invocation);
    std::sort(verdict.valid.begin(), verdict.valid.end());
    std::sort(verdict.invalid.begin(), verdict.invalid.end());
    const auto agreeing = static_cast<std::uint32_t>(verdict.valid.size());
    const auto of = agreeing + static_cast<std::uint32_t>(verdict.invalid.size());
    verdict.properties.push_back(verify::quorum_property({.agreeing = agreeing, .of = of}));
    verdict.properties.push_back("NEXA_RULE_" + upper_case(to_text(evidence_.rule)));
    for (std::string& each : distinct_properties(counted)) {
      verdict.properties.push_back(std::move(each));
    }
    verdict.unverified = evidence_.unverified;
    name_excused_files(verdict);
    if (!verdict.unverified.empty()) verdict.properties.emplace_back("NEXA_PARTIAL_COMPARISON");
    if (evidence_.was_replaced) verdict.properties.emplace_back(verify::replaced_property);
    if (evidence_.files_digest)
      verdict.properties.push_back(verify::evidence_property(*evidence_.files_digest));
    verdict.properties.push_back(verify::assurance_property(evidence_.assurance));
  }

  const JobEvidence& evidence_;
  const base::NoteSigner& coordinator_;
  EvidenceBundle bundle_;
  std::vector<const EvidenceReplica*> valid_;
  std::vector<std::vector<verify::OutputFile>> valid_outputs_;
  bool has_canonical_ = false;
};

}  // namespace

Result<EvidenceBundle> make_bundle(const JobEvidence& evidence,
                                   const base::NoteSigner& coordinator) {
  return BundleMaker(evidence, coordinator).run();
}

}  // namespace nexa::daemon
