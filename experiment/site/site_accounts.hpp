#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "core/model/site.hpp"
#include "experiment/site/site_layout.hpp"

namespace nexa::experiment {

/// The limits on a single job.
struct JobBounds {
  core::Duration max_time = formats::unlimited_time;
  bool is_too_large = false;
  bool is_denied = false;  ///< its QOS or account may not use the partition
};

/// Builds the associations and limits of a site, and finds those of each job.
class SiteAccounts {
 public:
  /// Both must outlive this.
  SiteAccounts(const SiteLayout& layout, core::Site& site);

  /// Sets the association, the limits and the factors that depend on them, in `choice` and `batch`.
  /// An association or a QOS that the site lacks is made up, and `problems` says so.
  JobBounds apply(const formats::LoggedRequest& job, core::BatchChoice& choice,
                  core::BatchClass& batch, std::vector<std::string>& problems);

 private:
  using Key = std::tuple<std::string, std::string, std::string>;  ///< account, user, partition

  std::uint32_t add_association(const formats::AccountingRow& row, std::uint32_t parent);
  std::uint32_t account_number(const std::string& name, int depth = 0);
  std::uint32_t association_of(const formats::LoggedRequest& job, const std::string& partition,
                               std::vector<std::string>& problems);
  std::uint32_t qos_number(const std::string& name);
  [[nodiscard]] std::vector<std::string> accounts_of(std::uint32_t association) const;
  void apply_limits(const formats::LoggedRequest& job,
                    const std::vector<const formats::AccountingRow*>& qos,
                    core::BatchChoice& choice, JobBounds& bounds);

  const SiteLayout& layout_;
  core::Site& site_;
  std::map<std::string, const formats::AccountingRow*> account_rows_;
  std::map<Key, std::uint32_t> associations_;
  std::map<std::string, std::string> first_account_of_;  ///< by user
  std::vector<formats::AccountingRow> rows_;             ///< by association
  std::map<std::string, std::uint32_t> qos_numbers_;
  std::vector<formats::AccountingRow> qos_;
  std::map<std::string, std::uint32_t> limits_;  ///< by name
  std::uint32_t highest_qos_priority_ = 1;
  std::uint32_t highest_association_priority_ = 1;
};

}  // namespace nexa::experiment
