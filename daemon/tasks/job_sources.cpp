#include "daemon/tasks/job_sources.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <variant>

#include "base/os/read_file.hpp"
#include "daemon/events/event_sink.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/output_patterns.hpp"
#include "formats/job/software_rules.hpp"
#include "verify/attest/dsse.hpp"

namespace nexa::daemon {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;

core::Error located_at(const char* list, std::size_t index, core::Error error) {
  error.where.file = fmt::format("/{}/{}", list, index);
  return error;
}

core::Error software_not_allowed(const std::string& path, const std::vector<std::string>& roots) {
  return make_error(
      ErrorCode::refused,
      fmt::format("the cluster does not allow the software directory '{}'", path),
      fmt::format("allowed: {}; an administrator can add it to 'software' in the "
                  "cluster file",
                  roots.empty() ? "none" : fmt::format("{}", fmt::join(roots, ", "))));
}

bool is_compared_output(const core::JobDescription& job, const std::string& file) {
  const auto match = formats::job::output_for(job.outputs, file);
  return !match || job.outputs[match->index].compare;
}

/// By the directory of a replica, so that each attestation is read once.
using AttestedFiles = std::map<std::string, std::optional<std::vector<verify::OutputFile>>>;

Result<void> add_outputs_of(const EventSink& events, const JobRecord& earlier,
                            core::ReplicaId result, const std::string& path,
                            const core::JobInput& input, AttestedFiles& attested,
                            std::vector<protocol::TaskInput>& inputs) {
  const std::string replica = events.folder_of(earlier, *earlier.find(result));
  const auto deleted = [&] {
    return make_error(ErrorCode::not_found,
                      fmt::format("the outputs of job {} are no longer stored", earlier.id.value),
                      "run that job again");
  };
  if (!attested.contains(replica)) attested[replica] = attested_files(replica);
  const auto& files = attested[replica];
  if (!files) return deleted();
  const std::size_t before = inputs.size();
  for (const verify::OutputFile& file : *files) {
    if (!path.empty() && !formats::job::is_within(file.name, path)) continue;
    if (!is_compared_output(earlier.description, file.name)) continue;
    const std::string stored = replica + "/outputs/" + file.name;
    struct stat status {};
    if (::lstat(stored.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) {
      // An attestation of no files, or of too many, lists one digest for the whole tree.
      if (file.name == "outputs.tree") continue;
      return deleted();
    }
    inputs.push_back(
        {.name = input.name + (path.empty() ? '/' + file.name : file.name.substr(path.size())),
         .path = stored,
         .sha256 = file.sha256,
         .executable = input.executable || (status.st_mode & S_IXUSR) != 0,
         .from_job = true});
  }
  if (inputs.size() > formats::job::Limits::inputs) {
    return make_error(ErrorCode::limit_exceeded,
                      fmt::format("the job takes more than {} files from earlier jobs",
                                  formats::job::Limits::inputs),
                      "have the earlier job pack them into an archive");
  }
  if (inputs.size() > before) return {};
  if (files->size() == 1 && files->front().name == "outputs.tree") {
    return make_error(
        ErrorCode::not_found,
        fmt::format("the attestation of job {} lists no files: it has none, or too many",
                    earlier.id.value),
        "a job with more than 10,000 files must pack them into an archive");
  }
  return make_error(ErrorCode::not_found,
                    fmt::format("job {} has no verified output{}", earlier.id.value,
                                path.empty() ? " files" : " '" + path + '\''),
                    "outputs with 'compare: false' are not verified, and cannot be inputs");
}

/// The files behind the job's `job://` inputs, with the digests that the accepted replica signed.
/// Jobs without a result yet are skipped. `record` is null at submission.
Result<std::vector<protocol::TaskInput>> inputs_from_jobs(const EventSink& events,
                                                          const core::JobDescription& job,
                                                          const JobRecord* record) {
  std::vector<protocol::TaskInput> inputs;
  AttestedFiles attested;
  for (std::size_t i = 0; i < job.inputs.size(); ++i) {
    const auto source = formats::job::parse_job_source(job.inputs[i].source);
    if (!source) continue;
    const JobRecord* const earlier = events.cluster().find(core::JobId{source->job});
    if (earlier == nullptr || earlier->canonical().value == 0) continue;
    const core::ReplicaId result =
        record != nullptr ? result_read_by(*record, *earlier) : earlier->canonical();
    if (auto added =
            add_outputs_of(events, *earlier, result, source->path, job.inputs[i], attested, inputs);
        !added) {
      return located_at("inputs", i, added.error());
    }
  }
  return inputs;
}

}  // namespace

std::optional<std::vector<verify::OutputFile>> attested_files(const std::string& replica) {
  const auto text = base::read_file(replica + "/reveal.json", 2 * verify::most_envelope_bytes);
  if (!text) return std::nullopt;
  const auto reveal = protocol::parse_replica_reveal(*text, "reveal.json");
  if (!reveal) return std::nullopt;
  const auto envelope = verify::parse_envelope(reveal->envelope, "reveal.json");
  if (!envelope) return std::nullopt;
  auto statement = verify::parse_unverified_statement(envelope->payload, "reveal.json");
  auto* const result = statement ? std::get_if<verify::ResultAttestation>(&*statement) : nullptr;
  if (result == nullptr) return std::nullopt;
  return std::move(result->outputs);
}

Result<std::vector<isolation::SoftwareDirectory>> software_of(const EventSink& events,
                                                              const core::JobDescription& job) {
  const std::vector<std::string>& roots = events.cluster().setup().software;
  std::vector<isolation::SoftwareDirectory> directories;
  for (const std::string& written : job.software) {
    const std::string path(formats::job::software_path(written));
    // The innermost entry, so that an operator can allow a directory below a closed one.
    std::string allowed = events.is_private() ? path : std::string();
    for (const std::string& entry : roots) {
      const std::string_view root = formats::job::software_path(entry);
      if (formats::job::is_within(path, root) && root.size() > allowed.size()) allowed = root;
    }
    if (allowed.empty()) {
      return located_at("software", directories.size(), software_not_allowed(path, roots));
    }
    directories.push_back({.path = path, .allowed = std::move(allowed)});
  }
  return directories;
}

core::ReplicaId result_read_by(const JobRecord& job, const JobRecord& earlier) {
  core::Time start = core::Time::max();
  for (const ReplicaRecord& replica : job.replicas) start = std::min(start, replica.started);
  core::ReplicaId result = earlier.decided->canonical;
  for (const JobRevised& revised : earlier.revisions) {
    if (revised.canonical_changed && revised.time < start) result = revised.canonical;
  }
  const bool still_holds = earlier.find(result)->verdict.state == validator::ReplicaState::valid;
  return still_holds ? earlier.canonical() : result;
}

Result<void> check_sources(const EventSink& events, const core::JobDescription& job) {
  const auto software = software_of(events, job);
  if (!software) return software.error();
  // The nodes of a Slurm cluster have their own files. A shared nexad must not wait for a network
  // file system that hangs.
  for (std::size_t i = 0; events.is_private() && i < software->size(); ++i) {
    const auto opened = isolation::open_software((*software)[i], {events.state().path()});
    if (!opened) return located_at("software", i, opened.error());
  }
  if (const auto inputs = inputs_from_jobs(events, job, nullptr); !inputs) return inputs.error();
  return {};
}

void add_sources(const EventSink& events, const JobRecord& job, protocol::ReplicaTask& task) {
  auto software = software_of(events, job.description);
  const auto inputs = inputs_from_jobs(events, job.description, &job);
  if (!software || !inputs) {
    task.unavailable = (software ? inputs.error() : software.error()).message;
    return;
  }
  task.software = std::move(*software);
  task.inputs.insert(task.inputs.end(), inputs->begin(), inputs->end());
}

}  // namespace nexa::daemon
