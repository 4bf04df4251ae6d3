// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include "core/model/replica_attempt.hpp"

namespace nexa::slurm {

inline core::ReplicaAttempt attempt_of(std::uint32_t job, std::uint32_t replica,
                                       std::uint32_t attempt) {
  return {core::JobId{job}, core::ReplicaId{replica}, attempt};
}

}  // namespace nexa::slurm
