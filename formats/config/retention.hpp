#pragma once

#include <cstdint>
#include <optional>

#include "core/time.hpp"

namespace nexa::formats {

/// When files of one kind are deleted, the oldest first. Without a limit they are kept.
struct RetentionLimits {
  std::optional<core::Duration> max_age;
  std::optional<std::uint64_t> max_size_kib;  ///< of all files of the kind together

  [[nodiscard]] bool is_set() const { return max_age || max_size_kib; }
};

struct Retention {
  RetentionLimits outputs;
  RetentionLimits logs;
  RetentionLimits inputs;

  [[nodiscard]] bool is_set() const { return outputs.is_set() || logs.is_set() || inputs.is_set(); }
};

}  // namespace nexa::formats
