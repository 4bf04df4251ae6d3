#pragma once

#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "formats/config/cluster_file.hpp"
#include "formats/config/scenario_file.hpp"

namespace nexa::formats {

class Study;

/// A key that a file sets, and that has no effect because of other settings. It is a warning and
/// never an error, because event logs contain such files.
struct UnusedSetting {
  base::Place place;  ///< of a job's key, only `pointer` is known
  std::string message;
  std::string hint;
};

/// Whether any node has such a label.
struct NodeLabels {
  bool host_class = false;
  bool rack = false;

  void add(const core::Platform& platform);
};

/// `FILE:LINE:COLUMN: MESSAGE; HINT`, without the parts of the place that are unknown.
std::string warning_line(const UnusedSetting& setting);

/// In the order of the file.
std::vector<UnusedSetting> unused_settings(const ClusterFile& cluster);
std::vector<UnusedSetting> unused_settings(const ScenarioSpec& scenario,
                                           const core::Platform& platform);
/// Those of the study's scenario that stay unused over the ranges of its open values. The default
/// `labels` are for callers that have not read the platforms.
std::vector<UnusedSetting> unused_settings(const Study& study,
                                           NodeLabels labels = {.host_class = true, .rack = true});
/// `rules` are the cluster's with the job's `redundancy` applied.
std::vector<UnusedSetting> unused_settings(const core::JobDescription& description,
                                           const validator::Redundancy& rules,
                                           const ClusterFile& cluster);

/// The warning lines of a cluster file; none if it cannot be loaded.
std::vector<std::string> cluster_file_warnings(const std::string& file);

}  // namespace nexa::formats
