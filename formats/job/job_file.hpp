#pragma once

#include <string>
#include <string_view>

#include "base/yaml/diagnostics.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "formats/job/image_lookup.hpp"

namespace nexa::formats {

/// A job file, with where each of its parts stands.
struct JobFile {
  core::JobDescription job;
  base::SourcePtr source;
  std::vector<base::Place> inputs;  ///< of each input's `source`, for errors of fetching it
  base::Place tier;                 ///< of `tier` or `capability`, for errors of the cluster
  base::Place whole;
  base::Place array{};  ///< for errors of its table and files
};

/// Reads a job: nexapod's YAML, a jobspec V1 of Flux (YAML or JSON), or a descriptor of NexaPod
/// (JSON). Which it is, is seen from its keys. All errors go to `diagnostics`; the result repeats
/// the first. Files that it names are not looked at. With `images`, a tag is pinned to its digest,
/// and a job without a program runs that of its image.
core::Result<JobFile> load_job(const std::string& file, base::Diagnostics& diagnostics,
                               const ImageLookup& images = {});
core::Result<JobFile> decode_job(const base::SourcePtr& source, base::Diagnostics& diagnostics,
                                 const ImageLookup& images = {});

/// The description as one JSON document without line breaks, the same bytes for the same
/// description: what is sent to the daemon, kept in its journal, and hashed as the job's contract.
std::string to_json(const core::JobDescription& job);
/// Reads what `to_json` wrote, from an untrusted sender. Errors: `invalid_argument`, `corrupt`,
/// `limit_exceeded`.
core::Result<core::JobDescription> parse_job_json(std::string_view json, const std::string& what);

/// The tasks of an array in JSON Lines, each as an item of the key `tasks`.
std::string task_lines(const core::JobArray& array);
/// Gives such tasks to a job whose array is the range of their indexes. Errors: those of
/// `parse_job_json`, but any JSON that the key accepts will do.
core::Result<void> add_task_lines(core::JobDescription& job, std::string_view lines);

/// JSON Schema and reference page of a job file.
std::string job_json_schema();
std::string job_reference();

}  // namespace nexa::formats
