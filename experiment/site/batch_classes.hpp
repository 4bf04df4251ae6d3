#pragma once

#include <cstdint>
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
  std::uint64_t seed = 1;
};

/// A request with its names resolved.
struct BoundRequest {
  core::Request request;
  core::BatchClass batch;
  std::vector<core::Duration> max_times;  ///< by `batch.choices`
  std::vector<std::string> problems;      ///< what was changed to make it fit the site
};

/// Builds the `core::Site` of a layout, and the batch classes of requests.
class BatchClasses {
 public:
  /// `layout` must outlive this.
  BatchClasses(const SiteLayout& layout, const BindOptions& options);

  [[nodiscard]] BoundRequest bind(formats::LoggedRequest job);
  /// For a job of a source without partitions: it may run in each.
  [[nodiscard]] core::BatchClass for_user(const std::string& user);
  /// Returns its `Request::batch_class`.
  std::uint32_t add(core::BatchClass batch);
  /// `origin_s` is time 0 on the clock of the reservations.
  [[nodiscard]] core::Site finish(std::int64_t origin_s) &&;

 private:
  std::vector<std::uint32_t> partitions_of(const formats::LoggedRequest& job,
                                           std::vector<std::string>& problems) const;
  core::GroupList groups_for(const formats::LoggedRequest& job,
                             std::vector<std::string>& problems) const;
  void restrict_nodes(const formats::LoggedRequest& job, BoundRequest& bound) const;
  [[nodiscard]] core::BatchChoice choice_of(std::uint32_t partition,
                                            const formats::LoggedRequest& job) const;

  const SiteLayout& layout_;
  BindOptions options_;
  core::Site site_;
  SiteAccounts accounts_;
};

}  // namespace nexa::experiment
