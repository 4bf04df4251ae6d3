#pragma once

#include <array>
#include <string>
#include <vector>

#include "base/yaml/codec.hpp"
#include "base/yaml/diagnostics.hpp"
#include "formats/traces/csv_jobs.hpp"

namespace nexa::formats {

/// `site` of a scenario: what a Slurm cluster has beside its slurm.conf. Empty names mean none.
struct SiteSource {
  base::Located<std::string> associations;
  base::Located<std::string> qos;
  base::Located<std::string> reservations;
  base::Located<std::string> usage;
  std::vector<std::string> settings;

  [[nodiscard]] std::array<base::Located<std::string>*, 4> files() {
    return {&associations, &qos, &reservations, &usage};
  }
  [[nodiscard]] bool empty() const {
    return associations.value.empty() && qos.value.empty() && reservations.value.empty() &&
           usage.value.empty() && settings.empty();
  }
};

base::Codec<SiteSource> site_codec();

/// `workload.columns` of a scenario.
base::Codec<CsvColumns> csv_columns_codec();

}  // namespace nexa::formats
