// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "plugins/slurm/gateway/slurm_versions.hpp"

namespace nexa::slurm {

using Partitions = std::unique_ptr<partition_info_msg_t, void (*)(partition_info_msg_t*)>;

/// Null, with errno, if slurmctld has not sent them.
inline Partitions load_partitions() {
  partition_info_msg_t* answer = nullptr;
  if (slurm_load_partitions(0, &answer, SHOW_ALL | SHOW_LOCAL) != SLURM_SUCCESS) answer = nullptr;
  return {answer, slurm_free_partition_info_msg};
}

/// An empty name stands for the default partition. Null if there is none.
inline const partition_info_t* find_partition(const Partitions& partitions, std::string_view name) {
  for (const auto& partition : std::span(partitions->partition_array, partitions->record_count)) {
    if (name.empty() ? (partition.flags & PART_FLAG_DEFAULT) != 0 : name == partition.name) {
      return &partition;
    }
  }
  return nullptr;
}

}  // namespace nexa::slurm
