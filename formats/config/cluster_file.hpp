#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/model/cluster_setup.hpp"
#include "core/result.hpp"
#include "formats/config/agent_fields.hpp"
#include "formats/config/check_fields.hpp"
#include "formats/config/cluster_controls.hpp"
#include "formats/config/cluster_slurm.hpp"
#include "formats/config/credit_fields.hpp"
#include "formats/config/key_places.hpp"
#include "formats/config/policy_text.hpp"
#include "formats/config/retention.hpp"
#include "formats/config/screening_fields.hpp"
#include "formats/config/validation_fields.hpp"
#include "tier/catalog.hpp"

namespace nexa::formats {

/// A cluster of virtual nodes on one machine, as `configs/local.yaml` describes it, or of the nodes
/// of a Slurm cluster.
struct ClusterFile {
  std::string name;   ///< of the cluster, and of its ledger: `nexapod.local/main`
  PolicyText policy;  ///< of the engine
  std::vector<core::VirtualNode> nodes;
  std::set<std::string> priced_nodes;  ///< those with a `price`
  std::string trusted_tier;            ///< whose nodes arbitrate and run nothing else; empty: none
  ValidationSource validation;
  CreditSource credits;
  std::vector<core::SponsorPurse> sponsors;
  core::Credits welcome{};  ///< granted to each user who submits for the first time
  std::optional<std::uint32_t> prepaid_tasks{};  ///< of an array; none: all
  std::vector<std::string> administrators;       ///< users who may do what root may
  ControlSettings controls;
  std::optional<SlurmSettings> slurm;   ///< its nodes run the replicas; none: this machine does
  std::vector<std::string> software{};  ///< directories that jobs may mount, and those below
  Retention retention{};
  std::optional<ScreeningSettings> screening{};  ///< none: only suspects, and on request
  CheckSettings checks{};
  AgentSettings agents{};
  KeyPlaces keys{};
  tier::Catalog catalog{};  ///< the other members have the present names of its tiers

  /// By position in the catalogue.
  [[nodiscard]] core::TierMask trusted_ranks() const {
    return trusted_tier.empty() ? 0 : 1U << tier::find_tier(catalog, trusted_tier)->value;
  }
};

/// All that is written about a cluster, from which it can be made again when its files have
/// changed.
struct ClusterText {
  std::string file;          ///< the text of the cluster file
  std::string policy = {};   ///< the text of the policy file that it names; empty if it names none
  std::string catalog = {};  ///< likewise of the tier catalogue
  friend bool operator==(const ClusterText&, const ClusterText&) = default;
};

/// Reads a cluster file, and the policy file and catalogue that it names, relative to itself. Says
/// which of them cannot be read; whatever else is wrong is for `decode_cluster` to say.
core::Result<ClusterText> read_cluster_text(const std::string& file,
                                            base::Diagnostics& diagnostics);

/// `file` is the name that messages show, `tiers` the default catalogue. All errors go to
/// `diagnostics`; the result repeats the first. Names of nodes are unique; tiers and capabilities
/// exist; there are enough owners and machines for the rules of validation
/// (`validator::domains_needed`).
core::Result<ClusterFile> decode_cluster(const ClusterText& text, const std::string& file,
                                         const tier::Catalog& tiers,
                                         base::Diagnostics& diagnostics);
/// Both in one.
core::Result<ClusterFile> load_cluster(const std::string& file, const tier::Catalog& tiers,
                                       base::Diagnostics& diagnostics);

/// JSON Schema and reference page of a cluster file.
std::string cluster_json_schema();
std::string cluster_reference();

}  // namespace nexa::formats
