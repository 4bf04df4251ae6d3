#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/ids.hpp"
#include "core/storage/stored.hpp"
#include "validator/fact.hpp"
#include "validator/job_book.hpp"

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

  void name(const HostClassNamed& fact);
  void add(core::HostClassId host_class, NodeSlot node);
  void remove(core::HostClassId host_class, NodeSlot node);
  void note_work(core::HostClassId host_class);

  [[nodiscard]] bool is_mixed() const { return members_.size() > 1; }
  /// Without empty classes. The nodes of each ascend.
  [[nodiscard]] const std::map<core::HostClassId, std::vector<NodeSlot>>& members() const {
    return members_;
  }
  /// The coarsest level that tells two classes apart; `none` if they are one class.
  [[nodiscard]] HostClassRule first_difference(core::HostClassId a, core::HostClassId b) const;
  [[nodiscard]] bool are_alike(core::HostClassId a, core::HostClassId b, HostClassRule level) const;
  /// The part of the recent work that ran in this class, in millionths. Unlike a count of nodes or
  /// owners, it cannot be raised by idle identities.
  [[nodiscard]] std::uint32_t share_ppm(core::HostClassId host_class, HostClassRule level) const;

 private:
  template <class>
  friend struct core::Stored;

  std::map<core::HostClassId, Kin> kin_;
  std::map<core::HostClassId, std::vector<NodeSlot>> members_;
  std::map<core::HostClassId, std::uint32_t> recent_work_;  ///< replicas, fading
  std::uint32_t since_halving_ = 0;
};

}  // namespace nexa::validator
