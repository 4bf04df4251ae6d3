#include "verify/judge/judge.hpp"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "base/os/read_file.hpp"
#include "verify/compare/diagnosis/diagnosis.hpp"
#include "verify/judge/file_judge.hpp"

namespace nexa::verify::judge {
namespace {

namespace fs = std::filesystem;

/// Each costs up to some seconds, and the first ones decide.
constexpr std::size_t most_examined_differences = 20;

/// Comparators choose a format and a command by a file's name, and follow no links.
bool place_copy(const std::string& from, const fs::path& to) {
  constexpr std::uintmax_t largest_copy = std::uintmax_t{1} << 30;
  std::error_code error;
  fs::create_directories(to.parent_path(), error);
  const std::uintmax_t room = fs::space(to.parent_path(), error).available / 4;
  return fs::file_size(from, error) <= std::min(largest_copy, room) &&
         fs::copy_file(from, to, fs::copy_options::overwrite_existing, error);
}

/// Names that differ only in numbers, dates and hosts have one shape, and share their lessons.
std::uint64_t shape_of_name(std::string_view name, const Context& context) {
  std::uint64_t shape = 0;
  for (const Field& field : context.splitter.split(name)) shape = hash_number(shape, field.shape());
  return shape;
}

class RunJudge {
 public:
  RunJudge(std::vector<Run> runs, const Rules& rules)
      : runs_(std::move(runs)),
        rules_(rules),
        context_(runs_, zone_offsets(runs_, rules.zone),
                 runs_.size() == 2 && runs_[reference].mode != Mode::replay ? rules.remembered
                                                                            : nothing_,
                 rules.script),
        files_(context_, rules.workplace, result_.lessons, rules.without_site) {}

  Judgement run() && {
    pair_names();
    std::set<std::string> names;
    for (const Run& run : runs_) {
      for (const auto& [name, file] : run.files) names.insert(name);
    }
    for (const auto& [name, file] : runs_[reference].files)
      ++shapes_[shape_of_name(name, context_)];
    for (const std::string& name : names) add_file(name);
    if (runs_[subject].log) add_stream(&Run::log, rules_.log.path, rules_.shares_log);
    if (runs_[subject].errors) add_stream(&Run::errors, errors_name, rules_.shares_errors);
    add_exit_status();
    result_.runs = runs_.size();
    result_.has_failed_experiment = context_.has_failed_experiment();
    return std::move(result_);
  }

 private:
  /// Gives a file the reference's name, if the difference between the names is excused.
  void pair_names() {
    std::vector<std::vector<std::string>> names(runs_.size());
    std::vector<std::string> texts(runs_.size());
    for (std::size_t run = 0; run < runs_.size(); ++run) {
      for (const auto& file : runs_[run].files) {
        const auto has_it = [&](const Run& other) { return other.files.contains(file.first); };
        if (std::all_of(runs_.begin(), runs_.end(), has_it) ||
            file.first.find_first_of("\r\n") != std::string::npos)
          continue;
        texts[run] += names[run].emplace_back(file.first) + '\n';
      }
    }
    TextJudgement judged = judge_text(
        context_, {.has_any_order = true, .allows_clock = false, .allows_rounding = false}, texts);
    result_.lessons.merge(judged.lessons);
    for (std::size_t run = 0; run < runs_.size(); ++run) {
      std::map<std::string, RunFile> renamed;
      for (std::size_t i = 0; i < names[reference].size(); ++i) {
        const std::size_t own = judged.runs[run].equal_lines[i];
        if (own == no_partner || runs_[run].files.contains(names[reference][i])) continue;
        renamed[names[reference][i]] = runs_[run].files.extract(names[run][own]).mapped();
      }
      runs_[run].files.merge(renamed);
    }
    for (Excuse excuse : judged.runs[subject].excuses) {
      if (excuse.cause == Cause::line_order) continue;
      const std::string& name = names[subject].at(std::exchange(excuse.line, 0) - 1);
      excuse.text.insert(0, "its name, ");
      result_.parts.push_back({name, std::vector<Version>(runs_.size()), {excuse}});
    }
  }

  void add_exit_status() {
    Part part{"exit status", {}};
    for (const Run& run : runs_) {
      part.versions.push_back({.difference = std::to_string(run.exit_status) + " and " +
                                             std::to_string(runs_[reference].exit_status)});
    }
    group_versions(part,
                   [&](auto a, auto b) { return runs_[a].exit_status == runs_[b].exit_status; });
    part.remainder = remainder_by_versions(part, runs_);
    files_.vote_by_versions(part, 0);
    // No result stands without it.
    part.votes.is_open = part.votes.is_open || !part.votes.unverified.empty();
    add(std::move(part));
  }

  /// False if there is nothing to say about it.
  bool add(Part part) {
    const auto differs = [](const Version& version) { return version.like != reference; };
    if (part.votes.is_contested()) ++differences_;
    if (part.is_lost && part.differs(subject))
      part.votes = {.is_open = true, .weight = part.remainder};
    if (std::ranges::none_of(part.versions, differs) && part.excuses.empty() &&
        !part.votes.is_cast() && part.foreign_lines == 0)
      return false;
    result_.parts.push_back(std::move(part));
    return true;
  }

  void add_file(const std::string& name) {
    std::vector<RunFile> files;
    for (const Run& run : runs_)
      files.push_back(run.files.contains(name) ? run.files.at(name) : RunFile());
    const RunFile& first = files[reference];
    const core::JobOutput* const rule = rules_.of_file(name);
    if (rule == nullptr) return;
    const bool is_exact = rule->comparator == "exact" && !rule->unpack &&
                          rule->ignore_lines.empty() && rule->print.empty();
    // A version that cannot be read differs, and gives no evidence.
    std::vector<std::string> paths;
    std::vector<std::string> unread;
    for (const RunFile& file : files) {
      const bool is_same = file.kind == first.kind && file.digest == first.digest;
      const bool is_read = !is_same && file.kind == first.kind && !file.path.empty() &&
                           !first.path.empty() &&
                           (!is_exact || differences_ < most_examined_differences);
      paths.push_back(is_read ? file.path : first.path);
      unread.push_back(is_same || is_read ? "" : file.kind + file.digest);
    }
    // Without the second replica's version, a later one may show a seed as well as a timing.
    for (std::size_t run = 3; run < files.size() && !unread[2].empty(); ++run) {
      if (std::exchange(paths[run], first.path) != first.path)
        unread[run] = files[run].kind + files[run].digest;
    }
    const Part read = judge_content(name, std::move(paths), *rule);
    Part part = read;
    part.name = name;
    group_versions(part,
                   [&](auto a, auto b) { return unread[a] == unread[b] && !read.differs(a, b); });
    for (std::size_t run = 0; run < files.size(); ++run) {
      if (unread[run].empty()) continue;
      part.versions[run].path.clear();
      part.versions[run].difference = files[run].kind == first.kind
                                          ? "different digests"
                                          : files[run].kind + " and " + first.kind;
      Remainder left = remainder_by_versions(part, runs_);
      // Different digests may be rounding.
      left.is_apart_from_clock = files[subject].kind != first.kind;
      left.is_precise = left.is_apart_from_clock || files[subject].path.empty();
      part.remainder |= left;
    }
    const bool is_gone = !unread[subject].empty() && files[subject].kind == first.kind &&
                         files[subject].path.empty();
    part.is_lost = part.is_lost || files[subject].is_unknown || (is_gone && !is_exact);
    vote_on_unread(part, files, unread);
    if (runs_[subject].files.contains(name) || runs_[reference].files.contains(name)) {
      ++result_.files;
      note_result(part, [&] { return is_solid(part, first, *rule); });
    }
    if (!add(std::move(part))) result_.equal.push_back(name);
  }

  /// Whether a file exists is a value of its own.
  void vote_on_unread(Part& part, std::span<const RunFile> files,
                      std::span<const std::string> unread) {
    if (files[subject].kind != files[reference].kind) {
      Part kinds = part;
      group_versions(kinds, [&](auto a, auto b) { return files[a].kind == files[b].kind; });
      files_.vote_by_versions(kinds, 0);
      part.votes = std::move(kinds.votes);
      // Contents are compared with the reference's, which has none.
      if (!part.votes.refuted.empty() && files[voter].digest != files[subject].digest) {
        part.votes.unverified.push_back({.cause = Cause::varies});
        part.votes.has_result = false;
      }
      return;
    }
    for (std::size_t run = 0; run < files.size(); ++run) {
      if (unread[run].empty()) continue;
      if (run == subject || context_.is_witness(run))
        return files_.vote_by_versions(part, key_of_file(part.name));
      if (part.votes.is_contested()) part.votes.note_side(run, Side::neither);
    }
  }

  template <class IsSolid>
  void note_result(const Part& part, IsSolid is_solid) {
    const bool is_voted = part.differs(subject);
    result_.has_computed =
        result_.has_computed || (is_voted ? part.votes.has_result : part.has_computed);
    result_.has_solid_result =
        result_.has_solid_result || (is_voted ? part.votes.has_result : is_solid());
  }

  [[nodiscard]] std::uint64_t key_of_file(const std::string& name) {
    const std::uint64_t shape = shape_of_name(name, context_);
    return shapes_[shape] > 1 ? hash_text(shape, name) : shape;
  }

  Part judge_content(const std::string& name, std::vector<std::string> paths,
                     const core::JobOutput& rule) {
    if (std::count(paths.begin(), paths.end(), paths[reference]) == std::ssize(paths))
      return {name, std::vector<Version>(paths.size())};
    for (std::size_t run = 0; run < paths.size(); ++run) {
      // Libraries such as HDF5 cannot open a file that is reached through a descriptor.
      if (rule.print.empty() && !paths[run].starts_with("/proc/")) continue;
      const std::string copy =
          rules_.workplace.scratch + "/run-" + std::to_string(run) + '/' + name;
      if (place_copy(paths[run], copy)) paths[run] = copy;
    }
    const bool is_appended = rules_.appended.contains(name);
    return files_.judge(paths, rule,
                        {.file = key_of_file(name),
                         .has_any_order = is_appended && rules_.is_parallel,
                         .is_shared = is_appended});
  }

  [[nodiscard]] bool is_solid(const Part& part, const RunFile& file,
                              const core::JobOutput& rule) const {
    constexpr std::size_t largest_constant = 4096;
    if (!part.has_computed || file.digest.empty()) return false;
    if (!part.excuses.empty() && !rule.ignore_lines.empty()) return false;
    const auto text = base::read_file(file.path, largest_constant);
    return !text || context_.has_computed(*text, Form::number) ||
           context_.has_computed(*text, Form::word);
  }

  void add_stream(std::optional<std::string> Run::*stream, const std::string& name,
                  bool is_shared) {
    const std::string first = (runs_[reference].*stream).value_or("");
    result_.has_log = result_.has_log || !first.empty();
    const auto has_number = [&] { return context_.has_computed(first, Form::number); };
    if (std::ranges::all_of(runs_, [&](const Run& run) { return run.*stream == first; })) {
      if (!first.empty()) note_result({name, std::vector<Version>(runs_.size())}, has_number);
      return;
    }
    std::vector<std::string> paths;
    for (const Run& run : runs_) paths.push_back(files_.store((run.*stream).value_or("")));
    // Other comparators than those for numbers in text are meant for the job's files.
    const std::string& comparator = rules_.log.comparator;
    const bool reads_text = comparator.starts_with("absrel") || comparator.starts_with("ulp") ||
                            comparator.starts_with("content");
    Part part = files_.judge(paths,
                             {.path = rules_.log.path,
                              .comparator = reads_text ? comparator : "exact",
                              .ignore_lines = rules_.log.ignore_lines},
                             {.file = hash_text(1, name),
                              .has_any_order = rules_.is_parallel || is_shared,
                              .is_shared = is_shared});
    if (std::count(paths.begin(), paths.end(), "") != 0) {
      part.versions[subject] = {subject, "no space for a copy"};
      part.is_lost = true;
    }
    part.name = name;
    part.is_log = true;
    if (!first.empty()) note_result(part, [&] { return part.has_computed && has_number(); });
    add(std::move(part));
  }

  std::vector<Run> runs_;
  const Rules& rules_;
  const Lessons nothing_;
  Context context_;
  Judgement result_;
  FileJudge files_;
  std::map<std::uint64_t, std::size_t> shapes_;  ///< counts the files with names of each
  std::size_t differences_ = 0;
};

}  // namespace

Judgement judge(std::vector<Run> runs, const Rules& rules) {
  return RunJudge(std::move(runs), rules).run();
}

nlohmann::ordered_json diagnosis_of(const Judgement& judgement, std::size_t run,
                                    std::pair<std::uint32_t, std::uint32_t> replicas,
                                    const std::vector<core::JobOutput>& outputs,
                                    const compare::Workplace& workplace) {
  const fs::path own = workplace.scratch + "/diagnosed-run";
  const fs::path first = workplace.scratch + "/diagnosed-reference";
  bool has_all = true;
  const auto contested = judgement.contested();
  for (const Part* const part :
       run == subject && !contested.empty() ? contested : judgement.differing(run)) {
    if (place_copy(part->versions[run].path, own / part->name) &&
        place_copy(part->versions[reference].path, first / part->name))
      continue;
    has_all = false;
    std::error_code ignored;
    for (const fs::path& side : {own, first}) {
      fs::remove(side / part->name, ignored);
      fs::create_directories((side / part->name).parent_path(), ignored);
    }
  }
  // A hint must leave something to compare, and its patterns must not cover other files.
  constexpr std::size_t most_agreeing = 1000;
  for (std::size_t i = 0; i < std::min(judgement.equal.size(), most_agreeing); ++i) {
    for (const fs::path& side : {own, first}) {
      if (base::make_folder_of(side / judgement.equal[i]))
        std::ofstream(side / judgement.equal[i]).close();
    }
  }
  auto found = compare::diagnose(outputs, {{replicas.first, own}}, {replicas.second, first},
                                 workplace, std::time(nullptr));
  if (!found || found->differing.empty()) return nullptr;
  found->agreeing = judgement.equal;
  if (!has_all) found->changes.clear();  // they would not suffice
  return compare::to_json(*found, outputs);
}

}  // namespace nexa::verify::judge
