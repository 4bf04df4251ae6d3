#include "worker/replica_fault.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"

namespace nexa::worker {
namespace {

namespace fs = std::filesystem;
using core::Result;
using core::VirtualFault;

/// A digest that stands for some words, and for no other ones.
core::Digest drawn(const std::vector<std::string>& words) {
  std::string text = "nexapod/virtual-fault/v1";
  for (const std::string& word : words) text.append(1, '\0').append(word);
  return base::sha256(text);
}

std::uint64_t number_of(const core::Digest& digest) {
  std::uint64_t number = 0;
  for (std::size_t i = 0; i < sizeof(number); ++i) number = number << 8U | digest.bytes[i];
  return number;
}

/// What decides which bytes become wrong.
core::Digest falsehood_of(const protocol::ReplicaTask& task, VirtualFault fault) {
  const std::string& job = task.invocation.job;
  if (fault == VirtualFault::colludes) {
    return drawn({"colludes", job, std::to_string(task.misbehaviour.group)});
  }
  if (fault == VirtualFault::lies) return drawn({"lies", job, task.node_name});
  return drawn({"flips", to_text(task.invocation), task.node_name});
}

/// The files that one could falsify, by name. Links are not followed.
std::vector<std::string> files_of(const std::string& folder,
                                  const std::vector<std::string>& paths) {
  std::vector<std::string> files;
  for (const std::string& path : paths) {
    std::error_code error;
    const fs::path whole = fs::path(folder) / path;
    if (fs::symlink_status(whole, error).type() == fs::file_type::regular) {
      files.push_back(whole.string());
    }
    if (fs::symlink_status(whole, error).type() != fs::file_type::directory) continue;
    for (fs::recursive_directory_iterator at(whole, error), end; !error && at != end;
         at.increment(error)) {
      if (at->symlink_status(error).type() == fs::file_type::regular) {
        files.push_back(at->path().string());
      }
    }
  }
  std::sort(files.begin(), files.end());
  return files;
}

Result<void> change_bytes(const std::string& path, std::uint64_t size, VirtualFault fault,
                          const core::Digest& falsehood) {
  const fs::perms before = fs::status(path).permissions();
  std::error_code ignored;
  fs::permissions(path, fs::perms::owner_write, fs::perm_options::add, ignored);
  const base::FileDescriptor file(::open(path.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC));
  if (!file.is_open()) return base::system_error("falsify", path, errno);
  std::array<std::uint8_t, 8> bytes{};
  const std::uint64_t number = number_of(falsehood);
  const bool is_flip = fault == VirtualFault::flips && size > 0;
  const std::size_t count =
      is_flip ? 1 : (size == 0 ? bytes.size() : std::min<std::uint64_t>(size, bytes.size()));
  const std::uint64_t at =
      is_flip ? (number >> 3U) % size : (size - std::min(size, std::uint64_t{count})) / 2;
  const auto place = static_cast<off_t>(at);
  if (::pread(file.get(), bytes.data(), count, place) < 0) {
    return base::system_error("falsify", path, errno);
  }
  for (std::size_t i = 0; i < count; ++i) {
    const unsigned change = is_flip ? 1U << (number & 7U) : falsehood.bytes[8 + i] | 1U;
    bytes[i] = static_cast<std::uint8_t>(bytes[i] ^ change);
  }
  if (::pwrite(file.get(), bytes.data(), count, place) != static_cast<ssize_t>(count)) {
    return base::system_error("falsify", path, errno);
  }
  fs::permissions(path, before, ignored);
  return {};
}

}  // namespace

VirtualFault fault_of(const protocol::ReplicaTask& task) {
  const core::VirtualMisbehaviour& how = task.misbehaviour;
  if (how.core && std::cmp_not_equal(::sched_getcpu(), *how.core)) return VirtualFault::none;
  const core::Digest draw = how.fault == VirtualFault::colludes
                                ? drawn({"draw", task.invocation.job, std::to_string(how.group)})
                                : drawn({"draw", task.invocation.job,
                                         std::to_string(task.invocation.replica), task.node_name});
  constexpr std::uint64_t million = 1'000'000;
  return number_of(draw) % million < how.probability_ppm ? how.fault : VirtualFault::none;
}

bool flips_in_round(const protocol::ReplicaTask& task, std::uint64_t round) {
  const core::VirtualMisbehaviour& how = task.misbehaviour;
  if (how.fault != VirtualFault::flips) return false;
  if (how.core && std::cmp_not_equal(::sched_getcpu(), *how.core)) return false;
  const core::Digest draw = drawn({"round", task.invocation.job, std::to_string(round)});
  return number_of(draw) % 1'000'000 < how.probability_ppm;
}

Result<void> falsify(const protocol::ReplicaTask& task, VirtualFault fault,
                     const std::string& folder, const std::vector<std::string>& paths) {
  const std::vector<std::string> files = files_of(folder, paths);
  if (files.empty()) return {};
  std::error_code error;
  const auto is_filled = [&](const std::string& file) { return fs::file_size(file, error) > 0; };
  const auto filled = std::find_if(files.begin(), files.end(), is_filled);
  const std::string& chosen = filled == files.end() ? files.front() : *filled;
  const std::uint64_t size = filled == files.end() ? 0 : fs::file_size(chosen, error);
  return change_bytes(chosen, size, fault, falsehood_of(task, fault));
}

std::optional<OthersResult> result_of_other(const std::string& folder) {
  constexpr std::size_t most = std::size_t{16} << 20;
  auto commit = base::read_file(folder + "/commit.json", most);
  if (!commit) return std::nullopt;
  auto reveal = base::read_file(folder + "/reveal.json", most);
  if (!reveal) return std::nullopt;
  return OthersResult{.commit = std::move(*commit), .reveal = std::move(*reveal)};
}

bool has_no_result(const std::string& folder) {
  if (::access((folder + "/commit.json").c_str(), F_OK) == 0) return false;
  if (::access((folder + "/failed.json").c_str(), F_OK) == 0) return true;
  const base::FileDescriptor lock(::open((folder + "/lock").c_str(), O_RDONLY | O_CLOEXEC));
  // Without a lock its executor has not started yet, if there is a folder at all.
  if (!lock.is_open()) return ::access(folder.c_str(), F_OK) != 0;
  if (::flock(lock.get(), LOCK_SH | LOCK_NB) != 0) return false;
  return ::access((folder + "/commit.json").c_str(), F_OK) != 0;
}

}  // namespace nexa::worker
