// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/replica_attempt.hpp"

namespace nexa::slurm {

using core::ReplicaAttempt;

/// What replicas of one job must not share, as bits.
enum FaultDomainKind : std::uint8_t {
  machine = 1,
  owner = 2,
  rack = 4,
  site = 8,
};

/// What a Slurm job says of itself when it runs a replica, in its AdminComment, which users can
/// read and only operators can write: `nexapod:replica=12.1.0;apart=machine,owner;of=1a2b3c4d`.
/// Behind that may stand `;failed=0,3`, and then `;ranking=n[1-2]>n5`.
struct ReplicaMark {
  ReplicaAttempt key;
  std::uint8_t apart = machine;  ///< bits of `FaultDomainKind`
  std::uint32_t of = 0;          ///< the nexad that numbers the jobs, since there may be several
  /// Replicas of the job that left no result. Only their machines are closed to this one.
  std::vector<std::uint32_t> failed{};
  /// Nodes that are tried before all others: host lists with `>` between them, the best first.
  std::string ranking{};
  friend bool operator==(const ReplicaMark&, const ReplicaMark&) = default;
};

/// The comment of a job that is one too many for its replica, and whose end says nothing of that.
/// Administrators read it, and users of replicas cannot change it.
inline constexpr std::string_view surplus_note =
    "nexapod: cancelled, since its replica has another job";

std::string to_text(const ReplicaMark& mark);

/// Nothing for any other text.
std::optional<ReplicaMark> parse_replica_mark(std::string_view admin_comment);

/// Reads the name of a nexad: eight hexadecimal digits, in lower case.
std::optional<std::uint32_t> parse_nexad(std::string_view text);

/// The bit of `machine`, `owner`, `rack` or `site`; zero for another word.
std::uint8_t fault_domain_kind(std::string_view word);

}  // namespace nexa::slurm
