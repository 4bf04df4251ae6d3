#include "isolation/native/node_store.hpp"

#include <grp.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <numeric>
#include <sstream>
#include <system_error>
#include <vector>

#include "base/os/portable.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/handle.hpp"
#include "isolation/native/records.hpp"

namespace nexa::isolation::native {
namespace {

constexpr const char* store_parent = "/var/tmp/.nexapod-checks";

/// `records` are the store, and the user's UID, GID and groups.
void remove_store_later(const std::vector<std::string>& records) {
  if (records.size() != 2) return;
  JobUser user;
  std::istringstream numbers(records[1]);
  if (!(numbers >> user.uid >> user.gid)) return;
  for (gid_t group = 0; numbers >> group;) user.groups.push_back(group);
  const pid_t child = ::fork();
  if (child != 0) {
    if (child > 0) ::waitpid(child, nullptr, 0);
    return;
  }
  base::close_from(0);
  if (::setsid() >= 0 && ::fork() == 0 &&
      ::setgroups(user.groups.size(), user.groups.data()) == 0 && ::setgid(user.gid) == 0 &&
      ::setuid(user.uid) == 0)
    remove_store(records[0]);
  ::_exit(0);
}

}  // namespace

std::string short_hash(const std::string& text) {
  return std::to_string(std::accumulate(
      text.begin(), text.end(), 0U,
      [](std::uint32_t hash, char c) { return hash * 31U + static_cast<unsigned char>(c); }));
}

std::string scratch_name(const std::string& config, const std::string& node, std::uint32_t job,
                         uid_t user) {
  return node + '-' + std::to_string(job) + '-' + std::to_string(user) + '-' + short_hash(config);
}

std::string scratch_parent_in(const std::string& temporary, const std::string& scratch) {
  return temporary + '/' + (scratch.starts_with(stages_name) ? scratch : ".nexapod-replicas");
}

ScratchOwner owner_of_scratch(const std::string& scratch) {
  std::vector<std::string> parts;
  std::istringstream name(scratch);
  for (std::string part; std::getline(name, part, '-');) parts.push_back(part);
  if (parts.size() < 4) return {};
  return {parts[parts.size() - 3],
          static_cast<uid_t>(std::strtoul(parts[parts.size() - 2].c_str(), nullptr, 10))};
}

core::Result<std::string> make_local_store(const std::string& scratch, const JobUser& user) {
  const auto parent = directory_of_root(store_parent, S_IRWXU | S_IXGRP | S_IXOTH);
  if (!parent) return parent.error();
  const std::string store = store_parent + ('/' + scratch);
  if (::mkdirat(parent->file.get(), scratch.c_str(), S_IRWXU) == 0 &&
      ::fchownat(parent->file.get(), scratch.c_str(), user.uid, user.gid, AT_SYMLINK_NOFOLLOW) ==
          0) {
    return store;
  }
  return base::system_error("create", store, errno);
}

void register_store(const std::string& scratch, const JobUser& user, const std::string& store) {
  std::string numbers = std::to_string(user.uid) + ' ' + std::to_string(user.gid);
  for (const gid_t group : user.groups) numbers += ' ' + std::to_string(group);
  if (const auto parent = directory_of_root(store_parent, S_IRWXU | S_IXGRP | S_IXOTH))
    append_record(parent->path() + '/' + scratch, store + '\0' + numbers);
}

void remove_store(const std::string& store) {
  remove_tree(store);
  const std::filesystem::path parent = std::filesystem::path(store).parent_path();
  if (parent.filename() == stages_name) ::rmdir(parent.c_str());
}

void remove_scratch(const std::string& scratch) {
  std::vector<std::string> parents{store_parent};
  for (const std::string path : temporary_directories)
    parents.push_back(scratch_parent_in(path, scratch));
  for (const std::string& path : parents) {
    const auto parent = open_handle(path);
    if (!parent || parent->status.st_uid != 0 || !S_ISDIR(parent->status.st_mode)) continue;
    const auto registered = open_handle(scratch, parent->file.get());
    if (registered && registered->status.st_uid == 0 && S_ISREG(registered->status.st_mode))
      remove_store_later(read_records(registered->path()));
    if (registered && registered->status.st_uid != 0) {
      // The user may be changing this tree, so root does not walk it.
      if (const ActingAs owner({registered->status.st_uid, registered->status.st_gid, {}});
          owner.is_user())
        remove_tree(path + '/' + scratch);
      ::unlinkat(parent->file.get(), scratch.c_str(), AT_REMOVEDIR);
      continue;
    }
    std::error_code ignored;
    std::filesystem::remove_all(parent->path() + '/' + scratch, ignored);
  }
}

}  // namespace nexa::isolation::native
