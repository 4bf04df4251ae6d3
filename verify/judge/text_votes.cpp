#include "verify/judge/text_votes.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <map>
#include <ranges>
#include <unordered_map>
#include <utility>

namespace nexa::verify::judge {
namespace {

/// So many times the other runs' scatter. One random number in 10,000 comes that far by chance.
constexpr double outlier_factor = 1e4;
/// The expected number of values in a column on which two runs may agree by chance.
constexpr double rarest_chance = 1e-3;

Field number(std::string_view text) {
  return {text, Form::number};
}

bool is_real(const ValueDifference& one) {
  return one.is_number && one.first.find_first_of(".eE") != std::string_view::npos;
}

/// Its letters and significant digits.
std::size_t length_of(std::string_view value) {
  value.remove_prefix(std::min(value.find_first_not_of("-0."), value.size()));
  return value.size() - static_cast<std::size_t>(std::ranges::count(value, '.'));
}

/// The values at one place of the lines of one shape. Those of a column that varies agree by chance
/// in any pair of runs, and a fault always sets the same run apart.
struct Column {
  std::uint64_t against_subject = 0;
  std::uint64_t against_reference = 0;
  std::uint64_t against_voter = 0;
  std::uint64_t varying = 0;
  double around_subject = 0;  ///< the largest distance of a witness in the varying values
  double around_reference = 0;
  double largest_share = 0;  ///< of that distance in the value

  [[nodiscard]] std::uint64_t differing() const {
    return against_subject + against_reference + against_voter + varying;
  }
};

class TextVotes {
 public:
  TextVotes(const Context& context, const TextRules& rules, std::span<const SplitText> texts,
            std::span<const ExcusedText> excused, Lessons& lessons)
      : context_(context), rules_(rules), texts_(texts), excused_(excused), lessons_(lessons) {}

  Votes run() && {
    for (const auto& [shape, lines] : excused_[subject].lines) vote_on_lines(shape, lines);
    if (has_voter()) count_columns();
    for (const ValueDifference& value : excused_[subject].values) {
      if (!has_voter() || majority_on(value) == Side::neither) count_short_ones(value);
    }
    for (const ValueDifference& value : excused_[subject].values) vote_on_value(value);
    votes_.has_result = votes_.has_result || has_equal_number();
    return std::move(votes_);
  }

 private:
  [[nodiscard]] std::unordered_map<std::uint64_t, std::uint64_t> count_rows() const {
    std::unordered_map<std::uint64_t, std::uint64_t> rows;
    for (const std::uint64_t shape : texts_[reference].shapes) ++rows[shape];
    return rows;
  }

  [[nodiscard]] bool has_voter() const { return texts_.size() > voter; }
  [[nodiscard]] std::uint64_t shape_of(const ValueDifference& value) const {
    return texts_[reference].shapes[value.line];
  }
  [[nodiscard]] std::uint64_t key_of(std::uint64_t shape, std::size_t field) const {
    return hash_number(hash_number(hash_text(rules_.file, "varies"), shape), field);
  }

  [[nodiscard]] std::span<const ValueDifference> values_in(std::size_t run,
                                                           std::size_t line) const {
    return std::ranges::equal_range(excused_[run].values, line, {}, &ValueDifference::line);
  }

  /// Null if the run has the reference's version.
  [[nodiscard]] const ValueDifference* version_of(std::size_t run,
                                                  const ValueDifference& value) const {
    const std::span<const ValueDifference> values = values_in(run, value.line);
    const auto next = std::ranges::partition_point(values, [&](const ValueDifference& other) {
      return other.first.end() < value.first.begin();
    });
    return next != values.end() && next->first.begin() <= value.first.end() ? &*next : nullptr;
  }

  [[nodiscard]] Side side_of(std::size_t run, const ValueDifference& value) const {
    if (excused_[run].partners[value.line] == no_partner) return Side::unknown;
    const ValueDifference* const other = version_of(run, value);
    if (other == nullptr) return Side::of_reference;
    if (other->first != value.first) return Side::neither;
    const Field own = number(value.own);
    const Field others = number(other->own);
    const Change change{0, {&own, 1}, {&others, 1}};
    const bool is_close = value.is_number && other->is_number &&
                          (is_rounding(change) || is_tolerated(change, rules_.tolerance));
    return is_close || other->own == value.own ? Side::of_subject : Side::neither;
  }

  /// Not a number if the run has none there.
  [[nodiscard]] double number_in(std::size_t run, const ValueDifference& value) const {
    if (excused_[run].partners[value.line] == no_partner) return NAN;
    const ValueDifference* const other = version_of(run, value);
    return other == nullptr   ? number(value.first).value()
           : other->is_number ? number(other->own).value()
                              : NAN;
  }

  [[nodiscard]] std::vector<Side> sides_of(const ValueDifference& value) const {
    std::vector<Side> sides;
    for (std::size_t run = 0; run < texts_.size(); ++run) sides.push_back(side_of(run, value));
    return sides;
  }

  /// The words of three unlike sentences agree by chance, and rows of a table whose length varies
  /// do not correspond.
  [[nodiscard]] Side majority_on(const ValueDifference& value) const {
    const std::size_t partner = excused_[voter].partners[value.line];
    if (partner == no_partner || varying_shapes_.contains(shape_of(value))) return Side::neither;
    const std::uint64_t shape = texts_[voter].shapes[partner];
    const bool is_other_sentence =
        shape != shape_of(value) && shape != texts_[subject].shapes[value.own_line];
    return is_other_sentence && !value.is_number ? Side::neither
                                                 : majority_of(sides_of(value), context_);
  }

  void count_columns() {
    for (const ValueDifference& value : excused_[voter].values) {
      if (version_of(subject, value) == nullptr)
        ++columns_[key_of(shape_of(value), value.field)].against_voter;
    }
    for (const ValueDifference& value : excused_[subject].values) {
      Column& column = columns_[key_of(shape_of(value), value.field)];
      const Side majority = majority_on(value);
      ++(majority == Side::of_reference ? column.against_subject
         : majority == Side::of_subject ? column.against_reference
                                        : column.varying);
      if (majority == Side::neither && value.is_number) add_scatter(value, column);
    }
  }

  void add_scatter(const ValueDifference& value, Column& column) const {
    const Field first = number(value.first);
    for (std::size_t run = voter; run < texts_.size(); ++run) {
      if (!context_.is_witness(run)) continue;
      const auto distance_to = [&](const Field& field) {
        const double distance = std::abs(number_in(run, value) - field.value());
        return std::isnan(distance) ? HUGE_VAL : std::max(distance, field.last_place());
      };
      column.around_subject = std::max(column.around_subject, distance_to(number(value.own)));
      column.around_reference = std::max(column.around_reference, distance_to(first));
      column.largest_share =
          std::max(column.largest_share, distance_to(first) / std::abs(first.value()));
    }
  }

  /// Neighbouring values that all differ form one difference.
  void count_short_ones(const ValueDifference& value) {
    const auto count = [&](std::size_t length) {
      if (length < short_varying_.size()) ++short_varying_.at(length);
    };
    if (!value.first.contains(' '))
      return count(std::max(length_of(value.first), length_of(value.own)));
    for (const auto word : std::views::split(value.first, ' ')) {
      const std::string_view text(word);
      if (text.find_first_of("0123456789") != std::string_view::npos) count(length_of(text));
    }
  }

  /// Among many short values that vary, two runs agree on some.
  [[nodiscard]] bool is_among_short_ones(const ValueDifference& value) const {
    const std::size_t length = std::max(length_of(value.first), length_of(value.own));
    if (length >= short_varying_.size()) return false;
    const double count = std::ranges::fold_left(
        std::span(short_varying_).first(std::max(length + 1, 3UZ)), 0.0, std::plus());
    return count > 1 && count > std::pow(10.0, static_cast<double>(length)) / 100;
  }

  [[nodiscard]] bool is_chance(const ValueDifference& value, const Column& column) const {
    const std::uint64_t lost = std::max(column.against_subject, column.against_reference);
    if (column.differing() != lost + column.varying || is_among_short_ones(value)) return true;
    constexpr std::size_t shortest_unique = 8;
    const double chance = !value.is_number ? (value.first.size() < shortest_unique ? 1 : 0)
                          : column.around_reference == 0
                              ? 0
                              : number(value.first).last_place() / column.around_reference;
    return lost <= column.varying && static_cast<double>(column.varying) * chance > rarest_chance;
  }

  /// The side of the runs from whose scatter the other one lies far.
  [[nodiscard]] Side side_against_outlier(const ValueDifference& value,
                                          const Column& column) const {
    if (!is_real(value) || context_.has_failed_experiment()) return Side::neither;
    const double scatter =
        std::abs(number(value.own).value() - number(value.first).value()) / outlier_factor;
    return column.around_reference < scatter ? Side::of_reference
           : column.around_subject < scatter ? Side::of_subject
                                             : Side::neither;
  }

  [[nodiscard]] bool is_known_to_vary(const ValueDifference& value) const {
    if (varying_shapes_.contains(shape_of(value))) return true;
    const auto known = context_.remembered.find(key_of(shape_of(value), value.field));
    if (known == context_.remembered.end()) return false;
    const double own = number(value.own).value();
    const double first = number(value.first).value();
    // Experiments must look at what may be an outlier.
    return !is_real(value) || known->second.exponent == 0 ||
           std::abs(own - first) < std::min(std::abs(own), std::abs(first)) * outlier_factor *
                                       std::pow(10.0, known->second.exponent - 1);
  }

  void learn(const ValueDifference& value, const Column& column) {
    // Otherwise the column has results too.
    constexpr std::uint64_t least_percent = 95;
    if (context_.has_failed_experiment() ||
        100 * column.differing() < least_percent * rows_.at(shape_of(value)))
      return;
    const double exponent = is_real(value) ? std::ceil(std::log10(column.largest_share)) : 0;
    lessons_[key_of(shape_of(value), value.field)] = {
        Cause::varies, static_cast<std::int8_t>(exponent < 0 ? std::max(exponent, -99.0) : 0)};
  }

  void vote_on_value(const ValueDifference& value) {
    // A number of lines is no evidence, and it moves the rows of its table.
    const Remainder weight =
        excused_[subject].lines.contains(shape_of(value)) ? Remainder() : value.weight;
    if (!has_voter()) {
      if (is_known_to_vary(value)) return list(Side::neither, value);
      votes_.is_open = true;
      return contest(sides_of(value), weight);
    }
    const Column& column = columns_.at(key_of(shape_of(value), value.field));
    const Side majority = majority_on(value);
    if (majority != Side::neither && !is_chance(value, column)) {
      votes_.has_result = true;
      list(majority, value);
      return contest(sides_of(value), weight);
    }
    list(Side::neither, value);
    const Side near =
        majority == Side::neither ? side_against_outlier(value, column) : Side::neither;
    if (near == Side::neither) return learn(value, column);
    list(near, value);
    std::vector<Side> sides = sides_of(value);
    for (std::size_t run = voter; run < sides.size(); ++run) {
      if (context_.is_witness(run)) sides[run] = near;
    }
    contest(sides, {});
  }

  void contest(std::span<const Side> sides, Remainder weight) {
    votes_.weight |= weight;
    for (std::size_t run = 0; run < sides.size(); ++run) votes_.note_side(run, sides[run]);
  }

  /// One row for the lines of a shape, which quotes the first with all such values in brackets.
  void list(Side majority, const ValueDifference& value) {
    std::vector<Excuse>& rows = majority == Side::neither      ? votes_.unverified
                                : majority == Side::of_subject ? votes_.refuted
                                                               : votes_.disputed;
    const auto [known, is_new] = listed_.try_emplace({shape_of(value), majority});
    Listed& listed = known->second;
    if (is_new) {
      listed = {rows.size(), value.line, {}};
      rows.push_back({.cause = majority == Side::neither ? Cause::varies : Cause::none,
                      .line = value.own_line + 1,
                      .is_remembered = !has_voter()});
    }
    Excuse& row = rows[listed.row];
    if (std::exchange(listed.last_line, value.line) != value.line) ++row.count;
    constexpr std::size_t most_quoted = 20;
    if (row.count > 1 || listed.values.size() == most_quoted) return;
    listed.values.push_back(&value);
    row.text = quote(texts_[subject].lines[value.own_line], listed.values, &ValueDifference::own);
    row.other = quote(texts_[reference].lines[value.line], listed.values, &ValueDifference::first);
  }

  static std::string quote(std::string_view line, std::span<const ValueDifference* const> values,
                           std::string_view ValueDifference::*version) {
    // A long line is quoted from near its first value.
    constexpr std::ptrdiff_t longest_start = 80;
    const char* const first = (values[0]->*version).begin();
    const char* at = first - std::min(first - line.begin(), longest_start);
    std::string text = at == line.begin() ? "" : "…";
    for (const ValueDifference* const value : values) {
      const std::string_view part = value->*version;
      if (part.begin() < at) continue;
      text.append(at, part.begin()).append("[").append(part) += ']';
      at = part.end();
    }
    return shortened(text.append(at, line.end()));
  }

  /// No experiment shortens `sleep`, so a slower run may write more lines while it waits.
  [[nodiscard]] bool follows_duration(std::uint64_t shape, const LineDifference& lines,
                                      Side majority) const {
    const auto duration = [&](std::size_t run) {
      return context_.runs[run].end_s - context_.runs[run].begin_s;
    };
    const std::size_t loser = majority == Side::of_subject ? reference : subject;
    const bool has_more = loser == subject ? lines.surplus > 0 : lines.surplus < 0;
    return has_more && duration(loser) > duration(voter) + 1 && is_in_both(shape);
  }

  [[nodiscard]] bool is_in_both(std::uint64_t shape) const {
    return rows_.contains(shape) && own_shapes_.contains(shape);
  }

  void vote_on_lines(std::uint64_t shape, const LineDifference& lines) {
    std::vector<Side> sides;
    for (std::size_t run = 0; run < texts_.size(); ++run) {
      const auto other = excused_[run].lines.find(shape);
      // A fast clock may end a table early.
      sides.push_back(other == excused_[run].lines.end()     ? Side::of_reference
                      : other->second.digest == lines.digest ? Side::of_subject
                      : run == voter                         ? Side::neither
                                                             : Side::unknown);
    }
    if (has_voter() && (follows_duration(shape, lines, sides[voter]) ||
                        (has_lines_of_its_own_ && !is_in_both(shape) &&
                         rows_.contains(shape) == (sides[voter] == Side::of_subject))))
      sides[voter] = Side::neither;
    const Votes votes = vote_on_whole(sides,
                                      {.line = lines.own_line + 1,
                                       .count = lines.count,
                                       .text = shortened(lines.own),
                                       .other = shortened(lines.first)},
                                      is_in_both(shape) ? Remainder() : lines.weight, context_,
                                      key_of(shape, no_partner), lessons_);
    if (!votes.is_contested()) varying_shapes_.insert(shape);
    votes_.add(votes);
  }

  /// Each run may draw a sentence.
  [[nodiscard]] bool has_voter_lines_of_its_own() const {
    return has_voter() && std::ranges::any_of(excused_[voter].lines, [this](const auto& one) {
             return !rows_.contains(one.first) && !own_shapes_.contains(one.first);
           });
  }

  [[nodiscard]] bool has_equal_number() const {
    return std::ranges::any_of(excused_[subject].numbers, [this](const ValueDifference& equal) {
      const auto column = columns_.find(key_of(shape_of(equal), equal.field));
      return version_of(subject, equal) == nullptr && !is_among_short_ones(equal) &&
             !varying_shapes_.contains(shape_of(equal)) &&
             (has_voter() ? column == columns_.end() ||
                                2 * column->second.differing() < rows_.at(shape_of(equal))
                          : !is_known_to_vary(equal));
    });
  }

  struct Listed {
    std::size_t row = 0;
    std::size_t last_line = 0;
    std::vector<const ValueDifference*> values;
  };

  const Context& context_;
  const TextRules& rules_;
  std::span<const SplitText> texts_;
  std::span<const ExcusedText> excused_;
  Lessons& lessons_;
  std::unordered_map<std::uint64_t, std::uint64_t> rows_ = count_rows();  ///< of the reference
  std::set<std::uint64_t> own_shapes_{std::from_range, texts_[subject].shapes};
  bool has_lines_of_its_own_ = has_voter_lines_of_its_own();
  std::set<std::uint64_t> varying_shapes_;
  std::array<std::uint32_t, 8> short_varying_{};  ///< counts such values by their length
  std::unordered_map<std::uint64_t, Column> columns_;
  std::map<std::pair<std::uint64_t, Side>, Listed> listed_;
  Votes votes_;
};

}  // namespace

Votes vote_on_text(const Context& context, const TextRules& rules, std::span<const SplitText> texts,
                   std::span<const ExcusedText> excused, Lessons& lessons) {
  return TextVotes(context, rules, texts, excused, lessons).run();
}

}  // namespace nexa::verify::judge
