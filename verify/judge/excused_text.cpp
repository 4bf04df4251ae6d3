#include "verify/judge/excused_text.hpp"

#include <algorithm>
#include <unordered_set>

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
    if (std::ranges::count(result_.excuses, Cause::varies, &Excuse::cause) != 0)
      result_.has_computed = false;
    return std::move(result_);
  }

 private:
  void note_excuse(Cause cause, std::uint64_t shape, std::string_view text, bool is_evident) {
    constexpr std::size_t longest_text = 160;
    if (run_ != subject) return;
    const auto [known, is_new] = listed_.try_emplace({shape, cause}, result_.excuses.size());
    if (!is_new) return void(++result_.excuses[known->second].count);
    std::string shown;
    for (const char c : text.substr(0, text.find_last_not_of(" \r\n") + 1)) {
      if (shown.size() < longest_text && (c != ' ' || !(shown.empty() || shown.ends_with(' '))))
        shown += c;
    }
    result_.excuses.push_back({.cause = cause,
                               .line = position_ + 1,
                               .text = std::move(shown),
                               .is_remembered = !is_evident && evidence_.is_remembered()});
  }

  void note_difference(Remainder remainder, bool varies) {
    remainder.varies = varies;
    remainder.is_steady = !varies;
    if (result_.differences++ == 0) result_.first_difference = position_ + 1;
    result_.remainder |= remainder;
  }

  /// A program with timings may write a line only when it has been slow.
  bool excuse_count(const SplitText& text, std::size_t line) {
    const std::uint64_t shape = text.shapes[line];
    const bool is_blank = text.lines[line].find_first_not_of(" \r\n") == std::string_view::npos;
    if (rules_.allows_clock &&
        (evidence_.is_counted_by_clock(shape) || (is_blank && evidence_.has_timings()))) {
      note_excuse(Cause::line_count, shape, text.lines[line], false);
      return true;
    }
    // No experiment shortens `sleep`, so none shows that a repetition is independent of duration.
    const bool may_follow_duration = evidence_.has_timings() || is_in_both(text.lines[line]);
    note_difference(may_follow_duration ? Remainder() : plain_difference,
                    evidence_.has_varying_count(shape));
    return false;
  }

  bool is_in_both(std::string_view line) {
    if (!common_lines_) {
      const std::unordered_set<std::string_view> first(first_.lines.begin(), first_.lines.end());
      common_lines_.emplace();
      for (const std::string_view own : own_.lines) {
        if (first.contains(own)) common_lines_->insert(own);
      }
    }
    return common_lines_->contains(line);
  }

  /// Notes a progress line whose values differ from those of other runs at the same step.
  bool is_contradicted() {
    if (!evidence_.is_contradicted(run_, position_)) return false;
    note_difference({}, false);
    result_.contradicted_lines.insert(own_.lines[position_]);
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
    if (run_ == subject && !result_.has_computed && !evidence_.is_progress(line))
      note_computed(line);
    if (own == first) return void(result_.text += first);
    if (is_contradicted()) return void(result_.text += own);
    if (rules_.allows_clock && evidence_.is_counted_by_clock(shape) &&
        (shape == first_.shapes[line]
             ? evidence_.is_progress(line) || evidence_.is_earlier_state(line, own)
             : evidence_.is_counted_by_clock(first_.shapes[line]) && first.ends_with('\r'))) {
      note_excuse(Cause::line_count, shape, own, false);
      result_.text += first;
    } else {
      add_changed(line, own);
    }
  }

  /// The words beside a field that describes the run are its label.
  void note_computed(std::size_t line) {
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
        has_number = has_number || (field.form == Form::number && field.value() != 0 &&
                                    !context_.dates.is_part(field));
      }
    }
    result_.has_computed = describes_run ? has_number : has_word;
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
    const bool is_precise = from.form == Form::word || (!is_short && !is_share);
    return {.is_precise = is_precise, .is_apart_from_clock = is_precise || !has_clock(evidence)};
  }

  void add_changed(std::size_t line, std::string_view own) {
    const Fields from = context_.splitter.split(first_.lines[line]);
    const Fields to = context_.splitter.split(own);
    const LineEvidence evidence = evidence_.of_line(line, from);
    const std::vector<Change> changes = changes_between(from, to);
    EditedLine edited(own);
    // A subject and its witness must not differ by the padding of what is excused.
    EditedLine respaced(first_.lines[line]);
    bool is_respaced = context_.is_tie_break && !rules_.tolerance && !changes.empty();
    std::map<Cause, std::pair<EditedLine, bool>> shown;
    bool is_excused = true;
    bool is_doubtful = false;
    if (changes.empty()) {
      is_excused = rules_.allows_clock && evidence.back().lesson.cause == Cause::clock;
      if (is_excused) shown.try_emplace(Cause::clock, own, false);
      if (!is_excused) note_difference({}, evidence.back().varies);
    }
    for (const Change& change : changes) {
      if (run_ == witness && evidence[change.at].is_undisputed) {
        edited.replace(text_of(change.to), text_of(change.from));
        continue;
      }
      const Cause evident = evident_cause(change, context_.runs[run_], context_);
      const Cause cause = evident != Cause::none ? evident : shown_cause(from, change, evidence);
      if (cause != Cause::none && (cause != Cause::clock || rules_.allows_clock) &&
          ((cause != Cause::rounding && cause != Cause::varies) || rules_.allows_rounding)) {
        edited.replace(text_of(change.to), text_of(change.from));
        is_doubtful = is_doubtful || (cause == Cause::clock && evidence[change.at].is_doubtful);
        shown.try_emplace(cause, own, evident != Cause::none)
            .first->second.first.replace(text_of(change.to),
                                         '[' + std::string(text_of(change.to)) + ']');
        continue;
      }
      is_excused = false;
      is_respaced = is_respaced && change.is_single();
      respaced.replace(text_of(change.from), text_of(change.to));
      if (!is_tolerated(change, rules_.tolerance)) {
        note_difference(remainder_of(change, evidence),
                        evidence[change.at].varies || evidence[change.at].is_unscaled);
      }
    }
    for (const auto& [cause, example] : shown)
      note_excuse(cause, first_.shapes[line], example.first.text(), example.second);
    if (is_doubtful && run_ == subject)
      result_.excuses[listed_.at({first_.shapes[line], Cause::clock})].is_doubtful = true;
    result_.text +=
        is_excused ? std::string(first_.lines[line]) : (is_respaced ? respaced : edited).text();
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
  std::optional<std::unordered_set<std::string_view>> common_lines_;
};

}  // namespace

ExcusedText excuse_text(const Context& context, const TextRules& rules,
                        std::span<const SplitText> texts, const TextEvidence& evidence,
                        std::size_t run, const Partners& partners) {
  return TextExcuser(context, rules, texts, evidence, run).run(partners);
}

}  // namespace nexa::verify::judge
