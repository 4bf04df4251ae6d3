#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/model/outcome.hpp"
#include "core/model/workload.hpp"
#include "core/result.hpp"
#include "formats/results/row_table.hpp"

namespace nexa::formats::hdf5 {

/// The groups /jobs and /allocations.
class JobsTable {
 public:
  core::Result<void> create(const Handle& file, std::span<const core::WorkloadJob> jobs,
                            const std::vector<std::string>& tiers);
  core::Result<void> append(const core::JobOutcome& outcome);
  /// At the end: writes the rows that are pending.
  core::Result<void> flush();

 private:
  struct Row {
    const core::JobOutcome& outcome;
    const core::WorkloadJob* job;  ///< null if it is not of the workload
    std::uint64_t first_interval;
  };

  void add_request_columns();
  void add_result_columns(const std::vector<std::string>& tiers);

  std::span<const core::WorkloadJob> jobs_;
  std::uint64_t intervals_ = 0;
  RowTable<Row> rows_;
  RowTable<core::Interval> allocations_;
};

}  // namespace nexa::formats::hdf5
