// SPDX-License-Identifier: GPL-2.0-or-later

// Lets only nexapod start replicas, each attempt once, and users change none of them. Slurm holds
// its lock on jobs during both functions; from 23.02 on, `job_submit` runs in several threads.

#include <algorithm>
#include <ctime>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "plugins/slurm/guard.hpp"
#include "plugins/slurm/list_text.hpp"
#include "plugins/slurm/replica_mark.hpp"
#include "plugins/slurm/slurm_api.hpp"

NEXA_SLURM_PLUGIN("guards nexapod's replicas", "job_submit/nexapod")

namespace nexa::slurm {
namespace {

Guard guard(
    [](const char* function, const char* reason) {
      error("%s: %s failed: %s; replicas are not guarded until slurmctld is restarted", plugin_type,
            function, reason);
    },
    log_time);

std::mutex one_at_a_time;

/// Why Slurm should refuse something, or SLURM_SUCCESS.
struct Answer {
  int code = SLURM_SUCCESS;
  std::string reason;
};

bool is_marked(const char* admin_comment) {
  return admin_comment != nullptr && std::string_view(admin_comment).starts_with("nexapod:");
}

bool names_replica(char** environment, uint32_t size) {
  return environment != nullptr &&
         std::any_of(environment, environment + size, [](const char* variable) {
           return std::string_view(variable).starts_with("NEXA_REPLICA=");
         });
}

/// A replica and its nexad.
using ReplicaName = std::pair<std::uint32_t, ReplicaAttempt>;
ReplicaName name_of(const ReplicaMark& mark) {
  return {mark.of, mark.key};
}

/// Calls `visit` with each replica that Slurm knows, and its job.
template <class Visit>
void for_each_replica(Visit visit) {
  for_each_job([&visit](const job_record_t& job) {
    if (!is_marked(job.admin_comment)) return;
    const auto mark = parse_replica_mark(job.admin_comment);
    if (mark) visit(name_of(*mark), &job);
  });
}

/// Refuses a replica that Slurm has already, unless its job has failed. Between this check and the
/// new job Slurm lets go of its lock, so that the job of another submission may be about to appear.
/// What was submitted is remembered, which also spares a search for each new replica.
Answer check_is_new(const ReplicaMark& mark) {
  static auto& submitted = *new std::map<ReplicaName, std::time_t>;
  static std::time_t known_at = 0;
  const std::time_t now = std::time(nullptr);
  const auto is_over = [now](std::time_t time) { return time + slurm_conf.msg_timeout < now; };
  if (is_outdated(known_at)) {
    std::erase_if(submitted, [&](const auto& entry) { return is_over(entry.second); });
    for_each_replica([](const ReplicaName& known, const job_record_t*) { submitted[known]; });
  }
  const auto [entry, is_new] = submitted.emplace(name_of(mark), now);
  if (is_new) return {};
  uint32_t job_id = 0;
  bool has_appeared = is_over(entry->second);
  for_each_replica([&, time = entry->second](const ReplicaName& known, const job_record_t* job) {
    if (known != name_of(mark)) return;
    if (!IS_JOB_FINISHED(job) || IS_JOB_COMPLETE(job)) job_id = job->job_id;
    if (job->details != nullptr && job->details->submit_time >= time) has_appeared = true;
  });
  const std::string replica = "replica " + to_text(mark.key) + " is ";
  if (job_id != 0) {
    return {ESLURM_DUPLICATE_JOB_ID,
            replica + "already submitted as job " + std::to_string(job_id)};
  }
  if (!has_appeared) {
    return {ESLURM_DUPLICATE_JOB_ID, replica + "already being submitted; try again later"};
  }
  entry->second = now;
  return {};
}

/// The built-in tiers, if the features `nexa_tier_NAME` show that the site uses them. Otherwise
/// only nexad knows the tiers, and the set is empty. Nodes of equal settings share a record.
std::set<std::string, std::less<>> known_tiers() {
  static constexpr std::string_view prefix = "nexa_tier_";
  std::set<std::string, std::less<>> tiers;
  for_each_in<config_record_t>(config_list, [&tiers](const config_record_t& record) {
    std::string_view features = record.feature == nullptr ? "" : record.feature;
    while (!features.empty()) {
      const std::string_view feature = take_part(features, ',');
      if (feature.starts_with(prefix)) tiers.emplace(feature.substr(prefix.size()));
    }
  });
  const decltype(tiers) built_in{"cpu", "consumer_gpu", "hpc"};
  return !tiers.empty() && std::ranges::includes(built_in, tiers) ? built_in : decltype(tiers)();
}

/// What `sbatch --nexa-tier` asks for. nexad would refuse it as well, but only when the job's turn
/// has come.
Answer check_tier(const job_desc_msg_t& job) {
  constexpr std::string_view name = "NEXA_TIER=";
  for (uint32_t i = 0; i < job.spank_job_env_size; ++i) {
    std::string_view variable = job.spank_job_env[i];
    if (!variable.starts_with(name)) continue;
    variable.remove_prefix(name.size());
    const auto tiers = known_tiers();
    if (tiers.empty() || tiers.contains(variable)) return {};
    std::string list;
    for (const std::string& tier : tiers) list += (list.empty() ? "" : ", ") + tier;
    return {ESLURM_INVALID_FEATURE, "unknown tier '" + std::string(variable) + "'; known: " + list};
  }
  return {};
}

Answer check_submission(const job_desc_msg_t& job, uint32_t user) {
  if (!is_marked(job.admin_comment) && !names_replica(job.environment, job.env_size) &&
      !names_replica(job.spank_job_env, job.spank_job_env_size)) {
    return check_tier(job);
  }
  if (!validate_slurm_user(user)) {
    return {ESLURM_ACCESS_DENIED,
            "only nexapod starts replicas; unset NEXA_REPLICA, or use `nexa submit`"};
  }
  if (!is_marked(job.admin_comment)) {
    return {ESLURM_ACCESS_DENIED,
            "NEXA_REPLICA is set, but AdminComment has no replica ID; check whether another plugin "
            "in JobSubmitPlugins changes it"};
  }
  const auto mark = parse_replica_mark(job.admin_comment);
  if (!mark) {
    return {EINVAL, "AdminComment '" + std::string(job.admin_comment) +
                        "' does not identify a replica; expected a value such as "
                        "nexapod:replica=12.1.0;apart=machine,owner;of=1a2b3c4d"};
  }
  if (job.array_inx != nullptr) {
    return {ESLURM_INVALID_ARRAY, "replica " + to_text(mark->key) + " cannot be a job array"};
  }
  return check_is_new(*mark);
}

/// Users may cancel a replica, which does not come here. All else could be used to choose where or
/// when it runs, and so who checks whom.
Answer check_change(const job_record_t& job, uint32_t user) {
  if (!is_marked(job.admin_comment) || validate_operator(user)) return {};
  return {ESLURM_ACCESS_DENIED, "job " + std::to_string(job.job_id) +
                                    " is a replica, which only nexapod may modify; `nexa cancel` "
                                    "cancels the job that it belongs to"};
}

int give(const Answer& answer, char** message = nullptr) {
  if (answer.code == SLURM_SUCCESS) return SLURM_SUCCESS;
  info("%s: %s: %s", plugin_type, is_shadow() ? "would refuse" : "refused", answer.reason.c_str());
  if (is_shadow()) return SLURM_SUCCESS;
  if (message != nullptr) {
    xfree(*message);
    *message = xstrdup(("nexapod: " + answer.reason).c_str());
  }
  return answer.code;
}

}  // namespace
}  // namespace nexa::slurm

NEXA_SLURM_EXPORT int job_submit(job_desc_msg_t* job, uint32_t user, char** message) {
  const std::lock_guard lock(nexa::slurm::one_at_a_time);
  int code = SLURM_SUCCESS;
  nexa::slurm::guard.run("job_submit", [&] {
    code = nexa::slurm::give(nexa::slurm::check_submission(*job, user), message);
  });
  return code;
}

NEXA_SLURM_EXPORT int job_modify(job_desc_msg_t* /*changes*/, job_record_t* job,
                                 uint32_t user NEXA_SINCE_23_02(, char** message)) {
  int code = SLURM_SUCCESS;
  nexa::slurm::guard.run("job_modify", [&] {
    code = nexa::slurm::give(nexa::slurm::check_change(*job, user) NEXA_SINCE_23_02(, message));
  });
  return code;
}
