// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <limits>
#include <list>
#include <string>
#include <string_view>
#include <type_traits>

#include "core/model/job_description.hpp"
#include "plugins/slurm/gateway/slurm_versions.hpp"

// What a job has requested, as `NAME=VALUE NAME=VALUE`. The SPANK plugin writes it from the record
// of the submitting job, and the gateway applies it to each native replica. The user can change it
// on the way, so it holds nothing that only an operator may set.

namespace nexa::slurm {

/// The members that a job record and a submission have in common, and that are zero or very large
/// unless the job has set them.
template <class Job, class Visit>
void for_each_requested(Job& job, Visit visit) {
  visit("ntasks_per_node", job.ntasks_per_node);
  visit("ntasks_per_socket", job.ntasks_per_socket);
  visit("ntasks_per_core", job.ntasks_per_core);
  visit("ntasks_per_tres", job.ntasks_per_tres);
  visit("sockets_per_node", job.sockets_per_node);
  visit("cores_per_socket", job.cores_per_socket);
  visit("threads_per_core", job.threads_per_core);
  visit("min_cpus_per_node", job.pn_min_cpus);
  visit("tmp_disk", job.pn_min_tmp_disk);
  visit("contiguous", job.contiguous);
  visit("core_spec", job.core_spec);
  visit("switches", job.req_switch);
  visit("switch_wait", job.wait4switch);
  visit("cpu_freq_min", job.cpu_freq_min);
  visit("cpu_freq_max", job.cpu_freq_max);
  visit("cpu_freq_gov", job.cpu_freq_gov);
  visit("tres_per_job", job.tres_per_job);
  visit("tres_per_node", job.tres_per_node);
  visit("tres_per_socket", job.tres_per_socket);
  visit("tres_per_task", job.tres_per_task);
  visit("cpus_per_tres", job.cpus_per_tres);
  visit("mem_per_tres", job.mem_per_tres);
  visit("tres_bind", job.tres_bind);
  visit("tres_freq", job.tres_freq);
  visit("network", job.network);
  visit("wckey", job.wckey);
}

inline constexpr std::uint64_t requested_flags =
    GRES_ENFORCE_BIND | GRES_DISABLE_BIND | SPREAD_JOB | JOB_NTASKS_SET | JOB_CPUS_SET;

/// Whether a pattern of `--output` gives each task of an array its own file, as the default does.
inline bool names_each_task(const char* pattern) {
  const std::string_view text = pattern == nullptr || *pattern == '\0' ? "%a" : pattern;
  for (std::size_t at = 0; (at = text.find('%', at)) != std::string_view::npos; ++at) {
    at = text.find_first_not_of("0123456789", at + 1);
    if (at == std::string_view::npos) break;
    if (text[at] == 'a' || text[at] == 'j' || text[at] == 'J') return true;
  }
  return false;
}

/// The record of a running job shows its allocation, so `nodes` is left to the caller.
inline std::string request_text(const slurm_job_info_t& job) {
  // sched/backfill writes a year into a job without a limit when it starts that.
  constexpr std::uint32_t year_min = 365 * 24 * 60;
  std::string text =
      "time_limit=" + std::to_string(job.time_limit == year_min ? INFINITE : job.time_limit);
  const auto add = [&text](const char* name, std::uint64_t value) {
    text += ' ' + (name + ('=' + std::to_string(value)));
  };
  std::string_view tres = job.tres_req_str == nullptr ? "" : job.tres_req_str;
  std::uint32_t cpus = job.num_cpus;
  if (tres.starts_with("cpu=")) std::from_chars(tres.data() + 4, tres.data() + tres.size(), cpus);
  add("cpus", cpus);
  add("flags", job.bitflags & requested_flags);
  if ((job.bitflags & JOB_NTASKS_SET) != 0) add("tasks", job.num_tasks);
  if ((job.bitflags & JOB_CPUS_SET) != 0) add("cpus_per_task", job.cpus_per_task);
  if ((job.bitflags & JOB_MEM_SET) != 0) add("memory", job.pn_min_memory);
  if (job.shared != NO_VAL16) add("shared", job.shared);
  if (job.nice > NICE_OFFSET && job.nice < NO_VAL) add("nice", job.nice - NICE_OFFSET);
  if (job.array_max_tasks != 0) add("throttle", job.array_max_tasks);
  if (job.array_job_id != 0 && !names_each_task(job.std_out)) add("shared_log", 1);
  for_each_requested(job, [&](const char* name, const auto& value) {
    using Value = std::decay_t<decltype(value)>;
    if constexpr (std::is_pointer_v<Value>) {
      const std::string word = value == nullptr ? "" : value;
      // A star marks a default wckey.
      if (word.empty() || word.starts_with('*') || word.find(' ') != std::string::npos) return;
      text += ' ' + (name + ('=' + word));
    } else if (value != 0 && value < std::numeric_limits<Value>::max() - 1) {
      add(name, value);
    }
  });
  return text;
}

/// `texts` keeps the strings that `job` then points to.
inline void apply_request(std::string_view request, job_desc_msg_t& job,
                          std::list<std::string>& texts) {
  const auto take = [&](const char* name, auto& member) {
    const std::string_view value = core::value_in_request(request, name);
    if (value.empty()) return;
    if constexpr (std::is_pointer_v<std::decay_t<decltype(member)>>) {
      member = texts.emplace_back(value).data();
    } else {
      std::from_chars(value.data(), value.data() + value.size(), member);
    }
  };
  for_each_requested(job, take);
  take("time_limit", job.time_limit);
  take("cpus", job.min_cpus);
  take("tasks", job.num_tasks);
  take("cpus_per_task", job.cpus_per_task);
  take("memory", job.pn_min_memory);
  take("shared", job.shared);
  std::uint64_t flags = 0;
  take("flags", flags);
  job.bitflags |= flags & requested_flags;
  std::uint32_t nice = 0;
  take("nice", nice);
  if (nice != 0) job.nice = NICE_OFFSET + std::min<std::uint32_t>(nice, NICE_OFFSET - 3);
}

}  // namespace nexa::slurm
