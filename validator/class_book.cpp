#include "validator/class_book.hpp"

#include <algorithm>
#include <string_view>

#include "core/bytes/digest.hpp"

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
}

void ClassBook::remove(core::HostClassId host_class, NodeSlot node) {
  std::erase(members_[host_class], node);
  if (members_[host_class].empty()) members_.erase(host_class);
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

void ClassBook::note_work(core::HostClassId host_class) {
  constexpr std::uint32_t half_life = 2048;
  ++recent_work_[host_class];
  if (++since_halving_ < half_life) return;
  since_halving_ = 0;
  for (auto& [other, replicas] : recent_work_) replicas /= 2;
  std::erase_if(recent_work_, [](const auto& one) { return one.second == 0; });
}

std::uint32_t ClassBook::share_ppm(core::HostClassId host_class, HostClassRule level) const {
  std::uint64_t alike = 0;
  std::uint64_t all = 0;
  for (const auto& [other, replicas] : recent_work_) {
    all += replicas;
    if (are_alike(host_class, other, level)) alike += replicas;
  }
  return all == 0 ? 0 : static_cast<std::uint32_t>(1'000'000 * alike / all);
}

}  // namespace nexa::validator
