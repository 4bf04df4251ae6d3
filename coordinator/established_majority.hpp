#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "core/request.hpp"

namespace nexa::coordinator {

/// Decides whether established nodes are enough for a kind of request.
///
/// The validator asks for established nodes once they are the majority of all nodes. They may still
/// be few among the nodes with a GPU, and GPU jobs would then queue for those few while the others
/// never earn trust. So its rule is applied to each kind of request as well: from when established
/// nodes have most of the slots, until half of those have gone.
class EstablishedMajority {
 public:
  bool holds(core::Request request, std::uint64_t established_slots, std::uint64_t all_slots) {
    request.slots = 0;
    std::uint64_t& most = most_established_[request];
    if (2 * established_slots < most) most = 0;
    if (most > 0 || 2 * established_slots > all_slots) most = std::max(most, established_slots);
    return most > 0;
  }

 private:
  std::map<core::Request, std::uint64_t> most_established_;
};

}  // namespace nexa::coordinator
