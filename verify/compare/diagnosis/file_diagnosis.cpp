#include "verify/compare/diagnosis/file_diagnosis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "verify/compare/content/file_format.hpp"
#include "verify/compare/diagnosis/binary_rounding.hpp"
#include "verify/compare/diagnosis/line_fields.hpp"
#include "verify/compare/diagnosis/measured_findings.hpp"
#include "verify/compare/diagnosis/print_commands.hpp"
#include "verify/compare/diagnosis/text_diagnosis.hpp"
#include "verify/compare/output_comparer.hpp"
#include "verify/compare/result_file.hpp"

namespace nexa::verify::compare {
namespace {

using core::Result;

/// The comparators with a tolerance that may fit a file of no known format.
std::vector<std::string> fitting_comparators(const std::string& path, const Finding& finding) {
  if (finding.cause != Cause::binary) return {"absrel", "absrel:format=text_comma"};
  const std::string_view format = raw_array_format(path, finding.offset.value_or(0));
  if (format.empty()) return {};
  return {"absrel:format=" + std::string(format)};
}

class FileDiagnosis {
 public:
  FileDiagnosis(const core::JobOutput& rules, validator::compare::Comparator comparator,
                UnpackLimits limits, DiagnosisContext& context)
      : rules_(rules), comparator_(std::move(comparator)), limits_(limits), context_(context) {}

  Result<FileFindings> run(const std::string& a, const std::string& b, const std::string& reason) {
    const Finding unexplained{.cause = Cause::comparator, .detail = reason};
    FileFindings found;
    if (!is<validator::compare::ScriptParameters>() &&
        !is<validator::compare::EnsembleParameters>()) {
      auto diagnosed = diagnose(a, b, 0);
      if (!diagnosed) return diagnosed;
      found = std::move(*diagnosed);
    }
    if (found.findings.empty()) found.add(unexplained);
    if (found.has_remedy() && !found.remedy.exclude && !confirm(a, b, found)) {
      found.add(unexplained);
    }
    for (Finding& finding : found.findings) {
      if (finding.a.empty() && finding.b.empty() && finding.detail.empty()) finding.detail = reason;
      if (finding.cause == Cause::last_digits) add_size_of_rounding(finding, found.remedy);
    }
    return found;
  }

 private:
  template <class Kind>
  [[nodiscard]] bool is() const {
    return std::holds_alternative<Kind>(comparator_);
  }

  static void add_size_of_rounding(Finding& finding, Remedy remedy) {
    const auto add = [&](const char* kind, double size) {
      if (size == 0) return;
      finding.detail += fmt::format("{}largest {} difference {:.2g}",
                                    finding.detail.empty() ? "" : "; ", kind, size);
    };
    remedy.flatten();
    add("relative", std::max({remedy.relative, remedy.relative32, remedy.relative16}));
    add("absolute", remedy.absolute);
  }

  [[nodiscard]] Result<FileOutcome> outcome_under(const core::JobOutput& rules,
                                                  const std::string& a,
                                                  const std::string& b) const {
    const auto comparer = FileComparer::prepare(rules, context_.workplace);
    return comparer ? comparer->compare(a, b) : comparer.error();
  }

  [[nodiscard]] bool agree_under(const core::JobOutput& rules, const std::string& a,
                                 const std::string& b) const {
    const auto outcome = outcome_under(rules, a, b);
    return outcome && outcome->equal;
  }

  /// Tries the remedy. A tolerance rejects the NaNs that an exact comparison has let through, and
  /// a rule cannot name every part, such as a member of a compound type.
  bool confirm(const std::string& a, const std::string& b, FileFindings& found) const {
    Remedy& remedy = found.remedy;
    if (agree_under(with_remedy(rules_, remedy), a, b)) return true;
    if (remedy.comparator.empty() || (remedy.nan_equal && remedy.parts.empty())) return false;
    remedy.nan_equal = true;
    if (agree_under(with_remedy(rules_, remedy), a, b)) return true;
    remedy.flatten();
    return agree_under(with_remedy(rules_, remedy), a, b);
  }

  Result<FileFindings> diagnose(const std::string& a, const std::string& b, int depth) {
    const auto format = format_of(a);
    if (!format) return format.error();
    const auto other = format_of(b);
    if (!other) return other.error();
    const auto tolerance = text_tolerance(comparator_);
    const bool reads_text = tolerance || is<validator::compare::ExactParameters>();
    if (*format == *other && *format == ContentFormat::archive && depth < deepest_archive) {
      return diagnose_archive(a, b, depth);
    }
    if (*format > ContentFormat::archive && reads_text) return diagnose_content(a, b, *format);
    FileFindings found;
    if (reads_text) {
      auto in_text = diagnose_text(a, b, rules_, tolerance, context_.now, context_.budget);
      if (!in_text || in_text->has_remedy()) return in_text;
      found = std::move(*in_text);
    } else if (agree_under(rules_, a, b)) {
      return found;  // a member of an archive that is not the one at fault
    } else {
      found.add({.cause = Cause::values});
    }
    try_tolerance(a, b, found);
    if (found.findings.back().cause == Cause::binary) {
      found.findings.back().seems_rounding = seem_to_differ_by_rounding(a, b, context_.budget);
    }
    return found;
  }

  /// Compares without any tolerance, and without the rules for parts but those that ignore one.
  [[nodiscard]] Result<FileOutcome> measure(std::string comparator, const std::string& a,
                                            const std::string& b) const {
    if (comparator.starts_with("ulp")) {
      comparator = with_parameter(comparator, "ulps", "0");
    } else {
      // Without any tolerance, `content` would not read the numbers of a text.
      comparator =
          with_parameter(comparator, "rtol", comparator.starts_with("content") ? "1e-300" : "0");
    }
    comparator = with_parameter(with_parameter(comparator, "atol", "0"), "nan", "equal");
    return outcome_under(
        {.path = rules_.path, .comparator = comparator, .ignore_lines = rules_.ignore_lines}, a, b);
  }

  /// For the formats that `content` reads.
  FileFindings diagnose_content(const std::string& a, const std::string& b,
                                ContentFormat format) const {
    const bool is_content = is<validator::compare::ContentParameters>();
    if (is_content && agree_under(rules_, a, b)) return {};
    const auto measured = measure(is_content ? rules_.comparator : "content", a, b);
    auto found = measured ? findings_from(measured->comparison, true, context_.now) : std::nullopt;
    if (!found) {
      const bool is_read =
          measured && measured->comparison.agreement == validator::compare::Agreement::different;
      found.emplace().add({.cause = is_read ? Cause::values : Cause::comparator,
                           .detail = measured ? measured->reason : measured.error().message});
      return *found;
    }
    Remedy& remedy = found->remedy;
    remedy.comparator = "content";
    const bool is_hdf5 = format == ContentFormat::hdf5;
    if (found->findings.empty()) {
      found->add({.cause = is_content ? Cause::nan
                           : is_hdf5  ? Cause::hdf5_metadata
                                      : Cause::file_metadata});
      remedy.nan_equal = is_content;
    }
    // One tolerance is all that `hdf5` offers for the whole file.
    if (is_hdf5 && rules_.comparator == "exact" && !rules_.unpack && rules_.ignore_lines.empty() &&
        remedy.relative32 + remedy.relative16 + remedy.absolute == 0 && remedy.parts.empty()) {
      remedy.comparator = "hdf5";
      if (!agree_under(with_remedy(rules_, remedy), a, b)) remedy.comparator = "content";
    }
    return *found;
  }

  /// For numbers that the lines do not show: raw arrays, very long lines, decimal commas.
  void try_tolerance(const std::string& a, const std::string& b, FileFindings& found) const {
    const bool is_exact = rules_.comparator == "exact";
    for (const std::string& comparator : is_exact ? fitting_comparators(a, found.findings.back())
                                                  : std::vector{rules_.comparator}) {
      Remedy remedy;
      remedy.comparator = comparator;
      remedy.nan_equal = true;
      if (is_exact || !agree_under(with_remedy(rules_, remedy), a, b)) {
        const auto measured = measure(comparator, a, b);
        const auto numbers =
            measured ? findings_from(measured->comparison, false, context_.now) : std::nullopt;
        if (!numbers || !numbers->has_remedy() || !numbers->remedy.ignored_parts.empty()) continue;
        remedy = numbers->remedy;
        remedy.comparator = comparator;
      }
      found.remedy = remedy;
      found.findings.resize(1);
      found.findings.front().cause = remedy.nan_equal ? Cause::nan : Cause::last_digits;
      return;
    }
  }

  Result<FileFindings> diagnose_member(const DifferingMember& member, int depth) {
    FileFindings inside;
    if (!member.a || !member.b) {
      inside.add({.cause = Cause::file_set, .a = member.kind_a, .b = member.kind_b});
    } else if (!is_document_history(member.name)) {
      return diagnose(member.a->path(), member.b->path(), depth + 1);
    } else if (!is<validator::compare::ContentParameters>()) {
      inside.add({.cause = Cause::file_metadata, .detail = "the dates of the document"});
      inside.remedy.comparator = "content";
    }
    return inside;
  }

  Result<FileFindings> diagnose_archive(const std::string& a, const std::string& b, int depth) {
    FileFindings found;
    found.remedy.unpack = true;
    const auto members = differing_members(a, b, context_.workplace.scratch, limits_);
    if (!members) {
      if (members.error().code == core::ErrorCode::io) return members.error();
      found.add({.cause = Cause::comparator, .detail = members.error().message});
      return found;
    }
    for (const DifferingMember& member : *members) {
      auto inside = diagnose_member(member, depth);
      if (!inside) return inside;
      for (Finding& finding : inside->findings) {
        const bool has_both =
            !member.name.empty() && !finding.member.empty() && finding.member[0] != '/';
        finding.member = member.name + (has_both ? "/" : "") + finding.member;
        found.add(std::move(finding));
      }
      // A pattern applies to all members, and so does an exclusion.
      if (!member.name.empty() &&
          (inside->remedy.exclude || may_match_results(inside->remedy.ignore_lines))) {
        inside->remedy.exclude_with_results();
      }
      // The dates of a document, which may have been equal by chance.
      if (member.name.starts_with("xl/") || member.name.starts_with("word/")) {
        found.remedy.comparator = "content";
      }
      if (inside->remedy.comparator == "hdf5") inside->remedy.comparator = "content";
      found.remedy.merge(inside->remedy, member.name);
      if (found.masked_lines.empty()) found.masked_lines = inside->masked_lines;
      found.lines += inside->lines;
      found.ignored_lines += inside->ignored_lines;
      if (context_.budget.is_used_up()) found.remedy.is_large = true;
      if ((!found.has_remedy() && !found.is_only_rounding()) || context_.budget.is_used_up()) break;
    }
    if (found.findings.empty() && !rules_.unpack && !is<validator::compare::ContentParameters>()) {
      found.add(metadata_finding(a, b));
    }
    return found;
  }

  Finding metadata_finding(const std::string& a, const std::string& b) {
    const auto bytes = diagnose_text(a, b, {}, std::nullopt, context_.now, context_.budget);
    Finding finding = bytes && !bytes->findings.empty() ? bytes->findings.front() : Finding();
    finding.cause = Cause::archive_metadata;
    return finding;
  }

  const core::JobOutput& rules_;
  validator::compare::Comparator comparator_;
  UnpackLimits limits_;
  DiagnosisContext& context_;
};

Result<FileFindings> diagnose_bytes(const std::string& a, const std::string& b,
                                    const core::JobOutput& rules, const std::string& reason,
                                    DiagnosisContext& context) {
  auto comparator = validator::compare::parse_comparator(rules.comparator);
  if (!comparator) return comparator.error();
  const UnpackLimits limits = UnpackLimits::for_archives(size_of_both(a, b));
  return FileDiagnosis(rules, std::move(*comparator), limits, context).run(a, b, reason);
}

/// Diagnoses what `rules.print` prints. `reason` is empty if that is not known to differ.
Result<FileFindings> diagnose_printed(const std::string& a, const std::string& b,
                                      core::JobOutput rules, const std::string& reason,
                                      DiagnosisContext& context) {
  const std::string command = std::exchange(rules.print, {});
  const auto printed_a = print_file(command, a, a, context.workplace);
  const auto printed_b =
      printed_a ? print_file(command, b, b, context.workplace) : printed_a.error();
  FileFindings found;
  if (!printed_b) {
    found.add({.cause = Cause::comparator, .detail = printed_b.error().message});
    return found;
  }
  const auto comparer = FileComparer::prepare(rules, context.workplace);
  const auto outcome =
      comparer ? comparer->compare(printed_a->path(), printed_b->path()) : comparer.error();
  if (!outcome) return outcome.error();
  if (!outcome->equal) {
    return diagnose_bytes(printed_a->path(), printed_b->path(), rules, outcome->reason, context);
  }
  found.add({.cause = Cause::file_metadata, .detail = reason});
  return found;
}

}  // namespace

std::optional<validator::compare::Tolerance> text_tolerance(
    const validator::compare::Comparator& comparator) {
  namespace kinds = validator::compare;
  if (const auto* absrel = std::get_if<kinds::AbsRelParameters>(&comparator)) {
    if (absrel->format == kinds::FileFormat::text) return absrel->tolerance();
  } else if (const auto* ulp = std::get_if<kinds::UlpParameters>(&comparator)) {
    if (ulp->format == kinds::FileFormat::text) return ulp->tolerance();
  } else if (const auto* content = std::get_if<kinds::ContentParameters>(&comparator)) {
    return content->at('/' + std::string(text_part)).tolerance(kinds::NumberType::f64);
  }
  return std::nullopt;
}

Result<FileFindings> diagnose_file(const std::string& a, const std::string& b,
                                   const core::JobOutput& rules, const std::string& reason,
                                   DiagnosisContext& context) {
  if (!rules.print.empty()) return diagnose_printed(a, b, rules, reason, context);
  auto found = diagnose_bytes(a, b, rules, reason, context);
  core::JobOutput printing = rules;
  printing.print = print_command_for(a);
  if (!found || printing.print.empty() || !context.tries_commands) return found;
  // Masks and raw tolerances are poor tools for a binary format.
  const Remedy& direct = found->remedy;
  if (found->has_remedy() && direct.ignore_lines.empty() &&
      !direct.comparator.starts_with("absrel"))
    return found;
  auto printed = diagnose_printed(a, b, printing, reason, context);
  if (printed && printed->has_remedy() && !printed->remedy.exclude) {
    printed->remedy.print = printing.print;
    return printed;
  }
  if (printed && !found->has_remedy() && printed->findings.back().cause != Cause::comparator)
    return printed;
  if (printed && !found->has_remedy()) {
    found->findings.back().detail =
        printed->findings.back().detail + "; with it, use print: " + printing.print;
  }
  return found;
}

}  // namespace nexa::verify::compare
