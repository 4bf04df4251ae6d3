#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "verify/judge/dates.hpp"
#include "verify/judge/excuse.hpp"
#include "verify/judge/fields.hpp"

namespace nexa::verify::judge {

/// What all files of one judgement share. Its arguments must outlive it.
struct Context {
  Context(std::span<const Run> all, std::set<std::int64_t> offsets, const Lessons& lessons,
          std::string_view script, bool has_tie_break = false)
      : runs(all),
        splitter(all),
        dates(all[reference], std::move(offsets)),
        remembered(lessons),
        is_tie_break(has_tie_break) {
    for (const Field& field : splitter.split(script)) constants.insert(field.text);
  }

  /// Whether a text has a field of this form that the script does not spell out.
  [[nodiscard]] bool has_computed(std::string_view text, Form form) const {
    return std::ranges::any_of(splitter.split(text), [&](const Field& field) {
      return field.form == form && !constants.contains(field.text);
    });
  }

  std::span<const Run> runs;
  FieldSplitter splitter;
  Dates dates;
  const Lessons& remembered;
  bool is_tie_break;
  std::set<std::string_view> constants;  ///< the fields of the job's script
};

}  // namespace nexa::verify::judge
