#include "worker/agent/input_cache.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "base/text/values.hpp"

namespace nexa::worker {
namespace {

/// Each trim reads the directory.
constexpr std::size_t most_cached_inputs = 5000;

/// Hard links share their mode, so a program has a file of its own.
std::string cached_input_path(const AgentHome& home, const protocol::TaskInput& input) {
  return home.inputs() + '/' + core::to_hex(input.sha256) + (input.executable ? ".x" : "");
}

std::string job_link_of(const AgentHome& home, const std::filesystem::path& cached) {
  return home.input_jobs() + '/' + cached.filename().string();
}

bool drop_cached_input(const AgentHome& home, const std::string& cached) {
  ::unlink(job_link_of(home, cached).c_str());
  return ::unlink(cached.c_str()) == 0;
}

/// The path of each cached input, and the last job that has used it.
std::vector<std::pair<std::string, std::uint32_t>> cached_inputs(const AgentHome& home) {
  std::vector<std::pair<std::string, std::uint32_t>> inputs;
  std::error_code error;
  for (std::filesystem::directory_iterator at(home.inputs(), error), end; !error && at != end;
       at.increment(error)) {
    std::error_code unknown;
    const std::string job = std::filesystem::read_symlink(job_link_of(home, at->path()), unknown);
    inputs.emplace_back(at->path(),
                        static_cast<std::uint32_t>(base::parse_integer(job).value_or(0)));
  }
  return inputs;
}

}  // namespace

bool InputCache::try_lock(const protocol::TaskInput& input) {
  const std::lock_guard lock(mutex_);
  return locked_.insert(input.sha256).second;
}

void InputCache::unlock(const protocol::TaskInput& input) {
  const std::lock_guard lock(mutex_);
  locked_.erase(input.sha256);
}

bool InputCache::link_to(const AgentHome& home, const protocol::TaskInput& input) {
  const std::string cached = cached_input_path(home, input);
  if (::utimensat(AT_FDCWD, cached.c_str(), nullptr, 0) != 0) return false;
  ::unlink(input.path.c_str());
  return ::link(cached.c_str(), input.path.c_str()) == 0;
}

void InputCache::keep(const AgentHome& home, const protocol::TaskInput& input) {
  const std::string cached = cached_input_path(home, input);
  std::error_code ignored;  // the next replica then downloads it again
  std::filesystem::create_directory(home.inputs(), ignored);
  std::filesystem::remove(cached, ignored);
  std::filesystem::create_hard_link(input.path, cached, ignored);
}

void InputCache::note_use(const AgentHome& home, const protocol::TaskInput& input,
                          std::uint32_t job) {
  const std::string link = job_link_of(home, cached_input_path(home, input));
  std::error_code ignored;  // the input then counts as purged
  std::filesystem::create_directory(home.input_jobs(), ignored);
  std::filesystem::remove(link, ignored);
  std::filesystem::create_symlink(std::to_string(job), link, ignored);
}

std::vector<std::uint32_t> InputCache::jobs(const AgentHome& home) {
  std::set<std::uint32_t> jobs;
  for (const auto& [path, job] : cached_inputs(home)) jobs.insert(job);
  return {jobs.begin(), jobs.end()};
}

void InputCache::drop_inputs_of(const AgentHome& home, const std::vector<std::uint32_t>& jobs) {
  for (const auto& [path, job] : cached_inputs(home)) {
    if (std::ranges::count(jobs, job) != 0) drop_cached_input(home, path);
  }
}

std::uint64_t InputCache::trim(const AgentHome& home, std::uint64_t bytes) {
  constexpr std::uint64_t block_bytes = 512;
  std::vector<std::tuple<std::int64_t, std::int64_t, std::uint64_t, std::string>> unused;
  std::uint64_t total = 0;
  std::error_code error;
  for (std::filesystem::directory_iterator at(home.inputs(), error), end; !error && at != end;
       at.increment(error)) {
    struct stat status {};
    if (::lstat(at->path().c_str(), &status) != 0 || status.st_nlink > 1) continue;
    const std::uint64_t size = static_cast<std::uint64_t>(status.st_blocks) * block_bytes;
    unused.emplace_back(status.st_mtim.tv_sec, status.st_mtim.tv_nsec, size, at->path());
    total += size;
  }
  std::sort(unused.begin(), unused.end());
  std::size_t count = unused.size();
  for (const auto& [second, nanosecond, size, path] : unused) {
    if (total <= bytes && count-- <= most_cached_inputs) break;
    if (drop_cached_input(home, path)) total -= size;
  }
  return total;
}

}  // namespace nexa::worker
