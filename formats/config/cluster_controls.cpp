#include "formats/config/cluster_controls.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/net/fetch.hpp"
#include "base/os/file_beside.hpp"
#include "base/text/source.hpp"
#include "base/yaml/table.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/values.hpp"

namespace nexa::formats {
namespace {

constexpr std::size_t most_control_files = 100;

void check_control(const JobFile& file, base::Diagnostics& diagnostics) {
  const core::JobDescription& job = file.job;
  const bool is_exact =
      std::all_of(job.outputs.begin(), job.outputs.end(), [](const core::JobOutput& output) {
        return output == core::JobOutput{.path = output.path, .optional = output.optional};
      });
  if (job.outputs.empty() || !is_exact) {
    diagnostics.add(file.whole, "a control job needs outputs that are compared byte by byte",
                    "its result is checked against a digest: round numbers in the job, and list "
                    "only outputs that are the same in every run");
  }
  if (job.array || !job.after.empty() || job.deadline || job.deadline_after) {
    diagnostics.add(file.whole, "a control job cannot have 'array', 'after' or 'deadline'",
                    "nexad runs it once on one node, whenever that node is screened");
  }
}

core::Result<void> pin_control_input(core::JobInput& input, const std::string& job_file) {
  if (base::is_remote(input.source)) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "the inputs of a control job must be local files",
                            "download '" + input.source + "' and give its path");
  }
  input.source = base::file_beside(job_file, input.source);
  std::error_code ignored;
  const auto status = std::filesystem::status(input.source, ignored);
  if (std::filesystem::is_directory(status)) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "the input '" + input.source + "' of a control job is a directory",
                            "list its files, or pack them into an archive");
  }
  const auto digest = base::sha256_file(input.source);
  if (!digest) return digest.error();
  if (input.sha256 && *input.sha256 != *digest) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "the input '" + input.source + "' does not match its sha256",
                            "its digest is " + core::to_hex(*digest));
  }
  input.sha256 = *digest;
  using std::filesystem::perms;
  input.executable = input.executable || (status.permissions() & perms::owner_exec) != perms::none;
  return {};
}

}  // namespace

base::Codec<ControlSettings> controls_codec() {
  base::Table<ControlEntry> entry("a mapping with a job file and the digest of its result");
  entry
      .required("file", &ControlEntry::file, base::located(base::text("the path of a job file")),
                "path of the job file, relative to the cluster file")
      .required("digest", &ControlEntry::digest, job::sha256(),
                "digest of the correct result, as shown by 'nexa job verdict JOB --json'");
  base::Table<ControlSettings> table("a mapping that describes control jobs");
  table
      .optional("user", &ControlSettings::user, base::name(),
                "user that Slurm runs control jobs as")
      .optional("jobs", &ControlSettings::jobs,
                base::list_of(entry.codec(), "a list of control jobs", {0, most_control_files}),
                "jobs with a known result, used in rotation with the built-in kernels");
  return table.codec();
}

core::Result<std::vector<NamedControl>> load_controls(const ControlSettings& settings,
                                                      const std::string& cluster_file,
                                                      base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  std::vector<NamedControl> controls;
  for (const ControlEntry& entry : settings.jobs) {
    const std::string path = base::file_beside(cluster_file, entry.file.value);
    if (const auto readable = base::check_readable(path); !readable) {
      diagnostics.add(entry.file.place, readable.error());
      continue;
    }
    auto file = load_job(path, diagnostics);
    if (!file) continue;
    check_control(*file, diagnostics);
    for (std::size_t i = 0; i < file->job.inputs.size(); ++i) {
      const auto pinned = pin_control_input(file->job.inputs[i], path);
      if (!pinned) diagnostics.add(file->inputs.at(i), pinned.error());
    }
    controls.push_back({.file = path, .job = std::move(file->job), .answer = entry.digest});
  }
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return controls;
}

}  // namespace nexa::formats
