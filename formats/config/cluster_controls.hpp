#pragma once

#include <string>
#include <vector>

#include "base/yaml/codec.hpp"
#include "core/bytes/digest.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"

namespace nexa::formats {

/// A job file that the operator names as a control job.
struct ControlEntry {
  base::Located<std::string> file;  ///< relative to the cluster file
  core::Digest digest;              ///< of the correct result, as a verdict shows it
};

/// The section `controls` of a cluster file.
struct ControlSettings {
  std::string user = "root";  ///< as whom Slurm runs control jobs
  std::vector<ControlEntry> jobs;
};

base::Codec<ControlSettings> controls_codec();

/// The job of a `ControlEntry`. Each input has its digest, and its path as `source`.
struct NamedControl {
  std::string file;
  core::JobDescription job;
  core::Digest answer;
};

/// Reads the job files and hashes their inputs. All errors go to `diagnostics`; the result repeats
/// the first. A job whose result cannot be checked by its digest is an error.
core::Result<std::vector<NamedControl>> load_controls(const ControlSettings& settings,
                                                      const std::string& cluster_file,
                                                      base::Diagnostics& diagnostics);

}  // namespace nexa::formats
