#pragma once

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string_view>

#include "isolation/readings/record_format.hpp"

namespace nexa::isolation::readings {

struct Process {
  RecordHeader* record = nullptr;  ///< null: this process gets real readings, and records none
  Mode mode = Mode::record;
  /// `is_in_library` takes a lock, which another thread may have held at a fork.
  bool may_list_libraries = false;
  std::span<const StreamPlace> places;
  const Reading* replayed = nullptr;
};
// NOLINTNEXTLINE(bugprone-dynamic-static-initializers): its definition is constinit.
extern Process process;

/// Whether the address lies in a shared library whose name starts with one of `names`.
bool is_in_library(const void* address, std::initializer_list<std::string_view> names);

}  // namespace nexa::isolation::readings
