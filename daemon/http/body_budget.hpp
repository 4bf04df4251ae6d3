#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace nexa::daemon {

/// Shares out the memory for request bodies, so that no one client can take all of it.
class BodyBudget {
 public:
  /// Returns its bytes when the last copy is destroyed, which must be before the budget is.
  using Reservation = std::shared_ptr<const void>;

  /// `identity` is empty for all clients that have not authenticated. Null: there is no room.
  Reservation reserve(const std::string& identity, std::uint64_t bytes) {
    constexpr std::uint64_t mib = std::uint64_t{1} << 20;
    const auto own = of_identity_.find(identity);
    const std::uint64_t used = own == of_identity_.end() ? 0 : own->second;
    if (all_ + bytes > 256 * mib || used + bytes > (identity.empty() ? 32 : 128) * mib) return {};
    all_ += bytes;
    of_identity_[identity] += bytes;
    return {this, [this, identity, bytes](const void*) {
              all_ -= bytes;
              if ((of_identity_[identity] -= bytes) == 0) of_identity_.erase(identity);
            }};
  }

 private:
  std::uint64_t all_ = 0;
  std::map<std::string, std::uint64_t> of_identity_;
};

}  // namespace nexa::daemon
