#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// Four nodes of four owners, a trusted one, and money enough.
inline const std::string four_nodes = R"(
name: test.example/main
policy: fcfs+easy
nodes:
  - {name: "cpu-[1-4]", tier: cpu, owner: "lab-[1-4]", cores: 1, memory: 2 GiB, stake: 10}
  - {name: hpc-1, tier: hpc, owner: centre, cores: 2, memory: 4 GiB, stake: 100}
validation: {policy: fixed, target_nresults: 2, min_quorum: 2, trusted_tier: hpc}
credits: {price: "flat_per_tier:rates=3600000,fixed=10000", fee: 0.025, dispute_window: 1h, bond: 1}
welcome: 1000
)";

/// A cluster and the time of its last fact. Facts are recorded as a host records them.
class TestCluster {
 public:
  explicit TestCluster(const std::string& setup = four_nodes,
                       core::Time founded = core::at_seconds(1'700'000'000))
      : time_(founded) {
    Founded fact{.setup = {.file = setup}, .secret = base::sha256("a secret for tests")};
    base::Diagnostics diagnostics;
    if (const auto file =
            formats::decode_cluster(fact.setup, "", tier::default_catalog(), diagnostics)) {
      fact.rules = file->validation.config().rule_set;
    }
    auto made = Cluster::found(fact, time_, nullptr);
    if (!made) throw std::runtime_error(made.error().message);
    cluster_ = std::move(*made);
    record(fact);
  }

  /// A second later.
  core::Result<void> tell(const ClusterFact& fact) {
    return tell_at(time_ + core::seconds(1), fact);
  }
  core::Result<void> tell_at(core::Time time, const ClusterFact& fact) {
    time_ = time;
    auto done = cluster_->apply(fact, time_);
    record(fact);
    for (const ClusterEffect& effect : cluster_->effects()) effects_.push_back(effect);
    return done;
  }
  core::JobId ask(const core::JobDescription& job, const std::string& user = "alice") {
    const core::JobId id = cluster_->next_job();
    const auto done = tell(JobAsked{.job = id, .user = user, .description = job});
    if (!done) throw std::runtime_error(done.error().message);
    return id;
  }
  /// The replica ends, and its node commits to a result.
  core::Result<void> commit(core::JobId job, std::uint32_t replica) {
    return tell(ReplicaCommitted{.job = job,
                                 .replica = core::ReplicaId{replica},
                                 .commitment = base::sha256(std::to_string(replica)),
                                 .usage = {}});
  }
  core::Result<void> reveal(core::JobId job, std::uint32_t replica, const std::string& answer) {
    ResultRevealed fact;
    fact.job = job;
    fact.replica = core::ReplicaId{replica};
    fact.digest = base::sha256(answer);
    return tell(fact);
  }
  core::Result<void> lose(core::JobId job, std::uint32_t replica,
                          coordinator::ReplicaEnding ending) {
    return tell(ReplicaLost{.job = job,
                            .replica = core::ReplicaId{replica},
                            .ending = ending,
                            .how = "exit_status",
                            .message = "exited with status 3",
                            .exit_status = 3,
                            .usage = {}});
  }
  /// Everybody who runs a replica hands in the same answer.
  void answer_all(core::JobId job, const std::string& answer) {
    for (int round = 0; round < 10 && !(*this)[job].decided; ++round) {
      std::vector<std::uint32_t> open;
      for (const ReplicaRecord& replica : (*this)[job].replicas) {
        if (replica.phase == ReplicaPhase::on_node) open.push_back(replica.replica.value);
      }
      for (const std::uint32_t replica : open) static_cast<void>(commit(job, replica).has_value());
      for (const std::uint32_t replica : open) {
        static_cast<void>(reveal(job, replica, answer).has_value());
      }
    }
  }

  const JobRecord& operator[](core::JobId job) const { return *cluster_->find(job); }
  Cluster& operator*() { return *cluster_; }
  Cluster* operator->() { return cluster_.get(); }
  const Cluster* operator->() const { return cluster_.get(); }
  [[nodiscard]] core::Time time() const { return time_; }
  [[nodiscard]] const std::vector<RecordedFact>& log() const { return log_; }
  std::vector<ClusterEffect> take_effects() { return std::exchange(effects_, {}); }

 private:
  void record(const ClusterFact& fact) {
    log_.push_back({time_, fact, cluster_->decisions(), cluster_->entries()});
  }

  core::Time time_;
  std::unique_ptr<Cluster> cluster_;
  std::vector<RecordedFact> log_;
  std::vector<ClusterEffect> effects_;
};

inline core::JobDescription small_job(const std::string& name = "sample") {
  core::JobDescription job;
  job.name = name;
  job.command = {"true"};
  job.time_limit = core::seconds(60);
  job.outputs = {{.path = "out.txt", .comparator = "exact", .optional = false}};
  return job;
}

}  // namespace nexa::daemon
