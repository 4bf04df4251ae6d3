#include <tuple>

#include "core/slurm_settings.hpp"
#include "scheduler/pass.hpp"
#include "scheduler/policy_descriptor.hpp"

namespace nexa::scheduler {
namespace {

/// A model of Slurm's multifactor priority, main scheduler and backfill scheduler.
struct SlurmModel {
  struct Params : core::SlurmSettings {
    static constexpr auto fields() {
      const auto field_of = [](const core::SlurmSetting& setting) {
        std::int64_t Params::*const inherited = setting.member;
        return field(setting.name, inherited,
                     Range{unset, core::largest_slurm_setting, setting.unit}, setting.doc);
      };
      return std::apply([&](const auto&... setting) { return std::tuple{field_of(setting)...}; },
                        core::slurm_settings);
    }
  } params;

  [[nodiscard]] const core::SlurmSettings& slurm_settings() const { return params; }

  void run(Pass& pass) const { pass.run_slurm(); }
};

}  // namespace
}  // namespace nexa::scheduler

NEXA_POLICY(slurm, nexa::scheduler::SlurmModel,
            "Slurm's priorities, limits and backfill, for simulations; -1 takes a value from "
            "slurm.conf.")
