#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "cli/node/node_slurm.hpp"
#include "core/credits.hpp"
#include "core/result.hpp"
#include "tier/catalog.hpp"
#include "tier/classify.hpp"
#include "tier/profile.hpp"

namespace nexa::cli {

/// What an administrator says of a node that joins.
struct NodeClaims {
  std::string name;  ///< in Slurm; empty: the host's
  std::string owner;
  std::string site = "main";
  std::string rack;                               ///< empty: none
  std::string tier;                               ///< empty: as measured
  core::Credits price = core::Credits::whole(1);  ///< per core hour
  core::Credits stake;
};

/// A node as a cluster file and Slurm have to know it.
struct NodeRegistration {
  std::string name;
  std::string tier;
  std::string reason;            ///< for the tier
  nlohmann::ordered_json entry;  ///< of `nodes` in the cluster file
  std::string slurm_conf;        ///< the node's line
  std::string dynamic_slurmd;    ///< command that starts slurmd for a node without such a line
  bool has_gpus = false;         ///< which Slurm has to be told of in gres.conf, too
};

/// Puts together what was measured and what is claimed. Errors: `invalid_argument` for a name that
/// a cluster file, and a feature of Slurm, cannot hold; `not_found` for an unknown tier.
core::Result<NodeRegistration> register_node(const NodeClaims& claims, const tier::Profile& profile,
                                             const tier::Catalog& catalog);

/// The entry in YAML's usual form, to be put below `nodes:`.
std::string entry_text(const nlohmann::ordered_json& entry);

}  // namespace nexa::cli
