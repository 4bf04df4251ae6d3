// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <variant>

#include "plugins/slurm/gateway/controller.hpp"

namespace nexa::slurm {

/// Submits a batch job of the command's user that carries the mark of its replica, which is one of
/// `nexad`. Needs the rights of root or of SlurmUser.
Answer submit_replica(const SubmitCommand& command, std::uint32_t nexad,
                      const std::string& cluster);

struct Identity {
  uid_t user = 0;
  gid_t group = 0;
};
std::variant<Identity, Refused> find_user(const std::string& name);

/// What an error number of libslurm says about the request that has just failed.
Answer failure_answer(int code);

}  // namespace nexa::slurm
