#include "formats/results/study_journal.hpp"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "tests/base/scratch.hpp"

namespace nexa::formats::study_journal_test {
namespace {

using base::testing::bytes_of;
using base::testing::Scratch;

JournalRun run_of(const std::string& key) {
  return {.key = key,
          .values = {{"policy.order", "saf"}},
          .block = "KTH 1/2",
          .figures = {{"wait_s.mean", 0.1}},
          .problem = {},
          .seconds = 0.5};
}

TEST(StudyJournal, RemembersRuns) {
  const Scratch scratch;
  const std::string path = scratch.file("new/study.jsonl");
  {
    auto journal = StudyJournal::read(path);
    ASSERT_TRUE(journal);
    EXPECT_TRUE(journal->header().empty());
    ASSERT_TRUE(journal->begin({{"name", "x"}}));
    ASSERT_TRUE(journal->add(run_of("one")));
    EXPECT_NE(journal->find("one"), nullptr);
  }
  const auto journal = StudyJournal::read(path);
  ASSERT_TRUE(journal);
  EXPECT_EQ(journal->header(), (JournalHeader{{"name", "x"}}));
  ASSERT_NE(journal->find("one"), nullptr);
  EXPECT_EQ(journal->find("one")->figures, run_of("one").figures);
  EXPECT_EQ(journal->find("one")->values, run_of("one").values);
  EXPECT_EQ(journal->find("two"), nullptr);
}

TEST(StudyJournal, RemembersFailuresUntilTheyEndWell) {
  const Scratch scratch;
  const std::string path = scratch.file("study.jsonl");
  auto journal = StudyJournal::read(path);
  ASSERT_TRUE(journal->begin({{"name", "x"}}));
  JournalRun failed = run_of("one");
  failed.figures.clear();
  failed.problem = "its process died of Killed";
  ASSERT_TRUE(journal->add(failed));
  EXPECT_EQ(StudyJournal::read(path)->find("one")->problem, failed.problem);
  ASSERT_TRUE(journal->add(run_of("one")));
  EXPECT_EQ(StudyJournal::read(path)->find("one")->problem, "");
}

TEST(StudyJournal, LosesOnlyATornLine) {
  const Scratch scratch;
  const std::string path = scratch.file("study.jsonl");
  {
    auto journal = StudyJournal::read(path);
    ASSERT_TRUE(journal->begin({{"name", "x"}}));
    ASSERT_TRUE(journal->add(run_of("one")));
    ASSERT_TRUE(journal->add(run_of("two")));
  }
  const std::string whole = bytes_of(path);
  const std::size_t begin_of_last = whole.rfind('\n', whole.size() - 2) + 1;
  for (std::size_t size = begin_of_last; size < whole.size() - 1; ++size) {
    std::ofstream(path, std::ios::binary) << whole.substr(0, size);
    auto journal = StudyJournal::read(path);
    ASSERT_TRUE(journal);
    EXPECT_EQ(journal->size(), 1U);
    ASSERT_TRUE(journal->begin({{"name", "x"}}));
    ASSERT_TRUE(journal->add(run_of("three")));
    EXPECT_EQ(StudyJournal::read(path)->size(), 2U);
  }
}

TEST(StudyJournal, TakesLinesOfSeveralProcesses) {
  constexpr int writers = 4;
  constexpr int runs = 200;
  const Scratch scratch;
  const std::string path = scratch.file("study.jsonl");
  auto watching = StudyJournal::read(path);
  std::vector<pid_t> children;
  for (int writer = 0; writer < writers; ++writer) {
    const pid_t child = ::fork();
    if (child != 0) {
      children.push_back(child);
      continue;
    }
    auto journal = StudyJournal::read(path);
    bool good = journal && journal->begin({{"name", "x"}});
    for (int run = 0; run < runs && good; ++run) {
      good = journal->add(run_of(std::to_string(writer) + "." + std::to_string(run))).has_value();
    }
    ::_exit(good ? 0 : 1);
  }
  for (const pid_t child : children) {
    int status = 0;
    ::waitpid(child, &status, 0);
    EXPECT_EQ(status, 0);
  }
  ASSERT_TRUE(watching->refresh());
  EXPECT_EQ(watching->size(), static_cast<std::size_t>(writers * runs));
  const std::string text = bytes_of(path);
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), writers * (runs + 1));
}

TEST(StudyJournal, RefusesAnotherKindOfFile) {
  const Scratch scratch;
  const auto journal = StudyJournal::read(scratch.file("notes.txt", "buy milk\n"));
  ASSERT_FALSE(journal);
  EXPECT_EQ(journal.error().code, core::ErrorCode::invalid_argument);
}

}  // namespace
}  // namespace nexa::formats::study_journal_test
