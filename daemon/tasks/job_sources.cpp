#include "daemon/tasks/job_sources.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "daemon/events/event_sink.hpp"
#include "daemon/tasks/job_assurance.hpp"
#include "daemon/tasks/staged_inputs.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/software_rules.hpp"
#include "formats/job/task_names.hpp"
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

/// Staging decides. This finds the plain mistakes at submission.
Result<void> check_output(const EventSink& events, const formats::job::SourceJob& source,
                          bool is_gathered) {
  const JobRecord* const job = events.cluster().find(core::JobId{source.job});
  if (job == nullptr || job->canonical().value == 0) return {};
  const ReplicaFiles files = events.files_of(*job, *job->find(job->canonical()));
  // Unpacking each task of a large array here would block nexad.
  const bool is_purged = job->purged && job->purged->outputs;
  if (is_gathered && !is_purged && files.is_packed()) return {};
  if (const auto kind = files.kind_of("outputs/" + source.path)) {
    if (kind == PackedFile::Kind::directory ||
        is_compared_output(job->description.outputs, source.path))
      return {};
  } else if (is_purged) {
    return make_error(ErrorCode::not_found,
                      fmt::format("the outputs of job {} are no longer stored", source.job),
                      "run that job again");
  } else if (is_gathered && is_optional_output(job->description.outputs, source.path)) {
    return {};
  }
  return missing_output(job->id, source.path);
}

}  // namespace

core::Error missing_output(core::JobId job, const std::string& path) {
  return make_error(ErrorCode::not_found,
                    fmt::format("job {} has no verified output{}", job.value,
                                path.empty() ? " files" : " '" + path + '\''),
                    "outputs with 'compare: false' are not verified, and cannot be inputs");
}

std::vector<const JobRecord*> jobs_read_by(const Cluster& cluster, const JobRecord& job) {
  std::vector<const JobRecord*> jobs;
  for (const core::JobInput& input : job.description.inputs) {
    for (const formats::job::SourceJob& source : formats::job::source_jobs(input)) {
      const JobRecord* const earlier = cluster.find(core::JobId{source.job});
      if (earlier != nullptr && earlier->canonical().value != 0) jobs.push_back(earlier);
    }
  }
  return jobs;
}

formats::job::TaskRow task_row(const JobRecord& job, std::uint32_t index,
                               const core::TaskNaming& naming) {
  return {index,
          formats::job::task_name(naming, index, job.description.environment),
          job.id.value,
          std::string(to_text(job.phase())),
          formats::job::assurance_word(assurance_of(job, job.canonical())),
          formats::job::task_values(naming, job.description.environment)};
}

std::optional<verify::ResultAttestation> attested_result(const ReplicaFiles& replica) {
  const auto text = replica.read("reveal.json", 2 * verify::most_envelope_bytes);
  if (!text || !*text) return std::nullopt;
  const auto reveal = protocol::parse_replica_reveal(**text, "reveal.json");
  if (!reveal) return std::nullopt;
  const auto envelope = verify::parse_envelope(reveal->envelope, "reveal.json");
  if (!envelope) return std::nullopt;
  auto statement = verify::parse_unverified_statement(envelope->payload, "reveal.json");
  auto* const result = statement ? std::get_if<verify::ResultAttestation>(&*statement) : nullptr;
  if (result == nullptr) return std::nullopt;
  return std::move(*result);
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
  for (std::size_t i = 0; i < job.inputs.size(); ++i) {
    for (const formats::job::SourceJob& source : formats::job::source_jobs(job.inputs[i])) {
      if (auto there = check_output(events, source, !job.inputs[i].gathered.jobs.empty()); !there)
        return located_at("inputs", i, there.error());
    }
  }
  return {};
}

void add_sources(const EventSink& events, const JobRecord& job, protocol::ReplicaTask& task) {
  task.unavailable = job.input_problem;
  if (!task.unavailable.empty()) return;
  auto software = software_of(events, job.description);
  // Only after an upgrade, a restore or a replaced result is there no list yet.
  const auto inputs = formats::job::reads_other_jobs(job.description)
                          ? InputStaging(events, job).run()
                          : StagedInputs{};
  if (!software || !inputs) {
    task.unavailable = (software ? inputs.error() : software.error()).message;
    return;
  }
  task.software = std::move(*software);
  task.inputs.insert(task.inputs.end(), inputs->files.begin(), inputs->files.end());
}

}  // namespace nexa::daemon
