#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/model/cluster_setup.hpp"
#include "core/result.hpp"
#include "formats/config/cluster_file.hpp"

// Slurm's nodes in the terms of a cluster file.

namespace nexa::cli {

/// The output of sinfo for `parse_slurm_nodes`. Errors: those of running it.
core::Result<std::string> list_slurm_nodes();

/// Tier, owner, site and rack come from the features `nexa_tier_*` and so on. What Slurm does not
/// say is empty or zero. Errors: `corrupt`; `not_found` if there is no node.
core::Result<std::vector<core::VirtualNode>> parse_slurm_nodes(std::string_view sinfo);

/// A node of the cluster file with all that Slurm says about it. It loses the tier and the
/// capabilities that it has become too small for.
core::VirtualNode as_in_slurm(const formats::ClusterFile& cluster, core::VirtualNode node,
                              const core::VirtualNode& in_slurm);

/// A key of a node's entry, with its values as YAML. An empty value stands for no key.
struct KeyChange {
  std::string key;
  std::string from;
  std::string to;
  friend auto operator<=>(const KeyChange&, const KeyChange&) = default;
};
std::vector<KeyChange> changed_keys(const core::VirtualNode& from, const core::VirtualNode& to);
/// `memory 2 GiB -> 4 GiB, cores 4 -> 8`
std::string changes_text(const std::vector<KeyChange>& changes);

}  // namespace nexa::cli
