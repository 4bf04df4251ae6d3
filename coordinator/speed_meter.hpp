#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/ids.hpp"
#include "core/storage/stored.hpp"
#include "core/time.hpp"

namespace nexa::coordinator {

/// The speeds by which nodes are matched, in thousandths of the reference speed, from the run times
/// of replicas of the same job. Unlike `WorkMeter`, which guards pay, it learns from timeouts, and
/// lists speeds in coarse steps, because each one is a node class to the engine.
class SpeedMeter {
 public:
  struct Run {
    core::NodeId node;
    core::Duration took{};
    bool timed_out = false;
    bool is_reference = false;  ///< a trusted node, whose declared speed is believed
    std::uint32_t cores = 1;
  };

  /// Runs below `least_measured_time` include much latency, so they compare only with each other.
  enum class Runs : std::uint8_t { long_ones, short_ones };
  explicit SpeedMeter(Runs runs = Runs::long_ones) : runs_(runs) {}

  /// A node that declares another speed starts again.
  void declare(core::NodeId node, std::uint32_t speed);
  /// `runs` belong to an accepted job, slowest first.
  void compare(std::span<const Run> runs, core::Time now);
  /// A slow node may get no work that shows its recovery. So those without a recent measurement are
  /// listed at their declared speed again, until their next one. Returns them.
  std::vector<core::NodeId> expire(core::Time now);
  /// None expires earlier.
  [[nodiscard]] core::Time next_expiry() const { return next_expiry_; }

  [[nodiscard]] std::uint32_t listed(core::NodeId node) const { return nodes_[node.value].listed; }
  [[nodiscard]] std::uint32_t measured(core::NodeId node) const {
    return nodes_[node.value].measured;
  }
  [[nodiscard]] std::uint32_t declared(core::NodeId node) const {
    return nodes_[node.value].declared;
  }
  /// The lowest of its latest speeds on jobs of fewer cores, beside partners of known speed. Zero
  /// if there is none.
  [[nodiscard]] std::uint32_t measured_below(core::NodeId node, std::uint32_t cores) const;
  [[nodiscard]] bool is_empty() const { return nodes_.empty(); }
  [[nodiscard]] bool is_uneven() const { return levels_.size() > 1 || !expiries_.empty(); }
  /// The lowest listed speed that is at least `need`. Zero if all nodes reach that, or none.
  [[nodiscard]] std::uint32_t level_for(std::uint32_t need) const;
  /// The highest speed that a quarter of the nodes reach.
  [[nodiscard]] std::uint32_t upper_quartile() const;
  void prefetch(core::NodeId node, core::Prefetch what) const;

 private:
  template <class>
  friend struct core::Stored;

  struct Sample {
    core::NodeId partner;
    std::uint32_t ratio_permille = 1000;  ///< the node's speed to the partner's
    std::uint32_t cores = 1;
    bool has_reference = false;
  };
  struct Node {
    std::uint32_t declared = 0;
    std::uint32_t measured = 0;
    std::uint32_t listed = 0;
    std::vector<Sample> samples;  ///< the latest
  };

  void estimate(Node& node);
  void list(Node& node, std::uint32_t speed);

  Runs runs_;
  std::vector<Node> nodes_;                        ///< by ID
  std::map<std::uint32_t, std::uint32_t> levels_;  ///< the number of nodes at each listed speed
  std::map<core::NodeId, core::Time> expiries_;    ///< of nodes below their declared speed
  core::Time next_expiry_ = core::never;
};

/// The speed at which the jobs of each family just finish within their time limits.
class SpeedNeeds {
 public:
  /// A result that no other node has confirmed may have been held back, so it can only lower the
  /// need. Run times may vary by chance, so there are no needs until a replica has timed out.
  void add(std::uint64_t family, std::uint32_t need, bool is_confirmed, bool had_timeout);
  /// That of all recent jobs, for a family without results. Zero if there are none.
  [[nodiscard]] std::uint32_t of(std::uint64_t family) const;

 private:
  template <class>
  friend struct core::Stored;

  std::map<std::uint64_t, std::vector<std::uint32_t>> families_;
  std::vector<std::uint32_t> all_;
};

}  // namespace nexa::coordinator
