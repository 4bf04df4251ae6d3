#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

#include "tests/worker/replica_runner.hpp"

namespace nexa::worker::executor_gpu_test {
namespace {

/// Something that looks like a GPU: what is written to it is gone.
class MadeUpGpu {
 public:
  MadeUpGpu() {
    constexpr unsigned major_of_memory = 1;
    constexpr unsigned minor_of_null = 3;
    is_there_ = ::mknod(path, S_IFCHR | 0666, makedev(major_of_memory, minor_of_null)) == 0 &&
                ::chmod(path, 0666) == 0;
  }
  MadeUpGpu(const MadeUpGpu&) = delete;
  MadeUpGpu& operator=(const MadeUpGpu&) = delete;
  ~MadeUpGpu() { ::unlink(path); }

  [[nodiscard]] bool is_there() const { return is_there_; }
  static constexpr const char* path = "/dev/nvidia-made-up";

 private:
  bool is_there_ = false;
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
  const testing::Executed with = runner.execute(task);
  const testing::Executed without = runner.execute(
      "test ! -e " + device + "; test ! -e /sys/class; echo \"${CUDA_VISIBLE_DEVICES:-none}\"");
  ::unsetenv("CUDA_VISIBLE_DEVICES");
  EXPECT_TRUE(with.has("commit.json"));
  EXPECT_TRUE(without.has("commit.json"));
  EXPECT_EQ(with.text("stdout"), "1,3\n") << with.text("stderr");
  EXPECT_EQ(without.text("stdout"), "none\n") << without.text("stderr");
}

}  // namespace
}  // namespace nexa::worker::executor_gpu_test
