#pragma once

#include "core/containers/interval_set.hpp"
#include "core/model/cluster_setup.hpp"
#include "core/model/fault_domain.hpp"
#include "core/node.hpp"
#include "core/request.hpp"
#include "core/storage/members.hpp"
#include "core/storage/serializer.hpp"

// The macros with which a module lists its types for snapshots, inside `namespace nexa::core`. Each
// list must name all members, in any order: a member that is added to a type and not to its list
// does not compile ("decomposes into N elements").

/// Stores all members of a type, each under its name.
#define NEXA_STORED(Type, ...)       \
  NEXA_STORED_BY_HAND(Type) {        \
    NEXA_MEMBERS_ARE(__VA_ARGS__);   \
    NEXA_STORE_MEMBERS(__VA_ARGS__); \
  }                                  \
  static_assert(true)

/// Declares the list of a type, or begins a function of `serializer` and `stored` that is one.
#define NEXA_STORED_BY_HAND(Type) \
  template <>                     \
  void Stored<Type>::fields(Serializer& serializer, Type& stored)

/// In such a function: stores all members but those in parentheses, which are derived, empty
/// between two events, or stored by hand.
#define NEXA_STORE_ALL_BUT(others, ...)              \
  NEXA_MEMBERS_ARE(NEXA_UNWRAP others, __VA_ARGS__); \
  NEXA_STORE_MEMBERS(__VA_ARGS__)

#define NEXA_MEMBERS_ARE(...)                        \
  { [[maybe_unused]] auto& [__VA_ARGS__] = stored; } \
  static_assert(true)

namespace nexa::core {

NEXA_STORED_BY_HAND(NodeSpec);
NEXA_STORED_BY_HAND(Request);
NEXA_STORED_BY_HAND(VirtualNode);

}  // namespace nexa::core
