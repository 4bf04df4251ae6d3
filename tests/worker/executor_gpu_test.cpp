#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

#include "tests/worker/replica_runner.hpp"

namespace nexa::worker::executor_gpu_test {
namespace {

/// Something that looks like a GPU: what is written to it is gone. Only this process sees it.
class MadeUpGpu {
 public:
  MadeUpGpu() {
    constexpr unsigned major_of_memory = 1;
    constexpr unsigned minor_of_null = 3;
    has_made_directory_ = ::mkdir("/dev/dri", 0755) == 0;
    is_there_ = ::unshare(CLONE_NEWNS) == 0 &&
                ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                ::mount("none", "/dev/dri", "tmpfs", 0, "mode=755") == 0 &&
                ::mknod(path, S_IFCHR | 0666, makedev(major_of_memory, minor_of_null)) == 0 &&
                ::chmod(path, 0666) == 0;
  }
  MadeUpGpu(const MadeUpGpu&) = delete;
  MadeUpGpu& operator=(const MadeUpGpu&) = delete;
  ~MadeUpGpu() {
    if (is_there_) ::umount2("/dev/dri", MNT_DETACH);
    if (has_made_directory_) ::rmdir("/dev/dri");
  }

  [[nodiscard]] bool is_there() const { return is_there_; }
  static constexpr const char* path = "/dev/dri/renderD128";

 private:
  bool is_there_ = false;
  bool has_made_directory_ = false;
};

TEST(ExecutorGpu, OnlyAJobThatHasGpusSeesTheirDevicesAndWhichAreItsOwn) {
  testing::ReplicaRunner runner;
  if (const std::string reason = runner.why_not(); !reason.empty()) GTEST_SKIP() << reason;
  const MadeUpGpu gpu;
  if (!gpu.is_there()) GTEST_SKIP() << "only root can make a device";
  ::setenv("CUDA_VISIBLE_DEVICES", "1,3", 1);
  const std::string device = MadeUpGpu::path;
  protocol::ReplicaTask task =
      runner.task("test -c " + device + "; ls /sys/devices > /dev/null; echo x > " + device +
                  "; echo $CUDA_VISIBLE_DEVICES");
  task.limits.gpus = 2;
  task.has_gpus_assigned = true;
  const testing::Executed with = runner.execute(task);
  const testing::Executed without = runner.execute(
      "test ! -e " + device + "; test ! -e /sys/class; echo \"${CUDA_VISIBLE_DEVICES:-none}\"");
  ::unsetenv("CUDA_VISIBLE_DEVICES");
  EXPECT_TRUE(with.has("commit.json"));
  EXPECT_TRUE(without.has("commit.json"));
  EXPECT_EQ(with.text("stdout"), "1,3\n") << with.text("stderr");
  EXPECT_EQ(without.text("stdout"), "none\n") << without.text("stderr");
}

TEST(ExecutorGpu, WhatSlurmAssignsMustExist) {
  testing::ReplicaRunner runner;
  if (const std::string reason = runner.why_not(); !reason.empty()) GTEST_SKIP() << reason;
  ::setenv("CUDA_VISIBLE_DEVICES", "NoDevFiles", 1);
  protocol::ReplicaTask task = runner.task("echo ran");
  task.limits.gpus = 1;
  task.has_gpus_assigned = true;
  const testing::Executed executed = runner.execute(task);
  ::unsetenv("CUDA_VISIBLE_DEVICES");
  EXPECT_FALSE(executed.has("commit.json"));
  EXPECT_TRUE(executed.text("failed.json").contains("the job needs a GPU"));
}

}  // namespace
}  // namespace nexa::worker::executor_gpu_test
