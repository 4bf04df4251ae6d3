#pragma once

#include <map>
#include <string>
#include <string_view>

#include "experiment/site/site_layout.hpp"

namespace nexa::experiment {

/// Recognizes `#SBATCH --exclusive`, which sacct shows only as whole nodes that a job did not
/// request.
class ExclusiveJobs {
 public:
  /// `layout` must outlive this.
  explicit ExclusiveJobs(const SiteLayout& layout);

  /// Without a `hostlist`, the job must fill the largest nodes of its partition.
  [[nodiscard]] bool includes(const formats::LoggedRequest& job, const std::string& partition,
                              const std::string& hostlist) const;

 private:
  // As configured when the jobs ran.
  std::map<std::string_view, const formats::ConfHardware*> nodes_;
  std::map<std::string_view, const formats::ConfHardware*> largest_;  ///< by shared partition
};

/// The request with `--exclusive` instead of the extra CPUs. It keeps its memory.
formats::LoggedRequest as_exclusive(formats::LoggedRequest job);

}  // namespace nexa::experiment
