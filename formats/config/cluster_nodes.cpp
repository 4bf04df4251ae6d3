#include "formats/config/cluster_nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "base/text/name_list.hpp"
#include "base/yaml/table.hpp"
#include "formats/config/platform_file.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {
namespace {

using core::VirtualFault;
using core::VirtualMisbehaviour;
using core::VirtualNode;

constexpr std::size_t most_capabilities = 100;
constexpr std::int64_t most_collusions = 1'000'000;

/// `as` names no `none`: a node that does nothing wrong has no entry.
base::Codec<VirtualFault> fault_codec() {
  const std::vector<std::string> words(core::virtual_fault_names.begin() + 1,
                                       core::virtual_fault_names.end());
  base::Codec<VirtualFault> codec;
  const base::Codec<std::size_t> index = base::choice_index(words);
  codec.shape = index.shape;
  codec.decode = [index](const base::Cursor& at, VirtualFault& out) {
    const std::size_t errors = at.diagnostics().count();
    std::size_t chosen = 0;
    index.decode(at, chosen);
    if (at.diagnostics().count() == errors) out = static_cast<VirtualFault>(chosen + 1);
  };
  codec.print = [](const VirtualFault& fault) { return std::string(core::name_of(fault)); };
  return codec;
}

/// `group` and `delay` as written, to tell a key that is absent from one that says nothing new.
struct MisbehaviourFields {
  VirtualFault fault = VirtualFault::none;
  std::uint32_t probability_ppm = VirtualMisbehaviour{}.probability_ppm;
  std::optional<std::uint32_t> group;
  std::optional<core::Duration> delay;
  std::optional<std::uint32_t> cpu;
};

void check_misbehaviour(const base::Cursor& at, const MisbehaviourFields& fields) {
  if (fields.fault == VirtualFault::none) return;  // `as` is absent or wrong, and that is reported
  const auto unused = [&](std::string_view key, VirtualFault wanted) {
    const std::string_view keys[] = {key};
    at.diagnostics().add(at.place_of_first(keys),
                         fmt::format("'{}.{}' does not apply to nodes with 'as: {}'", at.path(),
                                     key, core::name_of(fields.fault)),
                         fmt::format("remove it, or use 'as: {}'", core::name_of(wanted)));
  };
  if (fields.group && fields.fault != VirtualFault::colludes) {
    unused("group", VirtualFault::colludes);
  }
  if (fields.delay && fields.fault != VirtualFault::slow) unused("delay", VirtualFault::slow);
  if (fields.cpu && fields.fault != VirtualFault::flips) unused("core", VirtualFault::flips);
  if (!fields.delay && fields.fault == VirtualFault::slow) {
    at.missing_key("delay", "extra run time of a slow node, such as 30s");
  }
}

base::Codec<VirtualMisbehaviour> misbehaviour_codec() {
  base::Table<MisbehaviourFields> table("a mapping that describes how nodes misbehave");
  table
      .required("as", &MisbehaviourFields::fault, fault_codec(),
                "fault to inject; see docs/admin/cluster-file.md")
      .optional("probability", &MisbehaviourFields::probability_ppm, part_ppm({1, 1'000'000}),
                "fraction of a node's replicas that are affected")
      .optional("group", &MisbehaviourFields::group, number({0, most_collusions}),
                "collusion group; its nodes alter a result in the same way; default: 0")
      .optional("delay", &MisbehaviourFields::delay, time_span(core::Duration{1000}),
                "extra run time of a slow node")
      .optional("core", &MisbehaviourFields::cpu, number({0, PlatformLimits::cores_per_node}),
                "the only core on which bits flip, as the kernel numbers CPUs; default: all")
      .check([](const base::Cursor& at, MisbehaviourFields& fields) {
        check_misbehaviour(at, fields);
      });
  base::Codec<VirtualMisbehaviour> codec;
  codec.shape = table.shape();
  codec.decode = [table](const base::Cursor& at, VirtualMisbehaviour& out) {
    MisbehaviourFields fields;
    table.decode(at, fields);
    out = {fields.fault, fields.probability_ppm, fields.group.value_or(0),
           fields.delay.value_or(core::Duration{}), fields.cpu};
  };
  codec.write = [table](const VirtualMisbehaviour& value) {
    MisbehaviourFields fields{value.fault, value.probability_ppm, {}, {}, value.core};
    if (value.fault == VirtualFault::colludes) fields.group = value.group;
    if (value.fault == VirtualFault::slow) fields.delay = value.delay;
    return table.write(fields);
  };
  return codec;
}

void add_placement(base::Table<ClusterNodesEntry>& table) {
  const auto names = [](const char* expected) { return base::located(base::text(expected)); };
  table
      .required("name", &ClusterNodesEntry::name, names("a name, or several such as cpu-[1-4]"),
                "node names; the entry defines one node per name")
      .required("tier", &ClusterNodesEntry::tier, base::located(base::name()),
                "tier of the nodes, from the tier catalogue")
      .required("owner", &ClusterNodesEntry::owner, names("a name, or several such as lab-[1-4]"),
                "owner of the nodes; several owners are assigned round-robin")
      .optional("site", &ClusterNodesEntry::site, names("a name, or several such as site-[1-2]"),
                "site of the nodes; several sites are assigned round-robin")
      .optional("rack", &ClusterNodesEntry::rack, names("a name, or several such as rack-[1-2]"),
                "rack of the nodes; several racks are assigned round-robin")
      .optional("host_class", &ClusterNodesEntry::host_class, base::host_class_name(),
                "host class, in place of the one that the nodes report");
}

base::Table<ClusterNodesEntry> nodes_table() {
  base::Table<ClusterNodesEntry> table("a mapping that describes identical nodes");
  add_placement(table);
  table
      .optional("cores", &ClusterNodesEntry::cores, number({1, PlatformLimits::cores_per_node}),
                "cores per node")
      .required("memory", &ClusterNodesEntry::memory_kib,
                base::memory_kib({1024, PlatformLimits::memory_kib_per_node}), "memory per node")
      .optional("gpus", &ClusterNodesEntry::gpus, gpus_codec(true),
                "GPUs per node; omit for nodes without GPUs")
      .optional("speed", &ClusterNodesEntry::speed_permille,
                base::as<std::uint32_t>(base::decimal(3, {1, PlatformLimits::speed_permille})),
                "speed relative to the reference core; estimated run times are divided by it")
      .optional(
          "price", &ClusterNodesEntry::price,
          base::credits({core::Credits{}, core::Credits::whole(PlatformLimits::price_credits)}),
          "owner's price, in credits per core hour; default: the rate of its tier, and 1 "
          "for a node that is paid by time")
      .optional("stake", &ClusterNodesEntry::stake, credit_amount(),
                "stake per node, in credits; a confirmed fault slashes all or part of it")
      .optional("capabilities", &ClusterNodesEntry::capabilities,
                base::list_of(base::located(base::name()), "a list of capabilities",
                              {0, most_capabilities}),
                "capabilities that jobs can request, from the tier catalogue")
      .optional("misbehaves", &ClusterNodesEntry::misbehaviour, misbehaviour_codec(),
                "fault injection for demonstrations and tests; default: none");
  return table;
}

/// The names that a host list stands for; none after a report.
std::vector<std::string> names_of(const base::Located<std::string>& list,
                                  base::Diagnostics& diagnostics) {
  if (list.value.empty()) return {};  // is absent or wrong, and that is reported
  auto names = base::expand_names(list.value, most_virtual_nodes);
  if (names) return std::move(*names);
  diagnostics.add(list.place, names.error());
  return {};
}

/// The names of what several nodes share; `what` is plural.
std::vector<std::string> dealt_names(const base::Located<std::string>& list, std::size_t nodes,
                                     std::string_view what, base::Diagnostics& diagnostics) {
  std::vector<std::string> names = names_of(list, diagnostics);
  if (names.size() <= nodes || nodes == 0) return names;
  diagnostics.add(
      list.place,
      fmt::format("cannot assign {} {} to {} {}", names.size(), what, nodes,
                  nodes == 1 ? "node" : "nodes"),
      fmt::format("an entry cannot have more {} than nodes; add node names, such as n[1-{}]", what,
                  names.size()));
  return names;
}

std::string dealt(const std::vector<std::string>& names, std::size_t position) {
  return names.empty() ? std::string() : names[position % names.size()];
}

void check_nodes_tier(const ClusterNodesEntry& entry, const tier::Catalog& tiers,
                      base::Diagnostics& diagnostics) {
  if (entry.tier.value.empty()) return;
  const auto found = tier::find_tier(tiers, entry.tier.value);
  if (!found) {
    diagnostics.add(entry.tier.place, found.error().message, found.error().hint);
  }
}

void check_capabilities(const ClusterNodesEntry& entry, const tier::Catalog& tiers,
                        base::Diagnostics& diagnostics) {
  for (const base::Located<std::string>& capability : entry.capabilities) {
    if (capability.value.empty()) continue;
    const auto found = tier::tiers_with_capability(tiers, capability.value);
    if (!found) diagnostics.add(capability.place, found.error().message, found.error().hint);
  }
}

/// What all nodes of an entry have in common.
VirtualNode common_part(const ClusterNodesEntry& entry) {
  VirtualNode node;
  node.tier = entry.tier.value;
  node.host_class = entry.host_class;
  node.capacity = {entry.cores, entry.gpus ? entry.gpus->count : 0, entry.memory_kib};
  if (entry.gpus) node.gpu_type = entry.gpus->type;
  if (entry.gpus) node.gpu_memory_mib = static_cast<std::uint32_t>(entry.gpus->memory_kib / 1024);
  node.speed_permille = entry.speed_permille;
  node.price_per_core_hour = entry.price.value_or(node.price_per_core_hour);
  node.stake = entry.stake;
  for (const base::Located<std::string>& capability : entry.capabilities) {
    node.capabilities.push_back(capability.value);
  }
  node.misbehaviour = entry.misbehaviour;
  return node;
}

void append_nodes(const ClusterNodesEntry& entry, std::vector<PlacedNode>& nodes,
                  base::Diagnostics& diagnostics) {
  const std::vector<std::string> names = names_of(entry.name, diagnostics);
  const std::size_t count = names.size();
  const auto owners = dealt_names(entry.owner, count, "owners", diagnostics);
  const auto sites = dealt_names(entry.site, count, "sites", diagnostics);
  std::vector<std::string> racks;
  if (entry.rack) racks = dealt_names(*entry.rack, count, "racks", diagnostics);
  if (nodes.size() + count > most_virtual_nodes) {
    diagnostics.add(entry.name.place,
                    fmt::format("this entry brings the total to {} nodes; the limit is {}",
                                nodes.size() + count, most_virtual_nodes));
    return;
  }
  const VirtualNode common = common_part(entry);
  for (std::size_t position = 0; position < count; ++position) {
    VirtualNode node = common;
    node.name = names[position];
    node.owner = dealt(owners, position);
    node.site = dealt(sites, position);
    node.rack = dealt(racks, position);
    nodes.push_back({std::move(node), entry.name.place, entry.price.has_value()});
  }
}

void check_node_names(const std::vector<PlacedNode>& nodes, base::Diagnostics& diagnostics) {
  std::map<std::string_view, const base::Place*> seen;
  for (const PlacedNode& placed : nodes) {
    const auto [known, is_new] = seen.emplace(placed.node.name, &placed.place);
    if (is_new) continue;
    diagnostics.add(
        placed.place,
        fmt::format("the node name {} is used twice, first at {}:{}",
                    base::in_quotes(placed.node.name), known->second->line, known->second->column),
        "give each node a unique name");
  }
}

}  // namespace

base::Codec<std::vector<ClusterNodesEntry>> cluster_nodes_codec() {
  return base::list_of(nodes_table().codec(), "a list of nodes", {1, most_virtual_nodes});
}

std::vector<PlacedNode> expand_nodes(const std::vector<ClusterNodesEntry>& entries,
                                     const tier::Catalog& tiers, base::Diagnostics& diagnostics) {
  std::vector<PlacedNode> nodes;
  for (const ClusterNodesEntry& entry : entries) {
    check_nodes_tier(entry, tiers, diagnostics);
    check_capabilities(entry, tiers, diagnostics);
    append_nodes(entry, nodes, diagnostics);
  }
  check_node_names(nodes, diagnostics);
  return nodes;
}

}  // namespace nexa::formats
