#include "isolation/observe/access.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>

#include "isolation/native/view.hpp"

namespace nexa::isolation::observe {

std::string to_record(const Access& access) {
  return static_cast<char>(access.kind) + std::to_string(access.bytes) + ' ' +
         std::to_string(access.identity) + ' ' + std::to_string(access.modified_ns) + ' ' +
         std::to_string(access.born_ns) + ' ' + access.path + '\0';
}

std::optional<Access> parse_access(std::string_view record) {
  if (record.empty() ||
      std::string_view("rwxue+cln").find(record.front()) == std::string_view::npos)
    return std::nullopt;
  Access access{.kind = static_cast<Access::Kind>(record.front()), .path = {}};
  record.remove_prefix(1);
  const auto take = [&record](auto& number) {
    const auto [end, error] = std::from_chars(record.data(), record.data() + record.size(), number);
    record.remove_prefix(static_cast<std::size_t>(end - record.data()));
    const bool is_read = error == std::errc{} && record.starts_with(' ');
    record.remove_prefix(is_read ? 1 : 0);
    return is_read;
  };
  if (!take(access.bytes) || !take(access.identity) || !take(access.modified_ns) ||
      !take(access.born_ns) || !record.starts_with('/'))
    return std::nullopt;
  access.path = record;
  return access;
}

void for_each_access(const std::string& file, const std::function<void(const Access&)>& visit) {
  std::ifstream records(file);
  for_each_access(records, visit);
}

void for_each_access(std::istream& records, const std::function<void(const Access&)>& visit) {
  for (std::string record; std::getline(records, record, '\0');) {
    if (const auto access = parse_access(record)) visit(*access);
  }
}

std::int64_t birth_of(const std::string& path) {
  struct statx status {};
  const bool is_known =
      ::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, STATX_BTIME, &status) == 0 &&
      (status.stx_mask & STATX_BTIME) != 0;
  return is_known ? status.stx_btime.tv_sec * 1'000'000'000 + status.stx_btime.tv_nsec : 0;
}

std::string parent_of(const std::string& path) {
  return path.substr(0, std::max<std::size_t>(path.rfind('/'), 1));
}

std::string child_of(const std::string& directory, const std::string& name) {
  return (directory == "/" ? "" : directory) + '/' + name;
}

bool IgnoredPaths::is_slurms(const std::string& path) const {
  // slurmstepd makes this directory in TmpFS for a step with PMIx. It deletes it only after srun
  // has returned, so on a busy node its files outlast the script.
  const std::size_t pmix = path.find("/spmix_appdir_");
  const std::string top =
      pmix == std::string::npos ? spool_ : path.substr(0, path.find('/', pmix + 1));
  return !top.empty() && native::is_within(path, top) && !native::is_within(directory_, top);
}

bool IgnoredPaths::is_temporary(const std::string& path) {
  if (is_slurms(path)) return true;
  for (const std::string top : native::temporary_directories) {
    if (!native::is_within(path, top)) continue;
    const std::string below = path.substr(0, path.find('/', top.size() + 1));
    if (below == top) return true;
    if (native::is_within(directory_, below)) return false;
    if (below == path) return true;
    // As in a replica's view. Names in a shared directory are reused, so only few are remembered.
    constexpr std::size_t most_remembered = 1000;
    if (is_of_root_.size() == most_remembered) is_of_root_.clear();
    const auto [known, is_new] = is_of_root_.try_emplace(below);
    struct stat status {};
    if (is_new) {
      known->second = ::lstat(below.c_str(), &status) == 0 && status.st_uid == 0 &&
                      !below.starts_with(top + "/ompi.") && !below.starts_with(top + "/.nexapod");
    }
    if (!known->second) return true;
  }
  const bool has_own = temporary_.size() > 1 && !native::is_within(directory_, temporary_);
  if (has_own && native::is_within(path, temporary_)) return true;
  return native::is_within(path, "/proc") || native::is_within(path, "/sys") ||
         (native::is_within(path, "/dev") && !native::is_within(path, "/dev/shm")) ||
         native::is_within(path, "/run/user");
}

bool IgnoredPaths::is_no_input(const std::string& path) {
  if (is_temporary(path)) return true;
  constexpr std::array of_node{"/etc",         "/run",       "/var/cache",
                               "/var/lib/sss", "/var/spool", "/var/log"};
  return std::any_of(of_node.begin(), of_node.end(), [&](const char* top) {
    return native::is_within(path, top) && !native::is_within(directory_, top);
  });
}

bool IgnoredPaths::covers_mount(const std::string& point) {
  return !native::is_within(directory_, point) && is_no_input(child_of(point, "any"));
}

}  // namespace nexa::isolation::observe
