#pragma once

#include <optional>
#include <string_view>

#include "formats/records/logged_jobs.hpp"
#include "formats/slurm/submit_line.hpp"

namespace nexa::formats {

/// The columns of sacct that say what a job asked for and got; empty if absent.
struct SacctAmounts {
  std::string_view requested_tres;
  std::string_view allocated_tres;
  std::string_view requested_cpus;
  std::string_view allocated_cpus;
  std::string_view requested_nodes;
  std::string_view allocated_nodes;
  std::string_view requested_memory;
  std::string_view gres;  ///< ReqGRES or AllocGRES, up to Slurm 20.02
};

/// Sets the amounts and the layout of `request`. The columns have the totals, and the options say
/// how they may be distributed. Returns the name of a column that cannot be read, if there is one.
std::optional<std::string_view> read_amounts(const SacctAmounts& columns,
                                             const SubmitOptions& options, LoggedRequest& request);

}  // namespace nexa::formats
