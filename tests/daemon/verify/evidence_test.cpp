#include "daemon/verify/evidence.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "base/crypto/minisign.hpp"
#include "base/crypto/public_key_text.hpp"
#include "base/crypto/sha256.hpp"
#include "tests/base/foreign.hpp"
#include "tests/base/scratch.hpp"
#include "tests/verify/attest/attest_samples.hpp"
#include "verify/attest/archive.hpp"
#include "verify/attest/assurance.hpp"
#include "verify/attest/check.hpp"

namespace nexa::daemon::evidence_test {
namespace {

namespace fs = std::filesystem;
using base::testing::Foreign;
using base::testing::Scratch;
using core::ErrorCode;
using validator::Ground;
using validator::ReplicaState;

base::NoteSigner coordinator() {
  return {"nexapod.example/coordinator", base::NoteAlgorithm::ed25519,
          verify::testing::coordinator_key()};
}

std::string signed_line(const verify::ResultAttestation& attestation, std::uint8_t key) {
  return to_json(verify::testing::sample_envelope(attestation, verify::testing::numbered_key(key)));
}

EvidenceReplica replica(std::uint8_t number, const std::string& result = "the result\n") {
  return {.invocation = {.job = "42", .replica = number, .attempt = 0},
          .node = "n" + std::to_string(number),
          .key = verify::testing::numbered_node(number),
          .state = result == "the result\n" ? ReplicaState::valid : ReplicaState::invalid,
          .ground = result == "the result\n" ? Ground::agrees : Ground::disagrees,
          .envelope = signed_line(verify::testing::sample_attestation(number, result), number),
          .domains = {{"owner", "owner " + std::to_string(number)},
                      {"machine", "n" + std::to_string(number)},
                      {"rack", "the only one"}}};
}

/// Job 42: two replicas agree, the third lies.
JobEvidence sample() {
  return {.job = "42",
          .contract = "job 42 spec",
          .contract_digest = base::sha256("job 42 spec"),
          .policy = base::sha256("validator configuration"),
          .decided = core::at_seconds(1'700'000'100),
          .rule = validator::Rule::quorum,
          .canonical = {.job = "42", .replica = 1, .attempt = 0},
          .replicas = {replica(1), replica(2), replica(3, "another result\n")},
          .receipts = {{.index = 7, .line = "{\"seq\":7}", .proof = "c2sp.org/tlog-proof@v1\n"}},
          .assurance = {.level = core::AssuranceLevel::compared, .compared_with = 1}};
}

verify::BundleReport checked(const std::string& bundle) {
  verify::BundleTrust trust;
  for (std::uint8_t node = 1; node <= 4; ++node) {
    trust.nodes.push_back(verify::testing::numbered_node(node));
  }
  trust.verifiers.push_back(verify::testing::sample_coordinator());
  return verify::check_bundle(verify::parse_bundle(bundle, "b").value(), trust, {}, {});
}

std::string failures(const verify::BundleReport& report) {
  std::string text;
  for (const verify::BundleFailure& each : report.failures) text += each.message + '\n';
  return text;
}

/// The bundle of the evidence, which must hold.
EvidenceBundle good_bundle(const JobEvidence& evidence) {
  auto bundle = make_bundle(evidence, coordinator());
  EXPECT_TRUE(bundle) << (bundle ? "" : bundle.error().message);
  if (!bundle) return {};
  const verify::BundleReport report = checked(bundle->text);
  EXPECT_TRUE(report.holds()) << failures(report);
  EXPECT_TRUE(report.verdict && report.verdict->verdict == bundle->verdict);
  return *std::move(bundle);
}

TEST(EvidenceBundle, SaysWhoAgreedAndWhoDidNot) {
  const EvidenceBundle bundle = good_bundle(sample());
  EXPECT_EQ(bundle.verdict, ([] {
              verify::JobVerdict verdict = verify::testing::sample_verdict({1, 2}, {3});
              verdict.properties = {"NEXA_QUORUM_2OF3", "NEXA_RULE_QUORUM", "NEXA_DISTINCT_OWNER",
                                    "NEXA_DISTINCT_MACHINE", "NEXA_ASSURANCE_COMPARED_WITH_1"};
              return verdict;
            }()));
  EXPECT_TRUE(bundle.left_out.empty());
  EXPECT_EQ(checked(bundle.text).quorum, 2U);
}

TEST(EvidenceBundle, ClaimsNoMoreOwnersThanThereAre) {
  JobEvidence evidence = sample();
  evidence.replicas[1].domains[0].second = "owner 1";
  const auto bundle = good_bundle(evidence);
  EXPECT_EQ(bundle.verdict.properties,
            (std::vector<std::string>{"NEXA_QUORUM_2OF3", "NEXA_RULE_QUORUM",
                                      "NEXA_DISTINCT_MACHINE", "NEXA_ASSURANCE_COMPARED_WITH_1"}));
}

TEST(EvidenceBundle, ProvesNoMoreThanIsBothClaimedAndSigned) {
  JobEvidence evidence = sample();
  const auto proven = [&] { return verify::proven_assurance(checked(good_bundle(evidence).text)); };
  evidence.assurance.compared_with = 5;
  EXPECT_EQ(proven().compared_with, 1U);
  using enum core::AssuranceLevel;
  for (const auto level : {partly, node_record, unverified}) {
    evidence.assurance.level = level;
    EXPECT_EQ(proven().level, level);
  }
}

TEST(EvidenceBundle, OfAnEarlierReleaseIsVerifiedByTwoNodesOnly) {
  verify::BundleReport report = checked(good_bundle(sample()).text);
  report.verdict->verdict.properties = {"NEXA_RULE_QUORUM"};
  EXPECT_TRUE(verify::proven_assurance(report).is_verified());
  report.quorum = 1;
  EXPECT_EQ(verify::proven_assurance(report).level, core::AssuranceLevel::node_record);
}

TEST(EvidenceBundle, CountsANodeOnce) {
  JobEvidence evidence = sample();
  verify::ResultAttestation again = verify::testing::sample_attestation(4);
  again.node = "https://" + verify::testing::node_name(1);
  evidence.replicas.push_back(replica(4));
  evidence.replicas.back().key = verify::testing::numbered_node(1);
  evidence.replicas.back().envelope = signed_line(again, 1);
  const EvidenceBundle bundle = good_bundle(evidence);
  EXPECT_EQ(bundle.verdict.valid.size(), 2U);
  EXPECT_EQ(bundle.verdict.properties.front(), "NEXA_QUORUM_2OF3");
}

TEST(EvidenceBundle, SetsAsideWhatWasNotRefusedForItsResult) {
  JobEvidence evidence = sample();
  evidence.replicas.push_back(replica(4));
  evidence.replicas.back().state = ReplicaState::invalid;
  evidence.replicas.back().ground = Ground::expelled;
  const EvidenceBundle bundle = good_bundle(evidence);
  EXPECT_EQ(bundle.verdict.invalid.size(), 1U) << "its files are those of the canonical result";
  EXPECT_EQ(checked(bundle.text).attestations.size(), 4U) << "what it signed is shown all the same";
}

TEST(EvidenceBundle, LeavesOutWhatANodeHasNotSignedForThisReplica) {
  const std::string copied = replica(1).envelope;
  verify::ResultAttestation old = verify::testing::sample_attestation(3);
  old.binding->contract = base::sha256("an earlier job");
  verify::ResultAttestation other = verify::testing::sample_attestation(3);
  other.invocation.replica = 9;
  for (const std::string& envelope :
       {copied, signed_line(old, 3), signed_line(other, 3), std::string("{}"),
        to_json(verify::testing::sample_envelope(verify::testing::sample_verdict({1}, {}),
                                                 verify::testing::numbered_key(3)))}) {
    JobEvidence evidence = sample();
    evidence.replicas[2].envelope = envelope;
    evidence.replicas[2].ground = Ground::bad_proof;
    const EvidenceBundle bundle = good_bundle(evidence);
    EXPECT_EQ(bundle.left_out.size(), 1U) << envelope;
    EXPECT_TRUE(bundle.verdict.invalid.empty());
    evidence = sample();
    evidence.replicas[0].envelope = envelope == copied ? replica(2).envelope : envelope;
    const auto none = make_bundle(evidence, coordinator());
    ASSERT_FALSE(none) << "the canonical result must be attested";
    EXPECT_EQ(none.error().code, ErrorCode::conflict);
  }
}

/// The outputs of job 42 as the daemon keeps them, and a folder to work in.
class Outputs {
 public:
  Outputs() {
    fs::create_directories(plan().outputs + "/out/empty");
    fs::create_directories(plan().work);
    put("out/result.bin", "the result\n");
    put("out/summary.txt", "a summary\n");
    fs::create_symlink("result.bin", plan().outputs + "/out/link");
  }
  void put(const std::string& name, const std::string& bytes) const {
    std::ofstream(plan().outputs + '/' + name, std::ios::binary) << bytes;
  }
  [[nodiscard]] ArchivePlan plan() const {
    const auto entry = [](const char* name, base::TreeEntryKind kind, const std::string& bytes) {
      return base::TreeEntry{.name = name,
                             .kind = kind,
                             .executable = false,
                             .bytes = kind == base::TreeEntryKind::file ? bytes.size() : 0,
                             .sha256 = base::sha256(bytes)};
    };
    ArchivePlan plan;
    plan.outputs = scratch_.file("outputs");
    plan.work = scratch_.file("work");
    plan.tree.entries = {entry("out", base::TreeEntryKind::folder, ""),
                         entry("out/empty", base::TreeEntryKind::folder, ""),
                         entry("out/link", base::TreeEntryKind::link, "result.bin"),
                         entry("out/result.bin", base::TreeEntryKind::file, "the result\n"),
                         entry("out/summary.txt", base::TreeEntryKind::file, "a summary\n")};
    plan.tree.bytes = 21;
    return plan;
  }

 private:
  Scratch scratch_;
};

TEST(EvidenceArchive, HoldsAllThatItsBundleAttests) {
  const Outputs outputs;
  const JobEvidence evidence = sample();
  const auto written = write_evidence_archive(evidence, outputs.plan(), coordinator());
  ASSERT_TRUE(written) << written.error().message;
  EXPECT_EQ(written->name, "42.tar");
  const auto archive = verify::read_archive(written->path);
  ASSERT_TRUE(archive) << archive.error().message;
  verify::BundleReport report = checked(archive->bundle);
  verify::check_archive(*archive, base::sha256(archive->bundle), report);
  EXPECT_TRUE(report.holds()) << failures(report);
  std::vector<std::string> names;
  for (const verify::OutputFile& file : archive->files) names.push_back(file.name);
  EXPECT_EQ(names,
            (std::vector<std::string>{"SHA256SUMS", "42.evidence/README",
                                      "42.evidence/contract.json", "42.evidence/coordinator.vkey",
                                      "42.evidence/nodes.vkeys", "42.evidence/receipts/7.json",
                                      "42.evidence/receipts/7.tlog-proof", "42.evidence/tree.json",
                                      "42.intoto.jsonl", "out/result.bin", "out/summary.txt"}));
  const base::PublicKey key = coordinator().key().key();
  const auto seal = base::minisign_verify(written->path, written->signature, {&key, 1});
  ASSERT_TRUE(seal) << seal.error().message;
  EXPECT_NE(seal->trusted_comment.find("file:42.tar"), std::string::npos);
}

TEST(EvidenceArchive, IsOneThatOtherProgramsCheck) {
  const Outputs outputs;
  const auto written = write_evidence_archive(sample(), outputs.plan(), coordinator());
  ASSERT_TRUE(written) << written.error().message;
  const std::string work = outputs.plan().work;
  const auto in_work = [&work](const std::string& command) {
    return base::testing::run("cd '" + work + "' && " + command);
  };
  ASSERT_EQ(in_work("mkdir open && tar -xf 42.tar -C open").status, 0);
  const Foreign sums = in_work("cd open && sha256sum --strict --check SHA256SUMS");
  EXPECT_EQ(sums.status, 0) << sums.output;
  const Foreign contract = in_work("sha256sum open/42.evidence/contract.json");
  EXPECT_EQ(contract.output.substr(0, 64), to_hex(base::sha256("job 42 spec")));
  const auto tree = nlohmann::json::parse(std::ifstream(work + "/open/42.evidence/tree.json"));
  EXPECT_EQ(tree.at("entries").size(), 5U);
  EXPECT_EQ(tree.at("entries")[2].at("target"), "result.bin");
  std::ofstream(work + "/42.tar.minisig") << written->signature;
  std::ofstream(work + "/c.pub") << written->public_key;
  if (!Foreign::has("minisign")) GTEST_SKIP() << "minisign is not installed";
  const Foreign good = in_work("minisign -Vm 42.tar -p c.pub");
  EXPECT_EQ(good.status, 0) << good.output;
  EXPECT_NE(in_work("printf x >> 42.tar; minisign -Vm 42.tar -p c.pub").status, 0);
}

TEST(EvidenceArchive, SignsOnlyWhatWasVerified) {
  const Outputs outputs;
  outputs.put("out/result.bin", "the Result\n");
  const auto written = write_evidence_archive(sample(), outputs.plan(), coordinator());
  ASSERT_FALSE(written);
  EXPECT_EQ(written.error().code, ErrorCode::conflict);
  EXPECT_NE(written.error().message.find("out/result.bin"), std::string::npos);
}

TEST(EvidenceArchive, RefusesOutputsThatWouldPassForItsOwnFiles) {
  for (const char* name : {"SHA256SUMS", "42.evidence/nodes.vkeys", "other.intoto.jsonl"}) {
    const Outputs outputs;
    ArchivePlan plan = outputs.plan();
    plan.tree.entries.push_back({.name = name, .sha256 = {}});
    const auto written = write_evidence_archive(sample(), plan, coordinator());
    ASSERT_FALSE(written) << name;
    EXPECT_EQ(written.error().code, ErrorCode::unsupported);
  }
}

}  // namespace
}  // namespace nexa::daemon::evidence_test
