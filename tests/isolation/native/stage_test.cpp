// The files of a native job: the snapshot, the changes of a replica, and their delivery.

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/delivery.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/missed_changes.hpp"
#include "isolation/native/records.hpp"
#include "isolation/native/snapshot.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::isolation::native::stage_test {
namespace {

namespace fs = std::filesystem;

/// Contents by relative path. `/` stands for an empty directory, and `->TARGET` for a link.
using Tree = std::map<std::string, std::string>;

void put(const std::string& directory, const Tree& tree) {
  for (const auto& [name, content] : tree) {
    const fs::path path = fs::path(directory) / name;
    fs::create_directories(content == "/" ? path : path.parent_path());
    if (content.starts_with("->")) {
      fs::create_symlink(content.substr(2), path);
    } else if (content != "/") {
      std::ofstream(path, std::ios::binary) << content;
    }
  }
}

Tree tree_of(const std::string& directory) {
  Tree tree;
  const FileList list = list_files(directory).value();
  for (const auto& [name, entry] : list) {
    const std::string path = directory + '/' + name;
    if (entry.kind == FileKind::file) tree[name] = base::testing::bytes_of(path);
    if (entry.kind == FileKind::link) tree[name] = "->" + fs::read_symlink(path).string();
    if (entry.kind == FileKind::directory && fs::is_empty(path)) tree[name] = "/";
  }
  return tree;
}

const Tree odd_names{{" leading space", "1"}, {"-rf", "2"},        {"line\nbreak", "3"},
                     {"latin\xe9", "4"},      {"a*[b]/c\\d", "5"}, {".hidden", "6"}};

class NativeStage : public ::testing::Test {
 protected:
  void start(const Tree& tree, const SnapshotRequest& request = {}) {
    put(home_.path(), tree);
    // A change must get a later time than the file had, however coarse the clock is.
    for (const auto& [name, content] : tree) {
      if (content.starts_with("->")) continue;
      fs::last_write_time(home_.file(name),
                          fs::file_time_type::clock::now() - std::chrono::hours(1));
    }
    ASSERT_TRUE(take_snapshot(stage_, request));
    for (const std::uint32_t replica : {1U, 2U}) {
      ASSERT_TRUE(prepare_replica(stage_, replica, true));
      put(stage_.replica(replica), {{"stdout", "b\na\n"}});
    }
  }

  Tree summary(const ComparedChanges& rules = {.outputs = {{.path = "."}}}) {
    const base::testing::Scratch directory;
    const auto done = summarize_changes({stage_}, 1, rules, directory.path());
    return done ? tree_of(directory.path()) : Tree{{"error", done.error().message}};
  }

  /// Delivers the first replica, and returns the user's directory.
  Tree delivered() {
    summary();
    report_ = deliver().value();
    return finish();
  }

  core::Result<Delivered> deliver() {
    const FileList changes = changes_of(stage_, 1).value();
    const auto delivered =
        deliver_changes({&stage_, 1}, 1, {&changes, 1}, delivery_rules(stage_, 1, ".job"));
    if (!delivered) return delivered.error();
    return delivered->front();
  }

  /// Takes the backup away, and returns the user's directory.
  Tree finish() {
    for (const auto& [name, content] :
         fs::exists(stage_.backup()) ? tree_of(stage_.backup()) : Tree()) {
      EXPECT_EQ(name.back(), '~');
      backup_[name.substr(0, name.size() - 1)] = content;
    }
    fs::remove_all(stage_.backup());
    remove_stage(stage_);
    return tree_of(home_.path());
  }

  base::testing::Scratch home_;
  Stage stage_{home_.path(), "job-1"};
  std::string work_ = stage_.work(1);
  Delivered report_;
  Tree backup_;
};

TEST_F(NativeStage, GivesEachReplicaACopyOfItsOwn) {
  Tree tree = odd_names;
  tree.insert({{"in", "old"}, {"empty", "/"}, {"link", "->in"}, {"dangling", "->/absent"}});
  start(tree);
  EXPECT_EQ(tree_of(work_), tree);
  put(work_, {{"link", "new"}});
  EXPECT_EQ(tree_of(stage_.work(2)), tree);
  remove_stage(stage_);
  EXPECT_EQ(tree_of(home_.path()), tree);
}

TEST_F(NativeStage, RemovesAStageOfManyFilesAndNothingThatItLinksTo) {
  const base::testing::Scratch elsewhere;
  put(elsewhere.path(), {{"data", "kept"}});
  Tree tree{{"folder", "->" + elsewhere.path()}, {"file", "->" + elsewhere.file("data")}};
  for (int i = 0; i < 500; ++i) tree[std::to_string(i % 7) + '/' + std::to_string(i)] = "x";
  start(tree);
  remove_stage(stage_);
  EXPECT_EQ(tree_of(home_.path()), tree);
  EXPECT_EQ(tree_of(elsewhere.path()), (Tree{{"data", "kept"}}));
}

TEST_F(NativeStage, SharesLargeDirectoriesUnlessTheyAreWritable) {
  start({{"big/1", "x"}, {"big/2", "x"}, {"out/1", "x"}, {"out/2", "x"}, {"small/1", "x"}},
        {.writable = {"out"}, .limits = {.entries = 1}});
  EXPECT_EQ(tree_of(work_), (Tree{{"big", "/"}, {"out/1", "x"}, {"out/2", "x"}, {"small/1", "x"}}));
  EXPECT_EQ(base::testing::bytes_of(stage_.shared()), std::string("big") + '\0');
  EXPECT_EQ(delivered().size(), 5U) << "the placeholder replaces nothing";
}

TEST_F(NativeStage, SummarizesOnlyWhatTheScriptChanged) {
  start({{"same", "1"}, {"changed", "1"}, {"gone", "1"}});
  put(work_, {{"changed", "2"},
              {"new/file", "3"},
              {"nothing", ""},
              {"link", "->same"},
              {"line\nbreak", "4"},
              {"__pycache__/a.pyc", "5"}});
  fs::remove(work_ + "/gone");
  const std::string digests = "gone: deleted\nline\\x0abreak: 1 bytes, sha256 " +
                              core::to_hex(base::sha256("4")) +
                              "\nlink: link to same\nnothing: empty\n";
  EXPECT_EQ(summary(), (Tree{{"changed", "2"}, {"new/file", "3"}, {digests_name, digests}}));
}

TEST_F(NativeStage, SummarizesALargeFileByItsDigest) {
  start({});
  const std::string large(std::size_t{5} << 20U, 'x');
  put(work_, {{"large", large}});
  EXPECT_EQ(summary(), (Tree{{digests_name, "large: 5242880 bytes, sha256 " +
                                                core::to_hex(base::sha256(large)) + '\n'}}));
}

TEST_F(NativeStage, ComparesStandardOutputIfNoFileIsCompared) {
  start({});
  put(work_, {{"run.log", "today"}});
  ComparedChanges rules{
      .outputs = {{.path = "."}, {.path = "*.log", .optional = true, .compare = false}}};
  EXPECT_EQ(summary(rules), (Tree{{printed_name, "b\na\n"}}));
  rules.sorts_printed = true;
  EXPECT_EQ(summary(rules), (Tree{{printed_name, "a\nb\n"}}));
}

TEST_F(NativeStage, ReportsADeclaredOutputThatIsMissing) {
  start({});
  put(work_, {{"a.csv", "1"}});
  EXPECT_EQ(summary({.outputs = {{.path = "*.csv"}, {.path = "b.h5"}}}), (Tree{{"error", "b.h5"}}));
}

TEST_F(NativeStage, DeliversNewFilesChangesLinksAndDeletions) {
  start({{"same", "1"},
         {"changed", "1"},
         {"gone", "1"},
         {"old/deep/file", "1"},
         {"was_file", "1"},
         {"was_directory/file", "1"},
         {"link", "->same"}});
  for (const char* name : {"gone", "old", "was_file", "was_directory", "link"}) {
    fs::remove_all(work_ + '/' + name);
  }
  Tree tree = odd_names;
  tree.insert({{"changed", "2"},
               {"was_file/file", "2"},
               {"was_directory", "2"},
               {"link", "->changed"},
               {"empty", "/"}});
  put(work_, tree);
  tree["same"] = "1";
  EXPECT_EQ(delivered(), tree);
  EXPECT_TRUE(report_.conflicts.empty());
  using Names = std::vector<std::string>;
  EXPECT_EQ(report_.replaced, (Names{"changed", "link", "was_file"}));
  EXPECT_EQ(report_.deleted, (Names{"gone", "old/deep/file", "was_directory/file"}));
  EXPECT_EQ(backup_, (Tree{{"changed", "1"},
                           {"gone", "1"},
                           {"old/deep/file", "1"},
                           {"was_file", "1"},
                           {"was_directory/file", "1"},
                           {"link", "->same"}}));
}

TEST_F(NativeStage, KeepsWhatTheUserChangedMeanwhile) {
  start({{"both", "1"}, {"deleted", "1"}, {"old/file", "1"}});
  put(work_, {{"both", "job"}, {"new", "job"}, {"equal", "same"}});
  for (const char* name : {"deleted", "old"}) fs::remove_all(work_ + '/' + name);
  Tree tree{{"both", "user"},
            {"new", "user"},
            {"equal", "same"},
            {"deleted", "user"},
            {"old/own", "user"}};
  put(home_.path(), tree);
  tree.insert({{"both.job", "job"}, {"new.job", "job"}});
  EXPECT_EQ(delivered(), tree);
  EXPECT_EQ(report_.conflicts.size(), 3U);
}

TEST_F(NativeStage, CanBeDeliveredASecondTime) {
  start({{"changed", "1"}, {"gone", "1"}});
  const Tree tree{{"changed", "2"}, {"new/file", "3"}};
  put(work_, tree);
  fs::remove(work_ + "/gone");
  summary();
  for (int round = 0; round < 2; ++round) {
    EXPECT_TRUE(deliver().value().conflicts.empty());
  }
  EXPECT_EQ(finish(), tree);
  EXPECT_EQ(backup_, (Tree{{"changed", "1"}, {"gone", "1"}}));
}

TEST_F(NativeStage, DeletesNoInputBeforeItsProductIsInPlace) {
  start({{"in", "data"}, {"archive", "/"}});
  put(work_, {{"archive/in.gz", "packed"}});
  fs::remove(work_ + "/in");
  summary();
  fs::remove(home_.file("archive"));
  fs::create_symlink("/proc", home_.file("archive"));  // nobody can write there
  EXPECT_FALSE(deliver());
  EXPECT_TRUE(fs::exists(home_.file("in")));
  fs::remove(home_.file("archive"));
  ASSERT_TRUE(deliver());
  EXPECT_EQ(finish(), (Tree{{"archive/in.gz", "packed"}}));
}

TEST_F(NativeStage, MergesOnlyWhatTheScriptAppended) {
  start({{"table", "h\n"}, {"sorted", "h\n"}});
  put(work_, {{"table", "h\njob\n"}, {"new", "h\njob\n"}, {"sorted", "h\njob\n"}});
  for (const char* name : {"table", "new", "sorted"}) {
    append_record(stage_.appends(1), "2 " + home_.file(name));
    put(home_.path(), {{name, "h\nother\n"}});
  }
  append_record(stage_.appends(1), "-1 " + home_.file("sorted"));
  EXPECT_EQ(delivered(), (Tree{{"table", "h\nother\njob\n"},
                               {"new", "h\nother\njob\n"},
                               {"sorted", "h\nother\n"},
                               {"sorted.job", "h\njob\n"}}));
}

TEST_F(NativeStage, FindsALineThatTwoJobsAddedToAFileWithoutIt) {
  start({{"table", "old\n"}});
  append_record(stage_.appends(1), "4 " + home_.file("table"));
  const auto repeats = [&](const std::string& own, const std::string& others, bool is_compared) {
    put(work_, {{"table", "old\n" + own}});
    put(home_.path(), {{"table", "old\n" + others}});
    return file_with_repeated_line({stage_}, 1, {{.path = ".", .compare = is_compared}});
  };
  EXPECT_EQ(repeats("\nhead\n1\n", "0\nhead\n2\n", true), home_.file("table"));
  EXPECT_EQ(repeats("head\n1\n", "head\n2\n", false), "");
  EXPECT_EQ(repeats("1\n", "11\n", true), "");
  EXPECT_EQ(repeats("old\n", "old\n", true), "");
}

TEST_F(NativeStage, FindsNewFilesOfOthersWhereAReplicaLooked) {
  start({{"input", "1"}});
  put(work_, {{"part1", "1"}});
  append_record(stage_.lookups(1), home_.file("run2/done"));
  append_record(stage_.lookups(1), home_.path() + '/');
  put(home_.path(), {{"input", "22"}, {"part1", "1"}, {"slurm-7_2.out", ""}, {"log", ""}});
  EXPECT_EQ(file_not_seen({stage_}, 1, {home_.file("log")}), "");
  EXPECT_EQ(file_not_seen({stage_}, 1, {}), home_.file("log"));
  put(home_.path(), {{"run2/done", ""}});
  EXPECT_EQ(file_not_seen({stage_}, 1, {}), home_.file("run2/done"));
}

TEST_F(NativeStage, KeepsTheTimesOfDirectories) {
  start({{"old", "/"}});
  const auto time = fs::last_write_time(home_.file("old"));
  EXPECT_TRUE(fs::last_write_time(work_ + "/old") == time);
  put(work_, {{"new/file", "1"}});
  fs::last_write_time(work_ + "/new", time);
  delivered();
  EXPECT_TRUE(fs::last_write_time(home_.file("new")) == time);
}

TEST_F(NativeStage, ReportsTheSameUpdateOfOneFileByTwoJobs) {
  start({{"todo", "1\n2\n"}, {"copied", "1"}});
  for (const std::string& place : {work_, home_.path()})
    put(place, {{"todo", "2\n"}, {"copied", "1"}});
  delivered();
  ASSERT_EQ(report_.conflicts.size(), 1U);
  EXPECT_EQ(report_.conflicts[0].kept_as, home_.file("todo"));
}

TEST_F(NativeStage, HidesTheUnverifiedFilesOfEarlierJobs) {
  start({{"a.csv", "1"}, {"nexapod-unverified-7/replica-1/a.csv", "1"}});
  EXPECT_EQ(tree_of(work_), (Tree{{"a.csv", "1"}}));
  EXPECT_EQ(delivered().size(), 2U);
}

TEST_F(NativeStage, KeepsABackupForItsTime) {
  put(stage_.backup(), {{"file", "1"}});
  for (const int hours_over : {-1, 1}) {
    fs::last_write_time(stage_.backup(), fs::file_time_type::clock::now() - backup_time -
                                             std::chrono::hours(hours_over));
    remove_old_backups(home_.path());
    EXPECT_EQ(fs::exists(stage_.backup()), hours_over < 0);
  }
}

TEST_F(NativeStage, ALaterTaskOfAnArraySharesOnlyUnchangedFiles) {
  start({{"same", "1"}, {"changed", "1"}}, {.pool = "pool"});
  put(home_.path(), {{"changed", "22"}});
  const Stage later(home_.path(), "job-2");
  ASSERT_TRUE(take_snapshot(later, {.pool = "pool"}));
  EXPECT_TRUE(fs::equivalent(stage_.snapshot() + "/same", later.snapshot() + "/same"));
  remove_stage(stage_);
  const Tree tree{{"same", "1"}, {"changed", "22"}};
  EXPECT_EQ(tree_of(later.snapshot()), tree);
  remove_stage(later);
  EXPECT_EQ(tree_of(home_.path()), tree);
}

TEST_F(NativeStage, DeliversNothingIfAFileChangedAfterItWasCompared) {
  start({{"gone", "1"}});
  put(work_, {{"a", "1"}, {"b", "1"}});
  fs::remove(work_ + "/gone");
  summary();
  put(work_, {{"b", "late"}});
  EXPECT_EQ(deliver().error().code, core::ErrorCode::corrupt);
  remove_stage(stage_);
  EXPECT_EQ(tree_of(home_.path()), (Tree{{"gone", "1"}}));
}

TEST_F(NativeStage, KeepsTheChangesOfAReplicaWithoutAVerdict) {
  start({{"same", "1"}, {"changed", "1"}});
  const Tree changes{{"changed", "2"}, {"new/file", "3"}};
  put(work_, changes);
  const base::testing::Scratch kept;
  EXPECT_EQ(keep_changes(stage_, 1, kept.file("1")).value(), 2U);
  EXPECT_EQ(tree_of(kept.file("1")), changes);
  EXPECT_EQ(entry_at(kept.file("1")).mode, 0700U);
  EXPECT_EQ(base::testing::bytes_of(home_.file("changed")), "1");
  EXPECT_EQ(keep_changes(stage_, 3, kept.path()).value(), 0U) << "it never started";
}

}  // namespace
}  // namespace nexa::isolation::native::stage_test
