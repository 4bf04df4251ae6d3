// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/gateway/submission.hpp"

#include <pwd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

#include "plugins/slurm/gateway/slurm_versions.hpp"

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
  // A job_submit plugin may say so when there is already a job with the same mark.
  if (code == ESLURM_DUPLICATE_JOB_ID) return NoAnswer{message, true};
  if (!is_from_slurmctld && !is_from_accounting && code != SLURM_ERROR) {
    return NoAnswer{message, true};
  }
  const bool may_pass = is_from_accounting || std::find(passing_codes.begin(), passing_codes.end(),
                                                        code) != passing_codes.end();
  return Refused{message, may_pass};
}

Answer submit_replica(const SubmitCommand& command, std::uint32_t nexad) {
  const auto found = find_user(command.user);
  if (const auto* refused = std::get_if<Refused>(&found)) return *refused;
  const Identity& identity = std::get<Identity>(found);

  // Slurm's record points to texts that it neither changes nor frees.
  std::string mark =
      to_text(ReplicaMark{command.key, command.apart, nexad, command.failed, command.ranking});
  std::string name = command.name;
  std::string partition = command.partition;
  std::string account = command.account;
  std::string qos = command.qos;
  std::string reservation = command.reservation;
  std::string licenses = command.licenses;
  std::string features = command.features;
  std::string exclude = join_names(command.exclude);
  std::string gpus = gpu_request + std::to_string(command.gpus);
  std::string script = script_without_plugin;
  std::string folder = "/";
  std::string nowhere = "/dev/null";
  std::string path = "PATH=/usr/local/bin:/usr/bin:/bin";
  std::string key = "NEXA_REPLICA=" + to_text(command.key);
  std::array<char*, 3> environment{path.data(), key.data(), nullptr};

  job_desc_msg_t job;
  slurm_init_job_desc_msg(&job);
  job.user_id = identity.user;
  job.group_id = identity.group;  // slurmctld adds the user's other groups
  job.admin_comment = mark.data();
  job.name = name.data();
  job.script = script.data();
  job.environment = environment.data();
  job.env_size = environment.size() - 1;
  job.work_dir = folder.data();
  job.std_in = job.std_out = job.std_err = nowhere.data();
  job.requeue = 0;
  job.min_nodes = job.max_nodes = 1;
  job.num_tasks = 1;
  job.min_cpus = command.cores;
  job.cpus_per_task = static_cast<std::uint16_t>(command.cores);
  job.pn_min_memory = command.memory_mib;
  job.time_limit = command.time_limit_min;
  if (command.gpus != 0) job.tres_per_node = gpus.data();
  if (!partition.empty()) job.partition = partition.data();
  if (!account.empty()) job.account = account.data();
  if (!qos.empty()) job.qos = qos.data();
  if (!reservation.empty()) job.reservation = reservation.data();
  if (!licenses.empty()) job.licenses = licenses.data();
  if (!features.empty()) job.features = features.data();
  if (!exclude.empty()) job.exc_nodes = exclude.data();

  submit_response_msg_t* response = nullptr;
  if (slurm_submit_batch_job(&job, &response) != SLURM_SUCCESS) return failure_answer(errno);
  if (response == nullptr) return NoAnswer{"invalid response from slurmctld: missing job ID", true};
  const Accepted accepted{job_number(*response), identity.user};
  slurm_free_submit_response_response_msg(response);
  return accepted;
}

}  // namespace nexa::slurm
