#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/model/site.hpp"
#include "experiment/site/site_accounts.hpp"
#include "experiment/site/site_layout.hpp"

namespace nexa::experiment {

struct BindOptions {
  bool is_for_slurm_policy = false;
  bool uses_memory = true;
  bool takes_whole_nodes = false;
  bool is_validated = false;
  std::uint64_t seed = 1;
};

/// A request with its names resolved.
struct BoundRequest {
  core::Request request;
  core::BatchClass batch;
  std::vector<core::Duration> max_times;              ///< by `batch.choices`
  std::optional<core::Duration> former_default_time;  ///< if the job may have relied on it
  bool follows_max_wall = false;  ///< MaxWall replaces that time, and not another MaxTime
  bool may_requeue = true;
  /// The repair of a job for which all of them are too short.
  const char* refusal = "beyond the time or size limit of its partition or QOS: rejected";
  std::vector<std::string> problems;  ///< what was changed to make it fit the site
};

/// Builds the `core::Site` of a layout, and the batch classes of requests.
class BatchClasses {
 public:
  /// `layout` must outlive this.
  BatchClasses(const SiteLayout& layout, const BindOptions& options);

  [[nodiscard]] const SiteLayout& layout() const { return layout_; }
  [[nodiscard]] BoundRequest bind(formats::LoggedRequest job);
  /// For a job of a source without partitions: it may run in each.
  [[nodiscard]] core::BatchClass for_user(const std::string& user);
  /// For a job that was running in that partition, on the nodes of that hostlist.
  [[nodiscard]] core::BatchClass as_recorded(core::BatchClass batch, const std::string& partition,
                                             const std::string& nodes) const;
  /// Adds to the earlier usage of the job's association.
  void charge(formats::LoggedRequest job, const std::string& partition, double seconds);
  /// Returns its `Request::batch_class`.
  std::uint32_t add(core::BatchClass batch);
  /// On the clock of the workload.
  [[nodiscard]] core::Site finish(const core::Workload& workload) &&;

 private:
  std::vector<std::uint32_t> partitions_of(const formats::LoggedRequest& job,
                                           std::vector<std::string>& problems) const;
  core::GroupList groups_for(const formats::LoggedRequest& job,
                             std::vector<std::string>& problems) const;
  [[nodiscard]] std::set<std::uint32_t> ids_of(const std::string& hostlist) const;
  void bind_licenses(const formats::LoggedRequest& job, BoundRequest& bound) const;
  void restrict_nodes(const formats::LoggedRequest& job, BoundRequest& bound) const;
  [[nodiscard]] core::BatchChoice choice_of(std::uint32_t partition,
                                            const formats::LoggedRequest& job) const;

  const SiteLayout& layout_;
  BindOptions options_;
  core::Site site_;
  SiteAccounts accounts_;
  std::map<std::string, std::uint32_t> license_limits_;
};

}  // namespace nexa::experiment
