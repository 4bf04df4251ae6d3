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

void SmallDomains::pool(std::span<NodeArrival> arrivals, std::size_t nodes) {
  std::size_t root = 1;
  while (root * root < nodes) ++root;
  for (std::size_t kind = 0; kind < members_.size(); ++kind) pool_kind(kind, arrivals, root);
}

void SmallDomains::pool_kind(std::size_t kind, std::span<NodeArrival> arrivals,
                             std::size_t most_members) {
  std::vector<std::pair<std::uint32_t, std::size_t>> by_domain;
  by_domain.reserve(arrivals.size());
  for (std::size_t index = 0; index < arrivals.size(); ++index) {
    by_domain.emplace_back(domains_in(arrivals[index].spec)[kind], index);
  }
  std::sort(by_domain.begin(), by_domain.end());
  std::vector<Member> added;
  for (auto first = by_domain.begin(); first != by_domain.end();) {
    const std::uint32_t domain = first->first;
    const auto last = std::find_if(first, by_domain.end(),
                                   [&](const auto& entry) { return entry.first != domain; });
    const std::size_t known = members({static_cast<core::DomainKind>(kind), domain}).size();
    const bool is_small = known + static_cast<std::size_t>(last - first) <= most_members;
    for (; is_small && first != last; ++first) {
      NodeArrival& arrival = arrivals[first->second];
      added.push_back({domain, arrival.id});
      NodeDomains domains = domains_in(arrival.spec);
      domains[kind] = pooled;
      arrival.spec = with_domains(arrival.spec, domains);
    }
    first = last;
  }
  if (added.empty()) return;
  std::sort(added.begin(), added.end());
  std::vector<Member>& all = members_[kind];
  const auto unaffected = std::lower_bound(all.begin(), all.end(), added.front()) - all.begin();
  const auto middle = all.insert(all.end(), added.begin(), added.end());
  std::inplace_merge(all.begin() + unaffected, middle, all.end());
}

void SmallDomains::remove(core::NodeId node, const NodeDomains& domains) {
  for (std::size_t kind = 0; kind < members_.size(); ++kind) {
    std::vector<Member>& all = members_[kind];
    const Member member{domains[kind], node};
    const auto found = std::lower_bound(all.begin(), all.end(), member);
    if (found != all.end() && *found == member) all.erase(found);
  }
}

std::span<const SmallDomains::Member> SmallDomains::members(core::FaultDomain domain) const {
  const auto kind = static_cast<std::size_t>(domain.kind);
  if (kind >= members_.size()) return {};
  const std::vector<Member>& all = members_[kind];
  // Where each owner has one node, its ID gives its position.
  const std::uint32_t guess = all.empty() ? 0 : domain.id - all.front().domain;
  const bool is_there = guess != 0 && guess < all.size() && all[guess].domain == domain.id &&
                        all[guess - 1].domain != domain.id;
  const auto first = is_there ? all.begin() + guess
                              : std::lower_bound(all.begin(), all.end(), Member{domain.id, {}});
  const auto last = std::find_if(first, all.end(),
                                 [&](const Member& member) { return member.domain != domain.id; });
  return {first, last};
}

}  // namespace nexa::scheduler
