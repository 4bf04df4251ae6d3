#include "worker/replica_folder.hpp"
#include "base/os/boot_id.hpp"
#include "base/os/read_file.hpp"
#include "protocol/replica_task.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <memory>

namespace nexa::worker {
namespace {

using core::Result;

core::Error held_folder(const std::string& path, const std::string& why) {
  return core::make_error(core::ErrorCode::conflict, "the replica in '" + path + "' " + why,
                          "a replica is executed once; each attempt has its own directory");
}

}  // namespace

Result<ReplicaFolder> ReplicaFolder::take(const std::string& path) {
  const std::unique_ptr<char, void (*)(void*)> real(::realpath(path.c_str(), nullptr), std::free);
  if (!real) return base::system_error("open", path, errno);
  const std::string folder = real.get();
  const std::string name = folder + "/lock";
  base::FileDescriptor lock(::open(name.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!lock.is_open()) return base::system_error("open", name, errno);
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno == EWOULDBLOCK) return held_folder(folder, "is being executed by another process");
    return base::system_error("lock", name, errno);
  }
  for (const char* const end : {"/commit.json", "/failed.json"}) {
    if (::access((folder + end).c_str(), F_OK) == 0)
      return held_folder(folder, "has already ended");
  }
  const bool is_written = ::ftruncate(lock.get(), 0) == 0 &&
                          base::write_all(lock.get(), std::to_string(::getpid()) + '\n');
  if (!is_written) return base::system_error("write", name, errno);
  return ReplicaFolder(folder, std::move(lock));
}

Result<void> write_record(const std::string& path, std::string_view text) {
  const std::string partial = path + ".partial";
  const base::FileDescriptor opened(
      ::open(partial.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  const bool is_done = opened.is_open() && base::write_all(opened.get(), text) &&
                       std::rename(partial.c_str(), path.c_str()) == 0;
  if (is_done) return {};
  const int reason = errno;
  ::unlink(partial.c_str());
  return base::system_error("write", path, reason);
}

std::optional<pid_t> last_holder_of(const std::string& folder) {
  const auto text = base::read_file(folder + "/lock", 64);
  pid_t number = 0;
  if (!text ||
      std::from_chars(text->data(), text->data() + text->size(), number).ec != std::errc{}) {
    return std::nullopt;
  }
  return number;
}

std::optional<base::Subprocess> holder_of(const std::string& folder) {
  const std::string path = folder + "/lock";
  const base::FileDescriptor lock(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!lock.is_open()) return std::nullopt;
  const auto is_held = [&] {
    if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) return true;
    ::flock(lock.get(), LOCK_UN);
    return false;
  };
  if (!is_held()) return std::nullopt;
  const auto number = last_holder_of(folder);
  if (!number) return std::nullopt;
  auto process = base::Subprocess::find(*number);
  // Only if it still holds the lock is the process of that number the one that wrote it.
  if (!process || !is_held()) return std::nullopt;
  return std::move(*process);
}

bool is_of_this_boot(const std::string& folder) {
  const std::string file = folder + "/commit.json";
  const auto text = base::read_file(file, std::size_t{1} << 20);
  const auto commit = text ? protocol::parse_replica_commit(*text, file) : text.error();
  return commit && commit->boot == base::boot_id();
}

}  // namespace nexa::worker
