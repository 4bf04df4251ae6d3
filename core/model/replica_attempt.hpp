#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/ids.hpp"

namespace nexa::core {

/// An attempt to run a replica, by which nexad, nodes and Slurm speak of it.
struct ReplicaAttempt {
  JobId job;
  ReplicaId replica;
  std::uint32_t attempt = 0;  ///< the first is 0
  friend constexpr auto operator<=>(const ReplicaAttempt&, const ReplicaAttempt&) = default;
};

/// `12.1.0` is the first attempt of replica 1 of job 12. One attempt has one text, since that is
/// also the name of its folder.
std::string to_text(const ReplicaAttempt& attempt);
/// Nothing for any other text.
std::optional<ReplicaAttempt> parse_replica_attempt(std::string_view text);

}  // namespace nexa::core
