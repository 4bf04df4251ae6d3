#include "isolation/observe/past_view.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <utility>

#include "base/os/atomic_file.hpp"
#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/capture.hpp"
#include "isolation/native/job_scratch.hpp"
#include "isolation/native/placeholder.hpp"
#include "isolation/native/records.hpp"
#include "isolation/observe/access.hpp"
#include "isolation/observe/file_past.hpp"
#include "isolation/observe/start_state.hpp"

namespace nexa::isolation::observe {
namespace {

using core::Result;
using native::FileEntry;
using native::FileKind;

// A copy costs a read of the original. A mount costs little, but slows down the monitor.
constexpr std::uint64_t largest_copied_file = std::uint64_t{256} << 10;
constexpr std::uint64_t most_copied_bytes = std::uint64_t{32} << 20;
constexpr std::size_t most_view_mounts = 20'000;
constexpr std::size_t most_directory_entries = 200'000;

bool is_same_file(const FileEntry& before, const FileEntry& now) {
  return before.looks_like(now) && before.inode == now.inode;
}

/// Where a file of `trace.before` lies that the job has only moved; empty if nowhere.
std::string moved_to(const JobTrace& trace, const FileEntry& entry) {
  for (const auto& [path, state] : trace.after) {
    if (is_same_file(entry, state.entry) && is_same_file(entry, native::entry_at(path)))
      return path;
  }
  return {};
}

core::Error refused_view(std::string message) {
  return core::make_error(core::ErrorCode::refused, std::move(message));
}

class PastView {
 public:
  PastView(native::View view, const JobTrace& trace, const BlobDirectory& blobs)
      : view_(std::move(view)),
        trace_(trace),
        blobs_(blobs),
        past_(trace),
        scratch_(native::read_records(view_.main_stage().job_scratch(view_.replica))) {}

  Result<native::View> build(const std::vector<std::string>& further) {
    // The copies lie in the store, so the job may also work in a directory that all users share.
    const std::string& own = trace_.launch.directory;
    if (native::can_stage_in(own) ||
        (trace_.listed.contains(own) && ::access(own.c_str(), W_OK) == 0))
      copied_.insert(own);
    std::set<std::string> changed = changed_paths();
    changed.insert(further.begin(), further.end());
    for (const std::string& path : changed) {
      if (auto added = add_directory_of(path); !added) return added.error();
    }
    // These only save a restart. Some held the files of Slurm or MPI, which cannot be copied.
    for (const std::string& directory : likely_directories(further))
      static_cast<void>(add_directory_of(child_of(directory, "."), true).has_value());
    // In sorted order a directory comes before those below it.
    for (const std::string& directory : std::set(copied_)) {
      const auto outer =
          std::find_if(view_.directories.begin(), view_.directories.end(),
                       [&](const std::string& one) { return native::is_within(directory, one); });
      if (outer == view_.directories.end()) {
        view_.directories.push_back(directory);
        continue;
      }
      for (std::string at = directory; at != *outer; at = parent_of(at)) copied_.insert(at);
    }
    for (const std::string& directory : view_.directories) {
      if (auto filled = fill_stage(view_.stage_of(directory)); !filled) return filled.error();
    }
    if (auto done = base::write_file(stand_ins_of(view_), stand_ins_); !done) return done.error();
    if (auto done = base::write_file(hidden_of(view_), hidden_); !done) return done.error();
    return view_;
  }

 private:
  /// The paths whose directories must be copies. `DIRECTORY/.` stands for any entry.
  [[nodiscard]] std::set<std::string> changed_paths() const {
    std::set<std::string> paths(trace_.overwritten.begin(), trace_.overwritten.end());
    paths.insert(trace_.created.begin(), trace_.created.end());
    for (const auto& [path, state] : trace_.result.files) paths.insert(path);
    for (const auto& [path, state] : trace_.after) {
      if (trace_.knows(path)) paths.insert(path);
      if (trace_.listed.contains(path)) paths.insert(child_of(path, "."));
    }
    for (const auto& [path, state] : trace_.before) {
      if (!state.digest.empty() && !is_same_file(state.entry, native::entry_at(path)))
        paths.insert(path);
    }
    return paths;
  }

  /// A job that writes unobserved to one directory often writes to those beside it too.
  [[nodiscard]] std::set<std::string> likely_directories(
      const std::vector<std::string>& further) const {
    constexpr std::size_t most_siblings = 2'000;
    std::set<std::string> directories = trace_.written_directories;
    std::map<std::string, std::set<std::string>> by_parent;
    for (const std::string& path : further)
      by_parent[parent_of(parent_of(path))].insert(parent_of(path));
    for (const auto& [parent, used] : by_parent) {
      PathStates siblings;
      if (used.size() > 1 && native::can_stage_in(parent))
        list_directory(parent, most_siblings, siblings);
      for (const auto& [path, state] : siblings) {
        if (state.entry.kind == FileKind::directory) directories.insert(path);
      }
    }
    return directories;
  }

  [[nodiscard]] bool was_directory(const std::string& path) const {
    if (trace_.knows(path)) {
      const auto found = trace_.before.find(path);
      return found != trace_.before.end() && found->second.entry.kind == FileKind::directory;
    }
    return native::entry_at(path).kind == FileKind::directory && past_.of(path) == Past::existed;
  }

  Result<void> add_directory_of(const std::string& path, bool is_hint = false) {
    const auto holds = [&](const std::string& scratch) { return native::is_within(path, scratch); };
    if (std::any_of(scratch_.begin(), scratch_.end(), holds)) return {};
    std::string below = path;
    std::string directory = parent_of(path);
    while (directory != "/" && !was_directory(directory))
      below = std::exchange(directory, parent_of(directory));
    // The job may have deleted or moved a listed directory.
    std::string top = directory;
    while (top != "/" && trace_.knows(top) && native::entry_at(top).kind != FileKind::directory)
      top = parent_of(top);
    if (copied_.contains(top) || (top != "/" && native::can_stage_in(top))) {
      copied_.insert({top, directory});
    } else if (below != path || is_new_directory(path)) {
      // As in `mkdir /scratch/$SLURM_JOB_ID`, where /scratch is shared by all users.
      if (native::entry_at(below).kind == FileKind::deleted &&
          ::access(directory.c_str(), W_OK) == 0) {
        // Most names without the job's ID are random, and the replica will choose others.
        if (is_hint &&
            native::directory_of_job(below, trace_.launch.variable("SLURM_JOB_ID")).empty())
          return {};
        scratch_.push_back(below);
        native::append_record(view_.main_stage().job_scratch(view_.replica), below);
        return {};
      }
      if (!native::can_stage_in(below)) return refused_view("it cannot create '" + below + "'");
      copied_.insert(below);
      empty_.insert(below);
    } else if (!trace_.knows(path) && !path.ends_with("/.")) {
      return refused_view("it may write to '" + path +
                          "', in a directory that its user does not control");
    }
    if (directory.find('\t') == std::string::npos) return {};
    return refused_view("the name of the directory '" + directory + "' contains a tab");
  }

  [[nodiscard]] bool is_new_directory(const std::string& path) const {
    return native::entry_at(path).kind == FileKind::directory && !path.ends_with("/.") &&
           !was_directory(path);
  }

  Result<void> fill_stage(const native::Stage& stage) {
    const std::uint32_t replica = view_.replica;
    const std::string work = stage.work(replica);
    mounts_.clear();
    if (auto made = base::make_folders(work); !made) return made;
    if (empty_.contains(stage.directory())) {
      native::append_record(stage.created(), "");
      PathStates entries;
      list_directory(stage.directory(), most_directory_entries, entries);
      for (const auto& [path, state] : entries) hidden_ += path + '\0';
    } else if (auto filled = fill_directory(stage, stage.directory()); !filled) {
      return filled;
    }
    if (auto done = base::write_file(stage.mounts(replica), mounts_); !done) return done;
    const auto baseline = native::list_files(work);
    return baseline ? native::write_list(stage.baseline(replica), *baseline) : baseline.error();
  }

  /// The entries that a directory had when the job started.
  Result<PathStates> past_entries(const std::string& directory) {
    PathStates entries;
    const std::string prefix = child_of(directory, "");
    if (trace_.listed.contains(directory)) {
      for (auto at = trace_.before.lower_bound(prefix);
           at != trace_.before.end() && at->first.starts_with(prefix); ++at) {
        if (at->first.find('/', prefix.size()) == std::string::npos) entries.insert(*at);
      }
      return entries;
    }
    if (!list_directory(directory, most_directory_entries, entries))
      return refused_view("it cannot list '" + directory + "'");
    // What may be the job's own work is hidden, so that the replica cannot take its result from it.
    std::set<std::string> overwritten;
    std::erase_if(entries, [&](const auto& one) {
      const auto& [path, state] = one;
      const bool existed = past_.of(path) == Past::existed;
      if (!existed) hidden_ += path + '\0';
      if (existed && state.entry.kind == FileKind::file && !past_.is_as_at_start(path))
        overwritten.insert(path);
      if (existed && state.entry.kind == FileKind::link && !past_.is_as_at_start(path))
        stand_ins_ += path + '\0';
      return !existed;
    });
    for (const std::string& path : trace_.overwritten) {
      if (parent_of(path) == directory) overwritten.insert(path);
    }
    // Their sizes are unknown too.
    for (const std::string& path : overwritten) {
      entries[path] = {
          {.kind = FileKind::file, .mode = entries[path].entry.mode | S_IRUSR | S_IWUSR}};
    }
    for (auto& [path, state] : entries) {
      if (const auto kept = trace_.before.find(path); kept != trace_.before.end())
        state = kept->second;
    }
    return entries;
  }

  Result<void> fill_directory(const native::Stage& stage, const std::string& directory) {
    const auto entries = past_entries(directory);
    if (!entries) return entries.error();
    for (const auto& [path, state] : *entries) {
      if (auto added = add_entry(stage, path, state); !added) return added;
    }
    const auto known = trace_.before.find(directory);
    FileEntry entry =
        known == trace_.before.end() ? native::entry_at(directory) : known->second.entry;
    entry.mode |= S_IRWXU;
    // New files inherit the group and the default ACL.
    native::copy_access_rights(directory, copy_in(stage, directory));
    native::copy_attributes(entry, copy_in(stage, directory));
    return {};
  }

  [[nodiscard]] std::string copy_in(const native::Stage& stage, const std::string& path) const {
    return stage.work(view_.replica) + path.substr(stage.directory().size());
  }

  Result<void> add_entry(const native::Stage& stage, const std::string& path,
                         const PathState& state) {
    const FileEntry& entry = state.entry;
    const std::string copy = copy_in(stage, path);
    const FileEntry now = native::entry_at(path);
    if (entry.kind == FileKind::link) {
      if (::symlink(state.link.c_str(), copy.c_str()) != 0)
        return base::system_error("create", copy, errno);
      return {};
    }
    if (entry.kind == FileKind::directory) {
      if (auto made = native::copy_entry({}, copy, entry); !made) return made;
      const bool is_gone = now.kind != FileKind::directory;
      if (copied_.contains(path) || (is_gone && trace_.listed.contains(path)))
        return fill_directory(stage, path);
      if (!is_gone) return mount(stage, path, path);
      stand_ins_ += path + '\0';
      return {};
    }
    // The replica's own logs take their places.
    if (path == trace_.launch.output || path == trace_.launch.errors) return {};
    if (entry.kind == FileKind::other)
      return now.kind == entry.kind ? mount(stage, path, path) : Result<void>();
    if (const std::string blob = blobs_.find(state.digest); !blob.empty())
      return native::copy_entry(blob, copy, entry);
    const std::string source = is_same_file(entry, now) ? path : moved_to(trace_, entry);
    // A later index of git will do, but a cache may hold the job's result.
    const bool is_record =
        native::is_bookkeeping("", path.substr(1), {}) && native::cache_of(path, {}).empty();
    if (source.empty() && is_record && now.kind == FileKind::file)
      return native::copy_entry(path, copy, now);
    if (source.empty()) return add_stand_in(path, copy, entry);
    const bool is_small =
        entry.bytes <= largest_copied_file && copied_bytes_ + entry.bytes <= most_copied_bytes;
    if (is_small && native::copy_entry(source, copy, entry)) {
      copied_bytes_ += std::max<std::uint64_t>(entry.bytes, 1024);
      return {};
    }
    ::unlink(copy.c_str());
    return mount(stage, path, source);
  }

  Result<void> add_stand_in(const std::string& path, const std::string& copy,
                            const FileEntry& entry) {
    const base::FileDescriptor file(::open(copy.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    if (::ftruncate(file.get(), static_cast<off_t>(entry.bytes)) != 0)
      return base::system_error("create", copy, errno);
    native::copy_attributes(entry, copy);
    if (entry.bytes != 0 || !trace_.before.contains(path)) stand_ins_ += path + '\0';
    return {};
  }

  Result<void> mount(const native::Stage& stage, const std::string& path,
                     const std::string& source) {
    if (++mount_count_ > most_view_mounts) {
      return core::make_error(core::ErrorCode::limit_exceeded,
                              "its directories have too many large files and subdirectories");
    }
    const std::string copy = copy_in(stage, path);
    // This fails where the placeholder is a directory.
    const base::FileDescriptor file(::open(copy.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    const std::size_t skipped = stage.directory().size() + 1;
    mounts_ +=
        path.substr(skipped) + '\0' + (source == path ? source.substr(skipped) : source) + '\0';
    return native::mark_placeholder(copy);
  }

  native::View view_;
  const JobTrace& trace_;
  const BlobDirectory& blobs_;
  FilePast past_;
  std::vector<std::string> scratch_;         ///< see `native::JobScratch`
  std::set<std::string> copied_;             ///< directories that are no placeholders
  std::set<std::string> empty_;              ///< those of them that the job will create
  std::string mounts_, stand_ins_, hidden_;  ///< records
  std::size_t mount_count_ = 0;
  std::uint64_t copied_bytes_ = 0;
};

}  // namespace

std::string changed_input(const JobTrace& trace, const BlobDirectory& blobs,
                          const std::vector<std::string>& caches, const std::string& own_job) {
  std::string changed;
  const FilePast past(trace);
  for_each_access(blobs.find(trace.inputs), [&](const Access& input) {
    if (input.kind != Access::Kind::read) return;
    // The view has the earlier version of what changed while the job ran.
    const auto old = trace.before.find(input.path);
    const bool is_kept = old != trace.before.end() && (!blobs.find(old->second.digest).empty() ||
                                                       !moved_to(trace, old->second.entry).empty());
    const bool was_absent = old == trace.before.end() && trace.knows(input.path);
    const bool is_log = input.path == trace.launch.output || input.path == trace.launch.errors;
    if (!changed.empty() || is_kept || was_absent || is_log) return;
    const FileEntry now = native::entry_at(input.path);
    if (now.kind == FileKind::deleted && !own_job.empty()) {
      const std::string own = native::with_job_id(parent_of(input.path),
                                                  trace.launch.variable("SLURM_JOB_ID"), own_job);
      const bool is_gone = native::entry_at(parent_of(input.path)).kind == FileKind::deleted;
      if (is_gone &&
          native::entry_at(own + input.path.substr(input.path.rfind('/'))).kind == FileKind::file)
        return;
    }
    // Each node has its own copy of the system's files, with times of its own.
    const bool is_same = now.kind == FileKind::file &&
                         ((now.bytes == input.bytes && now.modified_ns == input.modified_ns) ||
                          past.is_before_start(input.path, now.changed_ns));
    if (!is_same && !past.is_after_start(input.path, input.modified_ns) &&
        !native::is_bookkeeping("", input.path.substr(1), caches))
      changed = input.path;
  });
  return changed;
}

Result<native::View> build_past_view(native::View view, const JobTrace& trace,
                                     const BlobDirectory& blobs,
                                     const std::vector<std::string>& further) {
  return PastView(std::move(view), trace, blobs).build(further);
}

std::string stand_ins_of(const native::View& view) {
  return view.main_stage().log(view.replica, "stand-ins");
}

std::string hidden_of(const native::View& view) {
  return view.main_stage().log(view.replica, "hidden");
}

Result<PathStates> changes_in(const native::View& view, const JobTrace& trace) {
  PathStates changes;
  for (const native::Stage& stage : native::stages_of(view)) {
    const std::string work = stage.work(view.replica);
    const auto before = native::read_list(stage.baseline(view.replica));
    const auto after = before ? native::list_files(work) : before.error();
    if (!after) return after.error();
    for (const auto& [name, entry] : native::changes_between(*before, *after)) {
      const std::string path = child_of(stage.directory(), name);
      const auto old = before->find(name);
      FileEntry earlier = old == before->end() ? FileEntry() : old->second;
      if (native::is_placeholder(earlier) && earlier.kind == FileKind::file) {
        const auto known = trace.before.find(path);
        earlier = known == trace.before.end() ? native::entry_at(path) : known->second.entry;
      }
      if (!is_unchanged(earlier, entry)) changes[path] = state_at(work + '/' + name);
    }
  }
  return changes;
}

std::string copy_of(const native::View& view, const std::string& path) {
  for (const std::string& directory : view.directories) {
    if (native::is_within(path, directory))
      return view.stage_of(directory).work(view.replica) + path.substr(directory.size());
  }
  return {};
}

}  // namespace nexa::isolation::observe
