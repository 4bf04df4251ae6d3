#include "cli/job/class_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "base/text/words.hpp"

namespace nexa::cli {
namespace {

std::vector<std::string> rounding_lines(const Answered& verdict) {
  std::string accepted;
  const Answered replicas = rows_in(verdict, "replicas");
  for (const Answered& replica : replicas) {
    if (number_in(replica, "replica") == number_in(verdict, "canonical")) {
      accepted = cell(replica, "host_class");
    }
  }
  const Answered comparisons = rows_in(verdict, "comparisons");
  const bool is_unjudged =
      std::any_of(comparisons.begin(), comparisons.end(),
                  [](const Answered& one) { return flag_in(one, "unjudged"); });
  std::vector<std::string> lines;
  for (const Answered& replica : replicas) {
    const std::string ground = text_in(replica, "ground");
    if (ground != "rounding" && ground != "host_class") continue;
    const std::string own = cell(replica, "host_class");
    lines.push_back(fmt::format(
        "replica {} ({}) differs from the result{} {}; it is paid", cell(replica, "replica"),
        own == accepted ? "same class" : own, own == accepted ? "" : " of " + accepted,
        ground == "host_class" ? "as its class does"
        : is_unjudged ? "by what may be rounding, or in files that were compared only by digest"
                      : "in the last bits"));
  }
  return lines;
}

/// Whether results of unlike classes were far apart, in a job that is not paired within a class.
bool may_amplify_rounding(const Answered& verdict) {
  const Answered& diagnosis = member(verdict, "diagnosis");
  if (!diagnosis.is_object() || diagnosis.contains("suggestion") ||
      !text_in(member(verdict, "host_classes"), "paired_by").empty()) {
    return false;
  }
  std::map<std::string, std::string> digests;
  for (const Answered& replica : rows_in(verdict, "replicas")) {
    const std::string digest = text_in(replica, "digest");
    if (digest.empty()) continue;
    if (digests.try_emplace(text_in(replica, "host_class"), digest).first->second != digest)
      return false;
  }
  return std::any_of(digests.begin(), digests.end(),
                     [&](const auto& one) { return one.second != digests.begin()->second; });
}

}  // namespace

std::string host_class_text(const Answered& verdict, SubmittedBy form) {
  std::vector<std::string> lines = rounding_lines(verdict);
  const Answered& classes = member(verdict, "host_classes");
  const bool is_learned = number_in(classes, "learned_from").has_value();
  if (!text_in(classes, "paired_by").empty() && is_learned) {
    lines.push_back(
        fmt::format("replicas of this program are compared within one class ({}), as job {} showed "
                    "to be necessary",
                    cell(classes, "paired_by"), cell(classes, "learned_from")));
  }
  if (may_amplify_rounding(verdict)) {
    lines.emplace_back(
        "the results that differ come from unlike host classes; if the program amplifies rounding, "
        "set 'redundancy: {hr: uarch}'");
  }
  if (flag_in(classes, "diverges")) {
    lines.emplace_back(
        "unlike classes get very different results, so no other class audits this one");
  }
  if (flag_in(classes, "contradicted")) {
    lines.emplace_back(
        "WARNING: a node of another class got a different result, far beyond rounding, and no "
        "trusted node could decide");
  }
  std::string text;
  for (const std::string& line : lines)
    text += base::labelled_line(text.empty() ? "hardware" : "", line);
  if (const std::string skipped = text_in(verdict, "skipped_check"); !skipped.empty()) {
    text += base::labelled_line(
        "not audited",
        skipped == "spot_check"
            ? "a trusted audit was drawn, but no trusted node gave a result"
            : "an audit by another host class was drawn, but no such node gave a result");
  }
  if (needs_a_change(verdict)) return text;  // the diagnosis has a hint of its own
  return text +
         suggestion_text(member(classes, "suggestion"), form, "to let the job use all nodes alike");
}

}  // namespace nexa::cli
