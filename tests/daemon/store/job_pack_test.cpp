#include "daemon/store/replica_files.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "base/os/read_file.hpp"
#include "daemon/store/checked_file.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::daemon::job_pack_test {
namespace {

namespace fs = std::filesystem;

class Packs : public ::testing::Test {
 protected:
  static core::ReplicaAttempt key(std::uint32_t replica) {
    return {job, core::ReplicaId{replica}, 0};
  }
  [[nodiscard]] std::string directory(std::uint32_t replica) const {
    return state_.replica(job, core::ReplicaId{replica}, 0);
  }
  [[nodiscard]] ReplicaFiles files(std::uint32_t replica) const { return {state_, key(replica)}; }

  void add_replica(std::uint32_t replica) const {
    const std::string outputs = directory(replica) + "/outputs";
    fs::create_directories(outputs + "/empty");
    std::ofstream(outputs + "/run me\n") << "result " << replica;
    fs::permissions(outputs + "/run me\n", fs::perms::owner_all);
    fs::create_symlink("/etc", outputs + "/link");
    std::ofstream(directory(replica) + "/stdout") << "log";
  }

  void pack() const {
    ASSERT_TRUE(pack_job(state_, job, {}));
    fs::remove_all(state_.job(job));
  }

  static constexpr core::JobId job{12'345};
  base::testing::Scratch scratch_;
  StateFolder state_ = StateFolder::open(scratch_.file("state")).value();
};

TEST_F(Packs, KeepModesLinksAndEmptyDirectories) {
  add_replica(1);
  pack();
  EXPECT_EQ(files(1).read("outputs/run me\n", 100).value(), "result 1");
  struct stat status {};
  ASSERT_EQ(::fstat(files(1).open("outputs/run me\n")->get(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777U, 0700U);
  for (const char* const name : {"outputs/link", "outputs/link/passwd", "outputs/../stdout"})
    EXPECT_FALSE(files(1).open(name)->is_open()) << name;
  {
    const HeldDirectory held = files(1).directory().value();
    EXPECT_EQ(fs::read_symlink(held.path + "/outputs/link"), "/etc");
    EXPECT_TRUE(fs::is_directory(held.path + "/outputs/empty"));
  }
  EXPECT_TRUE(fs::is_empty(state_.scratch()));
}

TEST_F(Packs, LeaveOutTheTaskButNoOutputOfThatName) {
  add_replica(1);
  for (const char* const name : {"/task.json", "/outputs/task.json"})
    std::ofstream(directory(1) + name) << "{}";
  pack();
  EXPECT_FALSE(files(1).kind_of("task.json"));
  EXPECT_EQ(files(1).read("outputs/task.json", 100).value(), "{}");
}

TEST_F(Packs, TakeALaterReplicaAndKeepTheEarlierOnes) {
  add_replica(1);
  add_replica(2);
  pack();
  ASSERT_TRUE(files(1).restore());
  EXPECT_TRUE(fs::exists(directory(1) + "/stdout"));
  add_replica(3);
  pack();
  for (const std::uint32_t replica : {1U, 2U, 3U}) {
    EXPECT_EQ(files(replica).read("outputs/run me\n", 100).value(),
              "result " + std::to_string(replica));
  }
}

TEST_F(Packs, LoseOnlyWhatIsPurged) {
  add_replica(1);
  pack();
  ASSERT_TRUE(purge_pack(state_, job, true, false));
  EXPECT_FALSE(files(1).kind_of("outputs"));
  EXPECT_EQ(files(1).read("stdout", 100).value(), "log");
}

TEST_F(Packs, DamageToOneReplicaLeavesTheOther) {
  add_replica(1);
  add_replica(2);
  pack();
  JobPack damaged = JobPack::read(state_.pack(job)).value();
  damaged.replicas[0].files[damaged.replicas[0].files.size() / 2] ^= 1;
  ASSERT_TRUE(damaged.write(state_.pack(job)));
  const bool is_first = damaged.replicas[0].name == "1";
  EXPECT_EQ(files(is_first ? 1 : 2).open("stdout").error().code, core::ErrorCode::corrupt);
  EXPECT_EQ(files(is_first ? 2 : 1).read("stdout", 100).value(), "log");
}

TEST_F(Packs, LoseAtMostOneReplicaToAFlippedBitAndNoneToOneInTheHeader) {
  add_replica(1);
  add_replica(2);
  pack();
  const std::string whole = base::read_file(state_.pack(job), 1 << 20).value();
  for (std::size_t at = 0; at < whole.size(); ++at) {
    std::string bytes = whole;
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << (at % 8)));
    std::ofstream(state_.pack(job), std::ios::trunc) << bytes;
    int intact = 0;
    for (const std::uint32_t replica : {1U, 2U}) {
      const auto read = files(replica).read("outputs/run me\n", 100);
      if (read) {
        ASSERT_EQ(*read, "result " + std::to_string(replica)) << at;
        ++intact;
      } else {
        ASSERT_EQ(read.error().code, core::ErrorCode::corrupt) << at;
      }
    }
    ASSERT_GE(intact, at <= whole.find('\n') ? 2 : 1) << at;
  }
}

TEST_F(Packs, ReportAChangedOrMissingLogAsDamageAndOneThatNeverExistedAsAbsent) {
  for (const std::uint32_t replica : {1U, 2U, 3U}) {
    add_replica(replica);
    ASSERT_TRUE(seal_replica(directory(replica)));
  }
  std::ofstream(directory(2) + "/stdout") << "lot";
  fs::remove(directory(3) + "/stdout");
  for (const bool is_packed : {false, true}) {
    if (is_packed) pack();
    EXPECT_EQ(files(1).read("stdout", 100).value(), "log");
    EXPECT_FALSE(files(1).open("stderr")->is_open());
    EXPECT_EQ(files(2).open("stdout").error().code, core::ErrorCode::corrupt);
    EXPECT_EQ(files(3).open("stdout").error().code, core::ErrorCode::corrupt);
  }
}

TEST(CheckedText, NoticesEachFlippedBitAndEachTruncation) {
  const std::string whole = checked_text("{}");
  EXPECT_EQ(parse_checked_text(whole, "file").value(), "{}");
  EXPECT_EQ(parse_checked_text("{}", "of an earlier release").value(), "{}");
  for (std::size_t bit = 0; bit < 8 * whole.size(); ++bit) {
    std::string text = whole;
    text[bit / 8] = static_cast<char>(text[bit / 8] ^ (1 << (bit % 8)));
    EXPECT_FALSE(parse_checked_text(text, "file")) << bit;
    EXPECT_FALSE(parse_checked_text(whole.substr(0, bit / 8), "file")) << bit;
  }
}

TEST_F(Packs, LeaveALargeOrSpecialFileAlone) {
  add_replica(1);
  std::ofstream(directory(1) + "/outputs/large") << std::string(most_pack_bytes, 'x');
  EXPECT_EQ(pack_job(state_, job, {}).error().code, core::ErrorCode::limit_exceeded);
  fs::remove(directory(1) + "/outputs/large");
  ASSERT_EQ(::mkfifo((directory(1) + "/outputs/pipe").c_str(), 0600), 0);
  EXPECT_EQ(pack_job(state_, job, {}).error().code, core::ErrorCode::limit_exceeded);
  EXPECT_FALSE(fs::exists(state_.pack(job)));
}

TEST(PackedReplica, RefusesANameThatLeavesItsDirectory) {
  const PackedFile link{.name = "link", .kind = PackedFile::Kind::link, .bytes = "/tmp"};
  for (const char* const name : {"../x", "/x", "link/x", "", "a/.."}) {
    const auto files = PackedReplica::of("1", {link, {.name = name, .bytes = ""}}).unpack();
    EXPECT_FALSE(files) << name;
  }
}

}  // namespace
}  // namespace nexa::daemon::job_pack_test
