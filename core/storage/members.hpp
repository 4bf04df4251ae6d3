#pragma once

#include "core/containers/interval_set.hpp"
#include "core/model/fault_domain.hpp"
#include "core/request.hpp"
#include "core/storage/stored.hpp"

// The macros with which a module lists the members of its records, inside `namespace nexa::core`.
// An incomplete list does not compile.

/// One list for both a `PackedTable` and a snapshot, which stores each member under its name.
#define NEXA_MEMBERS(Type, ...)                                                            \
  template <>                                                                              \
  struct Members<Type> {                                                                   \
    NEXA_VISIT_MEMBERS(Type, __VA_ARGS__)                                                  \
    static void store(auto& serializer, Type& stored) { NEXA_STORE_MEMBERS(__VA_ARGS__); } \
  }

/// For a type that snapshots do not hold, or hold only in part.
#define NEXA_PACKED(Type, ...)            \
  template <>                             \
  struct Members<Type> {                  \
    NEXA_VISIT_MEMBERS(Type, __VA_ARGS__) \
  }

#define NEXA_VISIT_MEMBERS(Type, ...)               \
  static void members(Type& object, auto visitor) { \
    auto& [__VA_ARGS__] = object;                   \
    visitor(__VA_ARGS__);                           \
  }

#define NEXA_STORE_MEMBERS(...) NEXA_RESCAN_64(NEXA_STORE_FIRST(__VA_ARGS__, )) static_assert(true)
#define NEXA_STORE_FIRST(member, ...)       \
  serializer.field(#member, stored.member); \
  __VA_OPT__(NEXA_STORE_AGAIN NEXA_PARENTHESES(__VA_ARGS__))
#define NEXA_STORE_AGAIN() NEXA_STORE_FIRST
#define NEXA_PARENTHESES ()
#define NEXA_UNWRAP(...) __VA_ARGS__
#define NEXA_RESCAN_4(...) NEXA_UNWRAP(NEXA_UNWRAP(NEXA_UNWRAP(NEXA_UNWRAP(__VA_ARGS__))))
#define NEXA_RESCAN_16(...) NEXA_RESCAN_4(NEXA_RESCAN_4(NEXA_RESCAN_4(NEXA_RESCAN_4(__VA_ARGS__))))
#define NEXA_RESCAN_64(...) \
  NEXA_RESCAN_16(NEXA_RESCAN_16(NEXA_RESCAN_16(NEXA_RESCAN_16(__VA_ARGS__))))

namespace nexa::core {

NEXA_MEMBERS(FaultDomain, kind, id);
NEXA_MEMBERS(Interval, first, last);
NEXA_MEMBERS(Resources, cores, gpus, memory_kib);
NEXA_MEMBERS(Job, id, user, submit, time_limit, request);
NEXA_PACKED(Request, slots, per_slot, tiers, gpu_type, sharing, min_trust, host_class, batch_class,
            gpu_memory_mib, ignores_scores, max_price, min_speed_permille);

}  // namespace nexa::core
