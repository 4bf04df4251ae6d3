// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

// Slurm's internal headers, for plugins of slurmctld, and all that differs between the versions
// from 22.05 on that these must be built for. They define macros such as `error` and `MAX`:
// headers of C++ come before this one.

#include <chrono>
#include <ctime>
#include <memory>

// clang-format off
#ifdef __clang__
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wreserved-user-defined-literal"  // as in "%"PRIu64
#pragma clang diagnostic ignored "-Wkeyword-macro"
#endif
extern "C" {
#include "config.h"
#include <slurm/slurm_version.h>
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(23, 11, 0)
#define operator operator_  // the name of a member in extra_constraints.h
#define template template_  // the name of a parameter in http.h
#endif
#include "src/common/slurm_xlator.h"  // must be first of all: renames what libslurm exports
#include <slurm/slurm.h>
#include <slurm/slurm_errno.h>
#include "src/common/bitstring.h"
#include "src/common/hostlist.h"
#include "src/common/list.h"
#include "src/common/log.h"
#include "src/common/node_conf.h"
#include "src/common/xmalloc.h"
#include "src/common/xstring.h"
#include "src/slurmctld/slurmctld.h"
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(23, 2, 0)
#include "src/interfaces/select.h"
#else
#include "src/common/select.h"
#endif
#undef operator
#undef template
}
#ifdef __clang__
#pragma clang diagnostic pop
#endif
// clang-format on

// Data of slurmctld that other programs lack: up to 24.11 each of Slurm's commands loads the select
// plugin, which would fail there.
#pragma weak job_list
#pragma weak node_record_count
#pragma weak node_record_table_ptr
#pragma weak slurmctld_config

// Parameters that a function has since some version, or had before.
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(23, 2, 0)
#define NEXA_SINCE_23_02(...) __VA_ARGS__
#define NEXA_BEFORE_23_02(...)
#else
#define NEXA_SINCE_23_02(...)
#define NEXA_BEFORE_23_02(...) __VA_ARGS__
#endif
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(24, 11, 0)
#define NEXA_SINCE_24_11(...) __VA_ARGS__
#else
#define NEXA_SINCE_24_11(...)
#endif

#define NEXA_SLURM_EXPORT extern "C" __attribute__((visibility("default")))

/// What Slurm wants to know of each plugin. It refuses one that was built for another version.
#define NEXA_SLURM_PLUGIN(NAME, TYPE)                \
  NEXA_SLURM_EXPORT const char plugin_name[] = NAME; \
  NEXA_SLURM_EXPORT const char plugin_type[] = TYPE; \
  NEXA_SLURM_EXPORT const uint32_t plugin_version = SLURM_VERSION_NUMBER;

namespace nexa::slurm {

using SlurmList = struct xlist;  // `List` is a pointer to it, and gone since 24.11

#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(23, 11, 0)
using ReservedResources = resv_exc_t;
#else
using ReservedResources = bitstr_t;
#endif

template <class Item, class Visit>
void for_each_in(SlurmList* list, Visit visit) {
  const auto end = [](auto* iterator) { list_iterator_destroy(iterator); };
  const std::unique_ptr<struct listIterator, decltype(end)> items(list_iterator_create(list), end);
  while (auto* const item = static_cast<Item*>(list_next(items.get()))) visit(*item);
}

/// Slurm's lock on jobs must be held.
template <class Visit>
void for_each_job(Visit visit) {
  for_each_in<job_record_t>(job_list, visit);
}

/// Whether something that was learnt from the jobs at `time` should be looked up again, and notes
/// that it is. Now and then that is needed even while slurmctld runs: a backup controller reads
/// what others have done whenever it takes over.
inline bool is_outdated(std::time_t& time) {
  const std::time_t now = std::time(nullptr);
  if (now < time + 30) return false;
  time = now;
  return true;
}

/// Whether our plugins only log what they would forbid: `SlurmctldParameters=nexapod_shadow`.
inline bool is_shadow() {
  return xstrcasestr(slurm_conf.slurmctld_params, "nexapod_shadow") != nullptr;
}

/// Whether Slurm suspends jobs for others. It would do that to have the very nodes that it is
/// offered, though more are free.
inline bool suspends_jobs() {
  return (slurm_conf.preempt_mode & PREEMPT_MODE_GANG) != 0;
}

/// For `Guard`.
inline void log_time(const char* function, std::chrono::nanoseconds time) {
  info("nexapod: %s took %lld ns", function, static_cast<long long>(time.count()));
}

/// The name of the thread in which `sched/nexapod` starts jobs: how the select plugin knows it.
inline constexpr char scheduling_thread[] = "nexapod_sched";

/// Whether `sched/nexapod` decides when jobs start. Then Slurm's main scheduler is switched off,
/// which is also how everything is given back to it.
inline bool is_scheduled_by_nexapod() {
  return &slurmctld_config != nullptr && slurmctld_config.scheduling_disabled &&
         xstrcmp(slurm_conf.schedtype, "sched/nexapod") == 0;
}

}  // namespace nexa::slurm
