#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "tests/validator/desk.hpp"

namespace nexa::validator::test {

/// What a node computes: a value, zero if right, and its last bits.
struct ClassOutput {
  std::uint64_t value = 0;
  std::uint64_t bits = 0;
};

/// Nodes 10 to 19 are of class 1, 20 to 29 of class 2, and so on; those from 100 on are trusted.
struct ClassMesh : Desk {
  explicit ClassMesh(const std::vector<std::uint32_t>& ids, const ValidatorConfig& config = quiet())
      : Desk(config) {
    for (const std::uint32_t id : ids) {
      NodeJoined fact = node(id);
      fact.host_class = classes[id] = core::HostClassId{static_cast<std::uint16_t>(id / 10 % 10)};
      fact.trusted = id >= 100;
      tell(fact);
    }
  }
  static ValidatorConfig quiet() {
    ValidatorConfig config = test::quiet();
    config.cross_class_ppm = 0;
    return config;
  }
  [[nodiscard]] bool allows(const Wish& wish, std::uint32_t id) const {
    const auto avoids = [&](auto domain) {
      return std::binary_search(wish.avoid.begin(), wish.avoid.end(),
                                core::FaultDomain::of(domain));
    };
    if (wish.send.only_node) return wish.send.only_node->value == id;
    return (id >= 100) == (wish.send.min_trust == TrustBucket::trusted) &&
           !avoids(core::NodeId{id}) && !avoids(classes.at(id)) &&
           wish.send.other_than != classes.at(id) &&
           (wish.send.host_class == core::HostClassId{} || wish.send.host_class == classes.at(id));
  }
  /// Each replica runs on the first node of `preferred` that it may, or else on the lowest.
  void proceed(std::vector<std::uint32_t> preferred = {}) {
    for (const auto& [id, host_class] : classes) preferred.push_back(id);
    for (std::vector<Wish> fresh = step(); !fresh.empty(); fresh = step()) {
      for (const Wish& wish : fresh) {
        const auto found = std::find_if(preferred.begin(), preferred.end(), [&](std::uint32_t id) {
          return allows(wish, id) && !absent.contains(id);
        });
        if (found != preferred.end()) {
          compute(wish.send, *found);
        } else if (std::none_of(absent.begin(), absent.end(),
                                [&](auto id) { return allows(wish, id); })) {
          tell(ReplicaUnplaceable{wish.send.job, wish.send.replica});
        }
      }
    }
  }
  void compute(const SendReplica& send, std::uint32_t id) {
    const ClassOutput own = output(id, send.purpose);
    std::vector<Comparison> comparisons;
    for (const auto& [replica, other] : outputs[send.job.value]) {
      if (other.value != own.value || other.bits == own.bits) continue;
      comparisons.push_back(
          {.other = core::ReplicaId{replica}, .is_rounding = true, .is_unjudged = is_unjudged});
    }
    outputs[send.job.value][send.replica.value] = own;
    ran[send.job.value].push_back(id);
    place(send.job.value, send.replica.value, {id});
    report(send.job.value, send.replica.value, 1000 * own.value + own.bits, comparisons);
  }
  const Said& work(const std::vector<std::uint32_t>& preferred) {
    submit(++jobs, rules);
    proceed(preferred);
    return verdicts.at(jobs);
  }

  using Nodes = std::vector<std::uint32_t>;
  Redundancy rules = rules_of(RedundancyPolicy::fixed);
  std::function<ClassOutput(std::uint32_t, Purpose)> output = [](std::uint32_t id, Purpose) {
    return ClassOutput{0, id / 10 % 10};
  };
  bool is_unjudged = false;
  std::set<std::uint32_t> absent;
  std::map<std::uint32_t, core::HostClassId> classes;
  std::map<std::uint32_t, std::map<std::uint32_t, ClassOutput>> outputs;
  std::map<std::uint32_t, Nodes> ran;
  std::uint32_t jobs = 0;
};

}  // namespace nexa::validator::test
