#include "scheduler/placement/small_domains.hpp"

#include <algorithm>
#include <utility>

namespace nexa::scheduler {

NodeDomains domains_in(const core::NodeSpec& spec) {
  return {spec.owner.value, spec.site.value, spec.rack.value};
}

core::NodeSpec with_domains(core::NodeSpec spec, const NodeDomains& domains) {
  spec.owner = core::OwnerId{domains[0]};
  spec.site = core::SiteId{domains[1]};
  spec.rack = core::RackId{domains[2]};
  return spec;
}

void SmallDomains::Table::add(std::uint32_t domain, core::NodeId node) {
  if (slots.find(domain) == core::no_slot) {
    slots.put(domain, static_cast<std::uint32_t>(members.size()));
    members.emplace_back();
  }
  members[slots.find(domain)].push_back(node);
}

void SmallDomains::pool(std::span<NodeArrival> arrivals, std::size_t nodes) {
  std::size_t root = 1;
  while (root * root < nodes) ++root;
  for (std::size_t kind = 0; kind < tables_.size(); ++kind) pool_kind(kind, arrivals, root);
}

void SmallDomains::pool_kind(std::size_t kind, std::span<NodeArrival> arrivals,
                             std::size_t most_members) {
  std::vector<std::pair<std::uint32_t, std::size_t>> by_domain;
  by_domain.reserve(arrivals.size());
  for (std::size_t index = 0; index < arrivals.size(); ++index) {
    by_domain.emplace_back(domains_in(arrivals[index].spec)[kind], index);
  }
  std::sort(by_domain.begin(), by_domain.end());
  for (auto first = by_domain.begin(); first != by_domain.end();) {
    const std::uint32_t domain = first->first;
    const auto last = std::find_if(first, by_domain.end(),
                                   [&](const auto& entry) { return entry.first != domain; });
    const std::size_t known = members({static_cast<core::DomainKind>(kind), domain}).size();
    const bool is_small = known + static_cast<std::size_t>(last - first) <= most_members;
    for (; is_small && first != last; ++first) {
      NodeArrival& arrival = arrivals[first->second];
      tables_[kind].add(domain, arrival.id);
      NodeDomains domains = domains_in(arrival.spec);
      domains[kind] = pooled;
      arrival.spec = with_domains(arrival.spec, domains);
    }
    first = last;
  }
}

void SmallDomains::remove(core::NodeId node, const NodeDomains& domains) {
  for (std::size_t kind = 0; kind < tables_.size(); ++kind) {
    const std::uint32_t slot = tables_[kind].slots.find(domains[kind]);
    if (slot == core::no_slot) continue;
    tables_[kind].members[slot].erase_if([node](core::NodeId member) { return member == node; });
  }
}

std::span<const core::NodeId> SmallDomains::members(core::FaultDomain domain) const {
  const auto kind = static_cast<std::size_t>(domain.kind);
  if (kind >= tables_.size()) return {};
  const std::uint32_t slot = tables_[kind].slots.find(domain.id);
  if (slot == core::no_slot) return {};
  return tables_[kind].members[slot];
}

}  // namespace nexa::scheduler
