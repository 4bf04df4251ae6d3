#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/ids.hpp"

namespace nexa::validator {

/// Numbers of machines, indexed by owner. All lists are in ascending order.
class MachineSet {
 public:
  /// Replaces the owner of a machine that is already in the set.
  void insert(std::uint32_t machine, core::OwnerId owner) {
    erase(machine);
    owner_of_.emplace(machine, owner);
    by_owner_.emplace(owner, machine);
  }

  void erase(std::uint32_t machine) {
    if (const auto entry = owner_of_.extract(machine)) by_owner_.erase({entry.mapped(), machine});
  }

  void change_owner(std::uint32_t machine, core::OwnerId owner) {
    if (owner_of_.contains(machine)) insert(machine, owner);
  }

  [[nodiscard]] std::vector<std::uint32_t> all() const {
    std::vector<std::uint32_t> machines;
    machines.reserve(owner_of_.size());
    for (const auto& [machine, owner] : owner_of_) machines.push_back(machine);
    return machines;
  }

  [[nodiscard]] std::vector<std::uint32_t> of(core::OwnerId owner) const {
    std::vector<std::uint32_t> machines;
    for (auto entry = by_owner_.lower_bound({owner, 0});
         entry != by_owner_.end() && entry->first == owner; ++entry) {
      machines.push_back(entry->second);
    }
    return machines;
  }

 private:
  std::map<std::uint32_t, core::OwnerId> owner_of_;
  std::set<std::pair<core::OwnerId, std::uint32_t>> by_owner_;
};

}  // namespace nexa::validator
