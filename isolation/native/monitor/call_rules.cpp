#include "isolation/native/monitor/call_rules.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>

#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/monitor/slurm_commands.hpp"
#include "isolation/native/mount_table.hpp"
#include "isolation/native/placeholder.hpp"
#include "isolation/native/records.hpp"
#include "isolation/readings/recording.hpp"

namespace nexa::isolation::native {
namespace {

/// 0, or why the user may not access the path.
int access_error(const std::string& path, int mode) {
  return ::faccessat(AT_FDCWD, path.c_str(), mode, AT_EACCESS) == 0 ? 0 : errno;
}

/// These commands refresh git's index if they can, and work as well if they cannot.
bool is_optional_index_lock(pid_t process, const std::string& path) {
  if (!path.ends_with("/index.lock")) return false;
  const auto arguments = read_records("/proc/" + std::to_string(process) + "/cmdline");
  return std::any_of(arguments.begin(), arguments.end(), [](const std::string& word) {
    return word == "status" || word == "diff" || word == "describe";
  });
}

bool is_mount_root(const ViewedPath& path) {
  return path.exists() && mount_id_of(path.file) != mount_id_of(path.directory);
}

bool follows_last_link(const PendingCall& call) {
  switch (call.shape->kind) {
    case CallKind::open:
    case CallKind::open_how:
    case CallKind::open_new:
      return (call.flags & (O_NOFOLLOW | O_EXCL)) == 0;
    case CallKind::link:
      return (call.flags & AT_SYMLINK_FOLLOW) != 0;
    case CallKind::make_directory:
    case CallKind::make_node:
    case CallKind::make_symlink:
    case CallKind::remove:
    case CallKind::rename:
      return false;
    default:
      return (call.flags & AT_SYMLINK_NOFOLLOW) == 0;
  }
}

}  // namespace

CallRules::CallRules(View view)
    : view_(std::move(view)),
      stage_(view_.main_stage()),
      caches_(read_records(stage_.caches(view_.replica))),
      lookups_(view_),
      guard_(view_) {
  if (view_.is_check()) touches_.emplace(view_);
}

CallReply CallRules::decide(const PendingCall& call) {
  if (call.shape->kind >= CallKind::connect) return decide_without_path(call);
  if (std::string input = large_inputs_.changed_before(call); !input.empty())
    return refuse({Refusal::Kind::changed_input, std::move(input)});
  if (call.is_lookup() || (call.shape->kind == CallKind::execute && call.command.empty())) {
    if (touches_) touches_->note_lookup(call);
    if (stage_.is_of_array_task() && call.shape->kind <= CallKind::examine)
      lookups_.note_lookup(call);
    return {};
  }
  const auto path = call.resolve(0, follows_last_link(call));
  // The call may fail only because the view lacks a file or directory that the job had.
  const bool needs_file = call.shape->kind >= CallKind::remove;
  if (touches_ && (!path || (needs_file && !path->exists()))) touches_->note_lookup(call);
  if (!path) return {};
  if (foreign_.forbid(call, *path)) return CallReply::answer(EACCES);
  switch (call.shape->kind) {
    case CallKind::open:
    case CallKind::open_how:
    case CallKind::open_new:
      return open_file(call, *path);
    case CallKind::make_directory:
      if (!view_.is_check()) lookups_.note_new_directory(*path);
      if (touches_) touches_->note_lookup(call);
      return make_entry(call, *path);
    case CallKind::make_node:
    case CallKind::make_symlink:
      return make_entry(call, *path);
    case CallKind::remove:
      return remove_entry(call, *path);
    case CallKind::rename:
    case CallKind::link:
      return move_or_link(call, *path);
    case CallKind::test_access: {
      const std::string outside =
          path->exists() && is_read_only(path->file) ? path->outside_file() : "";
      return outside.empty() ? CallReply() : CallReply::answer(access_error(outside, call.flags));
    }
    case CallKind::execute:
      return path->exists() ? run_command(call, *path) : CallReply();
    default:
      return path->exists() ? change_file(call, *path, true) : CallReply();
  }
}

CallReply CallRules::decide_without_path(const PendingCall& call) {
  if (call.shape->kind == CallKind::mount) {
    if (touches_) touches_->note_container();
    return {};
  }
  if (call.shape->kind != CallKind::create_ring || view_.is_check()) return guard_.decide(call);
  note(
      "warning: a program used io_uring, which cannot write outside the replica's copies; name "
      "further directories with --nexa-writable");
  return {};
}

CallReply CallRules::run_command(const PendingCall& call, const ViewedPath& path) {
  if (view_.is_check()) return guard_.run_command(call, path);
  if (call.command.front() == "srun") lookups_.note_step();
  has_wrappers_ = has_wrappers_ || is_within(path.inside(), input_path);
  if (!has_wrappers_ && queries_job(call.command)) {
    note(
        "warning: a program asked Slurm about jobs. $SLURM_JOB_ID is pending meanwhile; the "
        "nodes and the remaining time are those of $SLURM_NEXA_REPLICA_JOB_ID");
  }
  const std::string why = refusal_of_command(call.command);
  return why.empty() ? CallReply() : refuse({Refusal::Kind::other, why});
}

CallReply CallRules::open_file(const PendingCall& call, const ViewedPath& path) {
  if ((call.flags & O_TMPFILE) == O_TMPFILE) {
    // Programs then create a named file, as they must on NFS.
    return path.exists() && is_read_only(path.file) ? CallReply::answer(EOPNOTSUPP) : CallReply();
  }
  if (auto reply = guard_.open_pipe(path)) return std::move(*reply);
  const bool truncates = (call.flags & O_TRUNC) != 0;
  const bool changes = path.exists() ? S_ISREG(path.status.st_mode) && (call.flags & O_EXCL) == 0 &&
                                           (call.flags & (O_WRONLY | O_RDWR | O_TRUNC)) != 0
                                     : (call.flags & O_CREAT) != 0;
  // Had the file existed, this call would have kept its content, or failed.
  const bool is_overwrite = truncates && (call.flags & (O_CREAT | O_EXCL)) == O_CREAT;
  if (touches_ && (path.exists() ? !changes : !is_overwrite)) touches_->note_lookup(call);
  if (!changes || (call.flags & (O_PATH | O_DIRECTORY)) != 0) return {};
  lookups_.note_write(path);
  const bool appends = (call.flags & O_APPEND) != 0;
  const bool only_creates =
      !path.exists() && (call.flags & O_ACCMODE) == O_RDONLY;  // as flock does
  note_touch(only_creates                                ? Touch::missed
             : truncates || (!appends && !path.exists()) ? Touch::replaced
             : appends                                   ? Touch::appended
                                                         : Touch::updated,
             path);
  if (truncates || appends) note_append(path, !truncates);
  return path.exists() ? change_file(call, path, !truncates) : make_entry(call, path);
}

CallReply CallRules::make_entry(const PendingCall& call, const ViewedPath& path) {
  if (!is_read_only(path.directory)) return {};
  const std::string outside = path.outside_entry();
  if (path.exists()) return is_created_directory(outside) ? CallReply::answer(0) : CallReply();
  if (auto reply = check_entry(call, path)) return std::move(*reply);
  return call.execute_on(outside);
}

CallReply CallRules::remove_entry(const PendingCall& call, const ViewedPath& path) {
  note_append(path, false);
  const bool is_writable = !is_read_only(path.directory);
  if (is_writable && !is_mount_root(path)) return {};
  if (!path.exists()) return CallReply::answer(ENOENT);
  const bool is_directory = S_ISDIR(path.status.st_mode);
  std::error_code error;
  if (is_directory && !std::filesystem::is_empty(descriptor_path(path.file), error)) {
    return CallReply::answer(ENOTEMPTY);
  }
  const std::string outside = path.outside_entry();
  if (is_writable) {
    // Outside the view the placeholder is no mount point.
    if (!is_directory && is_placeholder(entry_at(outside))) return call.execute_on(outside);
    return materialize(path, true).value_or(CallReply());
  }
  if (is_created_directory(outside))
    return CallReply::answer(access_error(std::filesystem::path(outside).parent_path(), W_OK));
  if (auto reply = check_entry(call, path)) return std::move(*reply);
  return call.execute_on(outside);
}

CallReply CallRules::move_or_link(const PendingCall& call, const ViewedPath& from) {
  const bool moves = call.shape->kind == CallKind::rename;
  const auto to = call.resolve(1, false);
  if (touches_) touches_->note_lookup(call, to ? 0 : 1);
  if (!to) return {};
  if (!from.exists()) return CallReply::answer(ENOENT);
  if (to->exists() && (!moves || (call.flags & RENAME_NOREPLACE) != 0)) {
    return CallReply::answer(EEXIST);
  }
  // Delivery moves each file, and cannot take one out of such a directory.
  if (moves && !view_.is_check() && S_ISDIR(from.status.st_mode) &&
      foreign_.protects(from.inside())) {
    return refuse({Refusal::Kind::other, "a replica cannot move another user's directory '" +
                                             from.inside() + "'; do that in a job that follows"});
  }
  lookups_.note_write(*to);
  note_touch(Touch::moved, from);
  note_touch(Touch::replaced, *to);
  note_append(*to, false);
  if (moves) note_append(from, false);
  const bool from_is_own = !is_read_only(from.directory);
  const bool to_is_own = !is_read_only(to->directory);
  auto reply = to_is_own ? materialize(*to, true) : check_entry(call, *to);
  if (!reply && from_is_own) reply = materialize(from, true);
  if (!reply && !from_is_own && moves) reply = check_entry(call, from);
  if (reply) return std::move(*reply);
  if (to_is_own && mount_id_of(from.directory) == mount_id_of(to->directory)) return {};
  // Mounts of the view separate what is one file system in a plain job.
  const std::string source = from.outside_entry();
  const std::string target = to->outside_entry();
  if (moves || from_is_own || !to_is_own) return call.execute_on(source, target);
  // A hard link would let the replica change the original.
  const FileEntry entry = entry_at(source);
  if (entry.kind != FileKind::file || target.empty()) return {};
  const auto copied = copy_entry(source, target, entry);
  return copied ? CallReply::answer(0) : refuse({Refusal::Kind::other, copied.error().message});
}

CallReply CallRules::change_file(const PendingCall& call, const ViewedPath& path,
                                 bool keeps_content) {
  if (!is_read_only(path.file)) return {};
  const std::string outside = path.outside_file();
  if (outside.empty()) return check_unknown(path, path.file);
  const CallKind kind = call.shape->kind;
  const bool is_owner = path.status.st_uid == ::geteuid();
  int error = access_error(outside, W_OK);
  if (kind == CallKind::set_owner_or_mode && error != EROFS) error = is_owner ? 0 : EPERM;
  if (kind == CallKind::set_times && error != EROFS && is_owner) error = 0;
  if (error != 0) return CallReply::answer(error);
  const bool is_directory = S_ISDIR(path.status.st_mode);
  if (!is_directory && !is_read_only(path.directory) &&
      is_placeholder(entry_at(path.outside_entry()))) {
    return materialize(path, keeps_content).value_or(CallReply());
  }
  // Another step may have replaced the placeholder meanwhile.
  if (const auto now = call.resolve(0, true); now && now->exists() && !is_read_only(now->file)) {
    return {};
  }
  if (auto reply = check_write(call, is_directory ? outside + "/." : outside)) {
    return std::move(*reply);
  }
  return call.execute_on(outside);
}

CallReply CallRules::check_unknown(const ViewedPath& path, const base::FileDescriptor& changed) {
  // Other file systems, such as a container's image, are read-only in a plain job too.
  if (!is_mounted_writable(changed)) return {};
  const std::string what = "write to '" + path.inside() + "', whose real path is unknown";
  if (view_.is_check()) return guard_.block(what, EROFS);
  note("warning: a replica could not " + what);
  return {};
}

std::optional<CallReply> CallRules::check_entry(const PendingCall& call, const ViewedPath& path) {
  const std::string outside = path.outside_entry();
  if (outside.empty()) return check_unknown(path, path.directory);
  const int error = access_error(std::filesystem::path(outside).parent_path(), W_OK | X_OK);
  if (error != 0) return CallReply::answer(error);
  return check_write(call, outside);
}

std::optional<CallReply> CallRules::check_write(const PendingCall& call,
                                                const std::string& outside) {
  // The script itself has mounted a part of its copy read-only, as for a container.
  const bool is_own = outside.find(Stage("", view_.stage).work(view_.replica)) != std::string::npos;
  if (is_own || is_optional_index_lock(call.process, outside)) return CallReply();
  const std::string cache = cache_of(outside, caches_);
  const bool makes_directory = call.shape->kind == CallKind::make_directory;
  const Refusal refusal{makes_directory ? Refusal::Kind::new_directory : Refusal::Kind::write,
                        outside};
  const auto has = [&](const char* name) {
    const std::string directory = readings::directory_beside(stage_.input(view_.replica) + '/');
    return entry_at(directory + '/' + name).kind != FileKind::deleted;
  };
  // Programs do without these. Only a run that stands for the plain job writes to them.
  if (cache.ends_with("/__pycache__") || cache == "/run/user")
    return has(readings::library_name) ? std::optional(CallReply::answer(EROFS)) : std::nullopt;
  // The next replica could take a result from a shared cache, and an altered clock would expire it.
  const bool may_write =
      !cache.empty() && !view_.is_check() && !has(readings::replay_name) &&
      is_on_own_disk(std::filesystem::path(outside).parent_path(), stage_.directory());
  return may_write ? std::nullopt : std::optional(refuse(refusal));
}

std::optional<CallReply> CallRules::materialize(const ViewedPath& path, bool keeps_content) {
  const bool is_directory = S_ISDIR(path.status.st_mode);
  if (!is_directory && !is_mount_root(path)) return std::nullopt;
  const std::string inside = path.inside();
  for (const std::string& directory : view_.directories) {
    if (!is_within(directory, inside)) continue;
    return refuse({Refusal::Kind::other, "a replica cannot move or delete '" + inside +
                                             "', because it works in a copy of '" + directory +
                                             "'; do that in a job that follows"});
  }
  const std::string outside = path.outside_entry();
  const std::string own = Stage("", view_.stage).replica(view_.replica) + '/';
  const std::size_t stage_at = outside.find(own);
  if (stage_at == std::string::npos) return std::nullopt;
  const auto done = replace_placeholders(outside, descriptor_path(path.directory) + '/' + path.name,
                                         outside.substr(0, stage_at) + own, keeps_content);
  if (done) return std::nullopt;
  return refuse({Refusal::Kind::other, "a replica cannot change '" + inside +
                                           "': " + done.error().message + "; add " +
                                           writable_option(inside)});
}

bool CallRules::is_created_directory(const std::string& path) const {
  const std::vector<std::string> scratch = read_records(stage_.job_scratch(view_.replica));
  return entry_at(view_.stage_of(path).created()).kind == FileKind::file ||
         std::count(scratch.begin(), scratch.end(), path) != 0;
}

void CallRules::note_append(const ViewedPath& path, bool appends) {
  if (!appends && appended_.empty()) return;
  const std::string inside = path.inside();
  const auto known = appended_.find(inside);
  const bool is_news = known == appended_.end() ? appends : known->second && !appends;
  if (!is_news) return;
  appended_[inside] = appends;
  append_record(stage_.appends(view_.replica),
                std::to_string(appends ? path.status.st_size : -1) + ' ' + inside);
}

void CallRules::note_touch(Touch touch, const ViewedPath& path) {
  if (touches_) touches_->note(touch, path);
}

void CallRules::note(const std::string& line) {
  if (notes_.insert(line).second) append_record(stage_.notes(view_.replica), line);
}

CallReply CallRules::refuse(const Refusal& refusal) {
  record_refusal(stage_, view_.replica, refusal);
  return {CallReply::Kind::hold};
}

}  // namespace nexa::isolation::native
