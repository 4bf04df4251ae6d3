#include "base/tree/output_tree.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cstring>
#include <filesystem>
#include <string>
#include <thread>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "base/tree/file_digest.hpp"
#include "base/tree/tree_walk.hpp"
#include "tests/base/foreign.hpp"
#include "tests/base/scratch.hpp"
#include "tests/paths.hpp"

namespace nexa::base::output_tree_test {
namespace {

using core::ErrorCode;
using testing::Scratch;
namespace fs = std::filesystem;

std::vector<std::string> names_of(const OutputTree& tree) {
  std::vector<std::string> names;
  for (const TreeEntry& entry : tree.entries) names.push_back(entry.name);
  return names;
}

OutputTree tree_of(const Scratch& scratch, const std::vector<std::string>& paths = {"."},
                   const TreeLimits& limits = {}) {
  core::Result<OutputTree> tree = hash_tree(scratch.path(), paths, limits);
  EXPECT_TRUE(tree) << tree.error().message;
  return tree ? *std::move(tree) : OutputTree{};
}

core::Error failure_of(const Scratch& scratch, const std::vector<std::string>& paths = {"."},
                       const TreeLimits& limits = {}) {
  const core::Result<OutputTree> tree = hash_tree(scratch.path(), paths, limits);
  EXPECT_FALSE(tree);
  return tree ? core::Error{} : tree.error();
}

void make_link(const Scratch& scratch, const std::string& name, const std::string& target) {
  ASSERT_EQ(::symlink(target.c_str(), scratch.file(name).c_str()), 0) << name;
}

std::string by_python(const std::string& folder, const std::string& paths) {
  std::string output = testing::run("python3 " + test_paths::source_dir() +
                                    "/tests/base/tree/output_tree.py " + folder + " " + paths)
                           .output;
  while (output.ends_with('\n')) output.pop_back();
  return output;
}

TEST(OutputTree, IsTheDigestThatAnIndependentProgramComputes) {
  const Scratch scratch;
  fs::create_directories(scratch.file("out/deep/er"));
  fs::create_directories(scratch.file("out/empty"));
  (void)scratch.file("out/a", "alpha");
  (void)scratch.file("out/a.b", "beta");
  (void)scratch.file("out/deep/none", "");
  (void)scratch.file("out/deep/er/größe.txt", std::string(3'000'000, 'x'));
  (void)scratch.file("out/run", "#!/bin/sh\n");
  ::chmod(scratch.file("out/run").c_str(), 0700);
  make_link(scratch, "out/deep/up", "../a");
  (void)scratch.file("other", "is no output");
  (void)scratch.file("log", "is one");
  const OutputTree tree = tree_of(scratch, {"out", "log"});
  EXPECT_EQ(core::to_hex(tree.digest), by_python(scratch.path(), "out log"));
  EXPECT_EQ(names_of(tree),
            (std::vector<std::string>{"log", "out", "out/a", "out/a.b", "out/deep", "out/deep/er",
                                      "out/deep/er/größe.txt", "out/deep/none", "out/deep/up",
                                      "out/empty", "out/run"}));
  EXPECT_EQ(tree.bytes, 3'000'025U);
  EXPECT_EQ(tree.digest, digest_of(tree.entries));
}

TEST(OutputTree, OfNothingIsTheDigestOfItsHeading) {
  const Scratch scratch;
  const OutputTree tree = tree_of(scratch, {});
  EXPECT_TRUE(tree.entries.empty());
  EXPECT_EQ(tree.digest, sha256(std::string_view("nexapod/tree/v1\0", 16)));
  EXPECT_EQ(tree_of(scratch, {"."}), tree);
}

TEST(OutputTree, DependsOnNamesKindsBytesAndWhetherTheOwnerMayExecuteAndOnNothingElse) {
  const Scratch scratch;
  const std::string file = scratch.file("a", "bytes");
  const core::Digest plain = tree_of(scratch).digest;
  ::chmod(file.c_str(), 0640 | S_ISUID | S_IXOTH);
  const timespec times[2] = {{.tv_sec = 5, .tv_nsec = 0}, {.tv_sec = 5, .tv_nsec = 0}};
  ASSERT_EQ(::utimensat(AT_FDCWD, file.c_str(), times, 0), 0);
  EXPECT_EQ(tree_of(scratch).digest, plain);
  ::chmod(file.c_str(), 0744);
  EXPECT_NE(tree_of(scratch).digest, plain);
  ::chmod(file.c_str(), 0600);
  EXPECT_EQ(tree_of(scratch).digest, plain);
  (void)scratch.file("a", "bytez");
  EXPECT_NE(tree_of(scratch).digest, plain);
  (void)scratch.file("a", "bytes");
  fs::rename(file, scratch.file("b"));
  EXPECT_NE(tree_of(scratch).digest, plain);
  fs::rename(scratch.file("b"), file);
  fs::create_directory(scratch.file("folder"));
  EXPECT_NE(tree_of(scratch).digest, plain);
}

TEST(OutputTree, DoesNotDependOnTheNumberOfThreads) {
  const Scratch scratch;
  for (int i = 0; i < 300; ++i) {
    (void)scratch.file(std::to_string(i), std::string(static_cast<std::size_t>(i) * 97, 'z'));
  }
  (void)scratch.file("large", std::string(5'000'000, 'l'));
  const OutputTree one = tree_of(scratch, {"."}, {.threads = 1});
  EXPECT_EQ(one, tree_of(scratch, {"."}, {.threads = 2}));
  EXPECT_EQ(one, tree_of(scratch, {"."}, {.threads = 7}));
}

TEST(OutputTree, CountsOnceWhatTwoPathsShareAndWritesPathsInOneWay) {
  const Scratch scratch;
  fs::create_directories(scratch.file("a/b"));
  (void)scratch.file("a/b/c", "1");
  (void)scratch.file("a-b", "2");  // sorts between `a` and what is below it
  const OutputTree once = tree_of(scratch, {"a", "a-b"});
  EXPECT_EQ(once, tree_of(scratch, {"a/b/c", "./a//", "a-b", "a/b", "a"}));
  EXPECT_EQ(names_of(tree_of(scratch, {"a/b/c"})), std::vector<std::string>{"a/b/c"});
  EXPECT_EQ(names_of(tree_of(scratch, {".", "a"})), names_of(once));
}

TEST(OutputTree, RefusesPathsThatAreNotBelowTheFolder) {
  const Scratch scratch;
  for (const char* const path : {"/etc/passwd", "..", "a/../..", "", "a\nb", "\xff"}) {
    EXPECT_EQ(failure_of(scratch, {path}).code, ErrorCode::invalid_argument) << path;
  }
  EXPECT_EQ(failure_of(scratch, {"absent"}).code, ErrorCode::not_found);
  EXPECT_EQ(failure_of(scratch, {"absent/file"}).code, ErrorCode::not_found);
  EXPECT_EQ(hash_tree(scratch.file("absent"), {"a"}).error().code, ErrorCode::not_found);
}

TEST(OutputTree, FollowsNoLinkOnTheWayToAPath) {
  const Scratch outside;
  (void)outside.file("secret", "s");
  const Scratch scratch;
  make_link(scratch, "out", outside.path());
  EXPECT_EQ(failure_of(scratch, {"out/secret"}).code, ErrorCode::not_found);
  EXPECT_EQ(failure_of(scratch, {"out"}).code, ErrorCode::unsupported);
}

TEST(OutputTree, TakesLinksThatStayInsideWhereverTheyLead) {
  const Scratch scratch;
  fs::create_directories(scratch.file("a/b"));
  make_link(scratch, "a/b/dangles", "../gone");
  make_link(scratch, "a/b/loop", "loop");
  make_link(scratch, "a/b/self", ".");
  make_link(scratch, "a/b/up", "../..");
  const OutputTree tree = tree_of(scratch);
  EXPECT_EQ(core::to_hex(tree.digest), by_python(scratch.path(), "a"));
  EXPECT_EQ(tree.entries.back().kind, TreeEntryKind::link);
  EXPECT_EQ(tree.entries.back().sha256, sha256("../.."));
  EXPECT_EQ(tree.bytes, 0U);
}

TEST(OutputTree, RefusesLinksThatLeadOutByThemselvesOrThroughAnother) {
  for (const char* const target :
       {"/etc/passwd", "../../x", "b/../../../x", "../a/../../x", "b/..", "x\ny", "\xc3"}) {
    const Scratch scratch;
    fs::create_directories(scratch.file("a/b"));
    make_link(scratch, "a/l", target);
    const core::Error error = failure_of(scratch);
    EXPECT_EQ(error.code, ErrorCode::unsupported) << target;
    EXPECT_NE(error.message.find("a/l"), std::string::npos) << error.message;
  }
  const Scratch scratch;
  fs::create_directories(scratch.file("a"));
  fs::create_directories(scratch.file("other"));
  make_link(scratch, "a/l", "../other");
  EXPECT_EQ(failure_of(scratch, {"a"}).code, ErrorCode::unsupported);
  EXPECT_EQ(tree_of(scratch, {"a", "other"}).entries.size(), 3U);
}

TEST(OutputTree, RefusesWhatIsNeitherFileNorFolderNorLink) {
  const Scratch scratch;
  ASSERT_EQ(::mkfifo(scratch.file("pipe").c_str(), 0600), 0);
  EXPECT_EQ(failure_of(scratch).code, ErrorCode::unsupported);
  EXPECT_NE(failure_of(scratch).message.find("is a pipe"), std::string::npos);
  fs::remove(scratch.file("pipe"));
  const FileDescriptor listening(::socket(AF_UNIX, SOCK_STREAM, 0));
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::string path = scratch.file("socket");
  ASSERT_LT(path.size(), sizeof(address.sun_path));
  std::memcpy(address.sun_path, path.c_str(), path.size() + 1);
  ASSERT_EQ(::bind(listening.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)),
            0);
  EXPECT_NE(failure_of(scratch).message.find("is a socket"), std::string::npos);
  EXPECT_EQ(hash_tree("/dev", {"null"}).error().code, ErrorCode::unsupported);
}

TEST(OutputTree, RefusesNamesThatATerminalOrAnotherSystemWouldMisread) {
  for (const char* const name : {"a\nb", "a\tb", "\x1b[2J", "\xff\xfe", "\xc0\xaf", "\xc2\x9b"}) {
    const Scratch scratch;
    (void)scratch.file(name, "x");
    const core::Error error = failure_of(scratch);
    EXPECT_EQ(error.code, ErrorCode::unsupported);
    for (const char c : error.message) EXPECT_GE(static_cast<unsigned char>(c), 0x20) << name;
  }
}

TEST(OutputTree, SaysWhichFileOrFolderCannotBeRead) {
  const Scratch scratch;
  ASSERT_EQ(::chmod(scratch.file("closed", "x").c_str(), 0), 0);
  const auto is_said = [&] {
    const core::Error error = failure_of(scratch);
    return error.code == ErrorCode::io && error.message.find("closed") != std::string::npos;
  };
  if (::geteuid() != 0) {
    EXPECT_TRUE(is_said());
    return;
  }
  // Root may read everything, so an ordinary user looks.
  constexpr uid_t user = 54321;
  ASSERT_EQ(::chown(scratch.path().c_str(), user, user), 0);
  const pid_t child = ::fork();
  if (child == 0) {
    const bool is_user = ::setresgid(user, user, user) == 0 && ::setresuid(user, user, user) == 0;
    ::_exit(is_user && is_said() ? 0 : 1);
  }
  int status = 0;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  EXPECT_EQ(status, 0);
}

TEST(OutputTree, StopsAtItsLimits) {
  const Scratch scratch;
  (void)scratch.file("a", "12345");
  (void)scratch.file("b", "12345");
  EXPECT_EQ(tree_of(scratch, {"."}, {.entries = 2, .bytes = 10}).entries.size(), 2U);
  EXPECT_EQ(failure_of(scratch, {"."}, {.entries = 1}).code, ErrorCode::limit_exceeded);
  EXPECT_EQ(failure_of(scratch, {"."}, {.bytes = 9}).code, ErrorCode::limit_exceeded);
  // A file of 4 EiB takes no space and would be hashed for a century.
  const FileDescriptor huge(::open(scratch.file("a").c_str(), O_WRONLY));
  if (::ftruncate(huge.get(), off_t{1} << 43) == 0) {
    EXPECT_EQ(failure_of(scratch).code, ErrorCode::limit_exceeded);
  }
}

TEST(OutputTree, StopsAtALevelOrALengthOfNameThatNobodyNeeds) {
  const Scratch scratch;
  std::string path = scratch.path();
  for (int level = 0; level < 128; ++level) path += "/d";
  fs::create_directories(path);
  EXPECT_EQ(tree_of(scratch).entries.size(), 128U);
  fs::create_directories(path + "/d");
  EXPECT_EQ(failure_of(scratch).code, ErrorCode::limit_exceeded);
  const Scratch other;
  path = other.path();
  for (int level = 0; level < 15; ++level) path += "/" + std::string(254, 'n');
  fs::create_directories(path);
  EXPECT_EQ(tree_of(other).entries.size(), 15U);  // the longest name has 3,824 bytes
  fs::create_directories(path + "/" + std::string(17, 'n'));
  EXPECT_EQ(failure_of(other).code, ErrorCode::limit_exceeded);
}

TEST(OutputTree, OfASparseFileIsThatOfTheSameBytesWithoutHoles) {
  const Scratch scratch;
  const std::string hole(3'000'001, '\0');
  const std::string dense = "head" + hole + "middle" + hole + hole;
  const FileDescriptor sparse(::open(scratch.file("f").c_str(), O_RDWR | O_CREAT, 0600));
  ASSERT_EQ(::pwrite(sparse.get(), "head", 4, 0), 4);
  ASSERT_EQ(::pwrite(sparse.get(), "middle", 6, 3'000'005), 6);
  ASSERT_EQ(::ftruncate(sparse.get(), static_cast<off_t>(dense.size())), 0);
  struct stat status {};
  ASSERT_EQ(::fstat(sparse.get(), &status), 0);
  ASSERT_LT(status.st_blocks * 512, status.st_size) << "the test's file has no holes";
  const OutputTree tree = tree_of(scratch);
  EXPECT_EQ(tree.entries[0].sha256, sha256(dense));
  EXPECT_EQ(tree.bytes, dense.size());
  ASSERT_EQ(::ftruncate(sparse.get(), 0), 0);
  ASSERT_EQ(::ftruncate(sparse.get(), 1'234'567), 0);  // nothing but a hole
  EXPECT_EQ(tree_of(scratch).entries[0].sha256, sha256(std::string(1'234'567, '\0')));
}

TEST(OutputTree, OfALargeFileIsRightAtTheEdgesOfItsWindows) {
  const Scratch scratch;
  std::string bytes(50'000'003, '\0');
  std::uint32_t state = 1;
  for (char& byte : bytes) byte = static_cast<char>((state = state * 1664525 + 1013904223) >> 24);
  for (const std::size_t size : {50'000'003UL, 16UL << 20, (16UL << 20) + 1, (1UL << 20) - 1}) {
    (void)scratch.file("f", std::string_view(bytes).substr(0, size));
    EXPECT_EQ(tree_of(scratch).entries[0].sha256, sha256(std::string_view(bytes).substr(0, size)));
  }
}

TEST(OutputTree, TellsAFileThatIsNotTheOneThatWasFound) {
  const Scratch scratch;
  (void)scratch.file("f", "first");
  core::Result<TreeWalk> walk = TreeWalk::open(scratch.path(), {});
  ASSERT_TRUE(walk);
  const TreePaths whole{""};
  const core::Result<std::vector<WalkedEntry>> walked = walk->walk(whole);
  ASSERT_TRUE(walked);
  const WalkedEntry& entry = walked->at(0);
  EXPECT_TRUE(walk->open_file(entry));
  (void)scratch.file("f.new", "other");
  fs::rename(scratch.file("f.new"), scratch.file("f"));
  EXPECT_EQ(walk->open_file(entry).error().code, ErrorCode::conflict);
  fs::remove(scratch.file("f"));
  EXPECT_EQ(walk->open_file(entry).error().code, ErrorCode::conflict);
  make_link(scratch, "f", "/etc/passwd");
  EXPECT_EQ(walk->open_file(entry).error().code, ErrorCode::conflict);
  fs::remove(scratch.file("f"));
  ASSERT_EQ(::mkfifo(scratch.file("f").c_str(), 0600), 0);  // nobody writes: opening could wait
  EXPECT_EQ(walk->open_file(entry).error().code, ErrorCode::conflict);
}

TEST(OutputTree, TellsAFolderThatSomethingWasPutInto) {
  const Scratch scratch;
  fs::create_directory(scratch.file("d"));
  core::Result<TreeWalk> walk = TreeWalk::open(scratch.path(), {});
  ASSERT_TRUE(walk);
  const TreePaths paths{"d"};
  const core::Result<std::vector<WalkedEntry>> walked = walk->walk(paths);
  ASSERT_TRUE(walked);
  EXPECT_TRUE(walk->check_folder(walked->at(0)));
  const timespec times[2] = {{.tv_sec = 5, .tv_nsec = 0}, {.tv_sec = 5, .tv_nsec = 0}};
  ASSERT_EQ(::utimensat(AT_FDCWD, scratch.file("d").c_str(), times, 0), 0);  // as a new file does
  EXPECT_EQ(walk->check_folder(walked->at(0)).error().code, ErrorCode::conflict);
}

TEST(OutputTree, TellsAFileThatChangedWhileItWasHashed) {
  const Scratch scratch;
  const std::string path = scratch.file("f", std::string(3'000'000, 'a'));
  const FileDescriptor file(::open(path.c_str(), O_RDONLY));
  core::Result<FileState> state = state_of(file, path);
  ASSERT_TRUE(state);
  FileHasher hasher;
  EXPECT_TRUE(hasher.hash(file, *state, path));
  FileState longer = *state;
  longer.bytes += 1;
  EXPECT_EQ(hasher.hash(file, longer, path).error().code, ErrorCode::conflict);
  ASSERT_EQ(::truncate(path.c_str(), 2'000'000), 0);
  EXPECT_EQ(hasher.hash(file, *state, path).error().code, ErrorCode::conflict);
  state = state_of(file, path);
  const core::Result<core::Digest> now = hasher.hash(file, *state, path);
  ASSERT_TRUE(now);
  EXPECT_EQ(*now, sha256(std::string(2'000'000, 'a')));  // nothing is left of what failed
}

TEST(OutputTree, OutlivesAFileThatIsCutShortAgainAndAgain) {
  const Scratch scratch;
  const std::string path = scratch.file("f", std::string(20'000'000, 'w'));
  std::atomic<int> cuts{0};
  std::thread writer([&] {
    while (cuts < 40) {
      EXPECT_EQ(::truncate(path.c_str(), 1'500'000), 0);
      EXPECT_EQ(::truncate(path.c_str(), 20'000'000), 0);
      ++cuts;
    }
  });
  while (cuts < 40) {
    const core::Result<OutputTree> tree = hash_tree(scratch.path(), {"."});
    if (!tree) {
      EXPECT_EQ(tree.error().code, ErrorCode::conflict) << tree.error().message;
    }
  }
  writer.join();
}

TEST(OutputTree, IsTheSameWhileSomebodyHasTheFileOpenForWriting) {
  const Scratch scratch;
  const std::string bytes(4'000'000, 'w');
  (void)scratch.file("f", bytes);
  const FileDescriptor writer(::open(scratch.file("f").c_str(), O_WRONLY));
  EXPECT_EQ(tree_of(scratch).entries[0].sha256, sha256(bytes));
}

TEST(OutputTree, TakesAHundredThousandFiles) {
  const Scratch scratch;
  for (int folder = 0; folder < 100; ++folder) {
    // Names of one file: the disk need not hold a hundred thousand of them.
    const std::string first = scratch.file(std::to_string(folder)) + "/0";
    fs::create_directory(scratch.file(std::to_string(folder)));
    (void)scratch.file(std::to_string(folder) + "/0", std::to_string(folder));
    for (int i = 1; i < 999; ++i) {
      fs::create_hard_link(first, scratch.file(std::to_string(folder) + "/" + std::to_string(i)));
    }
  }
  const OutputTree tree = tree_of(scratch);
  EXPECT_EQ(tree.entries.size(), 100'000U);
  EXPECT_EQ(core::to_hex(tree.digest), by_python(scratch.path(), "$(ls " + scratch.path() + ")"));
}

}  // namespace
}  // namespace nexa::base::output_tree_test
