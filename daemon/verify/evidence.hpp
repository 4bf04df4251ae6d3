#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/crypto/note_key.hpp"
#include "base/tree/output_tree.hpp"
#include "core/bytes/digest.hpp"
#include "core/model/assurance.hpp"
#include "core/result.hpp"
#include "core/time.hpp"
#include "validator/decision.hpp"
#include "verify/attest/statement.hpp"

// What is left of a decided job for whoever wants to check it again without asking the cluster.

namespace nexa::daemon {

/// What is known of one replica of a decided job.
struct EvidenceReplica {
  verify::Invocation invocation;
  std::string node;
  base::NoteKey key;  ///< of the node
  validator::ReplicaState state = validator::ReplicaState::inconclusive;
  validator::Ground ground = validator::Ground::none;
  std::string envelope;  ///< the node's signed statement, one line; empty: it revealed none
  /// The node's fault domains, as names of kinds (`owner`, `machine`, `site`, `rack`) and values.
  std::vector<std::pair<std::string, std::string>> domains;
};

/// An entry of the ledger that is about the job, and the proof that it is in there.
struct EvidenceReceipt {
  std::uint64_t index = 0;
  std::string line;   ///< without its line break
  std::string proof;  ///< text of a `.tlog-proof`
};

/// An accepted job.
struct JobEvidence {
  std::string job;
  std::string contract;  ///< the bytes of which `contract_digest` is the SHA-256; empty: withheld
  core::Digest contract_digest;
  core::Digest policy;  ///< of the validator's configuration
  core::Time decided;   ///< since the Unix epoch
  validator::Rule rule = validator::Rule::none;
  verify::Invocation canonical;
  std::vector<EvidenceReplica> replicas;
  std::vector<EvidenceReceipt> receipts;
  std::vector<verify::UnverifiedPart> unverified{};
  core::Assurance assurance{};
  bool was_replaced = false;  ///< an earlier verdict has accepted another result
  std::string environment{};  ///< the text of `environment.json`; empty: not disclosed
  /// See `verify::evidence_property`. None: the bundle belongs to no archive.
  std::optional<core::Digest> files_digest{};
};

/// The bundle `<job>.intoto.jsonl`: the envelopes of the nodes, and the coordinator's verdict.
struct EvidenceBundle {
  std::string text;
  verify::JobVerdict verdict;
  /// Of each envelope that is not in it: whose, and why. A node that hands in what another has
  /// signed gets no say in what the job's result was.
  std::vector<std::string> left_out;
};

/// Builds the bundle. Which files the result has, is what the canonical replica's node has signed.
/// A replica counts as valid or invalid in the verdict if it agreed or disagreed with the canonical
/// one; those that were set aside for another reason are in the bundle, and no more. Of several
/// valid replicas of one node one counts.
///
/// Errors: `conflict` where the canonical replica's envelope is not there or is not what it must
/// be, which a verdict that was made properly excludes.
core::Result<EvidenceBundle> make_bundle(const JobEvidence& evidence,
                                         const base::NoteSigner& coordinator);

/// Where `write_evidence_archive` finds and leaves things.
struct ArchivePlan {
  std::string outputs;    ///< folder with the canonical result
  base::OutputTree tree;  ///< … and what is in it
  std::string work;       ///< an empty folder of the caller's, removed by the caller
};

/// An archive, and its signature as `minisign` makes it.
struct EvidenceArchive {
  std::string name;  ///< `17.tar`
  std::string path;  ///< below the plan's `work`
  std::string signature;
  std::string public_key;  ///< two lines, for `minisign -V -p`
};

/// Writes `<job>.tar`: the outputs below their names, `SHA256SUMS`, the bundle, and a folder
/// `<job>.evidence` with `contract.json`, `tree.json`, `nodes.vkeys`, `coordinator.vkey`,
/// `receipts/<index>.json` and `.tlog-proof`, a `README`, and perhaps `environment.json`. The
/// verdict has the digest of that folder. Folders and links of the result have
/// no place in the archive and are listed in `tree.json`, from which the digest that the nodes
/// committed to can be computed.
///
/// Errors: `unsupported` where an output has a name that the archive uses itself; `conflict` where
/// a file is not what the tree says; `io` and others of writing.
core::Result<EvidenceArchive> write_evidence_archive(const JobEvidence& evidence,
                                                     const ArchivePlan& plan,
                                                     const base::NoteSigner& coordinator);

}  // namespace nexa::daemon
