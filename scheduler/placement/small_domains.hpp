#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "core/containers/id_table.hpp"
#include "core/containers/short_list.hpp"
#include "core/model/fault_domain.hpp"
#include "core/node.hpp"

namespace nexa::scheduler {

/// A node that joins a cluster.
struct NodeArrival {
  core::NodeId id;
  core::NodeSpec spec;
};

/// The IDs of a node's owner, site and rack, indexed by `core::DomainKind`.
using NodeDomains = std::array<std::uint32_t, 3>;

NodeDomains domains_in(const core::NodeSpec& spec);
core::NodeSpec with_domains(core::NodeSpec spec, const NodeDomains& domains);

/// The members of owners, sites and racks that have few nodes.
///
/// Such a domain is left out of the key of a node class, so that 100,000 owners share one class,
/// and a job that avoids it avoids its nodes one by one. A large domain keeps classes of its own,
/// which a job avoids in one step. The boundary is the square root of the number of nodes, so
/// neither list gets longer than that.
class SmallDomains {
 public:
  /// Stands for any small domain in the spec of a class.
  static constexpr std::uint32_t pooled = UINT32_MAX;

  /// Lists the arrivals whose domains are small in a cluster of `nodes` nodes, and replaces those
  /// domains by `pooled` in their specs.
  void pool(std::span<NodeArrival> arrivals, std::size_t nodes);
  void remove(core::NodeId node, const NodeDomains& domains);
  /// In no particular order. Empty for a large domain, and for other kinds.
  [[nodiscard]] std::span<const core::NodeId> members(core::FaultDomain domain) const;

 private:
  /// The small domains of one kind.
  struct Table {
    core::IdTable slots;                                    ///< by domain
    std::vector<core::ShortList<core::NodeId, 2>> members;  ///< by slot

    void add(std::uint32_t domain, core::NodeId node);
  };

  void pool_kind(std::size_t kind, std::span<NodeArrival> arrivals, std::size_t most_members);

  std::array<Table, std::tuple_size_v<NodeDomains>> tables_;
};

}  // namespace nexa::scheduler
