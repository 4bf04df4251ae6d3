#include "daemon/api/setting_warnings.hpp"

#include "formats/config/unused_settings.hpp"

namespace nexa::daemon {

void add_setting_warnings(const formats::ClusterFile& cluster, const core::JobDescription& job,
                          const JobPlan& plan, nlohmann::ordered_json& result) {
  for (const formats::UnusedSetting& setting : formats::unused_settings(job, plan.rules, cluster)) {
    result["warnings"].push_back({{"code", "unused_setting"},
                                  {"message", setting.message},
                                  {"hint", setting.hint},
                                  {"pointer", setting.place.pointer}});
  }
}

}  // namespace nexa::daemon
