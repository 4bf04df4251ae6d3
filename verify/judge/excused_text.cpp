#include "verify/judge/excused_text.hpp"

#include <algorithm>
#include <cctype>

namespace nexa::verify::judge {
namespace {

/// A line in which the changed parts are replaced, from left to right.
class EditedLine {
 public:
  explicit EditedLine(std::string_view line) : rest_(line) {}

  void replace(std::string_view part, std::string_view with) {
    if (part.empty()) return;
    text_.append(rest_.data(), part.data()).append(with);
    rest_.remove_prefix(static_cast<std::size_t>(part.data() - rest_.data()) + part.size());
  }
  [[nodiscard]] std::string text() const { return text_ + std::string(rest_); }

 private:
  std::string_view rest_;
  std::string text_;
};

std::string_view text_of(std::span<const Field> fields) {
  return fields.empty() ? std::string_view()
                        : std::string_view(fields.front().text.begin(), fields.back().text.end());
}

/// The part of a line that has these fields, or that follows those `before` it. It includes
/// adjoining letters and digits, since the pieces of two random names can agree by chance.
std::string_view whole_value(std::string_view line, std::span<const Field> fields,
                             const Field* before) {
  const char* begin = fields.empty() ? before == nullptr ? line.begin() : before->text.end()
                                     : fields.front().text.begin();
  const char* end = fields.empty() ? begin : fields.back().text.end();
  const auto is_joined = [&](const char* at) {
    return at != line.begin() && at != line.end() &&
           std::isalnum(static_cast<unsigned char>(at[-1])) != 0 &&
           std::isalnum(static_cast<unsigned char>(*at)) != 0;
  };
  while (is_joined(begin)) --begin;
  while (is_joined(end)) ++end;
  return {begin, end};
}

bool has_clock(const LineEvidence& evidence) {
  return std::any_of(evidence.begin(), evidence.end() - 1,
                     [](const FieldEvidence& one) { return one.lesson.cause == Cause::clock; });
}

class TextExcuser {
 public:
  TextExcuser(const Context& context, const TextRules& rules, std::span<const SplitText> texts,
              const TextEvidence& evidence, std::size_t run)
      : context_(context),
        rules_(rules),
        first_(texts[reference]),
        own_(texts[run]),
        evidence_(evidence),
        run_(run) {}

  ExcusedText run(const Partners& partners) && {
    result_.equal_lines.assign(partners.size(), no_partner);
    std::vector<bool> is_paired(own_.lines.size());
    for (const std::size_t partner : partners) {
      if (partner != no_partner) is_paired[partner] = true;
    }
    const auto add_lines_from = [&](std::size_t begin) {
      for (std::size_t own = begin; own < is_paired.size() && !is_paired[own]; ++own)
        add_unpaired(own, begin == 0);
    };
    add_lines_from(0);
    for (std::size_t line = 0; line < partners.size(); ++line) {
      if (partners[line] == no_partner) {
        add_missing(line);
        continue;
      }
      position_ = partners[line];
      const std::size_t begin = result_.text.size();
      add_paired(line);
      if (std::string_view(result_.text).substr(begin) == first_.lines[line])
        result_.equal_lines[line] = position_;
      add_lines_from(++position_);
    }
    check_order(partners);
    result_.partners = partners;
    return std::move(result_);
  }

 private:
  void note_excuse(Cause cause, std::uint64_t shape, std::string_view text, bool is_evident) {
    if (run_ != subject) return;
    const auto [known, is_new] = listed_.try_emplace({shape, cause}, result_.excuses.size());
    if (!is_new) return void(++result_.excuses[known->second].count);
    result_.excuses.push_back({.cause = cause,
                               .line = position_ + 1,
                               .text = shortened(text),
                               .is_remembered = !is_evident && evidence_.is_remembered()});
  }

  void note_difference(Remainder remainder, bool varies) {
    remainder.varies = varies;
    remainder.is_steady = !varies;
    if (result_.differences++ == 0) result_.first_difference = position_ + 1;
    result_.remainder |= remainder;
  }

  /// `first` is a line that the run lacks, or `own` one that the reference lacks.
  void note_lines(std::uint64_t shape, std::string_view first, std::string_view own,
                  Remainder weight) {
    LineDifference& lines = result_.lines[shape];
    if (lines.count++ == 0) lines.own_line = position_;
    lines.digest += hash_number(hash_text(1, first), hash_text(2, own));
    lines.surplus += own.empty() ? -1 : 1;
    if (lines.first.empty()) lines.first = first;
    if (lines.own.empty()) lines.own = own;
    lines.weight |= weight;
  }

  void note_value(const ValueDifference& value) {
    std::vector<ValueDifference>& values = result_.values;
    const bool is_same_word = !values.empty() && values.back().line == value.line &&
                              values.back().first.end() > value.first.begin();
    if (!is_same_word) {
      if (values.size() < most_values) values.push_back(value);
      return;
    }
    ValueDifference& joined = values.back();
    joined.first = {joined.first.begin(), std::max(joined.first.end(), value.first.end())};
    joined.own = {joined.own.begin(), std::max(joined.own.end(), value.own.end())};
    joined.is_number = false;
    joined.weight |= value.weight;
  }

  /// No other run has the values in a row that a timer has written at another step.
  void note_progress(std::uint64_t shape, std::string_view own) {
    note_excuse(context_.has_computed(own, Form::number) ? Cause::progress : Cause::line_count,
                shape, own, false);
  }

  /// A program with timings may write a line only when it has been slow.
  bool excuse_count(const SplitText& text, std::size_t line) {
    const std::uint64_t shape = text.shapes[line];
    const bool is_blank = text.lines[line].find_first_not_of(" \r\n") == std::string_view::npos;
    if (rules_.allows_clock &&
        (evidence_.is_counted_by_clock(shape) || (is_blank && evidence_.has_timings()))) {
      &text == &own_ ? note_progress(shape, text.lines[line])
                     : note_excuse(Cause::line_count, shape, text.lines[line], false);
      return true;
    }
    const Remainder weight = evidence_.has_timings() ? Remainder() : plain_difference;
    note_difference(weight, evidence_.has_varying_count(shape));
    &text == &own_ ? note_lines(shape, {}, text.lines[line], weight)
                   : note_lines(shape, text.lines[line], {}, weight);
    return false;
  }

  /// Notes a progress line whose values differ from those of other runs at the same step.
  bool is_contradicted() {
    if (run_ != subject || !evidence_.is_contradicted(position_)) return false;
    note_difference({}, false);
    note_lines(contradicted_rows, {}, own_.lines[position_], {});
    return true;
  }

  void add_missing(std::size_t line) {
    if (excuse_count(first_, line)) result_.text += first_.lines[line];
  }

  void add_unpaired(std::size_t own, bool is_at_start) {
    position_ = own;
    if (rules_.is_shared && run_ == subject) {
      result_.foreign_lines.push_back(own_.lines[own]);
      result_.has_foreign_lines_between = result_.has_foreign_lines_between || !is_at_start;
    } else if (is_contradicted() || !excuse_count(own_, own)) {
      result_.text += own_.lines[own];
    }
  }

  void add_paired(std::size_t line) {
    const std::string_view first = first_.lines[line];
    const std::string_view own = own_.lines[position_];
    const std::uint64_t shape = own_.shapes[position_];
    if (run_ == subject && !evidence_.is_progress(line)) note_computed(line);
    if (own == first) return void(result_.text += first);
    if (is_contradicted()) return void(result_.text += own);
    if (rules_.allows_clock && evidence_.is_counted_by_clock(shape) &&
        (shape == first_.shapes[line]
             ? evidence_.is_progress(line) || evidence_.is_earlier_state(line, own)
             : evidence_.is_counted_by_clock(first_.shapes[line]) && first.ends_with('\r'))) {
      const bool is_compared = shape == first_.shapes[line] && !evidence_.is_progress(line);
      is_compared ? note_excuse(Cause::line_count, shape, own, false) : note_progress(shape, own);
      result_.text += first;
    } else {
      add_changed(line, own);
    }
  }

  /// The words beside a field that describes the run are its label.
  void note_computed(std::size_t line) {
    // A few lines of each shape, so that a long table hides no result after it.
    constexpr std::size_t most_lines = 8;
    constexpr std::size_t most_numbers = 10'000;
    const bool is_sampled =
        result_.numbers.size() < most_numbers && sampled_[first_.shapes[line]]++ < most_lines;
    if (result_.has_computed && !is_sampled) return;
    const Fields fields = context_.splitter.split(first_.lines[line]);
    const LineEvidence evidence = evidence_.of_line(line, fields);
    bool describes_run = false;
    bool has_number = false;
    bool has_word = false;
    for (std::size_t i = 0; i < fields.size(); ++i) {
      const Field& field = fields[i];
      const Cause cause = evidence[i].may_be_result ? Cause::none : evidence[i].lesson.cause;
      if ((cause != Cause::none && cause != Cause::rounding) || field.form == Form::host ||
          context_.dates.is_own_time(field, context_.runs[reference])) {
        describes_run = true;
      } else if (field.form != Form::mark && !context_.constants.contains(field.text)) {
        has_word = true;
        if (field.form != Form::number || field.value() == 0) continue;
        const bool may_be_date = context_.dates.is_part(field);
        has_number = has_number || !may_be_date;
        if (is_sampled && !(describes_run && may_be_date))
          result_.numbers.push_back({.line = line, .field = i, .first = field.text});
      }
    }
    result_.has_computed = result_.has_computed || (describes_run ? has_number : has_word);
  }

  [[nodiscard]] Remainder remainder_of(const Change& change, const LineEvidence& evidence) const {
    constexpr int precise_digits = 4;
    // Marks may be a progress bar, and a word after a time may be the node's zone.
    const auto is_mark = [](const Field& field) { return field.form == Form::mark; };
    if ((std::ranges::all_of(change.from, is_mark) && std::ranges::all_of(change.to, is_mark)) ||
        (change.is(Form::word) && change.at > 0 &&
         evidence[change.at - 1].lesson.cause == Cause::date))
      return {};
    if (change.from.empty() || change.to.empty())
      return has_clock(evidence) ? Remainder() : plain_difference;
    const Field& from = change.from[0];
    const bool is_short = from.significant_digits() < precise_digits;
    const bool may_be_date = from.form == Form::time || from.form == Form::date_name ||
                             (!is_short && context_.dates.is_part(from));
    if (is_rounding(change) || may_be_date) return {};
    const bool is_share = has_clock(evidence) && from.value() <= 100 && from.last_place() > 5e-3;
    const bool is_precise =
        from.form == Form::word || from.form == Form::identifier || (!is_short && !is_share);
    return {.is_precise = is_precise, .is_apart_from_clock = is_precise || !has_clock(evidence)};
  }

  void add_changed(std::size_t line, std::string_view own) {
    const Fields from = context_.splitter.split(first_.lines[line]);
    const Fields to = context_.splitter.split(own);
    const LineEvidence evidence = evidence_.of_line(line, from);
    const std::vector<Change> changes = changes_between(from, to);
    EditedLine edited(own);
    std::map<Cause, std::pair<EditedLine, bool>> shown;
    bool is_excused = true;
    bool is_doubtful = false;
    if (changes.empty()) {
      is_excused = rules_.allows_clock && evidence.back().lesson.cause == Cause::clock;
      if (is_excused) shown.try_emplace(Cause::clock, own, false);
      if (!is_excused) {
        note_difference({}, evidence.back().varies);
        note_value({line, position_, from.size(), first_.lines[line], own});
      }
    }
    for (const Change& change : changes) {
      const Cause evident = evident_cause(change, context_.runs[run_], context_);
      const Cause cause = evident != Cause::none ? evident : shown_cause(from, change, evidence);
      if (cause != Cause::none && (cause != Cause::clock || rules_.allows_clock) &&
          (cause != Cause::rounding || rules_.allows_rounding)) {
        edited.replace(text_of(change.to), text_of(change.from));
        is_doubtful = is_doubtful || (cause == Cause::clock && evidence[change.at].is_doubtful);
        shown.try_emplace(cause, own, evident != Cause::none)
            .first->second.first.replace(text_of(change.to),
                                         '[' + std::string(text_of(change.to)) + ']');
        continue;
      }
      is_excused = false;
      if (is_tolerated(change, rules_.tolerance)) continue;
      const Remainder weight = remainder_of(change, evidence);
      note_difference(weight, evidence[change.at].varies || evidence[change.at].is_unscaled);
      const auto before = [](const Fields& all, std::span<const Field> fields) {
        return fields.data() == all.data() ? nullptr : fields.data() - 1;
      };
      ValueDifference value{line,
                            position_,
                            change.at,
                            whole_value(first_.lines[line], change.from, before(from, change.from)),
                            whole_value(own, change.to, before(to, change.to)),
                            false,
                            weight};
      value.is_number = change.is(Form::number) && value.first.starts_with(change.from[0].text) &&
                        value.own.starts_with(change.to[0].text);
      note_value(value);
    }
    for (const auto& [cause, example] : shown)
      note_excuse(cause, first_.shapes[line], example.first.text(), example.second);
    if (is_doubtful && run_ == subject)
      result_.excuses[listed_.at({first_.shapes[line], Cause::clock})].is_doubtful = true;
    result_.text += is_excused ? std::string(first_.lines[line]) : edited.text();
  }

  /// Lines with a timing may be sorted by it.
  void check_order(const Partners& partners) {
    Partners paired = partners;
    std::erase(paired, no_partner);
    const auto moved = std::is_sorted_until(paired.begin(), paired.end());
    if (moved == paired.end()) return;
    position_ = *moved;
    Partners untimed;
    for (std::size_t line = 0; line < partners.size() && !rules_.has_any_order; ++line) {
      if (partners[line] != no_partner &&
          !has_clock(evidence_.of_line(line, context_.splitter.split(first_.lines[line]))))
        untimed.push_back(partners[line]);
    }
    if (std::is_sorted(untimed.begin(), untimed.end()))
      return note_excuse(Cause::line_order, 0, own_.lines[position_], true);
    note_difference({}, false);
    note_lines(reordered_lines, {}, own_.lines[position_], {});
    for (const std::size_t own : untimed) {
      result_.lines[reordered_lines].digest =
          hash_number(result_.lines[reordered_lines].digest, own);
    }
    result_.text.clear();
    for (const std::string_view line : own_.lines) result_.text += line;
  }

  const Context& context_;
  const TextRules& rules_;
  const SplitText& first_;
  const SplitText& own_;
  const TextEvidence& evidence_;
  std::size_t run_;
  std::size_t position_ = 0;  ///< in `own_`
  ExcusedText result_;
  std::map<std::pair<std::uint64_t, Cause>, std::size_t> listed_;
  std::map<std::uint64_t, std::size_t> sampled_;  ///< counts the lines of each shape
};

}  // namespace

ExcusedText excuse_text(const Context& context, const TextRules& rules,
                        std::span<const SplitText> texts, const TextEvidence& evidence,
                        std::size_t run, const Partners& partners) {
  return TextExcuser(context, rules, texts, evidence, run).run(partners);
}

}  // namespace nexa::verify::judge
