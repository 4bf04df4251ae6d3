// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/gateway/submission.hpp"

#include <pwd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <list>
#include <optional>
#include <system_error>

#include "plugins/slurm/gateway/job_request_text.hpp"
#include "plugins/slurm/gateway/partitions.hpp"
#include "plugins/slurm/gateway/slurm_versions.hpp"
#include "plugins/slurm/list_text.hpp"

namespace nexa::slurm {
namespace {

/// Never runs where the plugin is: it takes the place of the job's task.
constexpr const char* script_without_plugin =
    "#!/bin/sh\n"
    "echo 'this node lacks the SPANK plugin of nexapod: see its plugstack.conf' >&2\n"
    "exit 125\n";

/// What may be otherwise a little later: limits, and what an administrator has closed.
constexpr std::array passing_codes{static_cast<int>(ESLURM_ACCOUNTING_POLICY),
                                   static_cast<int>(ESLURM_QOS_THRES),
                                   static_cast<int>(ESLURM_SUBMISSIONS_DISABLED),
                                   static_cast<int>(ESLURM_PARTITION_DOWN),
                                   static_cast<int>(ESLURM_PARTITION_NOT_AVAIL),
                                   static_cast<int>(ESLURM_NODES_BUSY),
                                   static_cast<int>(ESLURM_NODE_NOT_AVAIL),
                                   static_cast<int>(ESLURM_RESERVATION_MAINT),
                                   static_cast<int>(ESLURM_WRITING_TO_FILE),
                                   static_cast<int>(ESLURM_INTERNAL),
                                   too_many_jobs};

std::string join_names(const std::vector<std::string>& names) {
  std::string list;
  for (const std::string& name : names) list += (list.empty() ? "" : ",") + name;
  return list;
}

void set_sizes(const SubmitCommand& command, job_desc_msg_t& job, std::list<std::string>& texts) {
  job.time_limit = command.time_limit_min;
  const bool is_copied = !core::value_in_request(command.request, "cpus").empty();
  if (command.nodes != 0 || (command.tasks == 1 && !is_copied)) {
    job.min_nodes = job.max_nodes = std::max(command.nodes, 1U);
  }
  if (command.has_lowest_priority)
    job.nice = NICE_OFFSET + (NICE_OFFSET - 3);  // as `--nice` has it
  if (command.has_highest_priority) job.nice = NICE_OFFSET - (NICE_OFFSET - 3);
  if (command.is_exclusive) job.shared = JOB_SHARED_NONE;
  apply_request(command.request, job, texts);
  if (is_copied) return;
  job.num_tasks = command.tasks;
  job.min_cpus = command.tasks * command.cores;
  job.cpus_per_task = static_cast<std::uint16_t>(command.cores);
  char* const gpus = command.gpus == 0
                         ? nullptr
                         : texts.emplace_back(gpu_request + std::to_string(command.gpus)).data();
  if (command.tasks == 1) {
    job.pn_min_memory = command.memory_mib;
    job.tres_per_node = gpus;
  } else {
    job.pn_min_memory = (command.memory_mib + command.cores - 1) / command.cores | MEM_PER_CPU;
    job.tres_per_task = gpus;
    job.bitflags |= JOB_NTASKS_SET | JOB_CPUS_SET;
  }
  if (command.memory_mib == 0) job.pn_min_memory = NO_VAL64;
}

/// Shortens the time limit to that of the partition, if that will do. Slurm lets root submit to any
/// partition, so one that a user has chosen is checked here.
std::optional<Answer> fit_to_partition(const SubmitCommand& command, job_desc_msg_t& job) {
  const bool may_shorten =
      command.least_time_min != 0 && command.least_time_min < command.time_limit_min;
  if (!may_shorten && command.user_partition.empty()) return std::nullopt;
  const Partitions partitions = load_partitions();
  if (!partitions) return NoAnswer{slurm_strerror(errno), false};
  std::string_view names = job.partition == nullptr ? "" : job.partition;
  do {
    const partition_info_t* const partition = find_partition(partitions, take_part(names, ','));
    if (partition == nullptr) continue;
    const bool is_closed = (partition->flags & PART_FLAG_ROOT_ONLY) != 0 && job.user_id != 0;
    if (is_closed && !command.user_partition.empty()) {
      return Refused{slurm_strerror(ESLURM_ACCESS_DENIED), false};
    }
    if (may_shorten && partition->max_time >= command.least_time_min) {
      job.time_limit = std::min(job.time_limit, partition->max_time);
    }
  } while (!names.empty());
  return std::nullopt;
}

}  // namespace

std::variant<Identity, Refused> find_user(const std::string& name) {
  std::vector<char> texts(1024);
  passwd entry{};
  passwd* found = nullptr;
  int error = 0;
  while ((error = getpwnam_r(name.c_str(), &entry, texts.data(), texts.size(), &found)) == ERANGE) {
    texts.resize(2 * texts.size());
  }
  if (found != nullptr) return Identity{found->pw_uid, found->pw_gid};
  // These codes too mean that there is no such user: see getpwnam(3).
  const bool is_unknown = error == 0 || error == ENOENT || error == ESRCH;
  if (is_unknown) return Refused{"there is no user '" + name + "' on this machine", false};
  return Refused{
      "cannot look up the user '" + name + "': " + std::generic_category().message(error), true};
}

Answer failure_answer(int code) {
  const std::string message = slurm_strerror(code);
  // Requests are refused with these numbers, or by a plugin with SLURM_ERROR.
  const bool is_from_slurmctld = code >= ESLURM_INVALID_PARTITION_NAME && code < 3000;
  const bool is_from_accounting = code >= ESLURM_DB_CONNECTION && code < 9000;
  if (code == ESLURM_IN_STANDBY_MODE || code == ESLURM_IN_STANDBY_USE_BACKUP ||
      code == SLURM_COMMUNICATIONS_CONNECTION_ERROR ||
      code == SLURMCTLD_COMMUNICATIONS_CONNECTION_ERROR) {
    return NoAnswer{message, false};
  }
  // Slurm is entering the job into the accounting database. Not every release has a code for that.
  if (message.find("DB index") != std::string::npos) {
    return Refused{.message = message, .may_pass = true, .is_locked = true};
  }
  // A job_submit plugin may say so when there is already a job with the same mark.
  if (code == ESLURM_DUPLICATE_JOB_ID) return NoAnswer{message, true};
  if (!is_from_slurmctld && !is_from_accounting && code != SLURM_ERROR) {
    return NoAnswer{message, true};
  }
  const bool may_pass = is_from_accounting || std::find(passing_codes.begin(), passing_codes.end(),
                                                        code) != passing_codes.end();
  return Refused{message, may_pass};
}

Answer submit_replica(const SubmitCommand& command, std::uint32_t nexad,
                      const std::string& cluster) {
  const auto found = find_user(command.user);
  if (const auto* refused = std::get_if<Refused>(&found)) return *refused;
  const Identity& identity = std::get<Identity>(found);

  // Slurm's record points to texts that it neither changes nor frees.
  std::list<std::string> texts;
  const auto kept = [&texts](const std::string& text) {
    return text.empty() ? nullptr : texts.emplace_back(text).data();
  };
  std::array<char*, 3> environment{kept("PATH=/usr/local/bin:/usr/bin:/bin"),
                                   kept("NEXA_REPLICA=" + to_text(command.key)), nullptr};

  job_desc_msg_t job;
  slurm_init_job_desc_msg(&job);
  job.user_id = identity.user;
  job.group_id = identity.group;  // slurmctld adds the user's other groups
  job.admin_comment = kept(
      to_text(ReplicaMark{command.key, command.apart, nexad, command.failed, command.ranking}));
  job.name = kept(command.name);
  job.script = kept(script_without_plugin);
  job.environment = environment.data();
  job.env_size = environment.size() - 1;
  job.work_dir = kept("/");
  job.std_in = job.std_out = job.std_err = kept("/dev/null");
  job.requeue = 0;
  job.clusters = kept(cluster);  // or a federation would offer it to other clusters
  job.partition = kept(command.user_partition.empty() ? command.partition : command.user_partition);
  job.account = kept(command.account);
  job.qos = kept(command.qos);
  job.reservation = kept(command.reservation);
  job.licenses = kept(command.licenses);
  job.features = kept(command.features);
  job.exc_nodes = kept(join_names(command.exclude));
  job.req_nodes = kept(command.nodelist);
  job.mail_user = kept(command.mail_user);
  if (job.mail_user != nullptr) job.mail_type = MAIL_JOB_BEGIN;
  set_sizes(command, job, texts);
  if (auto answer = fit_to_partition(command, job)) return *answer;

  submit_response_msg_t* response = nullptr;
  if (slurm_submit_batch_job(&job, &response) != SLURM_SUCCESS) return failure_answer(errno);
  if (response == nullptr) return NoAnswer{"invalid response from slurmctld: missing job ID", true};
  const Accepted accepted{job_number(*response), identity.user};
  slurm_free_submit_response_response_msg(response);
  return accepted;
}

}  // namespace nexa::slurm
