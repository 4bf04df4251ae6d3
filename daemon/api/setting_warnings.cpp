#include "daemon/api/setting_warnings.hpp"

#include <algorithm>
#include <string_view>

#include "formats/config/unused_settings.hpp"

namespace nexa::daemon {

void add_setting_warnings(const formats::ClusterFile& cluster, const core::JobDescription& job,
                          const JobPlan& plan, std::vector<protocol::JobWarning>& warnings) {
  for (const formats::UnusedSetting& setting : formats::unused_settings(job, plan.rules, cluster)) {
    warnings.push_back({"unused_setting", setting.message, setting.hint, setting.place.pointer});
  }
}

void add_script_warnings(const core::JobDescription& job,
                         std::vector<protocol::JobWarning>& warnings) {
  if (job.is_native()) return;
  const auto warn = [&warnings](const std::string& message, const char* hint) {
    warnings.push_back({"unused_setting", message, hint, "/script"});
  };
  if (job.script.starts_with("#SBATCH") || job.script.find("\n#SBATCH") != std::string::npos) {
    warn("the script's '#SBATCH' lines have no effect in a job file",
         "use the keys 'array', 'resources' and 'time_limit'");
  }
  const std::string_view script = job.script;
  for (std::size_t at = 0; (at = script.find("SLURM_", at + 1)) != std::string_view::npos;) {
    if (script[at - 1] != '$' && !script.substr(0, at).ends_with("${")) continue;
    const std::string_view rest = script.substr(at, 64);
    const std::string name(rest.substr(0, rest.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_")));
    const auto is_it = [&name](const auto& variable) { return variable.first == name; };
    if (std::any_of(job.environment.begin(), job.environment.end(), is_it)) continue;
    return warn("the script reads " + name + ", which is not set in a sandbox",
                "use NEXA_ARRAY_INDEX or NEXA_JOB_ID, or set it in the job file");
  }
}

}  // namespace nexa::daemon
