#pragma once

#include <cstdint>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/model/fault_domain.hpp"
#include "core/storage/stored.hpp"

namespace nexa::coordinator {

/// Counts which owners check each other's results. A node controls when it is free, and could use
/// that to meet an accomplice. So two owners that meet far more often than their shares of all
/// meetings predict are *paired*, and count as one fault domain until the excess has faded.
///
/// Each owner has counters for its most frequent partners only (Misra and Gries, "Finding repeated
/// elements", 1982). They never overestimate.
class Meetings {
 public:
  void note(core::OwnerId one, core::OwnerId other);
  /// Appends the owners that are paired with this one.
  void list_paired(core::OwnerId owner, std::vector<core::FaultDomain>& domains) const;
  void prefetch(core::OwnerId owner) const { core::prefetch_element(owners_, owner.value); }

 private:
  template <class>
  friend struct core::Stored;

  struct Partner {
    core::OwnerId owner;
    std::uint32_t meetings = 0;
  };
  struct Record {
    std::uint32_t meetings = 0;
    std::vector<Partner> partners;
  };

  void count(core::OwnerId owner, core::OwnerId partner);
  void halve();

  std::vector<Record> owners_;  ///< by ID
  std::uint64_t total_ = 0;     ///< over all owners, so each meeting counts twice
};

}  // namespace nexa::coordinator
