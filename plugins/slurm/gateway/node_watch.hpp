// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <chrono>
#include <ctime>
#include <map>
#include <string>

#include "plugins/slurm/gateway/protocol.hpp"
#include "plugins/slurm/gateway/replica_table.hpp"

namespace nexa::slurm {

/// Reports changes of Slurm's nodes to nexad, and drains and resumes nodes.
class NodeWatch {
 public:
  static constexpr Instant interval = std::chrono::seconds(5);

  /// When `look` is due.
  [[nodiscard]] Instant next_look() const { return next_look_; }
  /// A line for nexad; empty if nothing has changed or slurmctld has not responded.
  std::string look(Instant now);
  /// A line for the log; empty after a success.
  std::string drain(const DrainCommand& command);
  std::string set_features(FeaturesCommand command);

 private:
  std::string compare();

  std::map<std::string, NodeReport> reported_;
  std::string default_partition_;
  std::time_t nodes_updated_ = 0;  ///< by slurmctld's clock
  std::time_t partitions_updated_ = 0;
  Instant next_look_ = Instant::min();
};

}  // namespace nexa::slurm
