#include "verify/judge/file_judge.hpp"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <map>
#include <utility>

#include "base/os/read_file.hpp"
#include "verify/compare/archive_reader.hpp"
#include "verify/compare/content/file_format.hpp"
#include "verify/judge/binary_judge.hpp"
#include "verify/judge/pdf_dates.hpp"

namespace nexa::verify::judge {
namespace {

std::string without_ignored(std::string_view text, const base::LineFilter& filter) {
  std::string kept;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size()) + 1);
    text.remove_prefix(line.size());
    const base::IgnoredText ignored = filter.ignored_in(line);
    if (!ignored.is_whole_line)
      kept += base::with_fields_replaced(line, ignored.fields, base::masked_field);
  }
  return kept;
}

bool are_identical(const std::string& a, const std::string& b) {
  return a == b || compare::have_same_bytes(a, b).value_or(false);
}

/// The size of the rounding in each type of number of a known format. Empty for any other
/// difference.
Lessons rounding_in(const compare::FileFindings& found, std::uint64_t file) {
  const auto is_guessed = [](const compare::Finding& one) { return one.seems_rounding; };
  if (!found.is_only_rounding() || std::ranges::any_of(found.findings, is_guessed)) return {};
  compare::Remedy sizes = found.remedy;
  sizes.flatten();
  Lessons lessons;
  for (const double size : {sizes.relative, sizes.relative32, sizes.relative16, sizes.absolute}) {
    file = hash_number(file, 0);
    if (size == 0) continue;
    lessons[file] = {Cause::rounding,
                     static_cast<std::int8_t>(std::clamp(std::ceil(std::log10(size)), -99.0, 0.0))};
  }
  return lessons;
}

bool is_within(const Lessons& rounding, const Lessons& shown) {
  return !rounding.empty() && std::ranges::all_of(rounding, [&](const auto& one) {
    return shown.contains(one.first) && one.second.exponent <= shown.at(one.first).exponent + 1;
  });
}

void add_member(Part& whole, Part& member) {
  const Part before{.name = {}, .versions = whole.versions, .is_rounding = whole.is_rounding};
  group_versions(whole, [&](std::size_t a, std::size_t b) {
    return !before.differs(a, b) && !member.differs(a, b);
  });
  for (std::size_t run = 0; run < whole.versions.size(); ++run) {
    if (!member.differs(run) || before.differs(run)) continue;
    whole.versions[run].difference = (member.name.empty() ? "" : "member " + member.name + ", ") +
                                     member.versions[run].difference;
  }
  for (auto* const rows :
       {&member.excuses, &member.votes.disputed, &member.votes.refuted, &member.votes.unverified}) {
    for (Excuse& row : *rows) {
      const bool has_both = !member.name.empty() && !row.member.empty();
      row.member = member.name + (has_both ? "/" : "") + row.member;
    }
  }
  whole.excuses.append_range(member.excuses);
  whole.votes.add(member.votes);
  if (!member.differs(subject)) return;
  whole.remainder |= member.remainder;
  whole.is_lost = whole.is_lost || member.is_lost;
  whole.is_rounding = member.is_rounding && (before.is_rounding || !before.differs(subject));
}

Part part_with(const std::vector<std::string>& paths) {
  Part part;
  for (const std::string& path : paths) part.versions.push_back({.path = path});
  return part;
}

}  // namespace

void group_versions(Part& part, const std::function<bool(std::size_t, std::size_t)>& are_equal) {
  std::vector<std::size_t> firsts{reference};
  for (std::size_t run = 0; run < part.versions.size(); ++run) {
    const auto found = std::find_if(firsts.begin(), firsts.end(), [&](std::size_t first) {
      return first == run || are_equal(run, first);
    });
    part.versions[run].like = found == firsts.end() ? firsts.emplace_back(run) : *found;
  }
}

Remainder remainder_by_versions(const Part& part, std::span<const Run> runs) {
  bool varies = false;
  for (std::size_t run = reference; run < runs.size(); ++run)
    varies = varies || (runs[run].mode >= Mode::shift && part.differs(run));
  return {varies, !varies, !part.is_rounding, !part.is_rounding};
}

void FileJudge::vote_by_versions(Part& part, std::uint64_t file) {
  if (!part.differs(subject)) return;
  std::vector<Side> sides;
  for (std::size_t run = 0; run < part.versions.size(); ++run) {
    sides.push_back(!part.differs(run)            ? Side::of_reference
                    : !part.differs(run, subject) ? Side::of_subject
                                                  : Side::neither);
  }
  const std::string& difference = part.versions[subject].difference;
  part.votes = vote_on_whole(sides, {.text = difference, .other = difference}, part.remainder,
                             context_, file == 0 ? 0 : hash_text(file, "varies"), lessons_);
}

std::string FileJudge::store(std::string_view content) {
  std::string path = diagnosis_.workplace.scratch + "/judged-" + std::to_string(++stored_);
  std::ofstream file(path, std::ios::binary);
  return file.write(content.data(), std::ssize(content)).flush() ? path : std::string();
}

Part FileJudge::judge(const std::vector<std::string>& paths, const core::JobOutput& rule,
                      TextRules rules) {
  limits_ = compare::UnpackLimits::for_archives(
      paths.size() * compare::size_of_both(paths[subject], paths[reference]));
  const auto comparator = validator::compare::parse_comparator(rule.comparator);
  if (comparator) rules.tolerance = compare::text_tolerance(*comparator);
  auto judged = judge_any({paths, rule, rules});
  if (judged) return std::move(*judged);
  Part part = part_with(paths);
  group_versions(part, [&](auto a, auto b) { return are_identical(paths[a], paths[b]); });
  for (Version& version : part.versions) version.difference = judged.error().message;
  part.is_lost = true;
  return part;
}

core::Result<Part> FileJudge::judge_any(const Task& task) {
  const auto comparer = compare::FileComparer::prepare(task.rule, diagnosis_.workplace);
  if (!comparer) return comparer.error();
  Part part = part_with(task.paths);
  const std::string& first = task.paths[reference];
  const auto is_allowed = [&](const std::string& path) {
    return are_identical(path, first) ||
           comparer->compare(path, first).value_or(compare::FileOutcome{false, 0, {}}).equal;
  };
  if (std::all_of(task.paths.begin(), task.paths.end(), is_allowed)) {
    if (!are_identical(task.paths[subject], first)) part.excuses.push_back({Cause::rule});
    return part;
  }
  // A file that cannot be printed or unpacked is compared as it is.
  const bool is_archive = task.depth < compare::deepest_archive &&
                          !compare::packing_of(first).value_or(std::string_view()).empty();
  if (!task.rule.print.empty() || is_archive) {
    auto inside = task.rule.print.empty() ? judge_members(task) : judge_printed(task);
    if (inside) return inside;
  }
  const auto is_text = excuse_fields(task, part);
  if (!is_text) return is_text.error();
  compare_versions(task, *comparer, *is_text, part);
  if (!part.differs(subject)) part.votes = {};
  if (!part.votes.is_cast()) vote_by_versions(part, task.rules.file);
  for (const Excuse& excuse : part.excuses) {
    if (excuse.cause == Cause::progress) part.votes.unverified.push_back(excuse);
  }
  std::erase_if(part.excuses, [](const Excuse& excuse) { return excuse.cause == Cause::progress; });
  return part;
}

core::Result<Part> FileJudge::judge_printed(Task task) {
  const std::string command = std::exchange(task.rule.print, {});
  std::vector<compare::ScratchFile> files;
  std::vector<std::string> paths;
  for (const std::string& path : task.paths) {
    auto printed = print_file(command, path, task.paths[reference], diagnosis_.workplace);
    if (!printed) return printed.error();
    paths.push_back(files.emplace_back(std::move(*printed)).path());
  }
  auto part = judge_any({paths, task.rule, task.rules, task.depth});
  for (std::size_t run = 0; part && run < paths.size(); ++run)
    part->versions[run].path = task.paths[run];
  if (part) part->excuses.push_back({Cause::rule});
  return part;
}

core::Result<Part> FileJudge::judge_members(const Task& task) {
  const std::size_t count = task.paths.size();
  std::vector<std::vector<compare::DifferingMember>> lists;
  // By name and occurrence: the member in each run; null where that equals the reference's.
  std::map<std::pair<std::string, int>, std::vector<const compare::DifferingMember*>> members;
  for (std::size_t run = 0; run < count; ++run) {
    if (run == reference) continue;
    auto list = differing_members(task.paths[run], task.paths[reference],
                                  diagnosis_.workplace.scratch, limits_);
    if (!list) return list.error();
    std::map<std::string, int> seen;
    for (const compare::DifferingMember& member : lists.emplace_back(std::move(*list)))
      members.try_emplace({member.name, seen[member.name]++}, count).first->second[run] = &member;
  }
  Part whole = part_with(task.paths);
  for (const auto& [key, versions] : members) {
    if (compare::is_document_history(key.first)) continue;
    const auto* const any = *std::find_if(versions.begin(), versions.end(), std::identity());
    std::vector<std::string> paths;
    std::vector<std::string> kinds;
    for (const auto* const version : versions) {
      const auto& file = version == nullptr ? any->b : version->a;
      paths.push_back(file ? file->path() : "");
      kinds.push_back(version == nullptr ? any->kind_b : version->kind_a);
    }
    const bool has_all = std::count(paths.begin(), paths.end(), "") == 0;
    const TextRules rules{.file = hash_text(task.rules.file, key.first),
                          .tolerance = task.rules.tolerance};
    auto member = has_all ? judge_any({paths, task.rule, rules, task.depth + 1}) : part_with(paths);
    if (!member) return member;
    if (!has_all) {
      group_versions(*member, [&](auto a, auto b) {
        return kinds[a] == kinds[b] && are_identical(paths[a], paths[b]);
      });
      for (std::size_t run = 0; run < count; ++run)
        member->versions[run].difference = kinds[run] + " and " + kinds[reference];
      member->remainder = remainder_by_versions(*member, context_.runs);
      vote_by_versions(*member, 0);
    }
    member->name = key.first;
    add_member(whole, *member);
  }
  if (whole.excuses.empty() && !whole.votes.is_cast() && !whole.differs(subject) &&
      !are_identical(task.paths[subject], task.paths[reference]))
    whole.excuses.push_back({Cause::metadata});
  return whole;
}

bool FileJudge::remove_ignored(const base::LineFilter& filter, std::vector<std::string>& texts,
                               Part& part) const {
  bool is_edited = false;
  for (const Cause cause : {Cause::site, Cause::rule}) {
    if (cause == Cause::site ? !without_site_ : filter.empty()) continue;
    const bool were_equal = texts[subject] == texts[reference];
    bool is_excuse = false;
    for (std::size_t run = 0; run < texts.size(); ++run) {
      std::string kept =
          cause == Cause::site ? without_site_(texts[run]) : without_ignored(texts[run], filter);
      if (kept == texts[run]) continue;
      texts[run] = std::move(kept);
      is_edited = true;
      is_excuse = is_excuse || (run <= reference && !were_equal);
    }
    if (is_excuse) part.excuses.push_back({cause});
  }
  return is_edited;
}

core::Result<bool> FileJudge::excuse_fields(const Task& task, Part& part) {
  const auto filter = base::LineFilter::compile(task.rule.ignore_lines);
  if (!filter) return filter.error();
  std::vector<std::string> contents;
  for (const std::string& path : task.paths) {
    auto content = base::read_file(path, largest_excused);
    if (!content && content.error().code == core::ErrorCode::limit_exceeded) return false;
    if (!content) return content.error();
    contents.push_back(std::move(*content));
  }
  // Fortran programs write a few NUL bytes into their logs.
  const std::string& first = contents[reference];
  const bool is_text = std::count_if(first.begin(), first.end(), [](char c) {
                         return c >= 0 && c < '\a';
                       }) <= std::ssize(first) / 200;
  const bool is_edited = is_text && remove_ignored(*filter, contents, part);
  TextJudgement judged = is_text ? judge_text(context_, task.rules, contents)
                                 : judge_binary(context_, task.rules, contents);
  lessons_.merge(judged.lessons);
  const std::string first_path = is_edited ? store(first) : task.paths[reference];
  for (std::size_t run = 0; run < contents.size(); ++run) {
    const ExcusedText& excused = judged.runs[run];
    Version& version = part.versions[run];
    if (excused.text == first) {
      version.path = first_path;
    } else if (is_edited || excused.text != contents[run]) {
      version.path = store(excused.text);
    }
    if (version.path.empty()) return core::make_error(core::ErrorCode::io, "no space for a copy");
    if (is_text && excused.differences != 0)
      version.difference = "line " + std::to_string(excused.first_difference);
  }
  const ExcusedText& own = judged.runs[subject];
  part.excuses.insert(part.excuses.end(), own.excuses.begin(), own.excuses.end());
  if (!is_text) {
    // It may hold a duration, which only a distorted run shows.
    part.remainder.is_steady = own.remainder.is_steady;
    return false;
  }
  part.remainder = own.remainder;
  part.has_computed = own.has_computed || own.excuses.empty();
  part.votes = std::move(judged.votes);
  part.foreign_lines = own.foreign_lines.size();
  if (part.foreign_lines != 0) part.foreign_example = own.foreign_lines.front().substr(0, 100);
  part.has_foreign_lines_between = own.has_foreign_lines_between;
  return true;
}

compare::FileFindings FileJudge::findings_of(const std::string& a, const std::string& b,
                                             const core::JobOutput& rule) {
  return diagnose_file(a, b, rule, "", diagnosis_).value_or(compare::FileFindings());
}

void FileJudge::compare_versions(const Task& task, const compare::FileComparer& comparer,
                                 bool is_text, Part& part) {
  for (std::size_t run = reference + 1; !is_text && run < task.paths.size(); ++run) {
    if (context_.runs[run].mode < Mode::shift ||
        are_identical(task.paths[run], task.paths[reference]) ||
        are_identical(task.paths[run], task.paths[subject]))
      continue;
    for (const auto& [key, lesson] : rounding_in(
             findings_of(task.paths[run], task.paths[reference], task.rule), task.rules.file)) {
      Lesson& known = lessons_.try_emplace(key, lesson).first->second;
      known.exponent = std::max(known.exponent, lesson.exponent);
    }
  }
  const Lessons& shown = task.paths.size() == 2 ? context_.remembered : lessons_;
  group_versions(part, [&](std::size_t a, std::size_t b) {
    Version& version = part.versions[a];
    if (are_identical(version.path, part.versions[b].path)) return true;
    const auto outcome = comparer.compare(version.path, part.versions[b].path);
    part.is_lost = part.is_lost || !outcome;
    if (b == reference && version.difference.empty())
      version.difference = outcome ? outcome->reason : outcome.error().message;
    Cause cause = outcome && outcome->equal                      ? Cause::rule
                  : are_equal_pdfs(task.paths[a], task.paths[b]) ? Cause::metadata
                                                                 : Cause::none;
    if (cause == Cause::none && (!is_text || a == subject)) {
      // An excuse within a binary file may have broken a checksum.
      const compare::FileFindings found =
          findings_of(is_text ? version.path : task.paths[a], part.versions[b].path, task.rule);
      if (a == subject) part.is_rounding = found.is_only_rounding();
      if (found.is_only_metadata()) cause = Cause::metadata;
      if (!is_text && is_within(rounding_in(found, task.rules.file), shown))
        cause = Cause::rounding;
    }
    if (cause != Cause::none && a == subject) part.excuses.push_back({cause});
    return cause != Cause::none;
  });
  if (!is_text || !(part.remainder.varies || part.remainder.is_steady))
    part.remainder |= remainder_by_versions(part, context_.runs);
}

}  // namespace nexa::verify::judge
