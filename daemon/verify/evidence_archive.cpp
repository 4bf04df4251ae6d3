#include <fmt/format.h>
#include <sys/stat.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <system_error>
#include <utility>

#include "base/crypto/minisign.hpp"
#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "daemon/verify/evidence.hpp"
#include "verify/attest/archive.hpp"
#include "verify/attest/assurance.hpp"
#include "verify/attest/evidence_files.hpp"
#include "verify/attest/manifest.hpp"

namespace nexa::daemon {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;
using Json = nlohmann::ordered_json;
namespace fs = std::filesystem;

constexpr const char* readme_text =
    R"(The result of job {job}, and what is needed to check it without asking anybody.
It is {assurance}.

  {job}.intoto.jsonl     what each node has signed about its own copy, and the verdict
  SHA256SUMS             of all files: sha256sum --check SHA256SUMS
  {job}.evidence/        contract.json: what was asked for; its SHA-256 is the contract's digest
                         environment.json: the values behind the digests of its variables, only
                         if the job's owner has disclosed them
                         tree.json: the result with its folders, links and modes
                         receipts/: entries of the ledger about this job, with proofs
                         nodes.vkeys, coordinator.vkey: the keys, as the cluster names them

  nexa attest verify --archive {job}.tar --key nodes.vkeys --verifier coordinator.vkey
  minisign -Vm {job}.tar -p coordinator.pub

Keys that came with the archive show that it is consistent. That they are the right ones you have
to know from elsewhere: ask the cluster's administrator for the coordinator's key.
)";

/// Names at the top of the archive that are its own.
bool is_taken(const std::string& name, const std::string& job) {
  const std::string first = name.substr(0, name.find('/'));
  return first == verify::manifest_name || first == job + ".evidence" ||
         first.ends_with(verify::bundle_suffix);
}

/// Gives a file a second name, or copies it where that cannot be.
Result<void> put_output(const std::string& from, const std::string& to) {
  std::error_code failure;
  fs::create_hard_link(from, to, failure);
  if (!failure) return {};
  fs::copy_file(from, to, failure);
  if (failure) return base::system_error("copy to", to, failure.value());
  return {};
}

class ArchiveMaker {
 public:
  ArchiveMaker(const JobEvidence& evidence, const ArchivePlan& plan,
               const base::NoteSigner& coordinator)
      : evidence_(evidence),
        plan_(plan),
        coordinator_(coordinator),
        folder_(plan.work + '/' + evidence.job),
        extras_(folder_ + '/' + evidence.job + ".evidence") {}

  Result<EvidenceArchive> run() {
    if (auto made = base::make_folders(extras_ + "/receipts"); !made) return made.error();
    if (auto put = put_outputs(); !put) return put.error();
    if (auto put = put_extras(); !put) return put.error();
    if (auto put = put_receipts(); !put) return put.error();
    JobEvidence sealed = evidence_;
    sealed.files_digest = verify::digest_of_evidence(evidence_.job, extra_files_);
    const auto bundle = make_bundle(sealed, coordinator_);
    if (!bundle) return bundle.error();
    const std::string name = folder_ + '/' + evidence_.job + std::string(verify::bundle_suffix);
    if (auto put = base::write_file(name, bundle->text); !put) return put.error();
    return packed();
  }

 private:
  Result<void> put_extra(const std::string& name, std::string_view text) {
    extra_files_.push_back({evidence_.job + ".evidence/" + name, base::sha256(text)});
    return base::write_file(extras_ + '/' + name, text);
  }

  Result<void> put_outputs() {
    for (const base::TreeEntry& entry : plan_.tree.entries) {
      if (is_taken(entry.name, evidence_.job)) {
        return make_error(
            ErrorCode::unsupported,
            "the output '" + entry.name + "' has a name that is reserved in archives",
            "fetch the outputs without an archive, and rename this output in the job");
      }
      if (auto put = put_entry(entry); !put) return put;
    }
    return {};
  }

  Result<void> put_entry(const base::TreeEntry& entry) {
    if (entry.kind != base::TreeEntryKind::file) return {};
    const std::string to = folder_ + '/' + entry.name;
    const std::string from = plan_.outputs + '/' + entry.name;
    if (auto made = base::make_folders(fs::path(to).parent_path().string()); !made) return made;
    if (auto put = put_output(from, to); !put) return put;
    const auto digest = base::sha256_file(to);
    if (!digest) return digest.error();
    if (*digest != entry.sha256) {
      return make_error(ErrorCode::conflict,
                        "the output '" + entry.name +
                            "' has changed since it was accepted: its SHA-256 is " +
                            to_hex(*digest) + " instead of " + to_hex(entry.sha256),
                        "the state directory was modified outside nexad");
    }
    return {};
  }

  [[nodiscard]] Result<std::string> tree_text() const {
    Json document{{"schema", "nexa.tree/1"},
                  {"digest", to_hex(plan_.tree.digest)},
                  {"bytes", plan_.tree.bytes},
                  {"entries", Json::array()}};
    for (const base::TreeEntry& entry : plan_.tree.entries) {
      Json row{{"name", entry.name}, {"kind", base::name_of(entry.kind)}};
      if (entry.kind == base::TreeEntryKind::file) {
        row["executable"] = entry.executable;
        row["bytes"] = entry.bytes;
      }
      if (entry.kind == base::TreeEntryKind::link) {
        std::error_code failure;
        const std::string path = plan_.outputs + '/' + entry.name;
        row["target"] = fs::read_symlink(path, failure).string();
        if (failure) return base::system_error("read the link", path, failure.value());
      }
      row["sha256"] = to_hex(entry.sha256);
      document["entries"].push_back(std::move(row));
    }
    return document.dump(1) + '\n';
  }

  [[nodiscard]] std::string node_keys() const {
    std::string text;
    for (const EvidenceReplica& replica : evidence_.replicas) {
      const std::string line = replica.key.to_text() + '\n';
      if (text.find(line) == std::string::npos) text += line;
    }
    return text;
  }

  Result<void> put_extras() {
    const auto tree = tree_text();
    if (!tree) return tree.error();
    std::string readme =
        fmt::format(readme_text, fmt::arg("job", evidence_.job),
                    fmt::arg("assurance", verify::assurance_text(evidence_.assurance)));
    if (evidence_.assurance.level == core::AssuranceLevel::node_record) {
      readme += fmt::format("\nHint: {}.\n", verify::comparison_hint);
    }
    if (!evidence_.unverified.empty()) readme += "\nNot compared, and therefore not verified:\n";
    for (const verify::UnverifiedPart& each : evidence_.unverified) {
      readme += "  " + each.path + ": " + each.part + '\n';
    }
    const std::pair<const char*, std::string> files[] = {
        {"contract.json", evidence_.contract},
        {"environment.json", evidence_.environment},
        {"tree.json", *tree},
        {"nodes.vkeys", node_keys()},
        {"coordinator.vkey", coordinator_.key().to_text() + '\n'},
        {"README", readme}};
    for (const auto& [name, text] : files) {
      if (text.empty()) continue;
      if (auto put = put_extra(name, text); !put) return put;
    }
    return {};
  }

  Result<void> put_receipts() {
    for (const EvidenceReceipt& receipt : evidence_.receipts) {
      const std::string path = "receipts/" + std::to_string(receipt.index);
      // The proof is one of the line without its line break, so the file has none either.
      if (auto put = put_extra(path + ".json", receipt.line); !put) return put;
      if (auto put = put_extra(path + ".tlog-proof", receipt.proof); !put) return put;
    }
    return {};
  }

  [[nodiscard]] Result<EvidenceArchive> packed() const {
    EvidenceArchive archive;
    archive.name = evidence_.job + ".tar";
    archive.path = plan_.work + '/' + archive.name;
    if (auto written = verify::write_archive(folder_, archive.path); !written)
      return written.error();
    const base::PublicKey& key = coordinator_.key().key();
    const base::MinisignId id = base::minisign_id(key);
    auto signature = base::minisign_sign(
        archive.path, coordinator_.signing_key(), id, "nexapod result archive",
        "file:" + archive.name + "\tsigner:" + coordinator_.key().name() + "\thashed");
    if (!signature) return signature.error();
    archive.signature = *std::move(signature);
    archive.public_key = base::to_text(base::MinisignKey{.id = id, .key = key});
    return archive;
  }

  const JobEvidence& evidence_;
  const ArchivePlan& plan_;
  const base::NoteSigner& coordinator_;
  std::string folder_;  ///< what is packed
  std::string extras_;  ///< … and the folder in it that is ours
  std::vector<verify::OutputFile> extra_files_;
};

}  // namespace

Result<EvidenceArchive> write_evidence_archive(const JobEvidence& evidence, const ArchivePlan& plan,
                                               const base::NoteSigner& coordinator) {
  return ArchiveMaker(evidence, plan, coordinator).run();
}

}  // namespace nexa::daemon
