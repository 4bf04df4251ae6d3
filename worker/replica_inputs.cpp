#include "worker/replica_inputs.hpp"

#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "base/tree/packed_directory.hpp"

namespace nexa::worker {
namespace {

using core::Result;

/// `cp` keeps the mode, so a job could not change its copy. The input itself is mounted read-only.
void set_owner_write_bit(const std::string& path) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0 || (status.st_mode & S_IWUSR) != 0) return;
  ::chmod(path.c_str(), (status.st_mode & ACCESSPERMS) | S_IWUSR);
}

}  // namespace

Result<void> verify_inputs(const protocol::ReplicaTask& task) {
  for (const protocol::TaskInput& input : task.inputs) {
    const auto digest = base::sha256_file(input.path);
    if (digest && *digest == input.sha256) continue;
    if (input.from_job) {
      return core::make_error(
          core::ErrorCode::refused,
          "the stored file behind the input '" + input.name + "' differs from the accepted result",
          "it is damaged; submit the job again, and if that fails too, the earlier job");
    }
    if (!digest) return digest.error();
    return core::make_error(core::ErrorCode::refused,
                            "the stored copy of the input '" + input.name + "' is damaged",
                            "submit the job again");
  }
  return {};
}

Result<void> prepare_sources(const protocol::ReplicaTask& task) {
  if (!task.unavailable.empty()) {
    return core::make_error(core::ErrorCode::refused, task.unavailable);
  }
  if (auto verified = verify_inputs(task); !verified) return verified;
  for (const protocol::TaskInput& input : task.inputs) {
    if (!input.from_job) continue;
    // The directory around it stays closed to other users.
    struct stat status {};
    if (::stat(input.path.c_str(), &status) != 0 ||
        ::chmod(input.path.c_str(), (status.st_mode & S_IXUSR) != 0 ? 0755 : 0644) != 0) {
      return base::system_error("change the mode of", input.path, errno);
    }
  }
  return {};
}

SandboxInputs::SandboxInputs(std::string directory) : directory_(std::move(directory)) {
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);  // of an executor that was killed
}

SandboxInputs::~SandboxInputs() {
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);
}

Result<std::vector<isolation::StageInput>> SandboxInputs::provide(
    const std::vector<protocol::TaskInput>& inputs) const {
  std::vector<isolation::StageInput> staged;
  for (const protocol::TaskInput& input : inputs) {
    staged.push_back({.name = input.name, .path = input.path, .executable = input.executable});
    if (!input.packed) {
      set_owner_write_bit(input.path);
      continue;
    }
    staged.back().path = directory_ + '/' + std::to_string(staged.size());
    auto done = base::make_folders(directory_);
    if (done) done = base::unpack_directory(input.path, staged.back().path);
    if (done) continue;
    if (done.error().code != core::ErrorCode::corrupt) return done.error();
    return core::make_error(core::ErrorCode::refused,
                            "the input '" + input.name + "': " + done.error().message);
  }
  return staged;
}

}  // namespace nexa::worker
