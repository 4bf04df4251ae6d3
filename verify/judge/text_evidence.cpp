#include "verify/judge/text_evidence.hpp"

#include <algorithm>
#include <utility>

#include "verify/judge/progress_table.hpp"

namespace nexa::verify::judge {

TextEvidence::TextEvidence(const Context& context, std::span<const SplitText> texts,
                           std::uint64_t file)
    : context_(context), texts_(texts), file_(file) {
  const SplitText& first = texts_[reference];
  std::uint64_t header = 0;
  for (std::size_t line = 0; line < first.lines.size(); ++line) {
    if (first.has_words[line]) header = first.shapes[line];
    kinds_.push_back(hash_number(header, first.shapes[line]));
    occurrences_.push_back(counts_[kinds_.back()]++);
  }
}

std::uint64_t TextEvidence::key_of(std::size_t line, std::size_t field, Lines which) const {
  const std::uint64_t key = hash_number(key_of_count(kinds_[line], which), field);
  if (which != Lines::one) return key;
  return hash_number(hash_number(key, occurrences_[line]), counts_.at(kinds_[line]));
}

std::uint64_t TextEvidence::key_of_count(std::uint64_t shape, Lines which) const {
  return hash_number(hash_number(file_, shape), static_cast<std::uint64_t>(which));
}

template <class Visit>
void TextEvidence::for_changed_lines(std::size_t run, const Partners& partners, Visit visit) const {
  Fields from;
  Fields to;
  for (std::size_t line = 0; line < partners.size(); ++line) {
    const std::string_view text = texts_[reference].lines[line];
    if (partners[line] == no_partner || texts_[run].lines[partners[line]] == text) continue;
    context_.splitter.split(text, from);
    context_.splitter.split(texts_[run].lines[partners[line]], to);
    visit(line, from, changes_between(from, to));
  }
}

void TextEvidence::compare_counts(std::size_t run, const Partners& partners) {
  std::unordered_map<std::uint64_t, std::pair<std::size_t, std::size_t>> counts;
  for (const std::uint64_t shape : texts_[reference].shapes) ++counts[shape].first;
  for (const std::uint64_t shape : texts_[run].shapes) ++counts[shape].second;
  std::set<std::uint64_t> lost;
  for (std::size_t line = 0; line < partners.size(); ++line) {
    if (partners[line] == no_partner) lost.insert(texts_[reference].shapes[line]);
  }
  const bool is_distortion = is_distorted(context_.runs[run].mode);
  for (const auto& [shape, count] : counts) {
    // A line that is still there has only changed its shape, as from `59 s` to `1 m 2 s`.
    if (is_distortion && count.second < count.first && !lost.contains(shape)) continue;
    if (count.first == count.second || varying_counts_.contains(shape)) continue;
    // A deadline may have ended a table early. Its rows are still results.
    if (!is_distortion || count.second < count.first) {
      varying_counts_.insert(shape);
    } else {
      columns_[key_of_count(shape, Lines::more)] = {Cause::line_count};
    }
  }
}

void TextEvidence::add_experiment(std::size_t run, const Partners& partners) {
  has_experiments_ = true;
  compare_counts(run, partners);
  const bool is_distortion = is_distorted(context_.runs[run].mode);
  const auto& shapes = texts_[reference].shapes;
  // Zero for a column whose values have only changed places, as those of parallel tasks do.
  std::unordered_map<std::uint64_t, std::uint64_t> balances;
  for_changed_lines(run, is_distortion ? partners : Partners(),
                    [&](std::size_t line, const Fields&, const std::vector<Change>& changes) {
                      for (const Change& change : changes) {
                        std::uint64_t& balance = balances[hash_number(shapes[line], change.at)];
                        for (const Field& field : change.from)
                          balance += hash_number(hash_text(1, field.text), 0);
                        for (const Field& field : change.to)
                          balance -= hash_number(hash_text(1, field.text), 0);
                      }
                    });
  for_changed_lines(run, partners, [&](std::size_t line, const Fields& from, const auto& changes) {
    LineEvidence& evidence = changed_.try_emplace(line, from.size() + 1).first->second;
    if (!is_distortion) note_shifted(changes, context_.runs[run], context_, evidence);
    for (const Change& change : is_distortion ? changes : std::vector<Change>()) {
      if (balances[hash_number(shapes[line], change.at)] == 0 || has_varying_count(shapes[line]))
        evidence[change.at].varies = true;
    }
    if (is_distortion) note_distorted(from, changes, evidence);
    note_lessons(line);
  });
}

void TextEvidence::add_second_shift(std::size_t run, const Partners& partners) {
  for (auto& [line, evidence] : changed_) {
    if (partners[line] == no_partner) drop_doubtful_timings(evidence);
  }
  for_changed_lines(run, partners, [&](std::size_t line, const Fields&, const auto& changes) {
    if (const auto known = changed_.find(line); known != changed_.end())
      note_shifted_again(changes, known->second);
  });
}

void TextEvidence::note_lessons(std::size_t line) {
  const LineEvidence& evidence = changed_.at(line);
  for (std::size_t field = 0; field + 1 < evidence.size(); ++field) {
    const Lesson& lesson = evidence[field].lesson;
    has_timings_ = has_timings_ || lesson.cause == Cause::clock;
    if (lesson.cause != Cause::rounding) continue;
    Lesson& column = columns_.try_emplace(key_of(line, field, Lines::all), lesson).first->second;
    column.exponent = std::max(column.exponent, lesson.exponent);
  }
}

void TextEvidence::compare_progress(std::uint64_t shape) {
  const auto key = [&](std::size_t column) {
    return hash_number(key_of_count(shape, Lines::by_step), column);
  };
  const ProgressTable own(texts_[subject], shape, context_.splitter);
  std::vector<ProgressTable> others{{texts_[reference], shape, context_.splitter}};
  for (std::size_t run = 0; run < texts_.size(); ++run) {
    if (is_distorted(context_.runs[run].mode))
      others.emplace_back(texts_[run], shape, context_.splitter);
  }
  for (std::size_t column = 1; column < own.width(); ++column) {
    if (others.size() > 1 &&
        (others[1].confirms(others[0], column) || others[1].confirms(own, column)))
      columns_[key(column)] = {Cause::line_count};
    if (!(has_experiments_ ? columns_ : context_.remembered).contains(key(column))) continue;
    for (const ProgressTable& other : others) contradicted_.merge(own.lines_against(other, column));
  }
}

void TextEvidence::add_subject(const Partners& partners) {
  constexpr int long_digits = 4;
  const std::vector<std::uint64_t>& shapes = texts_[subject].shapes;
  for (const std::uint64_t shape : std::set(shapes.begin(), shapes.end())) {
    if (is_counted_by_clock(shape)) compare_progress(shape);
  }
  for (auto& [line, evidence] : changed_) {
    if (partners[line] == no_partner) continue;
    const Fields first = context_.splitter.split(texts_[reference].lines[line]);
    const Fields own = context_.splitter.split(texts_[subject].lines[partners[line]]);
    const bool has_duration = std::ranges::any_of(evidence, &FieldEvidence::has_grown);
    for (std::size_t i = 0; own.size() == first.size() && i < own.size(); ++i) {
      const Field unpadded{own[i].text.substr(0, own[i].text.find_last_not_of('0') + 1)};
      evidence[i].may_be_result = evidence[i].lesson.cause == Cause::clock &&
                                  own[i].form == Form::number && own[i].text == first[i].text &&
                                  (!has_duration || unpadded.significant_digits() >= long_digits);
    }
  }
}

LineEvidence TextEvidence::of_line(std::size_t line, const Fields& fields) const {
  const auto changed = changed_.find(line);
  LineEvidence evidence =
      changed == changed_.end() ? LineEvidence(fields.size() + 1) : changed->second;
  const Lessons& known = has_experiments_ ? columns_ : context_.remembered;
  for (std::size_t field = 0; field < evidence.size() && !known.empty(); ++field) {
    Lesson& lesson = evidence[field].lesson;
    for (const Lines which : {Lines::all, Lines::all_but_first, Lines::one}) {
      const auto found = known.find(key_of(line, field, which));
      if (found != known.end() && (which != Lines::all_but_first || occurrences_[line] != 0) &&
          (lesson.cause == Cause::none || lesson.cause == Cause::rounding))
        lesson = found->second;
    }
  }
  return evidence;
}

bool TextEvidence::is_counted_by_clock(std::uint64_t shape) const {
  return (has_experiments_ ? columns_ : context_.remembered)
      .contains(key_of_count(shape, Lines::more));
}

bool TextEvidence::is_progress(std::size_t line) const {
  const std::uint64_t shape = texts_[reference].shapes[line];
  return shape != 0 && is_counted_by_clock(shape) &&
         (occurrences_[line] + 1 < counts_.at(kinds_[line]) ||
          texts_[reference].lines[line].ends_with('\r'));
}

bool TextEvidence::is_earlier_state(std::size_t line, std::string_view text) const {
  const std::uint64_t shape = texts_[reference].shapes[line];
  const Fields own = context_.splitter.split(text);
  const LineEvidence evidence =
      of_line(line, context_.splitter.split(texts_[reference].lines[line]));
  if (shape == 0 || own.size() + 1 != evidence.size()) return false;
  const auto is_timing = [&](const Change& change) {
    return evidence[change.at].lesson.cause == Cause::clock;
  };
  for (std::size_t run = 0; run < texts_.size(); ++run) {
    for (std::size_t i = 0; is_distorted(context_.runs[run].mode) && i < texts_[run].lines.size();
         ++i) {
      if (texts_[run].shapes[i] == shape &&
          std::ranges::all_of(changes_between(own, context_.splitter.split(texts_[run].lines[i])),
                              is_timing))
        return true;
    }
  }
  return false;
}

bool TextEvidence::has_varying_count(std::uint64_t shape) const {
  return varying_counts_.contains(shape);
}

Lessons TextEvidence::lessons() const {
  constexpr std::size_t most_single_lines = 200;
  std::map<std::pair<std::uint64_t, std::size_t>, std::vector<std::size_t>> lines_by_column;
  for (const auto& [line, evidence] : changed_) {
    for (std::size_t field = 0; field < evidence.size(); ++field) {
      const Cause cause = evidence[field].lesson.cause;
      if (cause != Cause::none && cause != Cause::rounding && cause != Cause::host &&
          !evidence[field].may_be_result)
        lines_by_column[{kinds_[line], field}].push_back(line);
    }
  }
  Lessons lessons = columns_;
  for (const auto& [column, lines] : lines_by_column) {
    const std::size_t field = column.second;
    const auto add = [&](std::size_t line, Lines which) {
      lessons[key_of(line, field, which)] = changed_.at(line)[field].lesson;
    };
    const std::size_t count = counts_.at(column.first);
    // One line says nothing about further ones of its shape, unless it has a label.
    const bool is_general = lines.size() > 2 || texts_[reference].has_words[lines[0]];
    if (is_general && lines.size() == count) {
      add(lines[0], Lines::all);
    } else if (lines.size() > 2 && lines.size() + 1 == count && occurrences_[lines[0]] != 0) {
      add(lines[0], Lines::all_but_first);
    } else if (lines.size() <= most_single_lines) {
      for (const std::size_t line : lines) add(line, Lines::one);
    }
  }
  return lessons;
}

}  // namespace nexa::verify::judge
