#include "isolation/observe/doubts.hpp"

#include <algorithm>
#include <utility>

#include <filesystem>
#include <system_error>
#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/capture.hpp"
#include "isolation/native/monitor/touches.hpp"
#include "isolation/native/placeholder.hpp"
#include "isolation/native/records.hpp"
#include "isolation/observe/access.hpp"
#include "isolation/observe/past_view.hpp"
#include "isolation/observe/scratch_results.hpp"

namespace nexa::isolation::observe {
namespace {

using native::Touch;

bool includes(const std::string& touches, Touch touch) {
  return touches.find(static_cast<char>(touch)) != std::string::npos;
}

std::set<std::string> set_of_records(const std::string& file) {
  const std::vector<std::string> records = native::read_records(file);
  return {records.begin(), records.end()};
}

/// By path, in the order of their first use.
std::map<std::string, std::string> touches_of(const native::View& view, const Launch& launch) {
  IgnoredPaths ignored(launch.directory,
                       lasting_tmpdir(launch).empty() ? launch.variable("TMPDIR") : "");
  std::map<std::string, std::string> touches;
  for (const std::string& record : native::read_records(view.main_stage().lookups(view.replica))) {
    if (record.starts_with(static_cast<char>(Touch::too_many)) ||
        (record.size() > 2 && record[1] == '/' && !ignored.is_no_input(record.substr(1))))
      touches[record.substr(1)] += record.front();
  }
  return touches;
}

/// Whether the view shows the real file or directory at a path.
bool is_original(const native::View& view, const std::string& path) {
  const std::string copy = copy_of(view, path);
  for (std::string at = copy; at.size() > view.store.size(); at = parent_of(at)) {
    if (native::is_placeholder(native::entry_at(at))) return true;
  }
  return copy.empty();
}

}  // namespace

std::vector<std::string> possible_results(const native::View& view, const JobTrace& trace) {
  const FilePast past(trace);
  std::vector<std::string> paths;
  for (const auto& [path, touches] : touches_of(view, trace.launch)) {
    const native::FileKind kind = native::entry_at(path).kind;
    const bool is_directory = kind == native::FileKind::directory;
    // A cache may hold a result, but bytecode and the records of tools do not.
    const std::string cache = native::cache_of(path, {});
    const bool is_record = cache.empty() ? native::is_bookkeeping("", path.substr(1), {})
                                         : cache.ends_with("/__pycache__");
    if ((is_directory ? trace.listed.contains(path) : trace.knows(path)) || is_record ||
        kind == native::FileKind::other || includes(touches, Touch::missed) ||
        !is_original(view, path) || !past.is_of_user(path) || past.is_as_at_start(path))
      continue;
    if (!is_directory || past.of(path) != Past::existed) {
      paths.push_back(path);
    } else if (includes(touches, Touch::listed) && native::can_stage_in(path)) {
      paths.push_back(child_of(path, "."));
    }
  }
  return paths;
}

std::vector<std::string> vanished_inputs(const native::View& view, const JobTrace& trace,
                                         const BlobDirectory& blobs) {
  auto used = touches_of(view, trace.launch);
  // A replica that has listed their directory does not look for them by name.
  for_each_access(blobs.find(trace.inputs), [&](const Access& input) {
    if (input.kind == Access::Kind::read) used.try_emplace(input.path);
  });
  std::vector<std::string> paths;
  for (const auto& [path, touches] : used) {
    const auto old = trace.before.find(path);
    if (old == trace.before.end() || old->second.digest.empty() || !is_original(view, path))
      continue;
    const native::FileEntry now = native::entry_at(path);
    if (now.kind == native::FileKind::deleted ||
        (includes(touches, Touch::missed) && !now.looks_like(old->second.entry)))
      paths.push_back(path);
  }
  return paths;
}

JobTrace completed_trace(const native::View& view, JobTrace trace) {
  const std::string container{static_cast<char>(Touch::container), '/'};
  if (set_of_records(view.main_stage().lookups(view.replica)).contains(container))
    trace.unobserved.insert("/");
  // The observer has left it out.
  if (const std::string tmpdir = lasting_tmpdir(trace.launch);
      !tmpdir.empty() && !native::is_within(trace.launch.directory, tmpdir)) {
    trace.unobserved.insert(tmpdir);
    trace.launch.variables.erase("TMPDIR");
  }
  for (const std::string& path : native::read_records(stand_ins_of(view))) {
    if (!trace.before.contains(path)) trace.overwritten.insert(path);
  }
  return trace;
}

SeenFiles::SeenFiles(const native::View& view, const JobTrace& trace, const PathStates& changes,
                     const std::vector<std::string>& caches)
    : view_(view),
      trace_(trace),
      changes_(changes),
      caches_(caches),
      past_(trace),
      touches_(touches_of(view, trace.launch)),
      stand_ins_(set_of_records(stand_ins_of(view))),
      hidden_(set_of_records(hidden_of(view))) {
  std::erase_if(touches_, [&](const auto& one) {
    const std::string& path = one.first;
    const bool is_log = path == trace.launch.output || path == trace.launch.errors;
    return (is_log && !copy_of(view, path).empty()) ||
           (native::is_bookkeeping("", path.substr(1), caches) && !stand_ins_.contains(path));
  });
}

/// Without events, what the replica has changed counts as changed by the job.
bool SeenFiles::is_unobserved_result(const std::string& path) const {
  return changes_.contains(path) && !trace_.is_observed(path);
}

/// While the job ran, or in a directory that was not listed: since it started.
bool SeenFiles::is_changed_by_others(const std::string& path) const {
  if (trace_.result.files.contains(path) || path == trace_.launch.output ||
      path == trace_.launch.errors || is_unobserved_result(path))
    return false;
  const auto after = trace_.after.find(path);
  if (changes_.contains(path)) {
    // The job is seen writing a file, but not moving or deleting one.
    const bool is_file =
        after != trace_.after.end() && after->second.entry.kind == native::FileKind::file;
    return is_file ? !past_.is_before_start(path, after->second.entry.modified_ns)
                   : hidden_.contains(path) && !trace_.created.contains(path) &&
                         changes_.at(path).entry.kind == native::FileKind::file;
  }
  const auto before = trace_.before.find(path);
  if (after == trace_.after.end()) return hidden_.contains(path) && !trace_.created.contains(path);
  return before == trace_.before.end() || !is_unchanged(before->second.entry, after->second.entry);
}

/// Whether the replica saw the real file or directory, which has changed since the job started.
bool SeenFiles::is_newer_original(const std::string& path) const {
  const auto old = trace_.before.find(path);
  if (changes_.contains(path) || !is_original(view_, path)) return false;
  if (old != trace_.before.end() && old->second.entry.kind == native::FileKind::file)
    return !trace_.after.contains(path) && !native::entry_at(path).looks_like(old->second.entry);
  return !past_.is_as_at_start(path);
}

std::optional<Doubt> SeenFiles::doubt_about_past(const std::string& path,
                                                 const std::string& touches) const {
  const std::string name = '\'' + path + '\'';
  const auto first = static_cast<Touch>(touches.front());
  if (const Past past =
          first == Touch::missed && !trace_.knows(path) ? past_.of(path) : Past::created;
      past != Past::created) {
    return Doubt{Doubt::Kind::not_kept,
                 past == Past::existed
                     ? "the earlier content of " + name + " was not kept"
                     : "it is unknown whether " + name + " existed before the job"};
  }
  if (!is_unobserved_result(path) || changes_.at(path).entry.kind == native::FileKind::directory)
    return std::nullopt;
  if (first != Touch::replaced && trace_.launch.variables.contains("SLURM_ARRAY_TASK_ID"))
    return Doubt{Doubt::Kind::other_writers, "it is unknown which task wrote " + name};
  if (trace_.knows(path) || trace_.after.contains(path) || trace_.result.files.contains(path))
    return std::nullopt;
  const native::FileEntry now = native::entry_at(path);
  if (now.kind != native::FileKind::deleted && past_.is_before_end(path, now.changed_ns))
    return std::nullopt;
  return Doubt{Doubt::Kind::not_kept, name + " may have changed since the job ended"};
}

std::optional<Doubt> SeenFiles::doubt_about(const std::string& path,
                                            const std::string& touches) const {
  const std::string name = '\'' + path + '\'';
  const std::string before_replacing =
      touches.substr(0, touches.find(static_cast<char>(Touch::replaced)));
  const bool uses_content = includes(before_replacing, Touch::read) ||
                            includes(before_replacing, Touch::updated) ||
                            includes(before_replacing, Touch::listed);
  // The size of such a stand-in is not the file's.
  const bool uses_size =
      includes(before_replacing, Touch::examined) && !trace_.before.contains(path);
  const auto is_below = [&](const std::string& one) { return native::is_within(one, path); };
  const bool moves_stand_in = includes(before_replacing, Touch::moved) &&
                              std::any_of(stand_ins_.begin(), stand_ins_.end(), is_below);
  if (moves_stand_in || (stand_ins_.contains(path) && (uses_content || uses_size)))
    return Doubt{Doubt::Kind::not_kept, "the earlier content of " + name + " was not kept"};
  const bool is_directory = native::entry_at(path).kind == native::FileKind::directory;
  if (auto doubt = doubt_about_past(path, touches)) return doubt;
  if (is_changed_by_others(path) &&
      !(is_directory && touches == std::string{static_cast<char>(Touch::examined)})) {
    return Doubt{Doubt::Kind::other_writers, name + " was changed by another job"};
  }
  std::error_code error;
  const bool is_in_place = includes(touches, Touch::appended) ||
                           includes(touches, Touch::updated) || includes(touches, Touch::replaced);
  if (is_in_place && !is_directory && std::filesystem::hard_link_count(path, error) > 1 && !error) {
    return Doubt{Doubt::Kind::not_kept,
                 name + " has other hard links, which a replica's copy lacks"};
  }
  // Another job may have created it while this one ran, and before this one looked.
  if (includes(before_replacing, Touch::missed) && trace_.read_first.contains(path)) {
    return Doubt{Doubt::Kind::other_writers, name + " was created by another job"};
  }
  // `cp -p` can leave the size and the mtime as they were.
  const native::FileEntry now = native::entry_at(path);
  const bool may_be_replaced = uses_content && now.kind == native::FileKind::file &&
                               !trace_.knows(path) && !changes_.contains(path) &&
                               !past_.is_before_start(path, now.changed_ns);
  if (!is_directory && !includes(touches, Touch::missed) &&
      (may_be_replaced || is_newer_original(path)))
    return Doubt{Doubt::Kind::input_changed, name + " has changed since the job started"};
  return std::nullopt;
}

std::optional<Doubt> SeenFiles::doubt(const BlobDirectory& blobs) const {
  for (const std::string& blocked :
       native::read_records(view_.main_stage().blocked(view_.replica))) {
    if (!blocked.empty()) return Doubt{Doubt::Kind::blocked, "the replica could not " + blocked};
  }
  if (!trace_.doubt.empty()) return Doubt{Doubt::Kind::blocked, trace_.doubt};
  if (const std::string input = changed_input(trace_, blobs, caches_); !input.empty()) {
    return Doubt{Doubt::Kind::input_changed, '\'' + input + "' has changed since the job read it"};
  }
  if (!trace_.contended.empty()) {
    return Doubt{
        Doubt::Kind::other_writers,
        '\'' + trace_.contended + "' may have been changed by another task before the job read it"};
  }
  std::optional<Doubt> found;
  std::set<std::string> passed;
  for (const auto& [path, touches] : touches_) {
    if (!found) found = doubt_about(path, touches);
    for (std::string at = path; !found && passed.insert(at).second; at = parent_of(at)) {
      if (!trace_.knows(at) && !trace_.listed.contains(at) && past_.may_be_swapped(at)) {
        found = Doubt{Doubt::Kind::input_changed,
                      '\'' + at + "' may have been replaced since the job started"};
      }
    }
  }
  for_each_access(blobs.find(trace_.inputs), [&](const Access& input) {
    if (found || input.kind != Access::Kind::read || !is_changed_by_others(input.path) ||
        native::is_bookkeeping("", input.path.substr(1), caches_))
      return;
    found = Doubt{Doubt::Kind::other_writers,
                  "the job read '" + input.path + "', which another job was changing"};
  });
  return found ? found : missing_work(false);
}

std::optional<Doubt> SeenFiles::missing_work(bool has_files) const {
  for (const auto& [path, touches] : touches_) {
    if (includes(touches, Touch::too_many))
      return Doubt{Doubt::Kind::blocked, "it used too many files to follow"};
    if (native::is_bookkeeping("", path.substr(1), caches_)) continue;
    const std::string before_replacing =
        touches.substr(0, touches.find(static_cast<char>(Touch::replaced)));
    const bool is_missed = touches.front() == static_cast<char>(Touch::missed);
    if (stand_ins_.contains(path) && includes(before_replacing, Touch::read))
      return Doubt{Doubt::Kind::not_kept, "the earlier content of '" + path + "' was not kept"};
    if (!is_missed && includes(before_replacing, Touch::listed) && past_.is_of_user(path) &&
        !past_.has_all_entries(path))
      return Doubt{Doubt::Kind::not_kept, "the earlier files of '" + path + "' were not kept"};
    if (!is_missed || touches.size() != 1 || changes_.contains(path) || trace_.knows(path) ||
        !past_.is_of_user(parent_of(path)) || (has_files && past_.of(path) != Past::existed))
      continue;
    if (auto doubt = doubt_about_past(path, touches)) return doubt;
  }
  return std::nullopt;
}

bool SeenFiles::shares_files() const {
  std::set<std::string> busy;
  for (const auto& [path, state] : trace_.after) {
    if (is_changed_by_others(path)) busy.insert(parent_of(path));
  }
  for (const std::string& path : hidden_) {
    if (is_changed_by_others(path)) busy.insert(parent_of(path));
  }
  const bool is_task = trace_.launch.variables.contains("SLURM_ARRAY_TASK_ID");
  return std::any_of(touches_.begin(), touches_.end(), [&](const auto& one) {
    const auto& [path, touches] = one;
    const bool updates =
        includes(touches, Touch::updated) || trace_.read_first.contains(path) ||
        (is_unobserved_result(path) && touches.front() == static_cast<char>(Touch::read));
    return (updates && (is_task || !busy.empty())) ||
           (includes(touches, Touch::listed) && (busy.contains(path) || is_newer_original(path)));
  });
}

bool SeenFiles::has_unknown_order() const {
  const auto is_in_listing = [&](const std::string& path) {
    const auto parent = touches_.find(parent_of(path));
    return parent != touches_.end() && includes(parent->second, Touch::listed);
  };
  const auto is_replaced = [&](const auto& one) {
    if (!is_in_listing(one.first)) return false;
    const native::FileEntry now = native::entry_at(one.first);
    const bool may_be_renamed =
        now.changed_ns != one.second.entry.changed_ns && now.changed_ns != now.modified_ns;
    return now.inode != one.second.entry.inode || may_be_renamed;
  };
  const auto is_lost = [&](const auto& one) {
    const auto& [path, touches] = one;
    if (includes(touches, Touch::listed) && !trace_.listed.contains(path) &&
        !past_.is_as_at_start(path))
      return true;
    return touches != std::string{static_cast<char>(Touch::missed)} && is_in_listing(path) &&
           native::entry_at(path).kind == native::FileKind::deleted;
  };
  return std::any_of(trace_.before.begin(), trace_.before.end(), is_replaced) ||
         std::any_of(trace_.after.begin(), trace_.after.end(), is_replaced) ||
         std::any_of(touches_.begin(), touches_.end(), is_lost);
}

bool SeenFiles::has_found_undone(const std::string& path) const {
  if (!is_unobserved_result(path)) return false;
  const native::FileKind kind = changes_.at(path).entry.kind;
  if (kind != native::FileKind::file) return kind == native::FileKind::deleted;
  for (std::string at = path; at != "/"; at = parent_of(at)) {
    const auto found = touches_.find(at);
    if (found != touches_.end() && found->second.starts_with(static_cast<char>(Touch::missed)))
      return true;
  }
  return false;
}

std::map<std::string, std::string> SeenFiles::sources() const {
  std::map<std::string, std::string> versions;
  for (const auto& [path, touches] : touches_) {
    if (!includes(touches, Touch::read) || changes_.contains(path)) continue;
    const auto old = trace_.before.find(path);
    const native::FileEntry entry =
        old == trace_.before.end() ? native::entry_at(path) : old->second.entry;
    if (entry.kind != native::FileKind::file) continue;
    // Each node has its own copy of the system's files, with times of its own.
    const bool has_own_time = old != trace_.before.end() || past_.is_of_user(path);
    versions[path] =
        std::to_string(entry.bytes) + ' ' + std::to_string(has_own_time ? entry.modified_ns : 0);
  }
  return versions;
}

std::vector<std::string> SeenFiles::inputs() const {
  std::vector<std::string> paths;
  for (const auto& [path, touches] : touches_) {
    const std::string before = touches.substr(0, touches.find(static_cast<char>(Touch::replaced)));
    if (includes(before, Touch::read) || includes(before, Touch::updated)) paths.push_back(path);
  }
  return paths;
}

std::set<std::string> SeenFiles::appended() const {
  std::set<std::string> paths;
  for (const auto& [path, touches] : touches_) {
    if (includes(touches, Touch::appended) && !includes(touches, Touch::replaced) &&
        !includes(touches, Touch::updated))
      paths.insert(path);
  }
  return paths;
}

}  // namespace nexa::isolation::observe
