#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "verify/judge/fields.hpp"

namespace nexa::verify::judge {

/// For each element of a first sequence, the position of its counterpart in a second one.
using Partners = std::vector<std::size_t>;
inline constexpr std::size_t no_partner = SIZE_MAX;

/// Pairs equal shapes without changing their order, and then the gaps that have one length in both.
/// Of a repeated shape, such as a progress line, the last occurrences are paired.
Partners align_in_order(std::span<const std::uint64_t> first,
                        std::span<const std::uint64_t> second);

/// Pairs equal keys wherever they are, among the elements that have no partner yet.
void align_by_key(std::span<const std::uint64_t> first, std::span<const std::uint64_t> second,
                  Partners& partners);

/// Fields of one line, from `at` on, and what another line has in their place.
struct Change {
  std::size_t at = 0;
  std::span<const Field> from;
  std::span<const Field> to;

  [[nodiscard]] bool is_single() const { return from.size() == 1 && to.size() == 1; }
  /// Whether one field of this form became another.
  [[nodiscard]] bool is(Form form) const {
    return is_single() && from[0].form == form && to[0].form == form;
  }
};
std::vector<Change> changes_between(const Fields& from, const Fields& to);

}  // namespace nexa::verify::judge
