#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "daemon/cluster.hpp"

// What fault attribution has concluded about nodes, for people.

namespace nexa::daemon {

/// The members `assessment` and `controls` of a node's row, and `pardon` if it had one. `viewer` is
/// the only submitter that the evidence may name; empty: any.
nlohmann::ordered_json assessment_json(const Cluster& cluster, const NodeRecord& node,
                                       const std::string& viewer);

/// A line for nexad's log.
std::string assessed_text(const Cluster& cluster, const validator::NodeAssessed& assessed);

/// The time in UTC, rounded up to a second.
std::string until_text(core::Time time);

}  // namespace nexa::daemon
