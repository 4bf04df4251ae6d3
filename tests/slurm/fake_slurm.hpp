// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <variant>
#include <vector>

#include "plugins/slurm/gateway/gateway.hpp"

namespace nexa::slurm {

using std::chrono::milliseconds;
using std::chrono::seconds;

inline std::string submit_text(const std::string& key, const std::string& more = "") {
  return R"({"submit":{"key":")" + key +
         R"(","apart":["machine","owner"],"user":"alice","name":"nexa","cores":1,)" +
         R"("memory_mib":100,"time_limit_min":5)" + more + "}}";
}

inline std::string cancel_text(const std::string& key) {
  return R"({"cancel":{"key":")" + key + R"("}})";
}

/// A Slurm that a test drives. It starts jobs at once and ends them when it is told to.
class FakeSlurm : public Controller {
 public:
  Answer submit(const SubmitCommand& command) override {
    if (!answers) return NoAnswer{"down", false};
    const std::uint32_t id = next_id++;
    const bool is_taken = !loses_requests;
    if (is_taken) jobs[id] = make(command.key, id);
    if (is_taken) jobs[id].priority = next_priority--;
    if (loses_answers) return NoAnswer{"timeout", true};
    return Accepted{id, 1000};
  }

  core::Result<std::vector<ReplicaJob>> recall(const std::set<ReplicaAttempt>& keys) override {
    if (!answers) return core::make_error(core::ErrorCode::unreachable, "down");
    std::vector<ReplicaJob> found = recorded;
    std::erase_if(found, [&](const ReplicaJob& job) { return !keys.contains(job.key); });
    return found;
  }

  Answer cancel(std::uint32_t id, const ReplicaAttempt& key) override {
    if (!answers) return NoAnswer{"down", false};
    const auto found = jobs.find(id);
    if (found != jobs.end() && found->second.key == key) end(id, JobEnding::cancelled);
    return Accepted{id};
  }

  Answer cancel_surplus(std::uint32_t id, const ReplicaAttempt& key) override {
    if (!answers) return NoAnswer{"down", false};
    if (locked.contains(id)) return refuse_locked();
    const auto found = jobs.find(id);
    if (found != jobs.end() && found->second.key == key) jobs.erase(found);
    return Accepted{id};
  }

  Answer release(std::uint32_t id, const std::string& user) override {
    if (!answers) return NoAnswer{"down", false};
    if (locked.contains(id)) return refuse_locked();
    if (user != "alice") return Refused{"Access/permission denied"};
    batch_jobs.at(id) = BatchState::waiting;
    released.push_back(id);
    return Accepted{id};
  }

  Answer prefer(std::uint32_t id, const ReplicaAttempt& key, std::uint32_t site_factor) override {
    if (!answers) return NoAnswer{"down", false};
    if (locked.contains(id)) return refuse_locked();
    if (refuses_changes) return Refused{"not now", true};
    EXPECT_EQ(jobs.at(id).key, key);
    jobs.at(id).site_factor = site_factor;
    return Accepted{id};
  }

  Answer advance(std::uint32_t id, const ReplicaAttempt& key, std::uint32_t points) override {
    if (!answers) return NoAnswer{"down", false};
    if (locked.contains(id)) return refuse_locked();
    EXPECT_EQ(jobs.at(id).key, key);
    jobs.at(id).priority += points;
    return Accepted{id};
  }

  std::variant<Look, Unchanged, NoAnswer> look(const std::set<std::uint32_t>&,
                                               bool needs_all) override {
    if (!answers) return NoAnswer{"down", true};
    ++looks;
    if (!needs_all && jobs == shown && batch_jobs == shown_batch_jobs) return Unchanged{};
    shown = jobs;
    shown_batch_jobs = batch_jobs;
    Look look;
    look.cost = cost_of_look;
    for (const auto& [id, state] : batch_jobs) look.batch_jobs.push_back({id, state});
    for (const auto& [id, job] : jobs) look.jobs.push_back(job);
    return look;
  }

  Refused refuse_locked() {
    ++locked_answers;
    return {.message = "DB index", .may_pass = true, .is_locked = true};
  }

  static ReplicaJob make(const ReplicaAttempt& key, std::uint32_t id) {
    ReplicaJob job;
    job.key = key;
    job.id = id;
    job.user = 1000;
    return job;
  }

  void run(std::uint32_t id) {
    jobs.at(id).state = JobState::running;
    jobs.at(id).node = "n1";
  }

  void end(std::uint32_t id, JobEnding ending) {
    ReplicaJob& job = jobs.at(id);
    if (job.state == JobState::ended) return;
    job.state = JobState::ended;
    job.ending = ending;
  }

  std::map<std::uint32_t, ReplicaJob> jobs;
  std::map<std::uint32_t, ReplicaJob> shown;
  std::map<std::uint32_t, BatchState> batch_jobs;  ///< of alice
  std::map<std::uint32_t, BatchState> shown_batch_jobs;
  std::uint32_t next_id = 1;
  std::uint32_t next_priority = 1000;  ///< as priority/basic has it: each behind the one before
  milliseconds cost_of_look{0};
  int looks = 0;
  std::vector<ReplicaJob> recorded;  ///< by jobcomp/nexapod
  std::vector<std::uint32_t> released;
  std::set<std::uint32_t> locked;
  int locked_answers = 0;
  bool answers = true;
  bool loses_answers = false;
  bool loses_requests = false;
  bool refuses_changes = false;
};

class GatewayTest : public testing::Test {
 protected:
  /// Lets time pass, and returns what the gateway has said meanwhile, one text for each line.
  std::vector<std::string> pass(milliseconds time) {
    const Instant end = now_ + time;
    while (now_ < end) {
      const int before = slurm_.locked_answers;
      const Instant next = std::clamp(gateway_.step(now_), now_ + milliseconds(1), end);
      // slurmctld waits five seconds for a lock before it responds.
      now_ = std::max(next, now_ + seconds(5) * (slurm_.locked_answers - before));
    }
    std::vector<std::string> lines;
    std::istringstream output(gateway_.take_output());
    for (std::string line; std::getline(output, line);) lines.push_back(line);
    return lines;
  }

  FakeSlurm slurm_;
  Gateway gateway_{slurm_};
  Instant now_{1000};
};

using Lines = std::vector<std::string>;

inline constexpr const char* submitted_1 = R"({"submitted":{"key":"1.1.0","id":1}})";
inline constexpr const char* running_1 =
    R"({"job":{"key":"1.1.0","id":1,"state":"running","node":"n1"}})";
inline constexpr const char* completed_1 =
    R"({"job":{"key":"1.1.0","id":1,"state":"ended","node":"n1","how":"completed",)"
    R"("exit_status":0,"signal":0}})";

}  // namespace nexa::slurm
