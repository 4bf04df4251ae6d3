#include "daemon/verify/evidence_source.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "base/crypto/key_file.hpp"
#include "base/crypto/sha256.hpp"
#include "daemon/store/environment_files.hpp"
#include "daemon/tasks/job_assurance.hpp"
#include "journal/ledger_proof.hpp"
#include "journal/receipt.hpp"
#include "protocol/replica_task.hpp"
#include "verify/attest/dsse.hpp"
#include "verify/attest/evidence_files.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr std::size_t longest_evidence = std::size_t{8} << 20;
/// Each costs a pass over the ledger. The verdict comes first, and what was paid behind it.
constexpr std::size_t most_receipts = 32;

/// A folder that goes with what is in it.
class TemporaryFolder {
 public:
  explicit TemporaryFolder(std::string pattern) : path_(std::move(pattern)) {
    if (::mkdtemp(path_.data()) == nullptr) path_.clear();
  }
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  ~TemporaryFolder() {
    std::error_code ignored;
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
  }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
};

/// The key that a result is signed with. Its node may have another one by now, or have left.
Result<base::NoteKey> key_behind(const EventSink& events, const Keys& keys, const std::string& node,
                                 const std::string& envelope) {
  const auto current = keys.of_node(node);
  const auto [begin, end] = events.cluster().former_keys().equal_range(node);
  const auto signed_by = verify::parse_envelope(envelope, "envelope");
  for (auto former = begin; former != end && signed_by; ++former) {
    const std::string id = verify::envelope_key_id(former->second.key());
    if (!signed_by->signatures.empty() && signed_by->signatures[0].key_id == id) {
      return former->second;
    }
  }
  return current || begin == end ? current : Result<base::NoteKey>(std::prev(end)->second);
}

Result<EvidenceReplica> evidence_of(const EventSink& events, const Keys& keys, const JobRecord& job,
                                    const ReplicaRecord& replica) {
  const core::VirtualNode& node =
      events.cluster().nodes()[replica.node.value].as_of(replica.started);
  std::string envelope;
  const auto text = events.files_of(job, replica).read("reveal.json", longest_evidence);
  if (!text && text.error().code != core::ErrorCode::limit_exceeded) return text.error();
  if (text && *text) {
    if (auto reveal = protocol::parse_replica_reveal(**text, "reveal.json"))
      envelope = std::move(reveal->envelope);
  }
  const auto key = key_behind(events, keys, node.name, envelope);
  if (!key) return key.error();
  EvidenceReplica evidence{
      .invocation = {.job = std::to_string(job.id.value),
                     .replica = replica.replica.value,
                     .attempt = replica.attempt},
      .node = node.name,
      .key = *key,
      .state = replica.verdict.state,
      .ground = replica.verdict.ground,
      .envelope = std::move(envelope),
      .domains = {{"machine", node.name}, {"owner", node.owner}, {"site", node.site}}};
  if (!node.rack.empty()) evidence.domains.emplace_back("rack", node.site + '/' + node.rack);
  return evidence;
}

}  // namespace

Result<EvidenceSource> EvidenceSource::collect(EventSink& events, const Keys& keys,
                                               const JobRecord& job) {
  EvidenceSource source;
  JobEvidence& evidence = source.evidence_;
  evidence.job = std::to_string(job.id.value);
  // The contract of a job of release 0.4.0 has the values of its variables.
  if ((job.handling.salt && !job.handling.was_concealed_later) || job.batch_job ||
      job.description.environment.empty())
    evidence.contract = job.plan.contract;
  evidence.was_replaced = replaced_at(job).has_value();
  evidence.contract_digest = job.plan.contract_digest;
  evidence.policy = base::sha256(events.cluster().setup_text().file);
  // Of two signed verdicts the later one counts.
  evidence.decided = events.cluster().calendar().date_of(
      job.revisions.empty() ? job.decided->time : job.revisions.back().time);
  evidence.assurance = assurance_of(job, job.canonical());
  evidence.rule = job.decided->rule;
  const ReplicaRecord& canonical = *job.find(job.canonical());
  evidence.canonical = {
      .job = evidence.job, .replica = canonical.replica.value, .attempt = canonical.attempt};
  for (const ReplicaRecord& replica : job.replicas) {
    auto one = evidence_of(events, keys, job, replica);
    if (!one) return one.error();
    evidence.replicas.push_back(std::move(*one));
  }
  // The verdict names the files of the canonical replica, so no others can stand in for them.
  source.stored_ = StoredResult::of_verdict(events, job, StoredResult::Fallback::identical);
  evidence.unverified = unverified_parts(job);
  source.work_ = events.state().archives();
  source.journal_ = events.state().ledger();
  const auto entries = events.cluster().entries_of(job.id);
  const std::uint64_t archived = events.store().ledger().opening().chain.size();
  for (const JobEntry& entry : entries) {
    if (entry.number >= archived) source.entries_.push_back(entry.number);
  }
  if (source.entries_.size() > most_receipts) {
    source.entries_.erase(source.entries_.begin(),
                          source.entries_.end() - static_cast<std::ptrdiff_t>(most_receipts));
  }
  auto checkpoint = events.sign_ledger(keys.ledger());
  if (!checkpoint) return checkpoint.error();
  source.checkpoint_ = std::move(*checkpoint);
  source.coordinator_key_file_ = events.state().path() + "/keys/coordinator.key";
  return source;
}

Result<void> EvidenceSource::disclose_environment(const StateFolder& state, const JobRecord& job) {
  const auto variables = read_environment(state, job);
  if (!variables) return variables.error();
  evidence_.contract = job.plan.contract;
  if (job.handling.was_concealed_later) {
    evidence_.contract = contract_with(job.plan.contract, *variables);
  } else if (job.handling.salt) {
    evidence_.environment = verify::disclosure_text(*job.handling.salt, *variables);
  }
  return {};
}

Result<void> EvidenceSource::add_receipts(JobEvidence& evidence) const {
  for (const std::uint64_t entry : entries_) {
    auto proven = journal::prove_entry(journal_, entry, checkpoint_);
    if (!proven) return proven.error();
    evidence.receipts.push_back(
        {.index = entry, .line = proven->line, .proof = journal::to_text(proven->receipt)});
  }
  return {};
}

Result<MadeArchive> EvidenceSource::make() const {
  const auto result = stored_.find_intact();
  if (!result) return result.error();
  JobEvidence evidence = evidence_;
  if (auto added = add_receipts(evidence); !added) return added.error();
  auto coordinator = base::read_key_file(coordinator_key_file_);
  if (!coordinator) return coordinator.error();
  const TemporaryFolder work(work_ + "/making.XXXXXX");
  if (work.path().empty()) return base::system_error("create a directory in", work_, errno);
  auto archive = write_evidence_archive(
      evidence, {.outputs = result->directory, .tree = result->tree, .work = work.path()},
      *coordinator);
  if (!archive) return archive.error();
  MadeArchive made;
  made.file.reset(::open(archive->path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  struct stat found {};
  if (!made.file.is_open() || ::fstat(made.file.get(), &found) != 0) {
    return base::system_error("open", archive->path, errno);
  }
  made.bytes = static_cast<std::uint64_t>(found.st_size);
  made.archive = std::move(*archive);
  made.verifier = coordinator->key().to_text();
  return made;
}

}  // namespace nexa::daemon
