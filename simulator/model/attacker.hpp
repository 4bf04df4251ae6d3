#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/node.hpp"
#include "core/strategy.hpp"
#include "simulator/behaviour.hpp"
#include "validator/validator.hpp"

namespace nexa::simulator {

/// The nodes that follow a `core::Strategy`, and what they know together. Nodes are named by their
/// machines, which keep their numbers under new identities.
class Attacker {
 public:
  explicit Attacker(const core::Strategy& strategy) : strategy_(strategy) {}

  void add(core::NodeId machine, std::uint32_t cores);
  [[nodiscard]] bool owns(core::NodeId machine) const { return members_.contains(machine); }
  [[nodiscard]] const core::Strategy& strategy() const { return strategy_; }
  /// `spec` has the price that the node would be paid without one of its own.
  [[nodiscard]] core::NodeSpec declared(core::NodeSpec spec) const;
  [[nodiscard]] std::uint32_t gang_of(core::NodeId machine) const {
    return members_.at(machine).gang;
  }
  /// Whether it takes work now.
  [[nodiscard]] bool is_free(core::NodeId machine) const;

  struct Plan {
    core::Duration duration{};
    std::uint32_t lies_with = 0;  ///< see `Assignment`
  };
  /// A replica on so many cores starts on the machine, whose identity is `node`.
  Plan begin(const Assignment& assignment, std::uint32_t cores, bool is_check, core::NodeId node,
             const validator::Validator& validator);
  /// A result is handed in, or the job is decided. Both append the machines that become free or
  /// busy by that.
  void handed_in(core::JobId job, std::vector<core::NodeId>& changed);
  void decided(core::JobId job, std::vector<core::NodeId>& changed);
  /// Whether the machine leaves after this verdict, to rejoin under a new identity.
  bool learn(core::NodeId machine, const OwnVerdict& verdict);
  void rejoined(core::NodeId machine);

 private:
  struct Member {
    std::uint32_t gang = 0;
    bool is_on_call = false;
    std::uint32_t results = 0;  ///< of this identity
    bool has_stopped = false;
    bool is_leaving = false;
    std::vector<core::Time> cores_free_at;
  };
  struct Gang {
    std::uint32_t size = 0;
    std::vector<core::NodeId> on_call;
    std::uint32_t open_lies = 0;  ///< handed in, without a verdict
  };
  struct Lie {
    std::uint32_t gang = 0;
    bool is_handed_in = false;
  };

  [[nodiscard]] bool starts_lie(const Member& member, const Assignment& assignment,
                                core::NodeId node, const validator::Validator& validator) const;
  /// How long a replica waits for real cores, if the node has declared more than it has.
  static core::Duration wait_for_cores(Member& member, const Assignment& assignment,
                                       std::uint32_t cores);

  core::Strategy strategy_;
  std::map<core::NodeId, Member> members_;
  std::vector<Gang> gangs_;
  std::map<core::JobId, Lie> lies_;
};

}  // namespace nexa::simulator
