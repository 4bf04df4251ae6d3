#pragma once

#include <string>

namespace nexa::protocol {

/// The identities of a cluster's keys: `NAME/coordinator`, `NAME/node/cpu-1`. In statements they
/// stand behind `https://`.
inline std::string coordinator_name(const std::string& cluster) {
  return cluster + "/coordinator";
}

inline std::string node_name(const std::string& cluster, const std::string& node) {
  return cluster + "/node/" + node;
}

}  // namespace nexa::protocol
