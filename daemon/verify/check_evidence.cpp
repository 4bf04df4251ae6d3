#include "daemon/verify/check_evidence.hpp"

#include <algorithm>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/text/hex.hpp"
#include "base/text/json_members.hpp"
#include "base/text/strict_json.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/verify/evidence.hpp"

namespace nexa::daemon {
namespace {

nlohmann::ordered_json details_of_replica(const CheckRecord& check, const CheckFiles& files,
                                          std::uint32_t number) {
  constexpr std::size_t largest_details = std::size_t{4} << 20;
  const auto text = read_checked_file(files.details(check.job, number), largest_details);
  if (!text && text.error().code == core::ErrorCode::corrupt)
    return {{"damage", "nexad's copy of the diagnosis is damaged"}};
  auto json = text ? base::parse_strict_json(*text, "details") : text.error();
  return json && json->is_object() ? std::move(*json) : nlohmann::ordered_json();
}

void add_unverified_files(JobEvidence& evidence, const nlohmann::ordered_json& details) {
  for (const auto& [key, what] : {std::pair("masked_count", " files with masked fields"),
                                  {"not_compared_count", " files that were not compared"},
                                  {"unverified_count", " kinds of unverified values"}}) {
    if (const auto count = base::number_in(details, key).value_or(0); count != 0)
      evidence.unverified.push_back({".", std::to_string(count) + what});
  }
}

}  // namespace

nlohmann::ordered_json details_of(const CheckRecord& check, const CheckFiles& files) {
  const auto last = std::find_if(
      check.replicas.rbegin(), check.replicas.rend(), [&](const CheckReplica& replica) {
        return replica.report.finding.has_run &&
               (!replica.is_on_own_nodes || check.outcome == validator::checks::Outcome::varies);
      });
  return last == check.replicas.rend() ? nlohmann::ordered_json()
                                       : details_of_replica(check, files, last->number);
}

core::Result<CheckAttestation> attestation_of(const CheckRecord& check, const Cluster& cluster,
                                              const Keys& keys, const CheckFiles& files) {
  const bool is_partly = check.outcome == validator::checks::Outcome::partly;
  const bool is_confirmed = is_partly || check.outcome == validator::checks::Outcome::confirmed;
  if (!is_confirmed && !check.is_outvoted()) {
    return core::make_error(core::ErrorCode::conflict,
                            "job " + check.job.slurm_name() +
                                " has no attestation, because its check says '" +
                                std::string(name_of(check.outcome)) + '\'');
  }
  JobEvidence evidence;
  evidence.job = "check-" + check.job.token;
  evidence.contract_digest = base::digest_of_hex(check.job.trace).value_or(core::Digest{});
  evidence.policy = base::sha256("nexapod/check/v1");
  evidence.decided = check.decided;
  evidence.rule = validator::Rule::quorum;
  bool is_damaged = false;
  const auto add = [&](const verify::Invocation& invocation, core::NodeId node, bool is_valid) {
    const std::string& name = cluster.nodes()[node.value].node.name;
    const auto key = keys.of_node(name);
    if (!key) return;
    const auto statement = read_checked_file(files.statement(check.job, invocation.replica),
                                             verify::most_envelope_bytes);
    is_damaged = is_damaged || (!statement && statement.error().code == core::ErrorCode::corrupt);
    evidence.replicas.push_back(
        {.invocation = invocation,
         .node = name,
         .key = *key,
         .state = is_valid ? validator::ReplicaState::valid : validator::ReplicaState::invalid,
         .ground = is_valid ? validator::Ground::none : validator::Ground::disagrees,
         .envelope = statement.value_or(std::string()),
         .domains = {{"machine", name}}});
    if (is_valid && evidence.canonical.job.empty()) evidence.canonical = invocation;
  };
  add({evidence.job, 0, 0}, check.nodes.front(), is_confirmed);
  for (const CheckReplica& replica : check.replicas) {
    const validator::checks::Finding& finding = replica.report.finding;
    // Only the first experiment is a vote, and only where the first replica differs from the job.
    const bool is_experiment = finding.experiment != validator::checks::Experiment::none;
    if (finding.has_run &&
        (!is_experiment || (replica.number == 2 && !check.matches_job(check.replicas.front())))) {
      add({evidence.job, replica.number, replica.attempt}, replica.nodes.front(),
          is_confirmed ? check.matches_job(replica)
                       : replica.number == 1 || is_experiment || finding.matches_first);
    }
  }
  const nlohmann::ordered_json details = details_of(check, files);
  if (is_damaged || details.contains("damage")) {
    return core::make_error(
        core::ErrorCode::corrupt,
        "nexad's copy of the statements about job " + check.job.slurm_name() + " is damaged",
        "ask the administrator to restore them from a backup");
  }
  if (details.is_null()) {
    return core::make_error(
        core::ErrorCode::not_found,
        "the statements about job " + check.job.slurm_name() + " have been deleted",
        "'checks.keep' in the cluster file says how long they are stored");
  }
  add_unverified_files(evidence, details);
  evidence.assurance = {
      .level = is_partly ? core::AssuranceLevel::partly : core::AssuranceLevel::compared,
      .compared_with = 1,
      .partial = !evidence.unverified.empty()};
  auto bundle = make_bundle(evidence, keys.coordinator());
  if (!bundle) return bundle.error();
  CheckAttestation made{.text = std::move(bundle->text), .node_keys = {}};
  for (const EvidenceReplica& replica : evidence.replicas)
    made.node_keys.insert(replica.key.to_text());
  return made;
}

}  // namespace nexa::daemon
