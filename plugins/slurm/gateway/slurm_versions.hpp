// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <slurm/slurm.h>
#include <slurm/slurm_errno.h>
#include <slurm/slurm_version.h>

#include <cstdint>

// What differs between the public interfaces of Slurm 22.05 and later releases.

namespace nexa::slurm {

/// The number of a job in a message of Slurm; from 25.11 on it is part of a larger name.
template <class Record>
auto& job_number(Record& record) {
  if constexpr (requires { record.step_id.job_id; }) {
    return record.step_id.job_id;
  } else {
    return record.job_id;
  }
}

/// Names a job to a function of Slurm, which takes its number, or from 25.11 on a larger name.
struct JobName {
  std::uint32_t number;

  // NOLINTNEXTLINE(google-explicit-constructor): the function called chooses between the two.
  operator std::uint32_t() const { return number; }
  // NOLINTNEXTLINE(google-explicit-constructor)
  operator slurm_step_id_t() const {
    slurm_step_id_t name{};
    name.job_id = number;
    name.step_het_comp = NO_VAL;
    name.step_id = NO_VAL;
    return name;
  }
};

/// How a request for GPUs starts.
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(23, 11, 0)
constexpr const char* gpu_request = "gres/gpu:";
#else
constexpr const char* gpu_request = "gres:gpu:";
#endif

#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(26, 5, 0)
inline constexpr auto free_settings = slurm_free_conf;
#else
inline constexpr auto free_settings = slurm_free_ctl_conf;
#endif

/// "Unable to accept a job now": its name has changed, its number has not.
constexpr int too_many_jobs = 2007;

}  // namespace nexa::slurm
