#include "verify/judge/tie_break.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>

namespace nexa::verify::judge {
namespace {

bool overlap(const Change& a, const Change& b) {
  return a.at == b.at || (a.at < b.at + b.from.size() && b.at < a.at + a.from.size());
}

/// The witness's change, as one from the subject's version.
Change from_subject(const TieBreak::Line& line, Change change) {
  for (const Change& own : line.of_subject) {
    if (overlap(own, change)) return {change.at, own.to, change.to};
  }
  return change;
}

/// Whether the subject is beyond the limit of rounding, but not far beyond the witness's change.
/// The witness is then no closer to the reference than noise would often bring it.
bool is_noise(const TieBreak::Line& line, const Change& change) {
  return std::ranges::any_of(line.of_subject, [&](const Change& own) {
    return overlap(own, change) && !is_rounding(own) &&
           relative_size(own) <= std::pow(10.0, unseen_rounding_exponent) * relative_size(change);
  });
}

int direction_of(const Change& change) {
  if (!change.is(Form::number)) return 1;
  return change.to[0].value() > change.from[0].value() ? 1 : -1;
}

}  // namespace

std::vector<Change> TieBreak::third_versions(const Line& line) const {
  std::vector<Change> changes = line.of_witness;
  std::erase_if(changes, [&](const Change& change) {
    const Change other = from_subject(line, change);
    return std::ranges::equal(other.from, other.to, {}, &Field::text, &Field::text) ||
           is_tolerated(change, tolerance_) || is_tolerated(other, tolerance_) ||
           (is_rounding(other) && !is_rounding(change));
  });
  return changes;
}

void TieBreak::count(const Line& line) {
  for (const Change& change : third_versions(line)) {
    Column& column = columns_[hash_number(line.shape, change.at)];
    const std::string_view value = change.is(Form::number) ? change.from[0].text : "";
    column.value = column.lines++ == 0 || column.value == value ? value : "";
    column.trend += (direction_of(change) + direction_of(from_subject(line, change))) / 2;
  }
}

/// A fast clock moves a whole column in one direction, as random numbers do not.
bool TieBreak::is_timing(const Line& line, const Change& change) const {
  const Column& column = columns_.at(hash_number(line.shape, change.at));
  return 2 * std::abs(column.trend) > column.lines && has_scaled(change, 1.5) &&
         has_scaled(from_subject(line, change), 1.5);
}

/// One integer for each run, such as a process ID. The rest of its line can still be compared.
bool TieBreak::is_identifier(const Line& line, const Change& change) const {
  const auto is_single = [](const Change& one) { return one.is_single() && !one.is(Form::word); };
  return !columns_.at(hash_number(line.shape, change.at)).value.empty() &&
         change.from[0].last_place() == 1 && change.from[0].significant_digits() >= 3 &&
         std::ranges::all_of(line.of_witness, is_single);
}

LineEvidence TieBreak::evidence_of(const Line& line) const {
  LineEvidence evidence(line.fields.size() + 1);
  const Run& run = context_.runs[witness];
  if (!is_distorted(run.mode)) return evidence;
  std::vector<Change> changes = third_versions(line);
  note_shifted(changes, run, context_, evidence);
  for (FieldEvidence& field : evidence) field = {field.lesson};
  for (const Change& change : changes) {
    if (change.is_single() && context_.dates.is_distorted_time(change.from[0], change.to[0], run))
      evidence[change.at].lesson = {Cause::date};
  }
  // Beside a timing, a number that has not scaled can only be a share of the time.
  std::erase_if(changes, [](const Change& change) {
    return change.is(Form::number) && !has_scaled(change, 1.5) &&
           (change.from[0].value() > 100 || change.from[0].last_place() < 5e-3);
  });
  if (std::ranges::any_of(changes, [&](const Change& change) {
        return evidence[change.at].lesson.cause == Cause::none && is_timing(line, change);
      }))
    note_distorted(line.fields, changes, evidence);
  for (const Change& change : third_versions(line)) {
    Lesson& lesson = evidence[change.at].lesson;
    if (lesson.cause == Cause::none && is_identifier(line, change)) lesson = {Cause::varies};
    if (lesson.cause == Cause::rounding && is_noise(line, change)) {
      lesson = {};
      evidence[change.at].is_noise = true;
    }
  }
  for (const Change& change : line.of_witness) {
    evidence[change.at].is_undisputed =
        std::ranges::none_of(line.of_subject, [&](const Change& own) {
          return overlap(own, change) &&
                 evident_cause(own, context_.runs[subject], context_) == Cause::none;
        });
  }
  return evidence;
}

}  // namespace nexa::verify::judge
