#include "isolation/observe/start_state.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include <algorithm>
#include <deque>
#include <memory>

#include "base/crypto/sha256.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/native/file_clock.hpp"
#include "isolation/native/stage.hpp"
#include "isolation/observe/access.hpp"

namespace nexa::isolation::observe {
namespace {

/// Each entry costs a request to the file server at the start of a job, and one at its end.
constexpr std::size_t most_listed_entries = 10'000;
constexpr std::uint64_t largest_kept_file = std::uint64_t{64} << 20;
constexpr std::uint64_t most_kept_bytes = std::uint64_t{256} << 20;
/// With `--nexa-writable`.
constexpr std::size_t most_requested_entries = 100'000;
constexpr std::uint64_t most_requested_bytes = std::uint64_t{4} << 30;

/// A copy that has begun may take this much longer. The job does not wait for ever, and would then
/// start unobserved.
constexpr std::chrono::seconds copy_overtime(8);
constexpr std::uint64_t copy_step_bytes = std::uint64_t{1} << 20;

/// These have many entries, and jobs seldom change them.
bool is_seldom_changed(const std::string& directory) {
  return directory.ends_with("/.git/objects") || directory.ends_with("/site-packages") ||
         directory.ends_with("/conda-meta") || directory.ends_with("/pkgs");
}

}  // namespace

bool visit_names(const std::string& directory, std::size_t most,
                 const std::function<void(const std::string&, int)>& visit) {
  const std::unique_ptr<DIR, int (*)(DIR*)> stream(::opendir(directory.c_str()), ::closedir);
  if (!stream) return false;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the stream is this function's own.
  while (const dirent* const entry = ::readdir(stream.get())) {
    const std::string name = entry->d_name;
    if (name == "." || name == ".." || name == native::stages_name) continue;
    // NFS gives such a name to a deleted file that is still open.
    if (name.starts_with(native::clock_file_prefix) || name.starts_with(".nfs0")) continue;
    if (most-- == 0) return false;
    visit(child_of(directory, name), entry->d_type);
  }
  return true;
}

bool list_directory(const std::string& directory, std::size_t most, PathStates& states) {
  std::vector<std::string> paths;
  const auto add = [&](const std::string& path, int /*type*/) { paths.push_back(path); };
  if (!visit_names(directory, most, add)) return false;
  for (const std::string& path : paths) {
    if (PathState state = state_at(path); state.entry.kind != native::FileKind::deleted)
      states[path] = std::move(state);
  }
  return true;
}

std::set<std::string> list_trees(std::vector<std::string> roots, Deadline deadline,
                                 PathStates& states, bool is_requested) {
  const std::size_t most = is_requested ? most_requested_entries : most_listed_entries;
  std::set<std::string> listed;
  std::size_t entries = 0;
  for (std::deque<std::string> next(roots.begin(), roots.end());
       !next.empty() && std::chrono::steady_clock::now() < deadline; next.pop_front()) {
    PathStates found;
    if (listed.contains(next.front()) || !list_directory(next.front(), most - entries, found))
      continue;
    listed.insert(next.front());
    entries += found.size();
    for (const auto& [path, state] : found) {
      if (state.entry.kind == native::FileKind::directory && !is_seldom_changed(path))
        next.push_back(path);
    }
    states.merge(found);
  }
  return listed;
}

void list_start(JobTrace& trace, Deadline deadline) {
  const Launch& launch = trace.launch;
  std::vector<std::string> roots;
  for (const std::string& path : launch.writable) {
    const PathState state = state_at(path);
    if (state.entry.kind == native::FileKind::file) trace.before[path] = state;
    if (state.entry.kind == native::FileKind::directory) roots.push_back(path);
  }
  const bool is_shared = launch.directory == "/" ||
                         std::count(native::temporary_directories.begin(),
                                    native::temporary_directories.end(), launch.directory) != 0;
  if (!is_shared) roots.push_back(launch.directory);
  trace.listed = list_trees(std::move(roots), deadline, trace.before, !launch.writable.empty());
  trace.log_offset = native::entry_at(launch.output).bytes;
  trace.errors_offset = native::entry_at(launch.errors).bytes;
}

void KeptFiles::keep(const JobTrace& trace, Deadline deadline) {
  const std::vector<std::string>& writable = trace.launch.writable;
  std::vector<std::pair<std::uint64_t, const PathStates::value_type*>> files;
  for (const auto& file : trace.before) {
    if (file.second.entry.kind == native::FileKind::file)
      files.emplace_back(file.second.entry.bytes, &file);
  }
  std::stable_sort(files.begin(), files.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  const std::uint64_t room = room_in(directory_);
  std::uint64_t total = 0;
  for (const auto& [bytes, file] : files) {
    if (std::chrono::steady_clock::now() > deadline) return;
    const std::string& path = file->first;
    const bool is_requested =
        std::any_of(writable.begin(), writable.end(),
                    [&](const std::string& one) { return native::is_within(path, one); });
    const bool is_small = bytes <= largest_kept_file && total + bytes <= most_kept_bytes;
    if (!(is_requested || is_small) || total + bytes > std::min(room, most_requested_bytes))
      continue;
    if (keep_file(trace, path, file->second.entry, deadline + copy_overtime)) total += bytes;
  }
}

bool KeptFiles::keep_file(const JobTrace& trace, const std::string& path,
                          const native::FileEntry& entry, Deadline deadline) {
  const std::string version = core::to_hex(base::sha256(
      path + '\0' + std::to_string(entry.inode) + ' ' + std::to_string(entry.bytes) + ' ' +
      std::to_string(entry.modified_ns) + ' ' + std::to_string(entry.changed_ns)));
  const std::string copy = directory_ + '/' + version;
  const std::string pooled = pool_ + '/' + version;
  if (pool_.empty() || ::link(pooled.c_str(), copy.c_str()) != 0) {
    const base::FileDescriptor to(
        ::open(copy.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    const native::ActingAs acting(trace.launch.user);
    const base::FileDescriptor from =
        acting.is_user() ? open_quietly(path) : base::FileDescriptor();
    std::uint64_t copied = 0;
    while (copied < entry.bytes && std::chrono::steady_clock::now() < deadline) {
      const ssize_t sent = ::sendfile(to.get(), from.get(), nullptr,
                                      std::min(entry.bytes - copied, copy_step_bytes));
      if (sent <= 0) break;
      copied += static_cast<std::uint64_t>(sent);
    }
    if (!to.is_open() || copied != entry.bytes || !native::entry_at(path).looks_like(entry))
      return false;
  }
  // The link exists already, unless this task is the first.
  [[maybe_unused]] const bool is_pooled =
      !pool_.empty() && ::link(copy.c_str(), pooled.c_str()) == 0;
  copies_[path] = copy;
  return true;
}

std::string KeptFiles::find(const std::string& path) const {
  const auto found = copies_.find(path);
  return found == copies_.end() ? std::string() : found->second;
}

}  // namespace nexa::isolation::observe
