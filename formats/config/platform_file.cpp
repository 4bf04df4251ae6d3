#include "formats/config/platform_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include <filesystem>
#include "base/os/file_beside.hpp"
#include "base/text/values.hpp"
#include "base/yaml/table.hpp"
#include "core/suggest.hpp"
#include "formats/config/behaviour_fields.hpp"
#include "formats/config/site_catalog.hpp"
#include "formats/fields/gpus_field.hpp"

namespace nexa::formats {
namespace {

constexpr std::string_view short_prefix = "cores:";

/// The fields of the file, as they are written; names become ids afterwards.
struct GroupFields {
  base::Located<std::string> name;
  std::uint32_t count = 1;
  base::Located<std::string> tier;
  std::uint32_t cores = 1;
  std::uint64_t memory_kib = 0;
  std::optional<GpusOfNode> gpus;
  std::uint32_t speed_permille = 1000;
  std::string owner{default_owner};
  std::string site{default_site};
  core::Credits price;
  std::vector<BehaviourEntry> behaviours;
  base::Located<std::uint32_t> owners{1, {}};
  std::string rack;
  std::string host_class;
  std::optional<std::uint32_t> declared_speed_permille;
};

struct PlatformFields : SiteCatalog {
  std::string name;
  std::vector<GroupFields> groups;
};

base::Table<GroupFields> group_table() {
  base::Table<GroupFields> table("a mapping that describes a group of identical nodes");
  table
      .required("name", &GroupFields::name, base::located(base::name()),
                "name of the group; node names are this name followed by a number")
      .required("count", &GroupFields::count,
                base::as<std::uint32_t>(base::integer({1, PlatformLimits::nodes})),
                "number of nodes")
      .required("tier", &GroupFields::tier, base::located(base::name()),
                "tier of the nodes, from the tier catalogue")
      .required("cores", &GroupFields::cores,
                base::as<std::uint32_t>(base::integer({1, PlatformLimits::cores_per_node})),
                "cores per node")
      .required("memory", &GroupFields::memory_kib,
                base::memory_kib({1024, PlatformLimits::memory_kib_per_node}), "memory per node")
      .optional("gpus", &GroupFields::gpus, gpus_codec(),
                "GPUs per node; omit for nodes without GPUs")
      .optional("speed", &GroupFields::speed_permille,
                base::as<std::uint32_t>(base::decimal(3, {1, PlatformLimits::speed_permille})),
                "speed relative to the reference core; run times are divided by it")
      .optional("declared_speed", &GroupFields::declared_speed_permille,
                base::as<std::uint32_t>(base::decimal(3, {1, PlatformLimits::speed_permille})),
                "speed that the coordinator of a validated run is told; default: 'speed'; nexad "
                "takes 1 for agents")
      .optional("owner", &GroupFields::owner, base::name(), "owner of the nodes")
      .optional("site", &GroupFields::site, base::name(), "site of the nodes")
      .optional(
          "price", &GroupFields::price,
          base::credits({core::Credits{}, core::Credits::whole(PlatformLimits::price_credits)}),
          "price, in credits per core hour; 0: the rate of the tier")
      .optional("behaviours", &GroupFields::behaviours, behaviours_codec(),
                "simulated faults and attacks of the nodes; default: all nodes are honest")
      .optional("owners", &GroupFields::owners,
                base::located(base::as<std::uint32_t>(base::integer({1, PlatformLimits::owners}))),
                "number of owners, assigned to the nodes round-robin; their names are the value of "
                "'owner' (default: owner) followed by a number from 1")
      .optional("rack", &GroupFields::rack, base::name(), "rack of the nodes")
      .optional("host_class", &GroupFields::host_class, base::host_class_name(),
                "host class, such as x86-64-v4; results within a class can be compared bit by bit");
  return table;
}

base::Table<PlatformFields> platform_table() {
  base::Table<PlatformFields> table("a mapping that describes a platform");
  table.required("name", &PlatformFields::name, base::name(), "short name of the platform")
      .required("groups", &PlatformFields::groups,
                base::list_of(group_table().codec(), "a list of node groups",
                              {1, PlatformLimits::groups}),
                "groups of identical nodes");
  add_catalog_keys(table);
  return table;
}

/// Empty after an error.
std::vector<std::string> tiers_in(const SiteCatalog& keys, const base::Cursor& root,
                                  std::span<const std::string> otherwise) {
  base::SourcePtr source;
  if (keys.catalog) {
    const base::Place& place = keys.catalog->place;
    auto read = base::read_source(base::file_beside(place.source->file(), keys.catalog->value),
                                  base::YamlLimits{}.bytes);
    if (!read) {
      root.diagnostics().add(place, read.error());
      return {};
    }
    source = *read;
  }
  const auto catalog = catalog_of(keys, source, tier::default_catalog(), root);
  if (!catalog) return {};
  return keys.catalog || keys.tiers ? tier_names(*catalog)
                                    : std::vector(otherwise.begin(), otherwise.end());
}

/// Numbers names in the order of their appearance.
class Interner {
 public:
  explicit Interner(std::vector<std::string>& names) : names_(names) {
    for (const std::string& name : names_) ids_.emplace(name, ids_.size());
  }
  std::size_t operator()(const std::string& name) {
    const auto [entry, is_new] = ids_.emplace(name, ids_.size());
    if (is_new) names_.push_back(name);
    return entry->second;
  }

 private:
  std::vector<std::string>& names_;
  std::unordered_map<std::string, std::size_t> ids_;
};

void check_group_names(const std::vector<GroupFields>& groups, base::Diagnostics& diagnostics) {
  std::map<std::string_view, const base::Place*> seen;
  for (const GroupFields& group : groups) {
    if (group.name.value.empty()) continue;
    const auto [known, is_new] = seen.emplace(group.name.value, &group.name.place);
    if (is_new) continue;
    diagnostics.add(
        group.name.place,
        fmt::format("the group name {} is used twice, first at {}:{}",
                    base::in_quotes(group.name.value), known->second->line, known->second->column),
        "give each group a unique name");
  }
}

void check_total(const PlatformFields& fields, const base::Cursor& root) {
  std::int64_t nodes = 0;
  for (const GroupFields& group : fields.groups) nodes += group.count;
  if (nodes <= PlatformLimits::nodes) return;
  root.error(fmt::format("the groups have {} nodes in total; the limit is {}", nodes,
                         PlatformLimits::nodes));
}

/// The tier's position in the catalogue; reports a name that is not there.
core::TierId find_tier(const base::Located<std::string>& tier, std::span<const std::string> tiers,
                       base::Diagnostics& diagnostics) {
  const auto found = std::find(tiers.begin(), tiers.end(), tier.value);
  if (found != tiers.end()) {
    return core::TierId{static_cast<std::uint8_t>(found - tiers.begin())};
  }
  if (!tier.value.empty()) {
    const std::vector<std::string_view> known(tiers.begin(), tiers.end());
    diagnostics.add(tier.place, fmt::format("unknown tier {}", base::in_quotes(tier.value)),
                    core::suggestion(tier.value, known), core::ErrorCode::invalid_argument);
  }
  return {};
}

void check_owners(const std::vector<GroupFields>& groups, base::Diagnostics& diagnostics) {
  for (const GroupFields& group : groups) {
    if (group.owners.value <= group.count) continue;
    diagnostics.add(
        group.owners.place,
        fmt::format("cannot distribute {} nodes among {} owners", group.count, group.owners.value),
        "a group cannot have more owners than nodes");
  }
}

/// What the owners of a group of several are called by.
std::string owners_name(const GroupFields& group) {
  return group.owner == default_owner ? std::string(default_owners) : group.owner;
}

/// Numbers the owners of groups of several, so that those of a name follow each other.
void intern_owners(const std::vector<GroupFields>& groups, Interner& owner) {
  std::map<std::string, std::uint32_t> most;
  for (const GroupFields& group : groups) {
    if (group.owners.value == 1) continue;
    std::uint32_t& known = most[owners_name(group)];
    known = std::max(known, group.owners.value);
  }
  for (const auto& [called, count] : most) {
    for (std::uint32_t i = 1; i <= count; ++i) owner(fmt::format("{}-{}", called, i));
  }
}

core::Platform to_platform(const PlatformFields& fields, std::span<const std::string> tiers,
                           base::Diagnostics& diagnostics) {
  core::Platform platform;
  platform.name = fields.name;
  platform.tiers.assign(tiers.begin(), tiers.end());
  platform.gpu_types.emplace_back();
  Interner owner(platform.owners);
  Interner site(platform.sites);
  Interner gpu_type(platform.gpu_types);
  platform.racks.emplace_back();
  platform.host_classes.emplace_back();
  Interner rack(platform.racks);
  Interner host_class(platform.host_classes);
  intern_owners(fields.groups, owner);
  for (const GroupFields& group : fields.groups) {
    core::NodeSpec spec;
    spec.tier = find_tier(group.tier, tiers, diagnostics);
    spec.capacity = {group.cores, group.gpus ? group.gpus->count : 0, group.memory_kib};
    if (group.gpus) {
      spec.gpu_type = core::GpuTypeId{static_cast<std::uint16_t>(gpu_type(group.gpus->type))};
    }
    spec.speed_permille = group.speed_permille;
    const bool several = group.owners.value > 1;
    const std::string first_owner = several ? owners_name(group) + "-1" : group.owner;
    spec.owner = core::OwnerId{static_cast<std::uint32_t>(owner(first_owner))};
    spec.site = core::SiteId{static_cast<std::uint32_t>(site(group.site))};
    spec.price_per_core_hour = group.price;
    spec.rack = core::RackId{static_cast<std::uint32_t>(rack(group.rack))};
    spec.host_class = core::HostClassId{static_cast<std::uint16_t>(host_class(group.host_class))};
    platform.groups.push_back({group.name.value, group.count, spec, group.owners.value});
    platform.groups.back().declared_speed_permille = group.declared_speed_permille;
    platform.groups.back().behaviours =
        resolve_behaviours(group.behaviours, group.count, diagnostics);
  }
  return platform;
}

}  // namespace

bool is_short_platform(std::string_view text) {
  return text.starts_with(short_prefix);
}

core::Result<core::Platform> parse_short_platform(std::string_view text,
                                                  std::span<const std::string> tiers) {
  NEXA_ASSERT(is_short_platform(text), "the caller has looked at the form");
  const auto count = base::parse_integer(text.substr(short_prefix.size()));
  if (!count || *count < 1 || *count > PlatformLimits::nodes) {
    return core::Error{
        core::ErrorCode::invalid_argument,
        fmt::format("the platform shorthand {} must specify a core count from 1 to {}",
                    base::in_quotes(text), PlatformLimits::nodes),
        "write cores:100, or the path of a platform file",
        {}};
  }
  core::Platform platform;
  platform.name = std::string(text);
  platform.tiers.assign(tiers.begin(), tiers.end());
  platform.owners.emplace_back(default_owner);
  platform.sites.emplace_back(default_site);
  platform.gpu_types.emplace_back();
  platform.racks.emplace_back();
  platform.host_classes.emplace_back();
  platform.groups.push_back({"node", static_cast<std::uint32_t>(*count), core::NodeSpec{}});
  return platform;
}

std::vector<std::string> tiers_of_platform(const std::string& file,
                                           std::span<const std::string> otherwise) {
  std::vector<std::string> tiers(otherwise.begin(), otherwise.end());
  std::error_code error;
  if (!std::filesystem::is_regular_file(file, error)) return tiers;  // a pipe can be read only once
  const auto source = base::read_source(file, base::YamlLimits{}.bytes);
  const auto has = [&](const char* key) {
    return (*source)->text().find(key) != std::string::npos;
  };
  base::Diagnostics ignored;
  const auto document = source && (has("tiers") || has("catalog"))
                            ? base::parse_yaml(*source, ignored)
                            : std::nullopt;
  if (!document) return tiers;
  const base::Cursor root(*document, ignored);
  base::Table<SiteCatalog> table("a platform");
  add_catalog_keys(table);
  SiteCatalog keys;
  table.decode(root, keys);
  return tiers_in(keys, root, tiers);
}

core::Result<core::Platform> decode_platform(const base::SourcePtr& source,
                                             std::span<const std::string> tiers,
                                             base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  const auto document = base::parse_yaml(source, diagnostics);
  if (!document) return diagnostics.first_error();
  const base::Cursor root(*document, diagnostics);
  PlatformFields fields;
  static const base::Table<PlatformFields> table = platform_table();  // dear to build
  table.decode(root, fields);
  check_group_names(fields.groups, diagnostics);
  if (diagnostics.count() == errors_before) check_owners(fields.groups, diagnostics);
  check_total(fields, root);
  const std::vector<std::string> own = tiers_in(fields, root, tiers);
  if (own.empty()) return diagnostics.first_error();
  core::Platform platform = to_platform(fields, own, diagnostics);
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return platform;
}

core::Result<core::Platform> load_platform(const std::string& file_or_short_form,
                                           std::span<const std::string> tiers,
                                           base::Diagnostics& diagnostics) {
  if (is_short_platform(file_or_short_form)) {
    auto platform = parse_short_platform(file_or_short_form, tiers);
    if (!platform) diagnostics.add(platform.error());
    return platform;
  }
  const auto source = base::read_source(file_or_short_form, base::YamlLimits{}.bytes);
  if (!source) {
    diagnostics.add(source.error());
    return source.error();
  }
  return decode_platform(*source, tiers, diagnostics);
}

std::string platform_json_schema() {
  return base::json_schema(platform_table().shape(), "nexapod platform");
}

std::string platform_reference() {
  return base::field_reference(platform_table().shape(), "platform");
}

}  // namespace nexa::formats
