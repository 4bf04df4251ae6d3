#include "validator/class_book.hpp"

#include <algorithm>
#include <set>
#include <string_view>

#include "core/digest.hpp"

namespace nexa::validator {
namespace {

std::uint64_t number_of_first_parts(std::string_view name, int parts) {
  core::StreamHash hash;
  for (const char character : name) {
    if (character == '/' && --parts == 0) break;
    hash.add(static_cast<unsigned char>(character));
  }
  return hash.value();
}

}  // namespace

void ClassBook::name(const HostClassNamed& fact) {
  kin_[fact.host_class] = {number_of_first_parts(fact.name, 1),
                           number_of_first_parts(fact.name, 2)};
}

void ClassBook::add(core::HostClassId host_class, NodeSlot node) {
  std::vector<NodeSlot>& slots = members_[host_class];
  slots.insert(std::lower_bound(slots.begin(), slots.end(), node), node);
  counted_owners_.erase(host_class);
}

void ClassBook::remove(core::HostClassId host_class, NodeSlot node) {
  std::erase(members_[host_class], node);
  if (members_[host_class].empty()) members_.erase(host_class);
  counted_owners_.erase(host_class);
}

HostClassRule ClassBook::first_difference(core::HostClassId a, core::HostClassId b) const {
  if (a == b) return HostClassRule::none;
  const auto of_a = kin_.find(a);
  const auto of_b = kin_.find(b);
  if (of_a == kin_.end() || of_b == kin_.end() || of_a->second.isa != of_b->second.isa) {
    return HostClassRule::isa;
  }
  return of_a->second.uarch != of_b->second.uarch ? HostClassRule::uarch : HostClassRule::image;
}

bool ClassBook::are_alike(core::HostClassId a, core::HostClassId b, HostClassRule level) const {
  return a == b || first_difference(a, b) > level;
}

ClassBook::Owners ClassBook::owners(core::HostClassId host_class, HostClassRule level,
                                    const NodeBook& nodes) const {
  Owners found;
  for (const auto& [other, slots] : members_) {
    const auto [counted, is_new] = counted_owners_.try_emplace(other);
    if (is_new) {
      std::set<core::OwnerId> distinct;
      for (const NodeSlot slot : slots) {
        if (!nodes.node(slot).trusted) distinct.insert(nodes.node(slot).owner);
      }
      counted->second = distinct.size();
    }
    found.all += counted->second;
    if (are_alike(host_class, other, level)) found.alike += counted->second;
  }
  return found;
}

}  // namespace nexa::validator
