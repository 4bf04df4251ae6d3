#include "plugins/slurm/spank_program.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace nexa::slurm::spank_program_test {
namespace {

namespace fs = std::filesystem;

/// A folder below /tmp, which belongs to who runs the test.
class SpankPlace : public testing::Test {
 protected:
  void SetUp() override {
    if (::geteuid() != 0) GTEST_SKIP() << "only root can have files of root";
    std::string name = "/tmp/nexa-spank-XXXXXX";
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    folder_ = name;
    fs::permissions(folder_, fs::perms{0755});
    std::ofstream(file()) << "text";
    ::chmod(file().c_str(), 0644);
  }
  void TearDown() override {
    if (!folder_.empty()) fs::remove_all(folder_);
  }

  [[nodiscard]] std::string file() const { return folder_ / "file"; }

  fs::path folder_;
};

TEST(RunBriefly, GivesStatusAndLinesOfACommand) {
  const Ended ended =
      run_briefly({"/bin/sh", "-c", "echo $WISH; echo no >&2; exit 4"}, {"WISH=three"}, 600);
  EXPECT_EQ(ended.exit_status, 4);
  EXPECT_EQ(ended.lines, (std::vector<std::string>{"three", "no"}));
}

TEST(RunBriefly, GivesUpWhatIsMissingOrHangs) {
  EXPECT_EQ(run_briefly({"/absent"}, {}, 600).exit_status, not_run_status);
  EXPECT_EQ(run_briefly({"/bin/sleep", "100"}, {}, 1).exit_status, not_run_status);
}

TEST(SpankSettings, HaveDefaultsAndTakeWhatPlugstackSays) {
  const auto none = parse_spank_settings({});
  ASSERT_TRUE(none);
  EXPECT_EQ(none->program, "/usr/bin/nexad");
  EXPECT_EQ(none->config, "/etc/nexapod/node.yaml");
  EXPECT_FALSE(none->has_options);
  const std::array words{"program=/opt/nexad", "config=/srv/a=b", "options=on"};
  const auto all = parse_spank_settings(words);
  ASSERT_TRUE(all);
  EXPECT_EQ(all->program, "/opt/nexad");
  EXPECT_EQ(all->config, "/srv/a=b");
  EXPECT_TRUE(all->has_options);
}

TEST(SpankSettings, RefuseWhatTheyDoNotKnow) {
  for (const char* word : {"progam=/x", "program=nexad", "program", "config=", "options=yes", ""}) {
    const std::array words{word};
    const auto settings = parse_spank_settings(words);
    ASSERT_FALSE(settings) << word;
    EXPECT_NE(settings.error().message.find("'" + std::string(word) + "'"), std::string::npos);
  }
}

TEST_F(SpankPlace, OfAFileThatOnlyRootCanChangeIsFoundThroughLinks) {
  fs::create_symlink(file(), folder_ / "link");
  const auto place = place_of_root(folder_ / "link");
  ASSERT_TRUE(place) << place.error().message;
  EXPECT_EQ(*place, file());
}

TEST_F(SpankPlace, IsRefusedIfAnotherUserHasTheFileOrItsFolder) {
  ASSERT_EQ(::chown(file().c_str(), 65534, 0), 0);
  EXPECT_EQ(place_of_root(file()).error().message, file() + " is owned by UID 65534");
  ASSERT_EQ(::chown(file().c_str(), 0, 0), 0);
  ASSERT_EQ(::chown(folder_.c_str(), 65534, 0), 0);
  EXPECT_EQ(place_of_root(file()).error().message, folder_.string() + " is owned by UID 65534");
}

TEST_F(SpankPlace, IsRefusedIfOthersCanWriteToTheFileOrItsFolder) {
  for (const auto& place : {fs::path(file()), folder_}) {
    for (const unsigned mode : {0775U, 0757U}) {
      fs::permissions(place, fs::perms{mode});
      const auto found = place_of_root(file());
      ASSERT_FALSE(found);
      EXPECT_EQ(found.error().message, "users other than root can write to " + place.string());
    }
    fs::permissions(place, fs::perms{0755});
  }
  EXPECT_TRUE(place_of_root(file()));
}

TEST_F(SpankPlace, IsRefusedIfThereIsNothing) {
  EXPECT_EQ(place_of_root(folder_ / "none").error().code, core::ErrorCode::not_found);
}

TEST(SpankEnvironment, HasWhatSlurmSaysOfGpusAndNothingElse) {
  constexpr std::array environment{"PATH=/evil", "CUDA_VISIBLE_DEVICES=1,2", "CUDA_VISIBLE=3",
                                   "GPU_DEVICE_ORDINAL=0", static_cast<const char*>(nullptr)};
  EXPECT_EQ(gpu_variables_of(environment.data()),
            (std::vector<std::string>{"CUDA_VISIBLE_DEVICES=1,2", "GPU_DEVICE_ORDINAL=0"}));
  EXPECT_TRUE(gpu_variables_of(nullptr).empty());
}

TEST(SpankOutput, IsCutAtItsStartAndHasNoControlCharacters) {
  std::FILE* const file = std::tmpfile();
  ASSERT_NE(file, nullptr);
  std::fputs("first\n\n\x1b[31mred\tand\n", file);
  std::fflush(file);
  EXPECT_EQ(last_lines(::fileno(file)), (std::vector<std::string>{"first", "?[31mred and"}));
  for (int i = 0; i < 1000; ++i) std::fputs("123456789\n", file);
  std::fputs("last", file);
  std::fflush(file);
  const auto lines = last_lines(::fileno(file));
  EXPECT_LT(lines.size(), 500);
  EXPECT_EQ(lines.back(), "last");
  std::fclose(file);
}

}  // namespace
}  // namespace nexa::slurm::spank_program_test
