// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/spank/job_items.hpp"

#include <array>
#include <cerrno>
#include <stdexcept>

#include "isolation/native/warning_signal.hpp"
#include "plugins/slurm/gateway/slurm_versions.hpp"

// slurmstepd's copy of slurm.conf, which no public header declares.
extern "C" [[gnu::weak, gnu::visibility("default")]] slurm_conf_t slurm_conf;

namespace nexa::slurm {

bool has_variable(spank_t spank, const std::string& name) {
  std::array<char, 2> start{};
  const spank_err_t got = spank_getenv(spank, name.c_str(), start.data(), start.size());
  return got == ESPANK_SUCCESS || got == ESPANK_NOSPACE;
}

std::string job_variable(spank_t spank, const char* name) {
  constexpr std::size_t longest = std::size_t{1} << 17;
  if (!has_variable(spank, name)) return {};
  std::string value(longest, '\0');
  spank_getenv(spank, name, value.data(), longest - 1);
  return value.substr(0, value.find('\0'));
}

bool is_step(spank_t spank, std::uint32_t wanted) {
  std::uint32_t step = 0;
  return spank_get_item(spank, S_JOB_STEPID, &step) == ESPANK_SUCCESS && step == wanted;
}

isolation::native::JobUser user_of_job(spank_t spank) {
  isolation::native::JobUser user;
  gid_t* groups = nullptr;
  int count = 0;
  if (spank_get_item(spank, S_JOB_UID, &user.uid) != ESPANK_SUCCESS ||
      spank_get_item(spank, S_JOB_GID, &user.gid) != ESPANK_SUCCESS) {
    throw std::runtime_error("cannot get the job's user from Slurm");
  }
  spank_get_item(spank, S_JOB_SUPPLEMENTARY_GIDS, &groups, &count);
  user.groups.assign(groups, groups + count);
  return user;
}

int warning_signal_of(spank_t spank) {
  namespace native = isolation::native;
  if (!is_step(spank, SLURM_BATCH_SCRIPT)) return 0;
  const auto warning = native::parse_warning_signal(job_variable(spank, native::signal_variable));
  return warning ? warning->number : 0;
}

std::string task_prolog() {
  return &slurm_conf == nullptr || slurm_conf.task_prolog == nullptr ? "" : slurm_conf.task_prolog;
}

core::Result<void> with_record(std::uint32_t job,
                               const std::function<void(const slurm_job_info_t&)>& visit) {
  job_info_msg_t* answer = nullptr;
  // In parentheses, since from 25.11 on a macro of C has this name too.
  if ((slurm_load_job)(&answer, JobName{job}, SHOW_ALL | SHOW_LOCAL) != SLURM_SUCCESS) {
    return core::make_error(
        core::ErrorCode::unreachable,
        std::string("cannot load the job record from slurmctld: ") + slurm_strerror(errno));
  }
  // Arrays and heterogeneous jobs are answered with all of their parts.
  for (std::uint32_t i = 0; i < answer->record_count; ++i) {
    if (job_number(answer->job_array[i]) == job) visit(answer->job_array[i]);
  }
  slurm_free_job_info_msg(answer);
  return {};
}

}  // namespace nexa::slurm
