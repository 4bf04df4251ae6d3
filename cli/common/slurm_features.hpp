#pragma once

#include <string>
#include <vector>

namespace nexa::cli {

/// The features by which Slurm knows tier, owner, site and rack of a node, such as `nexa_tier_cpu`.
/// None for a site or a rack without a name.
std::vector<std::string> slurm_features(const std::string& tier, const std::string& owner,
                                        const std::string& site, const std::string& rack);

}  // namespace nexa::cli
