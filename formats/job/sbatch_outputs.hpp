#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"

namespace nexa::formats::job {

/// The options `--nexa-…` of sbatch reach the job as variables with this prefix.
inline constexpr const char* wish_prefix = "SLURM_SPANK_NEXA_";
using JobVariables = std::map<std::string, std::string>;

/// The value of an option such as `IGNORE_LINES`; empty if it was not given.
std::string sbatch_wish(const JobVariables& variables, const std::string& name);
/// The same for a list with commas.
std::vector<std::string> sbatch_wishes(const JobVariables& variables, const std::string& name);

/// The options `--nexa-…` with a value in the `#SBATCH` lines of a script, as those variables.
JobVariables wishes_in_script(std::string_view script);

/// The rules that the options for comparing ask for.
std::vector<core::JobOutput> sbatch_outputs(const JobVariables& variables, bool is_native);

}  // namespace nexa::formats::job
