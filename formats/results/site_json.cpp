#include "formats/results/site_json.hpp"

#include <nlohmann/json.hpp>

// The names of the members are those of the stored format.
namespace nexa::core {

static void to_json(nlohmann::json& json, const SlurmSettings& settings) {
  for (const SlurmSetting& setting : slurm_settings)
    json[std::string(setting.name)] = settings.*setting.member;
}
static void from_json(const nlohmann::json& json, SlurmSettings& settings) {
  for (const SlurmSetting& setting : slurm_settings) {
    settings.*setting.member = json.value(std::string(setting.name), SlurmSettings::unset);
  }
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SitePartition, name, groups, tier, least_loaded, billing_per_cpu,
                                   billing_per_mib, billing_per_gpu, billing_per_node)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SiteAssociation, account, user, parent, shares, uses_parent)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SiteLimit, name, resource, most)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SiteReservation, name, start_s, end_s, nodes)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BatchChoice, partition, association, groups, counted_limits,
                                   enforced_limits, partition_factor, association_factor,
                                   tres_priority, is_preemptable)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BatchClass, choices, min_nodes, max_nodes, max_slots_per_node,
                                   gpus_per_node, memory_kib_per_node, requested_cpus,
                                   requested_nodes, excluded_nodes, reservation, qos, preempted_qos,
                                   qos_factor, usage_factor, nice, is_array)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Site, settings, has_backfill, is_multifactor, is_fair_tree,
                                   favors_small, size_is_relative_to_time, bills_largest_resource,
                                   defers, dampening, preemption, backfill_phase, main_phase,
                                   priority_phase, weights, partitions, associations, limits,
                                   reservations, classes)

}  // namespace nexa::core

namespace nexa::formats {

std::string site_json(const core::Site& site) {
  return nlohmann::json(site).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::shared_ptr<const core::Site> site_of(const nlohmann::json& json) {
  try {
    auto site = std::make_shared<const core::Site>(json.get<core::Site>());
    return site->is_consistent() ? site : nullptr;
  } catch (const nlohmann::json::exception&) {
    return nullptr;
  }
}

}  // namespace nexa::formats
