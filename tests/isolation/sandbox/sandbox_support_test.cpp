#include "isolation/sandbox/sandbox_support.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/base/scratch.hpp"

namespace nexa::isolation::sandbox_support_test {
namespace {

class KernelSettings : public ::testing::Test {
 protected:
  void set(const std::string& file, const std::string& value) {
    const std::filesystem::path path = scratch_.file(file);
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << value << '\n';
  }
  SandboxSupport support() { return find_sandbox_support("/bin/bwrap", scratch_.path()); }
  std::string hint() { return sandbox_hint(support(), "bwrap: Permission denied"); }

 private:
  base::testing::Scratch scratch_;
};

TEST_F(KernelSettings, NetworkNamespacesCanBeMissingOrDisabled) {
  EXPECT_FALSE(support().has_network_namespaces);
  set("self/ns/net", "");
  set("sys/user/max_net_namespaces", "100");
  EXPECT_TRUE(support().has_network_namespaces);
  set("sys/user/max_net_namespaces", "0");
  EXPECT_FALSE(support().has_network_namespaces);
  EXPECT_EQ(support().obstacle, "");
}

TEST_F(KernelSettings, TheHintNamesTheSettingThatForbidsSandboxes) {
  set("sys/kernel/apparmor_restrict_unprivileged_userns", "1");
  set("self/attr/current", "unconfined");
  EXPECT_TRUE(hint().starts_with("kernel.apparmor_restrict_unprivileged_userns is 1")) << hint();
  set("self/attr/current", "nexapod (unconfined)");
  EXPECT_EQ(support().obstacle, "");
  set("sys/kernel/unprivileged_userns_clone", "0");
  EXPECT_TRUE(hint().starts_with("kernel.unprivileged_userns_clone is 0")) << hint();
  set("sys/user/max_pid_namespaces", "0");
  EXPECT_TRUE(hint().starts_with("user.max_pid_namespaces is 0")) << hint();
}

TEST_F(KernelSettings, AnUnknownOptionMeansThatBubblewrapIsTooOld) {
  EXPECT_EQ(sandbox_hint(support(), "bwrap: Unknown option --clearenv"),
            "/bin/bwrap is too old: install bubblewrap 0.6 or newer");
}

}  // namespace
}  // namespace nexa::isolation::sandbox_support_test
