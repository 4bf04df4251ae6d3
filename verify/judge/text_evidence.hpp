#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <unordered_map>
#include <vector>

#include "verify/judge/field_evidence.hpp"

namespace nexa::verify::judge {

/// What the experiments on one text show about each line of the reference. Without experiments it
/// is what the family has shown before.
class TextEvidence {
 public:
  /// `texts` are those of the runs, and `file` is the shape of their name.
  TextEvidence(const Context& context, std::span<const SplitText> texts, std::uint64_t file);

  /// The shifted run comes first. `partners` align the reference with the run.
  void add_experiment(std::size_t run, const Partners& partners);
  /// For a shifted run after the distorted ones. It decides only about doubtful timings.
  void add_second_shift(std::size_t run, const Partners& partners);
  /// After the experiments. A number that the subject shares with the reference may be a result
  /// that a deadline has changed under the fast clock, unless it is a short duration or beside one.
  void add_subject(const Partners& partners);

  [[nodiscard]] LineEvidence of_line(std::size_t line, const Fields& fields) const;
  /// Whether a faster clock makes more lines of this shape.
  [[nodiscard]] bool is_counted_by_clock(std::uint64_t shape) const;
  /// Whether it is one of several lines that a faster clock makes more of, and not the last.
  [[nodiscard]] bool is_progress(std::size_t line) const;
  /// For the last of those: whether a distorted run has written `text` too, apart from its timings.
  [[nodiscard]] bool is_earlier_state(std::size_t line, std::string_view text) const;
  /// Whether the shifted run has another number of lines with this shape.
  [[nodiscard]] bool has_varying_count(std::uint64_t shape) const;
  /// For a line of the subject; see `ProgressTable`.
  [[nodiscard]] bool is_contradicted(std::size_t line) const {
    return contradicted_.contains(line);
  }
  [[nodiscard]] bool has_timings() const { return has_timings_; }
  [[nodiscard]] bool is_remembered() const { return !has_experiments_; }

  [[nodiscard]] Lessons lessons() const;

 private:
  enum class Lines : std::uint8_t { all, all_but_first, one, more, by_step };
  [[nodiscard]] std::uint64_t key_of(std::size_t line, std::size_t field, Lines which) const;
  [[nodiscard]] std::uint64_t key_of_count(std::uint64_t shape, Lines which) const;
  void compare_counts(std::size_t run, const Partners& partners);
  void compare_progress(std::uint64_t shape);
  void note_lessons(std::size_t line);
  template <class Visit>
  void for_changed_lines(std::size_t run, const Partners& partners, Visit visit) const;

  const Context& context_;
  std::span<const SplitText> texts_;
  std::uint64_t file_;
  /// For each line, its shape and that of its table's header, and how many like it came before.
  std::vector<std::uint64_t> kinds_;
  std::vector<std::size_t> occurrences_;
  std::unordered_map<std::uint64_t, std::size_t> counts_;  ///< by kind
  std::map<std::size_t, LineEvidence> changed_;
  Lessons columns_;  ///< the rounding of any line, and the counts of shapes
  std::set<std::uint64_t> varying_counts_;
  std::set<std::size_t> contradicted_;
  bool has_experiments_ = false;
  bool has_timings_ = false;
};

}  // namespace nexa::verify::judge
