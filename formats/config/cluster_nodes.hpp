#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/yaml/codec.hpp"
#include "base/yaml/diagnostics.hpp"
#include "core/model/cluster_setup.hpp"
#include "formats/fields/gpus_field.hpp"
#include "tier/catalog.hpp"

namespace nexa::formats {

/// Of a cluster file, whether they are virtual nodes or those of a Slurm cluster.
inline constexpr std::size_t most_virtual_nodes = 10'000;

/// An entry of `nodes`: nodes that are alike but for their names and perhaps their owners, sites
/// and racks. Those are host lists, as `name` is, and are dealt to the nodes in turn.
struct ClusterNodesEntry {
  base::Located<std::string> name;
  base::Located<std::string> tier;
  base::Located<std::string> owner;
  base::Located<std::string> site{"main", {}};
  std::optional<base::Located<std::string>> rack;
  std::string host_class;
  std::uint32_t cores = 1;
  std::uint64_t memory_kib = 0;
  std::optional<GpusOfNode> gpus;
  std::uint32_t speed_permille = 1000;
  std::optional<core::Credits> price;
  core::Credits stake;
  std::vector<base::Located<std::string>> capabilities;
  core::VirtualMisbehaviour misbehaviour;
};

base::Codec<std::vector<ClusterNodesEntry>> cluster_nodes_codec();

/// A node, and the entry that it is from.
struct PlacedNode {
  core::VirtualNode node;
  base::Place place;
  bool has_price = false;
};

/// The nodes of all entries, in their order. Reports host lists that are none, names that are used
/// twice, more owners, sites or racks than nodes, tiers and capabilities that `tiers` lacks.
std::vector<PlacedNode> expand_nodes(const std::vector<ClusterNodesEntry>& entries,
                                     const tier::Catalog& tiers, base::Diagnostics& diagnostics);

}  // namespace nexa::formats
