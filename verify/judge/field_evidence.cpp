#include "verify/judge/field_evidence.hpp"

#include <algorithm>
#include <cmath>

namespace nexa::verify::judge {
namespace {

/// As shares of a value. The chance that a random number comes so close is about as large.
constexpr double largest_nudge = 1e-3;
constexpr double largest_certain_nudge = 1e-5;

bool has_form(std::span<const Field> fields, Form form) {
  return std::any_of(fields.begin(), fields.end(),
                     [form](const Field& field) { return field.form == form; });
}

bool is_own_id(const Field& field, const Run& run) {
  return std::abs(field.value()) < 1e15 && field.last_place() == 1 &&
         run.ids.contains(static_cast<std::int64_t>(field.value()));
}

double distance_of(const Change& change) {
  return std::abs(change.from[0].value() - change.to[0].value());
}

/// Numbers with few digits may be binary32. The shorter of two may only omit trailing zeros.
int largest_rounding_exponent(const Change& change) {
  const int digits =
      std::max(change.from[0].significant_digits(), change.to[0].significant_digits());
  return digits <= 9 ? -5 : -9;
}

void note_rounding(const Change& change, FieldEvidence& field) {
  const auto exponent = static_cast<std::int8_t>(
      std::clamp<double>(std::ceil(std::log10(relative_size(change))) + unseen_rounding_exponent,
                         -13, largest_rounding_exponent(change)));
  if (field.lesson.cause == Cause::none ||
      (field.lesson.cause == Cause::rounding && field.lesson.exponent < exponent))
    field.lesson = {Cause::rounding, exponent};
}

/// The field's last place, or this share of its value if that is more.
double margin_of(const Field& field, double share) {
  return std::max(1.01 * field.last_place(), share * std::abs(field.value()));
}

/// Two instants that are shifted alike can still be rounded differently.
bool is_nudge(const Change& change) {
  return change.is(Form::number) &&
         distance_of(change) <= std::max(margin_of(change.from[0], largest_nudge), 1e-6);
}

/// After a time: `CET` and `CEST`, or `+0100` and `+0200`.
bool is_other_zone(const Change& change, const LineEvidence& evidence) {
  const auto is_date = [&](std::size_t back) {
    return change.at >= back && evidence[change.at - back].lesson.cause == Cause::date;
  };
  if (!change.is_single() || !(is_date(1) || is_date(2))) return false;
  const std::string_view from = change.from[0].text;
  const std::string_view to = change.to[0].text;
  if (change.is(Form::word)) return from.ends_with('T') && to.ends_with('T');
  if (change.is(Form::time)) return from.substr(from.find(':')) == to.substr(to.find(':'));
  return change.is(Form::number) && distance_of(change) == 100 && from.ends_with('0');
}

/// The distorted clock runs several times as fast. A number that it hardly changes is a share of
/// the time, or else a result that depends on timing, as one does after load balancing.
bool is_measurement(const Change& change, const FieldEvidence& field, bool may_be_share) {
  const double size = std::abs(change.from[0].value());
  if (field.nudge != 0 && distance_of(change) < std::max(3.0 * field.nudge, 0.01 * size))
    return false;
  return has_scaled(change, 1.05) || (may_be_share && size <= 100);
}

bool follows_clock(const LineEvidence& evidence, std::size_t field) {
  return field < evidence.size() - 1 && evidence[field].lesson.cause == Cause::clock;
}

/// Such as `59.1 s` and `1 m 2.3 s`, or `it/s` and `s/it`.
bool is_rewritten_measurement(const Fields& line, const Change& change,
                              const LineEvidence& evidence) {
  if (has_form(change.to, Form::word) || has_form(change.to, Form::host)) return false;
  const std::size_t end = change.at + change.from.size();
  bool has_clock = change.from.empty() && follows_clock(evidence, end);
  for (std::size_t i = change.at; i < end; ++i) {
    if (!follows_clock(evidence, i) && line[i].form != Form::unit) return false;
    has_clock = has_clock || follows_clock(evidence, i);
  }
  // A further number may be a result.
  if (change.from.empty() && !has_form(change.to, Form::unit)) return false;
  std::size_t before = change.at;
  while (before > 0 && (line[before - 1].form == Form::unit || line[before - 1].text == "/"))
    --before;
  return has_clock || follows_clock(evidence, before - 1);
}

}  // namespace

Cause evident_cause(const Change& change, const Run& run, const Context& context) {
  if (!change.is_single()) return Cause::none;
  const Field& from = change.from[0];
  const Field& to = change.to[0];
  const Run& first = context.runs[reference];
  if (change.is(Form::host) && is_own_host(from.text, first) && is_own_host(to.text, run))
    return Cause::host;
  if (change.is(Form::number) && is_own_id(from, first) && is_own_id(to, run))
    return Cause::process_id;
  return context.dates.is_own_time(from, first) && context.dates.is_own_time(to, run) ? Cause::date
                                                                                      : Cause::none;
}

double relative_size(const Change& change) {
  const auto is_real = [](const Field& field) {
    return field.text.find_first_of(".eE") != std::string_view::npos;
  };
  if (!change.is(Form::number) || !(is_real(change.from[0]) || is_real(change.to[0])))
    return INFINITY;
  const double size = std::max(std::abs(change.from[0].value()), std::abs(change.to[0].value()));
  return distance_of(change) == 0 ? 0 : distance_of(change) / size;
}

bool is_rounding(const Change& change) {
  return change.is(Form::number) &&
         relative_size(change) <= std::pow(10.0, largest_rounding_exponent(change));
}

bool is_tolerated(const Change& change, const UserTolerance& tolerance) {
  return tolerance && change.is(Form::number) &&
         deviation(change.from[0].value(), change.to[0].value(), *tolerance).within;
}

bool has_scaled(const Change& change, double factor) {
  if (!change.is(Form::number))
    return has_form(change.from, Form::time) || has_form(change.from, Form::number);
  const double from = change.from[0].value();
  const double to = change.to[0].value();
  // A negative number is a speed at best.
  if (from < 0) return to <= 0 && from <= 2 * to;
  return std::max(from, to) >= factor * std::min(from, to);
}

void note_shifted(const std::vector<Change>& changes, const Run& run, const Context& context,
                  LineEvidence& evidence) {
  std::vector<Dates::Match> matches;
  for (const Change& change : changes) {
    matches.push_back(change.is_single() ? context.dates.match_shift(change.from[0], change.to[0])
                                         : Dates::Match::none);
  }
  if (changes.empty()) evidence.back().varies = true;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const Change& change = changes[i];
    const auto is_date_beside = [&](std::size_t other) {
      return other < changes.size() && matches[other] != Dates::Match::none &&
             changes[std::max(i, other)].at - changes[std::min(i, other)].at <= 2;
    };
    FieldEvidence& field = evidence[change.at];
    if (const Cause cause = evident_cause(change, run, context); cause != Cause::none) {
      field.lesson = {cause};
    } else if (change.is(Form::temporary)) {
      field.lesson = {Cause::temporary_name};
    } else if (matches[i] == Dates::Match::strong || is_other_zone(change, evidence) ||
               (matches[i] == Dates::Match::weak &&
                (is_date_beside(i - 1) || is_date_beside(i + 1)))) {
      field.lesson = {Cause::date};
    } else if (is_nudge(change)) {
      field.nudge = std::max(static_cast<float>(distance_of(change)), 1e-30F);
      field.is_doubtful = distance_of(change) > margin_of(change.from[0], largest_certain_nudge);
      if (is_rounding(change)) note_rounding(change, field);
    } else if (!change.is(Form::time)) {
      for (std::size_t k = 0; k < std::max<std::size_t>(change.from.size(), 1); ++k)
        evidence[change.at + k].varies = true;
    } else {
      const std::string_view from = change.from[0].text;
      const std::string_view to = change.to[0].text;
      field.varies = from.substr(0, from.rfind(':')) != to.substr(0, to.rfind(':'));
    }
  }
}

void note_distorted(const Fields& line, const std::vector<Change>& changes,
                    LineEvidence& evidence) {
  const auto is_open = [&](const Change& change) {
    const Cause cause = evidence[change.at].lesson.cause;
    return !evidence[change.at].varies && !change.is(Form::host) &&
           (cause == Cause::none || cause == Cause::rounding || cause == Cause::clock);
  };
  bool has_timing = false;
  bool is_other_line = false;
  for (const Change& change : changes) {
    has_timing = has_timing || (is_open(change) && has_scaled(change, 1.5));
    is_other_line = is_other_line || (is_open(change) && has_form(change.from, Form::word));
  }
  if (!is_other_line && !evidence.back().varies && (has_timing || changes.empty()))
    evidence.back().lesson = {Cause::clock};
  for (const Change& change : changes) {
    if (!is_open(change)) continue;
    if (is_rounding(change)) {
      note_rounding(change, evidence[change.at]);
      continue;
    }
    const bool is_percent = change.at + 1 < line.size() && line[change.at + 1].text == "%";
    const bool is_clock =
        !is_other_line &&
        (change.is(Form::number)
             ? is_measurement(change, evidence[change.at], has_timing || is_percent)
             : has_timing || change.is(Form::date_name) ||
                   (change.is(Form::mark) && change.from[0].shape() == change.to[0].shape()));
    for (FieldEvidence& field : std::span(evidence).subspan(change.at, change.from.size())) {
      field.has_grown = field.has_grown || !change.is(Form::number) ||
                        change.to[0].value() >= 2 * std::abs(change.from[0].value());
      if (is_clock && !field.varies) field.lesson = {Cause::clock};
      field.is_unscaled = field.lesson.cause != Cause::clock;
      if (field.is_unscaled) field.lesson = {};
    }
  }
}

void note_shifted_again(const std::vector<Change>& changes, LineEvidence& evidence) {
  for (const Change& change : changes) {
    if (!is_nudge(change) || std::abs(distance_of(change) - evidence[change.at].nudge) >
                                 margin_of(change.from[0], largest_nudge))
      drop_doubtful_timings(std::span(evidence).subspan(change.at, change.from.size()));
  }
}

void drop_doubtful_timings(std::span<FieldEvidence> fields) {
  for (FieldEvidence& field : fields) {
    if (field.is_doubtful && field.lesson.cause == Cause::clock)
      field = {.lesson = {}, .varies = true};
  }
}

Cause shown_cause(const Fields& line, const Change& change, const LineEvidence& evidence) {
  const Lesson& lesson = evidence[change.at].lesson;
  switch (lesson.cause) {
    case Cause::process_id:
    case Cause::temporary_name:
    case Cause::date:
      return change.is_single() && change.is(change.from[0].form) ? lesson.cause : Cause::none;
    case Cause::rounding:
      return relative_size(change) <= std::pow(10.0, lesson.exponent) ? lesson.cause : Cause::none;
    default:
      // The shift changes `AM` only at some hours.
      if (change.is(Form::date_name) && change.at > 0 &&
          evidence[change.at - 1].lesson.cause == Cause::date)
        return Cause::date;
      return is_rewritten_measurement(line, change, evidence) ? Cause::clock : Cause::none;
  }
}

}  // namespace nexa::verify::judge
