#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "daemon/state/cluster.hpp"

// What fault attribution has concluded about nodes, for people.

namespace nexa::daemon {

struct Assessment {
  /// `ok`, `suspect`, `kept_off`, `faulty`, `released` or `penalized`.
  std::string status = "ok";
  std::string evidence;       ///< empty for `ok`
  bool breaker_open = false;  ///< faulty, and not quarantined
};

std::string evidence_text(const Cluster& cluster, validator::Evidence evidence, core::JobId job);

/// `viewer` is the only submitter that the evidence may name; empty: any.
Assessment assessment_of(const Cluster& cluster, const NodeRecord& node, const std::string& viewer);

/// The members `assessment` and `controls` of a node's row, and `pardon` if it had one.
nlohmann::ordered_json assessment_json(const Cluster& cluster, const NodeRecord& node,
                                       const std::string& viewer);

/// The time in UTC, rounded up to a second.
std::string until_text(core::Time date);

/// The wrong results, crashes and slowness behind a node's estimate.
std::string estimate_text(const Cluster& cluster, const NodeRecord& node);

/// The last result of each test.
nlohmann::ordered_json tests_json(const Cluster& cluster, const NodeRecord& node);

}  // namespace nexa::daemon
