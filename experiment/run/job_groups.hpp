#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/model/site.hpp"
#include "core/model/workload.hpp"

namespace nexa::experiment {

/// A way to divide the jobs of a workload.
struct JobGrouping {
  std::string_view name;  ///< `partition`, `account`, `qos`, `user` or `size`
  core::JobLabels labels;
};

/// By partition, account and QOS where the workload has names for them, by user if asked for, and
/// by the number of cores. `site` may be null.
std::vector<JobGrouping> groupings_of(const core::Workload& workload, const core::Site* site,
                                      bool with_users);

}  // namespace nexa::experiment
