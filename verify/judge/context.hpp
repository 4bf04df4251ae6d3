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
          std::string_view script)
      : runs(all), splitter(all), dates(all[reference], std::move(offsets)), remembered(lessons) {
    for (const Field& field : splitter.split(script)) constants.insert(field.text);
  }

  /// Whether a text has a field of this form that the script does not spell out.
  [[nodiscard]] bool has_computed(std::string_view text, Form form) const {
    return std::ranges::any_of(splitter.split(text), [&](const Field& field) {
      return field.form == form && !constants.contains(field.text);
    });
  }

  /// Not a repeat, such as that on the job's own nodes.
  [[nodiscard]] bool is_witness(std::size_t run) const {
    return run == voter || (run > voter && runs[run].mode >= Mode::shift);
  }

  /// No vote counts then, since timings cannot be told from results.
  [[nodiscard]] bool has_failed_experiment() const {
    return std::ranges::any_of(runs, [this](const Run& run) {
      return run.mode >= Mode::shift && run.exit_status != runs[reference].exit_status &&
             run.exit_status != runs[subject].exit_status;
    });
  }

  std::span<const Run> runs;
  FieldSplitter splitter;
  Dates dates;
  const Lessons& remembered;
  std::set<std::string_view> constants;  ///< the fields of the job's script
};

}  // namespace nexa::verify::judge
