// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/completion_spool.hpp"

#include <gtest/gtest.h>

#include <future>
#include <stdexcept>

#include "plugins/slurm/completion_writer.hpp"
#include "tests/base/scratch.hpp"
#include "tests/slurm/attempt_of.hpp"

namespace nexa::slurm::completion_spool_test {
namespace {

using namespace std::chrono_literals;
using Completions = std::vector<Completion>;

constexpr std::chrono::sys_days today = 2026y / 3 / 20;
constexpr std::uint32_t nexad = 0xfa2b3c4d;

Completion completion_of(std::uint32_t job, const std::string& node = "n12") {
  return {nexad, attempt_of(job, 1, 0), job + 100, 1000, 0x8004, 9, 1'774'000'000, node};
}

class CompletionSpool : public ::testing::Test {
 protected:
  void append(const Completions& completions, std::chrono::sys_days day = today) {
    ASSERT_TRUE(append_completions(scratch_.path(), day, completions));
  }

  Completions of_jobs_1_and_2() {
    return find_completions(scratch_.path(), nexad, {attempt_of(1, 1, 0), attempt_of(2, 1, 0)})
        .value();
  }

  base::testing::Scratch scratch_;
};

TEST_F(CompletionSpool, GivesTheLastOfEachReplicaThatIsAskedForInTheirOrder) {
  Completion of_another = completion_of(1);
  of_another.nexad = 7;
  append({completion_of(1, "earlier"), completion_of(2)}, today - std::chrono::days(1));
  append({completion_of(3), completion_of(1, ""), of_another});
  EXPECT_EQ(of_jobs_1_and_2(), (Completions{completion_of(2), completion_of(1, "")}));
}

TEST_F(CompletionSpool, LosesOnlyTheLineThatWasCutOffWhereverThatIs) {
  const std::string file = scratch_.file("nexapod-completions-2026-03-20");
  append({completion_of(1)});
  for (auto size = std::filesystem::file_size(file); size-- != 0;) {
    std::filesystem::resize_file(file, size);
    append({completion_of(2)});
    ASSERT_EQ(of_jobs_1_and_2(), Completions{completion_of(2)}) << size;
  }
}

TEST_F(CompletionSpool, RemovesItsOldFilesAndNoOthers) {
  const std::string foreign = scratch_.file("job_state", "Slurm's");
  append({completion_of(1)}, today - completions_kept - std::chrono::days(1));
  append({completion_of(2)}, today - completions_kept);
  append({completion_of(3)});
  EXPECT_EQ(of_jobs_1_and_2(), Completions{completion_of(2)});
  EXPECT_TRUE(std::filesystem::exists(foreign));
}

TEST_F(CompletionSpool, NamesAFolderThatIsMissing) {
  const std::string folder = scratch_.file("absent");
  EXPECT_EQ(find_completions(folder, nexad, {}).error().message,
            "cannot read '" + folder + "': No such file or directory");
}

TEST_F(CompletionSpool, TakesNoEarlierCompletionForTheLastWhereAFileCannotBeRead) {
  append({completion_of(1)}, today - std::chrono::days(1));
  std::filesystem::create_directory(scratch_.file("nexapod-completions-2026-03-20"));
  EXPECT_FALSE(find_completions(scratch_.path(), nexad, {attempt_of(1, 1, 0)}));
}

TEST(CompletionWriter, StoresAllInTheirOrderAfterFailuresThatItTellsOnce) {
  Completions stored;
  std::vector<std::string> said;
  int calls = 0;
  const auto store = [&](std::span<const Completion> some) -> core::Result<void> {
    if (++calls == 1) return core::make_error(core::ErrorCode::io, "full");
    if (calls == 2) throw std::runtime_error("worse");
    stored.insert(stored.end(), some.begin(), some.end());
    return {};
  };
  CompletionWriter writer(100, store, [&](const char* why) { said.emplace_back(why); });
  Completions pushed;
  for (std::uint32_t job = 1; job <= 100; ++job) {
    ASSERT_TRUE(writer.push(pushed.emplace_back(completion_of(job))));
  }
  ASSERT_TRUE(writer.flush(60s));
  EXPECT_EQ(stored, pushed);
  EXPECT_EQ(said, std::vector<std::string>{"full"});
}

TEST(CompletionWriter, KeepsNobodyWaitingForADiskThatHangs) {
  std::promise<void> disk;
  const auto store = [answer = disk.get_future().share()](std::span<const Completion>) {
    answer.wait();
    return core::Result<void>{};
  };
  CompletionWriter writer(4, store, [](const char* why) { ADD_FAILURE() << why; });
  std::uint32_t taken = 0;
  while (writer.push(completion_of(1))) ++taken;
  EXPECT_GE(taken, 4U);
  EXPECT_FALSE(writer.flush(2 * CompletionWriter::interval));
  disk.set_value();
  EXPECT_TRUE(writer.flush(60s));
}

}  // namespace
}  // namespace nexa::slurm::completion_spool_test
