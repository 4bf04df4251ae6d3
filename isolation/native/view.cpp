#include "isolation/native/view.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <filesystem>
#include <map>
#include <numeric>
#include <sstream>
#include <system_error>
#include <utility>

#include "base/os/portable.hpp"
#include "base/os/posix_file.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/native/handle.hpp"
#include "isolation/native/job_scratch.hpp"
#include "isolation/native/monitor/viewed_path.hpp"
#include "isolation/native/mount_table.hpp"
#include "isolation/native/node_store.hpp"
#include "isolation/native/placeholder.hpp"
#include "isolation/native/records.hpp"
#include "isolation/native/stage.hpp"

namespace nexa::isolation::native {
namespace {

using core::Result;

core::Error not_own(const std::string& path) {
  return core::make_error(core::ErrorCode::refused,
                          "'" + path + "' is not a directory that the job's user controls",
                          "work in a directory of your own, on a file system that all nodes share");
}

/// slurmstepd moves its tasks into cgroups from within the view.
bool is_of_kernel(const MountEntry& mount) {
  const std::string& point = mount.point;
  return mount.is_cgroup || is_within(point, "/proc") || is_within(point, "/sys") ||
         (is_within(point, "/dev") && !is_within(point, "/dev/shm"));
}

class ViewBuilder {
 public:
  ViewBuilder(const View& view, const JobUser& user) : view_(view), user_(user) {}

  Result<void> build(const std::string& scratch, const std::string& slurmd_spool) {
    // A mount that propagates arrives writable. Only a monitor can add it read-only instead.
    const unsigned long propagation = MS_REC | (view_.has_snapshot ? MS_PRIVATE : MS_SLAVE);
    if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, propagation, nullptr) != 0) {
      return base::system_error("create", "a mount namespace", errno);
    }
    owner_ = owner_of_scratch(scratch);
    if (auto done = as_user(&ViewBuilder::read_job_scratch); !done) return done;
    if (!slurmd_spool.empty()) {
      if (auto kept = keep_writable(slurmd_spool); !kept) return kept.error();
    }
    for (const char* const path : temporary_directories) {
      if (auto done = prepare_temporary(path, scratch); !done) return done;
    }
    if (auto done = as_user(&ViewBuilder::prepare_areas); !done) return done;
    if (auto done = as_user(&ViewBuilder::prepare_job_scratch); !done) return done;
    if (auto done = as_user(&ViewBuilder::make_read_only); !done) return done;
    for (const Temporary& temporary : temporaries_) {
      if (auto done = mount_temporary(temporary); !done) return done;
    }
    if (auto done = mount_in_tmp(input_, input_path); !done) return done;
    if (!view_.has_snapshot) return mount_in_tmp(areas_.front().work, empty_work_path);
    if (auto done = as_user(&ViewBuilder::mount_areas); !done) return done;
    if (auto done = as_user(&ViewBuilder::mount_job_scratch); !done) return done;
    // What the monitor adds there reaches the replica's containers.
    for (const std::string& point : automount_points("thread-self"))
      ::mount(nullptr, point.c_str(), nullptr, MS_SHARED, nullptr);
    return {};
  }

 private:
  struct Temporary {
    std::string path;
    Handle real;
    Handle own;
  };
  struct Area {
    Stage stage;
    Handle real;
    Handle work;
    std::vector<std::string> mounts;  ///< see `Stage::mounts`
  };

  Result<void> as_user(Result<void> (ViewBuilder::*step)()) {
    const ActingAs acting(user_);
    if (!acting.is_user()) return base::system_error("act as", "the job's user", EPERM);
    return (this->*step)();
  }

  /// Mounts a directory on itself, so that it stays writable. Returns the new mount.
  Result<Handle> keep_writable(const std::string& path) {
    const auto below = open_handle(path);
    if (!below) return below.error();
    if (auto done = bind_mount(*below, *below, path); !done) return done.error();
    auto kept = open_handle(path);
    if (!kept) return kept;
    kept_[mount_id_of(kept->file)].file.reset(::fcntl(kept->file.get(), F_DUPFD_CLOEXEC, 0));
    return kept;
  }

  Result<void> prepare_temporary(const std::string& path, const std::string& scratch) {
    auto real = open_handle(path);
    if (!real || !S_ISDIR(real->status.st_mode)) return {};  // such as a link to another of them
    const std::string parent = scratch_parent_in(path, scratch);
    if (auto made = directory_of_root(parent, S_IRWXU); !made) return made.error();
    if (auto made = directory_of_root(parent + '/' + scratch, S_IRWXU); !made) return made.error();
    // A script that starts again in a wider view must not find the files of its last run.
    const std::string own = parent + '/' + scratch + '/' + run_name_;
    if (auto made = directory_of_root(own, S_ISVTX | ACCESSPERMS); !made) return made.error();
    auto kept = keep_writable(own);
    if (!kept) return kept.error();
    temporaries_.push_back({path, std::move(*real), std::move(*kept)});
    return {};
  }

  /// Whether a copy may cover a directory. It must not mislead a setuid program, so the user must
  /// be able to replace the entries anyway. A check may also cover scratch space that all users
  /// share, which is as private in a view as /tmp. The system keeps its own such directories
  /// elsewhere.
  [[nodiscard]] bool is_controlled(const Handle& directory) const {
    const mode_t mode = directory.status.st_mode;
    if (!S_ISDIR(mode)) return false;
    if (directory.status.st_uid == user_.uid) return true;
    const std::string path = link_target(directory.path());
    const bool is_scratch = (mode & S_IWOTH) != 0 && !is_within(path, "/var") &&
                            !is_within(path, "/run") && !is_within(path, "/dev");
    return ((mode & S_ISVTX) == 0 || (is_scratch && view_.is_check())) && directory.is_writable();
  }

  /// Leaves out the files that an earlier step of the replica has changed.
  [[nodiscard]] std::vector<std::string> mounts_of(const Stage& stage) const {
    std::vector<std::string> mounts;
    const std::vector<std::string> all = read_records(stage.mounts(view_.replica));
    for (std::size_t i = 0; i + 1 < all.size(); i += 2) {
      if (!is_placeholder(entry_at(stage.work(view_.replica) + '/' + all[i]))) continue;
      mounts.insert(mounts.end(), {all[i], all[i + 1]});
    }
    return mounts;
  }

  Result<void> prepare_areas() {
    // The view of a step must not cover a file whose placeholder is being replaced just now.
    for (const std::string& directory : view_.directories) {
      locks_.push_back(lock_placeholders(view_.stage_of(directory).replica(view_.replica), false));
    }
    for (const std::string& directory : view_.directories) {
      const Stage stage = view_.stage_of(directory);
      auto real = open_handle(directory);
      if (!real) return real.error();
      if (view_.has_snapshot && !is_controlled(*real)) return not_own(directory);
      auto work = keep_writable(stage.work(view_.replica));
      if (!work) return work.error();
      if (work->status.st_uid != user_.uid) return not_own(stage.work(view_.replica));
      areas_.push_back({stage, std::move(*real), std::move(*work), mounts_of(stage)});
    }
    // The programs of a recorded replica or an experiment store their clock readings there.
    const std::string inputs = view_.main_stage().input(view_.replica);
    auto input = view_.has_snapshot ? keep_writable(inputs) : open_handle(inputs);
    if (!input) return input.error();
    if (view_.has_snapshot && input->status.st_uid != user_.uid) return not_own(inputs);
    input_ = std::move(*input);
    return {};
  }

  Result<void> read_job_scratch() {
    scratch_paths_ = read_records(view_.main_stage().job_scratch(view_.replica));
    std::sort(scratch_paths_.begin(), scratch_paths_.end());
    run_name_ =
        short_hash(std::accumulate(scratch_paths_.begin(), scratch_paths_.end(), to_text(view_)));
    return {};
  }

  /// The content lies where the site wants scratch files, if it has given this job a place there.
  Result<void> prepare_job_scratch() {
    const Stage stage = view_.main_stage();
    std::vector<std::string> ids = read_records(stage.job_ids(view_.replica));
    ids.resize(1);
    for (const std::string& path : scratch_paths_) {
      auto scratch = JobScratch::find(path, ids.front(), user_, owner_);
      if (!scratch) continue;  // on this node the job had none either
      const auto holds = [&](const auto& other) { return is_within(path, other.first.path); };
      if (std::any_of(job_scratch_.begin(), job_scratch_.end(), holds))
        scratch->counterpart.clear();
      const std::string name = scratch_content_prefix + run_name_ + '-' + short_hash(path);
      const auto counterpart = open_handle(scratch->counterpart);
      const std::string place = counterpart && counterpart->is_writable()
                                    ? scratch->counterpart + '/' + name
                                    : stage.log(view_.replica, name);
      if (::mkdir(place.c_str(), S_IRWXU) == 0) scratch->copy_counterpart(place);
      auto content = keep_writable(place);
      if (!content) return content.error();
      if (content->status.st_uid != user_.uid) return not_own(place);
      job_scratch_.emplace_back(std::move(*scratch), std::move(*content));
    }
    return {};
  }

  Result<void> mount_job_scratch() {
    for (const auto& [scratch, content] : job_scratch_) {
      if (auto done = scratch.mount(content, user_); !done) return done;
    }
    return {};
  }

  /// From Linux 5.12 on, one call covers all mounts, also those that cannot be looked up just now.
  Result<void> make_read_only() {
    const std::vector<MountEntry> mounts = read_mount_table("thread-self");
    if (mounts.empty()) return base::system_error("read", "/proc/thread-self/mountinfo", EIO);
    constexpr unsigned recursive = 0x8000;                         // AT_RECURSIVE
    constexpr std::array<std::uint64_t, 4> read_only{1, 0, 0, 0};  // struct mount_attr
    const bool has_changed_all =
        ::syscall(SYS_mount_setattr, AT_FDCWD, "/", recursive, &read_only, sizeof read_only) == 0;
    for (MountEntry mount : mounts) {
      const auto kept = kept_.find(mount.id);
      const bool stays_writable = kept != kept_.end() || is_of_kernel(mount);
      if (mount.is_read_only() || stays_writable != has_changed_all) continue;
      // The user could redirect its path to another mount.
      if (kept != kept_.end()) mount.point = kept->second.path();
      if (remount(mount, !stays_writable)) continue;
      if (errno == EACCES || errno == ENOENT || errno == EINVAL || errno == ESTALE) continue;
      return base::system_error("remount", mount.point, errno);
    }
    return {};
  }

  /// Directories of root stay visible, since daemons keep sockets there, and so do those that hold
  /// a directory of the job.
  Result<void> mount_temporary(const Temporary& temporary) {
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(temporary.real.path(), error)) {
      const std::string name = entry.path().filename();
      const auto real = open_handle(name, temporary.real.file.get());
      if (!real || !S_ISDIR(real->status.st_mode) || name.starts_with(stages_name)) continue;
      const std::string path = temporary.path + '/' + name;
      const auto holds = [&](const std::string& directory) { return is_within(directory, path); };
      const bool is_of_system = real->status.st_uid == 0 && !name.starts_with("ompi.");
      if (!is_of_system &&
          std::none_of(view_.directories.begin(), view_.directories.end(), holds)) {
        continue;
      }
      // The replica may have taken the name first, and the directory may be gone by now.
      const auto place = directory_of_root(name, S_IRWXU, temporary.own.file.get());
      if (place) static_cast<void>(bind_mount(*real, *place, path).has_value());
    }
    return bind_mount(temporary.own, temporary.real, temporary.path);
  }

  static Result<void> mount_in_tmp(const Handle& source, const std::string& path) {
    const auto place = directory_of_root(path, S_IRWXU);
    return place ? bind_mount(source, *place, path) : place.error();
  }

  /// Outer directories first, since they hide what is below them.
  Result<void> mount_areas() {
    std::sort(areas_.begin(), areas_.end(), [](const Area& left, const Area& right) {
      return left.stage.directory() < right.stage.directory();
    });
    for (const Area& area : areas_) {
      const std::string& directory = area.stage.directory();
      const auto place = open_handle(directory);
      if (!place) return place.error();
      const bool is_checked = place->status.st_dev == area.real.status.st_dev &&
                              place->status.st_ino == area.real.status.st_ino;
      if (!is_checked && place->status.st_uid != user_.uid) return not_own(directory);
      if (auto done = bind_mount(area.work, *place, directory); !done) return done;
      for (std::size_t i = 0; i < area.mounts.size(); i += 2) {
        const std::string& name = area.mounts[i];
        const auto source = open_handle(area.mounts[i + 1], area.real.file.get());
        const auto target = open_handle(directory + '/' + name);
        // Deleted since the snapshot, or by an earlier step of the replica.
        if (!source || !target || target->status.st_uid != user_.uid) continue;
        if (auto done = bind_mount(*source, *target, directory + '/' + name); !done) return done;
      }
    }
    return {};
  }

  const View& view_;
  const JobUser& user_;
  std::map<std::string, Handle> kept_;  ///< the mounts that stay writable, by ID
  ScratchOwner owner_;
  std::string run_name_;  ///< differs between the runs of one replica
  std::vector<std::string> scratch_paths_;
  std::vector<std::pair<JobScratch, Handle>> job_scratch_;
  std::vector<Temporary> temporaries_;
  std::vector<Area> areas_;
  std::vector<base::FileDescriptor> locks_;
  Handle input_;
};

}  // namespace

bool is_within(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) &&
         (path.size() == directory.size() || path[directory.size()] == '/');
}

bool View::has_copy_of(std::string_view path) const {
  return std::any_of(directories.begin(), directories.end(),
                     [&](const std::string& directory) { return is_within(path, directory); });
}

std::string to_text(const View& view) {
  const std::string kind = view.is_check() ? "check\t" + view.store : view.has_snapshot ? "1" : "0";
  std::string text = view.stage + '\t' + std::to_string(view.replica) + '\t' + kind;
  for (const std::string& directory : view.directories) text += '\t' + directory;
  return text;
}

std::optional<View> parse_view(std::string_view text) {
  std::vector<std::string> fields;
  std::istringstream parts{std::string(text)};
  for (std::string field; std::getline(parts, field, '\t');) fields.push_back(field);
  if (fields.size() < 4 || fields[0].find('/') != std::string::npos) return std::nullopt;
  View view{fields[0], 0, fields[2] != "0", {fields.begin() + 3, fields.end()}};
  std::from_chars(fields[1].data(), fields[1].data() + fields[1].size(), view.replica);
  const auto is_absolute = [](const std::string& path) { return path.starts_with('/'); };
  if (!std::all_of(view.directories.begin(), view.directories.end(), is_absolute)) return {};
  if (fields[2] == "check") {
    view.store = view.directories.front();
    view.directories.erase(view.directories.begin());
  }
  return to_text(view) == text ? std::optional(view) : std::nullopt;
}

Result<void> enter_view(const View& view, const JobUser& user, const std::string& scratch,
                        const std::string& slurmd_spool) {
  return ViewBuilder(view, user).build(scratch, slurmd_spool);
}

}  // namespace nexa::isolation::native
