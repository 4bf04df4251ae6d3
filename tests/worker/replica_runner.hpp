#pragma once

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <string>
#include <utility>

#include "base/crypto/key_file.hpp"
#include "base/os/posix_file.hpp"
#include "protocol/replica_task.hpp"
#include "tests/base/scratch.hpp"
#include "worker/executor.hpp"

namespace nexa::worker::testing {

/// Which user executors are run as.
enum class RunAs { caller, ordinary_user };

/// What an executor left.
struct Executed {
  bool returned = false;  ///< it came back and said yes, and was not killed
  std::string error;      ///< what it said otherwise
  std::string folder;

  [[nodiscard]] bool has(const std::string& name) const {
    return std::filesystem::exists(std::filesystem::symlink_status(folder + '/' + name));
  }
  [[nodiscard]] std::string text(const std::string& name) const {
    return base::testing::bytes_of(folder + '/' + name);
  }
  [[nodiscard]] protocol::ReplicaFailure failure() const {
    EXPECT_TRUE(returned) << error;
    EXPECT_FALSE(has("commit.json"));
    const auto read = protocol::parse_replica_failure(text("failed.json"), "failed.json");
    EXPECT_TRUE(read) << text("stderr") << text("stdout");
    return read ? *read : protocol::ReplicaFailure{};
  }
  [[nodiscard]] protocol::ReplicaReveal reveal() const {
    EXPECT_TRUE(returned) << error;
    EXPECT_FALSE(has("failed.json")) << text("failed.json") << text("stderr");
    const auto read = protocol::parse_replica_reveal(text("reveal.json"), "reveal.json");
    EXPECT_TRUE(read) << text("reveal.json");
    return read ? *read : protocol::ReplicaReveal{};
  }
};

/// Executes replicas in processes of their own, since an executor shuts its process off for good.
class ReplicaRunner {
 public:
  explicit ReplicaRunner(RunAs as = RunAs::caller) : as_(as) {
    key_ = scratch_.file("key");
    const base::NoteSigner key("node-1", base::NoteAlgorithm::ed25519,
                               base::SigningKey::generate());
    EXPECT_TRUE(base::write_key_file(key_, key));
    key_bytes_ = key.key().key();
    own(scratch_.path());
    own(key_);
  }

  [[nodiscard]] bool drops_root() const { return as_ == RunAs::ordinary_user && ::geteuid() == 0; }
  [[nodiscard]] const base::testing::Scratch& scratch() const { return scratch_; }
  [[nodiscard]] const base::PublicKey& key() const { return key_bytes_; }

  /// A task with limits that suffice for a test, of a script.
  [[nodiscard]] protocol::ReplicaTask task(const std::string& script) const {
    protocol::ReplicaTask task;
    task.invocation = {.job = "7", .replica = 1, .attempt = 0};
    task.binding = {.contract = {}, .nonce = "n", .comparator = "exact"};
    task.node_name = "node-1";
    task.node_uri = "nexa://node/node-1";
    task.node_key_file = key_;
    task.build_type = "https://nexapod.example/job/v1";
    task.script = script;
    task.limits = {.wall = core::seconds(60),
                   .cores = 1,
                   .memory_bytes = std::uint64_t{256} << 20,
                   .disk_bytes = std::uint64_t{16} << 20,
                   .processes = 64,
                   .files = 1000,
                   .log_bytes = std::uint64_t{64} << 10};
    return task;
  }

  [[nodiscard]] protocol::ReplicaTask task(const std::string& script,
                                           const std::string& output) const {
    protocol::ReplicaTask with_output = task(script);
    with_output.outputs.push_back({.path = output, .optional = false});
    return with_output;
  }

  /// A file that only the user of the executors can read.
  [[nodiscard]] std::string own_file(const std::string& name, const std::string& bytes) const {
    const std::string path = scratch_.file(name, bytes);
    EXPECT_EQ(::chmod(path.c_str(), 0600), 0);
    own(path);
    return path;
  }

  /// Writes the task into a new folder and returns that.
  std::string prepare(const protocol::ReplicaTask& task) {
    const std::string folder = scratch_.file("replica-" + std::to_string(++count_));
    EXPECT_EQ(::mkdir(folder.c_str(), 0700), 0);
    EXPECT_FALSE(scratch_
                     .file(std::filesystem::path(folder).filename().string() + "/task.json",
                           protocol::to_json(task))
                     .empty());
    own(folder);
    own(folder + "/task.json");
    return folder;
  }

  /// Starts the executor of a folder. What it says goes to `error` in it.
  [[nodiscard]] pid_t start(const std::string& folder) const {
    const pid_t child = ::fork();
    if (child != 0) return child;
    if (!drop_root()) ::_exit(99);
    const auto done = execute_replica(folder);
    if (!done) {
      if (std::FILE* const file = std::fopen((folder + "/error").c_str(), "w")) {
        std::fputs(done.error().message.c_str(), file);
        std::fclose(file);
      }
    }
    ::_exit(done ? 0 : 1);
  }

  [[nodiscard]] static Executed finish(pid_t child, const std::string& folder) {
    int status = 0;
    EXPECT_EQ(::waitpid(child, &status, 0), child);
    Executed executed{.returned = WIFEXITED(status) && WEXITSTATUS(status) == 0,
                      .error = "status " + std::to_string(status),
                      .folder = folder};
    if (executed.has("error")) executed.error = executed.text("error");
    return executed;
  }

  Executed execute(const protocol::ReplicaTask& task) {
    const std::string folder = prepare(task);
    return finish(start(folder), folder);
  }

  Executed execute(const std::string& script) { return execute(task(script)); }

  /// Whether this machine has sandboxes. Without them no replica runs, and its tests are skipped.
  /// Bubblewrap alone is asked: if executors were, all their tests would be skipped once none of
  /// them works any more.
  [[nodiscard]] std::string why_not() const {
    const pid_t child = ::fork();
    if (child == 0) {
      if (!drop_root()) ::_exit(99);
      ::execlp("bwrap", "bwrap", "--unshare-all", "--ro-bind", "/", "/", "true", nullptr);
      ::_exit(127);
    }
    int status = 0;
    EXPECT_EQ(::waitpid(child, &status, 0), child);
    return status == 0 ? "" : "bubblewrap makes no sandbox here";
  }

 private:
  static constexpr unsigned user = 54321;

  /// In a child that is to be the ordinary user.
  [[nodiscard]] bool drop_root() const {
    return !drops_root() ||
           (::setresgid(user, user, user) == 0 && ::setresuid(user, user, user) == 0);
  }

  void own(const std::string& path) const {
    if (!drops_root()) return;
    EXPECT_EQ(::lchown(path.c_str(), user, user), 0);
  }

  base::testing::Scratch scratch_;
  RunAs as_;
  std::string key_;
  base::PublicKey key_bytes_;
  int count_ = 0;
};

}  // namespace nexa::worker::testing
