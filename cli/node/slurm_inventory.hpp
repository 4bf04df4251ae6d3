#pragma once

#include <string>
#include <string_view>

#include "core/model/cluster_setup.hpp"
#include "core/result.hpp"

namespace nexa::cli {

/// The entries under `nodes:` of a cluster file, with identical nodes joined, from the output of
/// `list_slurm_nodes`. Without features, the tier follows from the GPUs, and the owner is `owner`.
/// With `proposes_tiers`, the key `tiers` follows if the built-in ones would mix unlike nodes.
/// Errors: those of `parse_slurm_nodes`.
core::Result<std::string> node_entries(std::string_view sinfo, const std::string& owner,
                                       bool proposes_tiers = false);

/// With the memory and the owner that are assumed where Slurm names none.
core::VirtualNode with_assumptions(core::VirtualNode node, const std::string& owner);

}  // namespace nexa::cli
