#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <vector>

#include "tests/validator/desk.hpp"

namespace nexa::validator::test {

/// A host with default parameters that runs every replica at once, control jobs too.
class Site {
 public:
  /// What a replica gives: a variant of the answer (0 is the right one), or one of these.
  static constexpr std::uint64_t crash = UINT64_MAX;
  static constexpr std::uint64_t false_proof = UINT64_MAX - 1;
  using Program = std::function<std::uint64_t(std::uint32_t node)>;

  /// Workers are numbered from 1, trusted nodes from 101.
  explicit Site(std::uint32_t workers, std::uint32_t trusted = 0,
                const ValidatorConfig& config = {})
      : desk(config) {
    for (std::uint32_t id = 1; id <= workers; ++id) workers_.push_back(id);
    for (std::uint32_t id = 101; id <= 100 + trusted; ++id) trusted_.push_back(id);
    desk.join(1, workers);
    for (const std::uint32_t id : trusted_) {
      NodeJoined fact = desk.node(id);
      fact.trusted = true;
      fact.tier = 1;
      desk.tell(fact);
    }
  }

  /// Runs a job, and all checks that follow from it. Workers take turns.
  const Said& run(std::uint32_t user, std::uint64_t program, const Program& computes) {
    const std::uint32_t job = next_job_++;
    programs_[job] = computes;
    desk.now += core::seconds(1);
    desk.tell(JobSubmitted{.job = core::JobId{job},
                           .rules = rules,
                           .value = core::Credits::whole(1),
                           .job_class = {},
                           .submitter = core::UserId{user},
                           .program = ProgramId{program}});
    settle();
    return desk.verdicts.at(job);
  }
  void run(std::uint32_t jobs, std::uint32_t user, std::uint64_t program, const Program& computes) {
    for (std::uint32_t i = 0; i < jobs; ++i) run(user, program, computes);
  }

  /// Carries out decisions until there are none.
  void settle() {
    for (bool busy = true; busy;) {
      const std::vector<Wish> wishes = desk.step();
      for (const Wish& wish : wishes) carry_out(wish);
      busy = !wishes.empty() || (runs_controls && !desk.controls_wanted.empty());
      if (runs_controls) submit_controls();
    }
    desk.validator.check();
  }

  [[nodiscard]] NodeStanding standing(std::uint32_t node) const {
    return desk.validator.standing(core::NodeId{node}).value();
  }
  [[nodiscard]] std::vector<std::uint32_t> nodes_that_were(NodeStatus status) const {
    std::vector<std::uint32_t> nodes;
    for (const NodeAssessed& one : desk.assessed) {
      if (one.status == status) nodes.push_back(one.node.value);
    }
    return nodes;
  }
  [[nodiscard]] bool nobody_is_penalized() const {
    return desk.convicts.empty() && desk.quarantined.empty() && desk.forfeited.empty();
  }

  Desk desk;
  Redundancy rules = rules_of(RedundancyPolicy::fixed);
  /// What broken nodes give for every job, control jobs too; 0 leaves the job's answer.
  std::map<std::uint32_t, std::function<std::uint64_t()>> defects;
  bool runs_controls = true;
  std::uint32_t controls = 0;

 private:
  void submit_controls() {
    for (const core::NodeId node : std::exchange(desk.controls_wanted, {})) {
      ++controls;
      desk.tell(JobSubmitted{.job = core::JobId{next_job_++},
                             .rules = rules,
                             .value = {},
                             .job_class = {},
                             .control_of = node});
    }
  }

  std::uint32_t choose(const Wish& wish) {
    if (wish.send.only_node) return wish.send.only_node->value;
    const bool judges = wish.send.min_trust == TrustBucket::trusted;
    const std::vector<std::uint32_t>& pool = judges ? trusted_ : workers_;
    for (std::size_t i = 0; i < pool.size(); ++i) {
      const std::uint32_t node = pool[(judges ? i : turn_++) % pool.size()];
      const auto domain = core::FaultDomain::of(core::NodeId{node});
      const bool avoided = std::binary_search(wish.avoid.begin(), wish.avoid.end(), domain);
      if (!avoided && !desk.quarantined.contains(node)) return node;
    }
    return 0;
  }

  void carry_out(const Wish& wish) {
    const core::JobId job = wish.send.job;
    const core::ReplicaId replica = wish.send.replica;
    const std::uint32_t node = choose(wish);
    if (node == 0) return desk.tell(ReplicaUnplaceable{job, replica});
    desk.place(job.value, replica.value, {node});
    std::uint64_t answer = defects.contains(node) ? defects.at(node)() : 0;
    if (answer == 0 && programs_.contains(job.value)) answer = programs_.at(job.value)(node);
    if (answer == crash) return desk.tell(ReplicaFailed{job, replica, FailureKind::error, 127});
    if (answer == false_proof)
      return desk.tell(ReplicaFailed{job, replica, FailureKind::bad_proof});
    desk.tell(ResultReported{job, replica, digest_of(job.value, answer), {}, answer == 0});
  }

  std::vector<std::uint32_t> workers_;
  std::vector<std::uint32_t> trusted_;
  std::map<std::uint32_t, Program> programs_;
  std::uint32_t next_job_ = 1;
  std::size_t turn_ = 0;
};

inline std::uint64_t reproducible(std::uint32_t /*node*/) {
  return 0;
}
inline std::uint64_t prints_hostname(std::uint32_t node) {
  return node;
}
inline Site::Program differs_on(std::uint32_t victim, std::uint64_t answer = 7) {
  return [victim, answer](std::uint32_t node) { return node == victim ? answer : 0; };
}

}  // namespace nexa::validator::test
