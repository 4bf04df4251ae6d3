#include "verify/compare/output_comparer.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <variant>

#include "formats/job/output_patterns.hpp"
#include "verify/compare/archive_reader.hpp"
#include "verify/compare/content/content_files.hpp"
#include "verify/compare/kept_lines.hpp"
#include "verify/compare/plain_files.hpp"
#include "verify/compare/result_tree.hpp"

namespace nexa::verify::compare {
namespace {

using core::Result;
using OutputListing = std::map<std::string, EntryKind>;

FileOutcome unequal(std::string reason) {
  return {.equal = false, .distance = 0, .reason = std::move(reason)};
}

FileOutcome outcome_of(Comparison comparison) {
  const bool is_equal = comparison.agreement == validator::compare::Agreement::equal;
  return {is_equal, is_equal ? comparison.distance : 0, comparison.reason(), std::move(comparison)};
}

/// A damaged file or an exceeded limit makes files differ; other errors are this machine's.
Result<FileOutcome> unequal_or_error(const core::Error& error) {
  if (error.code != core::ErrorCode::corrupt && error.code != core::ErrorCode::limit_exceeded)
    return error;
  return unequal(error.message);
}

/// A result without any of its optional outputs may have no directory.
Result<OutputListing> list_outputs(const std::string& directory) {
  std::error_code ignored;
  if (!std::filesystem::exists(directory, ignored)) return OutputListing();
  return list_tree(directory);
}

Result<std::string> kind_in(const OutputListing& listing, const std::string& directory,
                            const std::string& name, bool with_mode) {
  namespace fs = std::filesystem;
  const auto found = listing.find(name);
  if (found == listing.end()) return std::string("missing");
  const std::string path = directory + '/' + name;
  if (found->second == EntryKind::link) {
    const auto target = link_target(path);
    if (!target) return target.error();
    return "a link to '" + *target + "'";
  }
  if (found->second == EntryKind::folder) return std::string("a directory");
  std::error_code ignored;
  const bool is_executable =
      with_mode && (fs::status(path, ignored).permissions() & fs::perms::owner_exec) != fs::perms{};
  return std::string(is_executable ? "an executable file" : to_string(found->second));
}

}  // namespace

Result<bool> have_same_bytes(const std::string& a, const std::string& b) {
  auto file_a = open_result_file(a, Links::follow);
  if (!file_a) return file_a.error();
  auto file_b = open_result_file(b, Links::follow);
  if (!file_b) return file_b.error();
  const auto comparison = compare_bytes(std::move(*file_a), std::move(*file_b), "");
  if (!comparison) return comparison.error();
  return comparison->agreement == validator::compare::Agreement::equal;
}

std::uint64_t size_of_both(const std::string& a, const std::string& b) {
  std::uint64_t bytes = 0;
  for (const std::string* path : {&a, &b}) {
    std::error_code error;
    const std::uint64_t size = std::filesystem::file_size(*path, error);
    if (!error) bytes += size;
  }
  return bytes;
}

FileComparer::FileComparer(core::JobOutput rules, ResultComparer comparer, base::LineFilter filter,
                           Workplace workplace)
    : rules_(std::move(rules)),
      comparer_(std::move(comparer)),
      filter_(std::move(filter)),
      workplace_(std::move(workplace)) {}

Result<FileComparer> FileComparer::prepare(const core::JobOutput& rules, Workplace workplace) {
  auto comparator = validator::compare::parse_comparator(rules.comparator);
  if (!comparator) return comparator.error();
  auto comparer = ResultComparer::prepare(std::move(*comparator));
  if (!comparer) return comparer.error();
  auto filter = base::LineFilter::compile(rules.ignore_lines);
  if (!filter) return filter.error();
  return FileComparer(rules, std::move(*comparer), std::move(*filter), std::move(workplace));
}

bool FileComparer::is_script() const {
  return std::holds_alternative<validator::compare::ScriptParameters>(comparer_.comparator());
}

Result<FileOutcome> FileComparer::compare(const std::string& a, const std::string& b) const {
  if (!rules_.print.empty()) return compare_printed(a, b);
  UnpackLimits limits = UnpackLimits::for_archives(size_of_both(a, b));
  return compare_at(a, b, 0, limits);
}

Result<FileOutcome> FileComparer::compare_printed(const std::string& a,
                                                  const std::string& b) const {
  const auto identical = have_same_bytes(a, b);
  if (!identical) return identical.error();
  if (*identical && rules_.comparator.find("nan=reject") == std::string::npos) return FileOutcome();
  // Both are printed under one name, which the output may contain.
  const auto printed_a = print_file(rules_.print, a, a, workplace_);
  const auto printed_b = printed_a ? print_file(rules_.print, b, a, workplace_) : printed_a.error();
  if (!printed_b && printed_b.error().code == core::ErrorCode::not_found)
    return unequal(printed_b.error().message);
  if (!printed_b) return unequal_or_error(printed_b.error());
  UnpackLimits limits =
      UnpackLimits::for_archives(size_of_both(printed_a->path(), printed_b->path()));
  auto outcome = compare_at(printed_a->path(), printed_b->path(), 0, limits);
  if (outcome && !outcome->equal) outcome->reason += " (as printed)";
  return outcome;
}

Result<FileOutcome> FileComparer::compare_at(const std::string& a, const std::string& b, int depth,
                                             UnpackLimits& limits) const {
  if (const auto* content =
          std::get_if<validator::compare::ContentParameters>(&comparer_.comparator())) {
    auto comparison = compare_by_content(a, b, *content, filter_, workplace_.scratch);
    if (!comparison) return comparison.error();
    return outcome_of(std::move(*comparison));
  }
  if (!rules_.unpack && filter_.empty()) return compare_content(a, b);
  if (rules_.unpack && depth < deepest_archive) {
    const auto packing_a = packing_of(a);
    if (!packing_a) return packing_a.error();
    const auto packing_b = packing_of(b);
    if (!packing_b) return packing_b.error();
    if (!packing_a->empty() && *packing_a == *packing_b) {
      return compare_members(a, b, depth, limits);
    }
  }
  if (filter_.empty()) return compare_content(a, b);
  const auto kept = without_ignored_lines(a, b, filter_, workplace_.scratch);
  if (!kept) return unequal_or_error(kept.error());
  auto outcome = compare_content(kept->first.path(), kept->second.path());
  if (outcome && !outcome->equal) outcome->reason += " (after removing ignored lines)";
  return outcome;
}

Result<FileOutcome> FileComparer::compare_members(const std::string& a, const std::string& b,
                                                  int depth, UnpackLimits& limits) const {
  const auto identical = have_same_bytes(a, b);
  if (!identical) return identical.error();
  FileOutcome whole;
  if (*identical) return whole;
  const auto members = differing_members(a, b, workplace_.scratch, limits);
  if (!members) return unequal_or_error(members.error());
  for (const DifferingMember& member : *members) {
    auto outcome = member.a ? compare_at(member.a->path(), member.b->path(), depth + 1, limits)
                            : unequal(shown(member.kind_a) + " and " + shown(member.kind_b));
    if (!outcome) return outcome;
    if (!outcome->equal) {
      const std::string place = member.name.empty() ? "" : "member " + shown(member.name) + ": ";
      return unequal(place + outcome->reason);
    }
    whole.distance = std::max(whole.distance, outcome->distance);
  }
  return whole;
}

Result<FileOutcome> FileComparer::compare_content(const std::string& a,
                                                  const std::string& b) const {
  using validator::compare::Agreement;
  auto comparison = comparer_.compare(a, b);
  if (!comparison) return comparison.error();
  // A NaN is all that a tolerance can reject in identical files.
  const bool has_tolerance =
      !is_script() &&
      !std::holds_alternative<validator::compare::EnsembleParameters>(comparer_.comparator());
  if (has_tolerance && comparison->agreement == Agreement::different &&
      comparison->mismatches > 0 && rules_.comparator.find("nan=reject") == std::string::npos) {
    const auto identical = have_same_bytes(a, b);
    if (!identical) return identical.error();
    if (*identical) {
      return FileOutcome{.equal = true,
                         .distance = 0,
                         .reason = "contains NaN (" + comparison->differences.front().where +
                                   "); accepted because the files are identical"};
    }
  }
  return outcome_of(std::move(*comparison));
}

OutputComparer::OutputComparer(std::vector<core::JobOutput> outputs, Workplace workplace)
    : outputs_(std::move(outputs)), workplace_(std::move(workplace)) {}

Result<const FileComparer*> OutputComparer::comparer_of(std::size_t output) {
  if (!comparers_.contains(output)) {
    auto comparer = FileComparer::prepare(outputs_[output], workplace_);
    if (!comparer) return comparer.error();
    comparers_.emplace(output, std::move(*comparer));
  }
  return &comparers_.at(output);
}

Result<std::vector<ComparedPath>> OutputComparer::compare(const std::string& a,
                                                          const std::string& b, Until until) {
  const auto in_a = list_outputs(a);
  if (!in_a) return in_a.error();
  const auto in_b = list_outputs(b);
  if (!in_b) return in_b.error();
  OutputListing all = *in_a;
  all.insert(in_b->begin(), in_b->end());
  std::vector<ComparedPath> paths;
  for (const auto& [name, kind] : all) {
    const auto match = formats::job::output_for(outputs_, name);
    if (!match) continue;  // a directory above an output
    const core::JobOutput& rules = outputs_[match->index];
    const auto comparer = comparer_of(match->index);
    if (!comparer) return comparer.error();
    const bool is_script = (*comparer)->is_script();
    if (is_script && !match->is_root) continue;
    // The digest of a result covers the executable bit, so `exact` does too.
    const auto kind_a = kind_in(*in_a, a, name, rules.comparator == "exact");
    if (!kind_a) return kind_a.error();
    const auto kind_b = kind_in(*in_b, b, name, rules.comparator == "exact");
    if (!kind_b) return kind_b.error();
    const bool same_kind = *kind_a == *kind_b;
    if (kind == EntryKind::folder && !is_script && (same_kind || !rules.compare)) continue;
    ComparedPath path{name, match->index, *kind_a, *kind_b, same_kind && kind == EntryKind::file,
                      {}};
    if (rules.compare && !same_kind) {
      path.outcome = unequal(*kind_a + " and " + *kind_b);
    } else if (rules.compare && (path.is_file || kind == EntryKind::folder)) {
      auto outcome = (*comparer)->compare(a + '/' + name, b + '/' + name);
      if (!outcome) return outcome.error();
      path.outcome = std::move(*outcome);
      path.outcome.comparison = {};  // a result can have a million files
    }
    paths.push_back(std::move(path));
    if (!paths.back().outcome.equal && until == Until::first_difference) break;
  }
  return paths;
}

}  // namespace nexa::verify::compare
