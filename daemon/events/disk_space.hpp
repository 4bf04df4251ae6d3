#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "daemon/state/outages.hpp"

namespace nexa::daemon {

/// The file system of the state directory. Its reserves let the event log go on when results no
/// longer fit.
struct DiskSpace {
  struct Stock {
    std::uint64_t free = 0;
    std::uint64_t total = 0;  ///< zero: it has no limit
    std::uint64_t reserve = 0;

    /// `is_lacking`: it was found too low before, and must now exceed the reserve clearly.
    [[nodiscard]] bool is_too_low(bool is_lacking) const {
      return total != 0 && free < reserve + (is_lacking ? reserve / 8 : 0);
    }
  };
  Stock bytes;
  Stock inodes;

  [[nodiscard]] Shortage shortage(Shortage known) const;
};

/// Nothing if the file system does not answer.
std::optional<DiskSpace> disk_space_of(const std::string& path);

}  // namespace nexa::daemon
