#include "cli/common/slurm_features.hpp"

namespace nexa::cli {

std::vector<std::string> slurm_features(const std::string& tier, const std::string& owner,
                                        const std::string& site, const std::string& rack) {
  std::vector<std::string> features{"nexa_tier_" + tier, "nexa_owner_" + owner};
  if (!site.empty()) features.push_back("nexa_site_" + site);
  if (!rack.empty()) features.push_back("nexa_rack_" + rack);
  return features;
}

}  // namespace nexa::cli
