#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/node.hpp"
#include "core/storage/stored.hpp"
#include "core/time.hpp"

namespace nexa::tier {

/// Equal for like nodes: one declared tier and speed, host class, number of cores and GPU model.
std::string kind_of(const core::NodeSpec& spec);
/// Of work that is the same on all nodes, in millionths per second.
std::int64_t rate_of(core::Duration took);

/// The rates at which nodes have run their screenings, and which nodes stay well below their like
/// nodes. Costs about 1 KiB per node, and constant time per screening.
class RateBook {
 public:
  struct Sample {
    core::Time time{};
    std::int64_t rate = 0;  ///< see `rate_of`
  };
  struct Record {
    std::string kind;                 ///< equal for like nodes
    std::vector<Sample> samples;      ///< the latest, oldest first
    std::int64_t level = 0;           ///< their recent median
    std::int64_t noise_permille = 0;  ///< the mean step between two
    std::int64_t share_permille = 0;  ///< of the like nodes' rate; zero: unknown
    bool is_slow = false;
  };

  /// A node that has become another kind starts again. Returns whether `is_slow` has changed.
  bool add(core::NodeId node, const std::string& kind, Sample sample);
  /// Null before the node's first sample.
  [[nodiscard]] const Record* find(core::NodeId node) const;
  [[nodiscard]] bool is_slow(core::NodeId node) const;
  void forget(core::NodeId node);

 private:
  template <class>
  friend struct core::Stored;

  void compare(Record& record, const std::vector<core::NodeId>& peers) const;

  std::map<core::NodeId, Record> records_;
  std::map<std::string, std::vector<core::NodeId>> kinds_;  ///< the nodes that were screened last
};

}  // namespace nexa::tier
