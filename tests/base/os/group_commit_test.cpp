#include "base/os/group_commit.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <thread>
#include <vector>

#include "tests/base/scratch.hpp"

namespace nexa::base::group_commit_test {
namespace {

namespace fs = std::filesystem;
using testing::bytes_of;
using testing::Scratch;

/// A folder with one file, which holds its name.
std::string folder_of(const Scratch& scratch, const std::string& name) {
  fs::create_directory(scratch.file(name));
  EXPECT_FALSE(scratch.file(name + "/name", name).empty());
  return scratch.file(name);
}

TEST(GroupCommit, FoldersOfManyThreadsAllGetTheirPlaces) {
  const Scratch scratch;
  const auto places = GroupCommit::open(scratch.path());
  ASSERT_TRUE(places);
  std::vector<std::thread> threads;
  for (int i = 0; i < 16; ++i) {
    threads.emplace_back([&, i] {
      for (int j = 0; j < 5; ++j) {
        const std::string name = std::to_string(i) + '.' + std::to_string(j);
        const std::string place = scratch.file("jobs-" + std::to_string(i) + '/' + name);
        EXPECT_TRUE((*places)->move({{folder_of(scratch, name), place}}));
        EXPECT_EQ(bytes_of(place + "/name"), name);
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
}

TEST(GroupCommit, WhatIsInItsPlaceStays) {
  const Scratch scratch;
  const auto places = GroupCommit::open(scratch.path());
  ASSERT_TRUE(places);
  const std::string place = scratch.file("place");
  ASSERT_TRUE((*places)->move({{folder_of(scratch, "first"), place}}));
  ASSERT_TRUE((*places)->move({{folder_of(scratch, "second"), place}}));
  EXPECT_EQ(bytes_of(place + "/name"), "first");
  EXPECT_TRUE(fs::exists(scratch.file("second/name")));
}

TEST(GroupCommit, APlaceThatWasTakenBeforeHasToBeThere) {
  const Scratch scratch;
  const auto places = GroupCommit::open(scratch.path());
  ASSERT_TRUE(places);
  const std::string place = folder_of(scratch, "place");
  EXPECT_TRUE((*places)->move({{{}, place}}));
  EXPECT_EQ(bytes_of(place + "/name"), "place");
  EXPECT_FALSE((*places)->move({{{}, scratch.file("other")}}));
}

TEST(GroupCommit, EitherAllAreMovedOrNone) {
  const Scratch scratch;
  const auto places = GroupCommit::open(scratch.path());
  ASSERT_TRUE(places);
  const auto moved = (*places)->move({{folder_of(scratch, "a"), scratch.file("place")},
                                      {folder_of(scratch, "b"), scratch.file("no/such/folder")}});
  EXPECT_FALSE(moved);
  EXPECT_FALSE(fs::exists(scratch.file("place")));
  EXPECT_TRUE(fs::exists(scratch.file("a/name")));
  EXPECT_TRUE(fs::exists(scratch.file("b/name")));
}

}  // namespace
}  // namespace nexa::base::group_commit_test
