#pragma once

#include <string>
#include <vector>

#include "io/traces/csv_jobs.hpp"
#include "io/yaml/codec.hpp"
#include "io/yaml/diagnostics.hpp"

namespace nexa::io {

/// `site` of a scenario: what a Slurm cluster has beside its slurm.conf. Empty names mean none.
struct SiteSource {
  Located<std::string> associations;
  Located<std::string> qos;
  Located<std::string> reservations;
  std::vector<std::string> settings;

  [[nodiscard]] bool empty() const {
    return associations.value.empty() && qos.value.empty() && reservations.value.empty() &&
           settings.empty();
  }
};

Codec<SiteSource> site_codec();

/// `workload.columns` of a scenario.
Codec<CsvColumns> csv_columns_codec();

}  // namespace nexa::io
