#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/ids.hpp"
#include "core/stored.hpp"
#include "validator/fact.hpp"
#include "validator/node_book.hpp"

namespace nexa::validator {

/// The nodes of each host class, and how the classes are related. Class zero holds the nodes whose
/// class is unknown.
class ClassBook {
 public:
  /// Numbers for the first and for the first two parts of a class's name.
  struct Kin {
    std::uint64_t isa = 0;
    std::uint64_t uarch = 0;
  };
  /// Owners of untrusted nodes. One with nodes of several classes counts in each.
  struct Owners {
    std::uint64_t alike = 0;
    std::uint64_t all = 0;
  };

  void name(const HostClassNamed& fact);
  void add(core::HostClassId host_class, NodeSlot node);
  void remove(core::HostClassId host_class, NodeSlot node);

  [[nodiscard]] bool is_mixed() const { return members_.size() > 1; }
  /// Without empty classes. The nodes of each ascend.
  [[nodiscard]] const std::map<core::HostClassId, std::vector<NodeSlot>>& members() const {
    return members_;
  }
  /// The coarsest level that tells two classes apart; `none` if they are one class.
  [[nodiscard]] HostClassRule first_difference(core::HostClassId a, core::HostClassId b) const;
  [[nodiscard]] bool are_alike(core::HostClassId a, core::HostClassId b, HostClassRule level) const;
  [[nodiscard]] Owners owners(core::HostClassId host_class, HostClassRule level,
                              const NodeBook& nodes) const;

 private:
  template <class>
  friend struct core::Stored;

  std::map<core::HostClassId, Kin> kin_;
  std::map<core::HostClassId, std::vector<NodeSlot>> members_;
  mutable std::map<core::HostClassId, std::uint64_t> counted_owners_;  ///< until a class changes
};

}  // namespace nexa::validator
