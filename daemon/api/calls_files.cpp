// The calls with which files come and go: as open descriptors, so that nobody reads with another
// one's rights.

#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/text/hex.hpp"
#include "base/text/json_record.hpp"
#include "base/tree/output_tree.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/replaced_results.hpp"
#include "daemon/api/shown_environment.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/tasks/job_assurance.hpp"
#include "daemon/tasks/stored_result.hpp"
#include "daemon/verify/evidence_source.hpp"
#include "daemon/verify/result_findings.hpp"
#include "formats/job/output_patterns.hpp"
#include "protocol/node_files.hpp"
#include "verify/attest/assurance.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

std::string replicas_with_outputs(const Call& call, const JobRecord& job) {
  std::string list;
  for (const ReplicaRecord& replica : job.replicas) {
    if (!replica.digest && !has_failed_files(call, job, replica)) continue;
    list += (list.empty() ? "" : ", ") + std::to_string(replica.replica.value);
  }
  return list;
}

/// False after an answer.
bool has_outputs(const Call& call, const JobRecord& job) {
  if (!job.purged || !job.purged->outputs) return true;
  refuse(call, purged_error(job, "outputs"));
  return false;
}

/// The accepted job of a call; null after an answer.
const JobRecord* accepted_job_of(const Call& call) {
  const JobRecord* job = decided_job_of(call);
  if (job == nullptr || !has_outputs(call, *job)) return nullptr;
  if (job->canonical().value != 0) return job;
  const std::string id = std::to_string(job->id.value);
  std::string hint = "'nexa job verdict " + id + "' shows the reason";
  if (const std::string replicas = replicas_with_outputs(call, *job); !replicas.empty()) {
    hint += "; '--replica N' fetches the unverified outputs of replica " + replicas;
  }
  refuse(call, core::ErrorCode::conflict,
         "job " + id + " has no result: it is " + std::string(to_text(job->phase())), hint);
  return nullptr;
}

/// Whose outputs a call asks for.
struct AskedOutputs {
  const JobRecord* job = nullptr;
  const ReplicaRecord* replica = nullptr;
  bool is_named = false;  ///< by `replica`; otherwise it is the canonical one
};

/// Nothing after an answer.
std::optional<AskedOutputs> asked_outputs(const Call& call) {
  const bool is_named = call.params.contains("replica");
  const JobRecord* job = is_named ? decided_job_of(call) : accepted_job_of(call);
  if (job == nullptr || !has_outputs(call, *job)) return std::nullopt;
  if (!is_named) return AskedOutputs{job, job->find(job->canonical()), false};
  const auto number = number_of(call, "replica");
  if (!number) return std::nullopt;
  const ReplicaRecord* replica =
      *number > UINT32_MAX ? nullptr
                           : job->find(core::ReplicaId{static_cast<std::uint32_t>(*number)});
  if (replica != nullptr && (replica->digest || has_failed_files(call, *job, *replica))) {
    return AskedOutputs{job, replica, true};
  }
  const std::string name = "replica " + std::to_string(*number);
  const std::string others = replicas_with_outputs(call, *job);
  refuse(call, core::ErrorCode::not_found,
         replica == nullptr ? "the job has no " + name : name + " ended without outputs",
         others.empty() ? "'nexa job log' shows what a replica printed"
                        : "replicas with outputs: " + others,
         "/replica");
  return std::nullopt;
}

StoredResult stored_result_of(const Call& call, const AskedOutputs& asked) {
  return asked.is_named
             ? StoredResult::of_replica(call.events, *asked.job, *asked.replica)
             : StoredResult::of_verdict(call.events, *asked.job, StoredResult::Fallback::valid);
}

/// Hands a plain file over.
void answer_file(const Call& call, core::Result<base::FileDescriptor> opened,
                 const std::string& name) {
  if (!opened) return refuse(call, opened.error());
  base::FileDescriptor& file = *opened;
  struct stat found {};
  if (!file.is_open() || ::fstat(file.get(), &found) != 0 || !S_ISREG(found.st_mode)) {
    refuse(call, core::ErrorCode::not_found, "file '" + name + "' not found", {}, "/name");
    return;
  }
  CallAnswer answer;
  answer.result = {{"bytes", found.st_size}, {"executable", (found.st_mode & S_IXUSR) != 0}};
  answer.descriptor = std::move(file);
  call.answer(std::move(answer));
}

Json file_json(const std::string& outputs, const base::TreeEntry& entry) {
  Json json{{"name", entry.name},
            {"kind", base::name_of(entry.kind)},
            {"bytes", entry.bytes},
            {"sha256", core::to_hex(entry.sha256)},
            {"executable", entry.executable}};
  if (entry.kind == base::TreeEntryKind::link) {
    std::error_code error;
    json["target"] = std::filesystem::read_symlink(outputs + '/' + entry.name, error).string();
  }
  return json;
}

/// `is_verified`: an independent result agrees with the replica's.
Json result_json(const IntactResult& result, const std::vector<core::JobOutput>& outputs,
                 bool is_verified) {
  Json json{{"files", Json::array()}, {"replica", result.replica.value}, {"verified", is_verified}};
  for (const base::TreeEntry& entry : result.tree.entries) {
    Json file = file_json(result.directory, entry);
    const auto match = formats::job::output_for(outputs, entry.name);
    std::string part = match ? formats::job::unverified_part(outputs[match->index]) : "";
    if (!is_verified) part = "all content";
    file["verified"] = part.empty();
    if (!part.empty()) file["unverified_part"] = part;
    json["files"].push_back(std::move(file));
  }
  if (!result.damage.empty()) json["damage"] = result.damage;
  return json;
}

}  // namespace

void accept_body(const Call& call, base::FileDescriptor file, std::uint64_t bytes) {
  struct statvfs disk {};
  if (::fstatvfs(file.get(), &disk) == 0) {
    const std::uint64_t free = std::uint64_t{disk.f_bavail} * disk.f_frsize;
    const std::uint64_t kept = base::bytes_kept_free(std::uint64_t{disk.f_blocks} * disk.f_frsize);
    bytes = std::min(bytes, (free - std::min(free, kept)) / 2);  // it will be copied
  }
  answer_with(call, {{"room", bytes}}, std::move(file));
}

void call_input_put(Call&& call) {
  if (call.awaits_body) {
    auto file = base::make_unnamed_file(call.events.state().path());
    return file ? accept_body(call, std::move(*file), UINT64_MAX) : refuse(call, file.error());
  }
  if (!call.body.is_open()) {
    refuse(call, core::ErrorCode::invalid_argument,
           "the request has no file attached, or only the file's owner can access it",
           "send an input as an open file descriptor (SCM_RIGHTS); copy files out of a private "
           "FUSE mount first");
    return;
  }
  base::FileDescriptor file = std::move(call.body);
  InputCopies& copies = call.api.input_copies();
  const auto asked = std::make_shared<Call>(std::move(call));
  copies.add(asked->caller.user, std::move(file),
             [asked](const core::Result<core::Digest>& digest) {
               if (!digest) {
                 refuse(*asked, digest.error());
                 return;
               }
               asked->api.input_owners().note(asked->caller.user, *digest);
               CallAnswer answer;
               answer.result = {{"sha256", core::to_hex(*digest)}};
               asked->answer(std::move(answer));
             });
}

bool has_input(const Call& call, const core::Digest& digest) {
  return call.api.input_owners().may_use(call.caller.user, digest) &&
         call.tasks.cache().find(digest);
}

void call_input_find(Call&& call) {
  constexpr std::size_t most_digests = 5000;
  std::vector<std::string> digests;
  const bool is_valid = read_params(call, [&](base::JsonRecord& json) {
    json.field("sha256", digests);
    json.require(digests.size() <= most_digests, "sha256", "a list of at most 5000 digests");
  });
  if (!is_valid) return;
  const auto stored = std::make_shared<std::vector<core::Digest>>();
  for (const std::string& text : digests) {
    const auto digest = base::digest_of_hex(text);
    if (digest && has_input(call, *digest)) stored->push_back(*digest);
  }
  // A damaged input is deleted, so that the client uploads it again.
  const auto asked = std::make_shared<const Call>(std::move(call));
  asked->workers.run(
      [stored, cache = asked->tasks.cache()] {
        std::erase_if(*stored,
                      [&](const core::Digest& one) { return !cache.verify(one).value_or(false); });
      },
      [stored, asked] {
        Json found = Json::array();
        for (const core::Digest& digest : *stored) found.push_back(core::to_hex(digest));
        answer_with(*asked, {{"found", std::move(found)}});
      });
}

bool has_failed_files(const Call& call, const JobRecord& job, const ReplicaRecord& replica) {
  if (!replica.lost || replica.lost->ending != coordinator::ReplicaEnding::error) return false;
  const ReplicaFiles files = call.events.files_of(job, replica);
  // Whoever asks for damaged files gets that answer.
  return files.kind_of("outputs") || !files.seal();
}

void call_job_result(Call&& call) {
  const auto asked = asked_outputs(call);
  if (!asked) return;
  const JobRecord& job = *asked->job;
  const bool is_accepted = job.canonical().value != 0;
  const core::Assurance assurance = assurance_of(job, asked->replica->replica);
  const bool is_verified = assurance.is_verified();
  struct Listing {
    StoredResult stored;
    std::vector<core::JobOutput> outputs;
    Json head;
    Call call;
    std::optional<core::Result<Json>> files;
  };
  base::Workers& workers = call.workers;
  const auto listing = std::make_shared<Listing>(Listing{
      stored_result_of(call, *asked), job.description.outputs,
      Json{{"job", job.id.value}, {"outcome", is_accepted ? "accepted" : to_text(job.phase())}},
      std::move(call), std::nullopt});
  add_assurance(listing->head, job, listing->call.events.cluster().calendar());
  if (!asked->is_named) add_result_warnings(listing->head, listing->call.events, job);
  add_input_warnings(listing->head, listing->call, job);
  if (asked->is_named) listing->head["assurance"] = verify::assurance_json(assurance);
  workers.run(
      [listing, is_verified, trees = listing->call.api.verified_trees] {
        auto result = listing->stored.find_intact();
        listing->files = result ? core::Result(result_json(*result, listing->outputs, is_verified))
                                : core::Result<Json>(result.error());
        if (result) trees->add(std::move(result->tree));
      },
      [listing] {
        if (!*listing->files) return refuse(listing->call, listing->files->error());
        CallAnswer answer;
        answer.result = std::move(listing->head);
        answer.result.update(**listing->files);
        listing->call.answer(std::move(answer));
      });
}

void call_job_file(Call&& call) {
  const auto name = text_of(call, "name");
  if (!name) return;
  const auto asked = asked_outputs(call);
  if (!asked) return;
  const auto file = std::make_shared<core::Result<base::FileDescriptor>>(base::FileDescriptor());
  StoredResult stored = stored_result_of(call, *asked);
  const auto waiting = std::make_shared<const Call>(std::move(call));
  waiting->workers.run(
      [file, name = *name, stored = std::move(stored), trees = waiting->api.verified_trees] {
        *file = stored.open(name, *trees);
      },
      [file, name = *name, waiting] { answer_file(*waiting, std::move(*file), name); });
}

void call_job_log(Call&& call) {
  const auto number = number_of(call, "replica");
  if (!number) return;
  const auto stream = text_of(call, "stream");
  if (!stream) return;
  if (*stream != "stdout" && *stream != "stderr" && *stream != "signed") {
    refuse(call, core::ErrorCode::invalid_argument, "unknown stream '" + *stream + '\'',
           "known: stdout, stderr, signed", "/stream");
    return;
  }
  const JobRecord* job = decided_job_of(call);
  if (job == nullptr) return;
  if (job->purged && job->purged->logs) return refuse(call, purged_error(*job, "logs"));
  const core::ReplicaId replica{static_cast<std::uint32_t>(*number)};
  if (*number > UINT32_MAX || job->find(replica) == nullptr) {
    refuse(call, core::ErrorCode::not_found, "the job has no replica " + std::to_string(*number),
           {}, "/replica");
    return;
  }
  const std::string name = *stream == "signed" ? protocol::job_log_file : *stream;
  answer_file(call, call.events.files_of(*job, *job->find(replica)).open(name), name);
}

void call_job_archive(Call&& call) {
  const JobRecord* job = accepted_job_of(call);
  if (job == nullptr) return;
  const auto with_environment = flag_of(call, "with_environment");
  if (!with_environment) return;
  if (*with_environment && !may_see_values(call.caller, *job)) {
    return refuse(call, core::ErrorCode::refused,
                  "only the job's submitter gets its environment, and not with a read token");
  }
  auto source = EvidenceSource::collect(call.events, call.keys, *job);
  if (!source) return refuse(call, source.error());
  if (*with_environment) {
    if (const auto done = source->disclose_environment(call.events.state(), *job); !done)
      return refuse(call, done.error());
  }
  struct Making {
    Call call;
    EvidenceSource source;
    std::optional<core::Result<MadeArchive>> made;
  };
  base::Workers& workers = call.workers;
  const auto making =
      std::make_shared<Making>(Making{std::move(call), std::move(*source), std::nullopt});
  Json head{{"job", job->id.value}};
  add_assurance(head, *job, making->call.events.cluster().calendar());
  add_input_warnings(head, making->call, *job);
  workers.run([making] { making->made = making->source.make(); },
              [making, head] {
                if (!*making->made) {
                  refuse(making->call, making->made->error());
                  return;
                }
                MadeArchive& made = **making->made;
                CallAnswer answer;
                answer.result = {{"name", made.archive.name},
                                 {"bytes", made.bytes},
                                 {"signature", made.archive.signature},
                                 {"public_key", made.archive.public_key},
                                 {"verifier", made.verifier}};
                answer.result.update(head);
                answer.descriptor = std::move(made.file);
                making->call.answer(std::move(answer));
              });
}

}  // namespace nexa::daemon
