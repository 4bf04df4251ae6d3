// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "plugins/slurm/replica_mark.hpp"

namespace nexa::slurm {

/// Fault domains as text, such as `machine=n1` and `owner=alice-lab`.
using FaultDomains = std::vector<std::string>;

/// The domains of a node, from its name and its Slurm features, which commas separate:
/// `nexa_owner_NAME`, `nexa_rack_NAME` and `nexa_site_NAME` count, others do not. A node without
/// one of these stands for itself, as its `machine` says already.
FaultDomains fault_domains(std::string_view node, std::string_view features);

/// What a Slurm job says, in its SystemComment, of where it has run:
/// `nexapod:ran=machine=n1,owner=alice-lab`. Slurm itself forgets this when the job is requeued,
/// and who owned a node when the node is removed.
std::string to_trace(const FaultDomains& domains);

/// Nothing for any other text.
FaultDomains parse_trace(std::string_view system_comment);

/// A job of a nexad: two of them may have jobs of the same number.
using ReplicaGroup = std::uint64_t;
constexpr ReplicaGroup group_of(const ReplicaMark& mark) {
  return ReplicaGroup{mark.of} << 32 | mark.key.job.value;
}

/// Where the replicas of each job run or have run. A domain stays taken for as long as Slurm knows
/// any replica of the job, unless the mark of another one says that it has failed there.
class ReplicaGroups {
 public:
  void take(const ReplicaMark& replica, const FaultDomains& domains);

  /// The domains that the replica must keep away from. Two never share a machine, whatever its mark
  /// wants to be kept apart; if that is nothing at all, replicas may be anywhere. Valid until
  /// something is taken or forgotten.
  std::vector<std::string_view> taken(const ReplicaMark& replica) const;

  /// Forgets all jobs but these.
  void keep_only(const std::unordered_set<ReplicaGroup>& jobs);

 private:
  struct Taken {
    std::uint32_t replica;
    std::uint32_t attempt;
    std::string domain;
    friend bool operator==(const Taken&, const Taken&) = default;
  };
  std::unordered_map<ReplicaGroup, std::vector<Taken>> taken_;
};

}  // namespace nexa::slurm
