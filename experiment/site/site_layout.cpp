#include "experiment/site/site_layout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/text/loose_text.hpp"
#include "base/text/name_list.hpp"
#include "formats/config/platform_file.hpp"
#include "formats/slurm/reservations.hpp"

namespace nexa::experiment {
namespace {

using core::Result;

std::size_t position_in(std::vector<std::string>& names, const std::string& name) {
  const auto position =
      static_cast<std::size_t>(std::find(names.begin(), names.end(), name) - names.begin());
  if (position == names.size()) names.push_back(name);
  return position;
}

/// Features such as `nexa_owner_physics` override what is assumed.
core::NodeSpec spec_of(const formats::ConfHardware& hardware, core::Platform& platform) {
  const auto feature = [&](std::string_view kind, std::string_view otherwise) {
    const std::string prefix = fmt::format("nexa_{}_", kind);
    for (const std::string& name : hardware.features) {
      if (name.starts_with(prefix)) return name.substr(prefix.size());
    }
    return std::string(otherwise);
  };
  core::NodeSpec spec;
  const auto tier = std::find(platform.tiers.begin(), platform.tiers.end(),
                              feature("tier", formats::tier_by_gpus(hardware.gpus)));
  if (tier != platform.tiers.end())
    spec.tier.value = static_cast<std::uint8_t>(tier - platform.tiers.begin());
  spec.capacity = {hardware.cpus, 0, hardware.memory_kib};
  for (const formats::GpuCount& some : hardware.gpus) spec.capacity.gpus += some.count;
  if (!hardware.gpus.empty()) {
    const std::string& type = hardware.gpus.front().type;
    spec.gpu_type.value =
        static_cast<std::uint16_t>(position_in(platform.gpu_types, type.empty() ? "gpu" : type));
  }
  spec.owner.value = static_cast<std::uint32_t>(
      position_in(platform.owners, feature("owner", formats::default_owner)));
  spec.site.value = static_cast<std::uint32_t>(
      position_in(platform.sites, feature("site", formats::default_site)));
  spec.rack.value = static_cast<std::uint32_t>(position_in(platform.racks, feature("rack", "")));
  return spec;
}

/// A group is a run of nodes with equal hardware in the same partitions.
Result<void> form_groups(SiteLayout& layout, core::Platform& platform) {
  formats::SlurmConf& conf = layout.conf;
  std::vector<std::vector<std::uint32_t>> partitions_of(conf.nodes.size());
  for (std::uint32_t partition = 0; partition < conf.partitions.size(); ++partition) {
    for (const std::uint32_t node : conf.partitions[partition].nodes)
      partitions_of[node].push_back(partition);
  }
  layout.partition_groups.resize(conf.partitions.size());
  std::vector<std::vector<std::string_view>> names;
  for (std::size_t node = 0, last = 0; node < conf.nodes.size(); ++node) {
    if (!conf.nodes[node].is_in_service) continue;
    const formats::ConfHardware& hardware = conf.hardware[conf.nodes[node].hardware];
    if (names.empty() || hardware != layout.groups.back() ||
        partitions_of[node] != partitions_of[last]) {
      if (names.size() == formats::PlatformLimits::groups) {
        return core::make_error(core::ErrorCode::limit_exceeded,
                                fmt::format("the nodes form more than {} runs of equal nodes",
                                            formats::PlatformLimits::groups),
                                "list equal nodes one after another");
      }
      names.emplace_back();
      layout.groups.push_back(hardware);
      for (const std::uint32_t partition : partitions_of[node]) {
        layout.partition_groups[partition].push_back(static_cast<std::uint16_t>(names.size()));
      }
    }
    names.back().push_back(conf.nodes[node].name);
    layout.node_ids.emplace(conf.nodes[node].name, layout.node_ids.size());
    last = node;
  }
  for (std::size_t group = 0; group < names.size(); ++group) {
    constexpr std::size_t longest_name = 40;
    std::string name = base::compress_names(names[group]);
    if (name.size() > longest_name)
      name = fmt::format("{}+{}", names[group].front(), names[group].size() - 1);
    layout.group_sizes.push_back(static_cast<std::uint32_t>(names[group].size()));
    platform.groups.push_back(
        {name, layout.group_sizes.back(), spec_of(layout.groups[group], platform)});
    platform.groups.back().spec.group = static_cast<std::uint16_t>(group + 1);
  }
  return {};
}

template <class Read>
Result<void> load_table(const std::string& path, Read read, formats::SlurmConf& conf,
                        std::vector<formats::AccountingRow>& rows) {
  if (path.empty()) return {};
  auto text = base::open_text(path);
  if (!text) return text.error();
  auto table = formats::TableReader::open(std::move(*text));
  if (!table) return table.error();
  auto found = read(*table, conf);
  if (!found) return found.error();
  rows = std::move(*found);
  return {};
}

}  // namespace

bool is_site_file(const std::string& path) {
  std::error_code ignored;
  // A pipe can be read only once.
  if (!std::filesystem::is_regular_file(path, ignored)) return false;
  const auto text = base::open_text(path);
  return text && formats::is_site_description(text->head);
}

Result<SiteLayout> load_site_layout(const std::string& path, std::span<const std::string> settings,
                                    std::span<const std::string> tiers, core::Platform& platform) {
  auto text = base::open_text(path);
  if (!text) return text.error();
  auto conf = formats::read_slurm_conf(std::move(*text), settings);
  if (!conf) return conf.error();
  return layout_of(std::move(*conf), tiers, platform);
}

Result<SiteLayout> layout_of(formats::SlurmConf conf, std::span<const std::string> tiers,
                             core::Platform& platform) {
  SiteLayout layout;
  layout.conf = std::move(conf);
  layout.has_names = true;
  platform = {};
  platform.name = layout.conf.name;
  platform.tiers.assign(tiers.begin(), tiers.end());
  platform.gpu_types = platform.racks = platform.host_classes = {""};
  if (auto formed = form_groups(layout, platform); !formed) return formed.error();
  return layout;
}

std::shared_ptr<const formats::SlurmConf> load_recorded_conf(const std::string& path) {
  if (!is_site_file(path)) return nullptr;
  auto text = base::open_text(path);
  if (!text) return nullptr;
  auto conf = formats::read_slurm_conf(std::move(*text), {});
  return conf ? std::make_shared<const formats::SlurmConf>(std::move(*conf)) : nullptr;
}

SiteLayout layout_of(core::Platform& platform) {
  SiteLayout layout;
  layout.conf.name = platform.name;
  layout.conf.partitions.emplace_back().name = "all";
  layout.conf.enforces_limits = true;
  layout.partition_groups.emplace_back();
  for (core::NodeGroup& group : platform.groups) {
    formats::ConfHardware& hardware = layout.groups.emplace_back();
    hardware.cpus = group.spec.capacity.cores;
    hardware.memory_kib = group.spec.capacity.memory_kib;
    if (group.spec.capacity.gpus != 0) {
      hardware.gpus.push_back(
          {platform.gpu_types[group.spec.gpu_type.value], group.spec.capacity.gpus});
    }
    group.spec.group = static_cast<std::uint16_t>(layout.groups.size());
    layout.group_sizes.push_back(group.count);
    layout.partition_groups.front().push_back(group.spec.group);
  }
  return layout;
}

Result<void> load_site_files(const formats::SiteSource& source, SiteLayout& layout) {
  formats::SlurmConf& conf = layout.conf;
  if (auto read = load_table(source.associations.value, formats::read_associations, conf,
                             layout.associations);
      !read)
    return read;
  if (auto read = load_table(source.qos.value, formats::read_qos, conf, layout.qos); !read)
    return read;
  if (source.reservations.value.empty()) return {};
  auto text = base::open_text(source.reservations.value);
  if (!text) return text.error();
  auto reservations = formats::read_reservations(std::move(*text), conf);
  if (!reservations) return reservations.error();
  layout.reservations = std::move(*reservations);
  for (core::SiteReservation& reservation : layout.reservations) {
    std::erase_if(reservation.nodes,
                  [&](std::uint32_t node) { return !conf.nodes[node].is_in_service; });
    for (std::uint32_t& node : reservation.nodes) node = layout.node_ids.at(conf.nodes[node].name);
  }
  return {};
}

}  // namespace nexa::experiment
