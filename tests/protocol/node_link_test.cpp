// How nodes and nexad know each other, and what files go between them. Both ends of a connection
// are in this process; nobody here is MUNGE.

#include "protocol/node_link.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <future>
#include <string>
#include <vector>

#include "base/tree/output_tree.hpp"
#include "protocol/node_files.hpp"
#include "tests/daemon/node_link_samples.hpp"

namespace nexa::protocol::node_link_test {
namespace {

namespace fs = std::filesystem;
using base::testing::Scratch;
using core::ErrorCode;
using core::Result;
using daemon::testing::connected_streams;
using daemon::testing::FakeCredentials;
using daemon::testing::folder_with_result;
using daemon::testing::key_of_seed;
using Json = nlohmann::ordered_json;

// --- who is there

struct Greeting {
  Result<std::string> nexad = core::make_error(ErrorCode::internal, "it did not run");
  Result<void> node;
};

/// Lets a node of a key meet a nexad that knows `n1` by the key of seed 1.
Greeting meet(const base::SigningKey& key, base::CredentialService& nodes,
              base::CredentialService& nexads, std::uint32_t nexad_user = 0) {
  auto [nexad, node] = connected_streams();
  auto side = std::async(std::launch::async, [&, stream = &node] {
    return introduce_node(*stream, nodes, {.name = "n1", .key = key, .nexad_user = nexad_user});
  });
  Greeting greeting;
  greeting.nexad = receive_node(nexad, *hear_caller(nexad), nexads,
                                [](const std::string& name) -> Result<base::PublicKey> {
                                  if (name != "n1")
                                    return core::make_error(ErrorCode::not_found, "no such node");
                                  return key_of_seed(1).public_key();
                                });
  if (!greeting.nexad) send_error(nexad, greeting.nexad.error());
  greeting.node = side.get();
  return greeting;
}

TEST(NodeLink, ANodeIsKnownByItsKeyAndByRootOfItsMachine) {
  FakeCredentials root;
  const Greeting greeting = meet(key_of_seed(1), root, root);
  ASSERT_TRUE(greeting.nexad) << greeting.nexad.error().message;
  EXPECT_EQ(*greeting.nexad, "n1");
  EXPECT_TRUE(greeting.node) << greeting.node.error().message;
}

TEST(NodeLink, AnotherKeyDoesNotSpeakForANode) {
  FakeCredentials root;
  const Greeting greeting = meet(key_of_seed(2), root, root);
  ASSERT_FALSE(greeting.nexad);
  EXPECT_EQ(greeting.nexad.error().code, ErrorCode::refused);
  ASSERT_FALSE(greeting.node);
  EXPECT_EQ(greeting.node.error().message, greeting.nexad.error().message);
}

TEST(NodeLink, OrdinaryUsersOfANodeAreRefused) {
  FakeCredentials root;
  FakeCredentials alice(1000);
  const Greeting greeting = meet(key_of_seed(1), alice, root);
  ASSERT_FALSE(greeting.nexad);
  EXPECT_NE(greeting.nexad.error().message.find("1000"), std::string::npos);
}

TEST(NodeLink, OnlyTheUserOfNexadIsBelievedToBeNexad) {
  FakeCredentials root;
  FakeCredentials service(990);
  EXPECT_FALSE(meet(key_of_seed(1), root, service).node);
  EXPECT_TRUE(meet(key_of_seed(1), root, service, 990).node);
  EXPECT_FALSE(meet(key_of_seed(1), root, service, 991).node);
}

TEST(NodeLink, WhatWasSaidOnOneConnectionIsOfNoUseOnAnother) {
  FakeCredentials root;
  std::string said;
  const base::SigningKey key = key_of_seed(1);
  {
    auto [nexad, node] = connected_streams();
    const std::string challenge(64, '0');
    ASSERT_TRUE(send_message(nexad, {{"nexad", 1}, {"challenge", challenge}}));
    auto side = std::async(std::launch::async, [&, stream = &node] {
      return introduce_node(*stream, root, {.name = "n1", .key = key, .nexad_user = 0});
    });
    said = *nexad.read_line(4096);
    // Whoever listens there cannot make a credential of nexad out of that of the node.
    const std::string credential = Json::parse(said)["credential"];
    ASSERT_TRUE(send_message(nexad, {{"credential", credential}}));
    const auto believed = side.get();
    ASSERT_FALSE(believed);
    EXPECT_EQ(believed.error().code, ErrorCode::refused);
  }
  auto [nexad, node] = connected_streams();
  ASSERT_TRUE(node.write(said + '\n'));
  ASSERT_TRUE(node.flush());
  const auto known =
      receive_node(nexad, *hear_caller(nexad), root,
                   [&](const std::string&) -> Result<base::PublicKey> { return key.public_key(); });
  ASSERT_FALSE(known);
  EXPECT_EQ(known.error().code, ErrorCode::refused);
}

// --- files

TaskLimits some_limits() {
  TaskLimits limits;
  limits.files = 20;
  limits.disk_bytes = std::uint64_t{16} << 20;
  limits.log_bytes = 1000;
  return limits;
}

TEST(NodeLink, AResultLeavesRoomForOthersOnTheDisk) {
  const Scratch scratch;
  auto [nexad, node] = connected_streams();
  TaskLimits limits = some_limits();
  limits.disk_bytes = std::uint64_t{1} << 62;
  const std::uint64_t size = fs::space(scratch.path()).available + (std::uint64_t{1} << 30);
  ASSERT_TRUE(send_message(node, {{"folder", "outputs"}}));
  ASSERT_TRUE(send_message(node, {{"file", "outputs/a"}, {"size", size}, {"bytes", size}}));
  ASSERT_TRUE(node.write("the first of very many"));
  ASSERT_TRUE(node.flush());
  const auto received = receive_replica_files(nexad, scratch.file("to"), limits);
  ASSERT_FALSE(received);
  EXPECT_EQ(received.error().message, "not enough disk space on nexad's machine for the result");
}

TEST(NodeLink, WhatAReplicaLeftArrivesAsItIs) {
  const Scratch scratch;
  const std::string from = folder_with_result(scratch, "from");
  // Ten mebibytes with something in the middle and at the end.
  const std::string sparse = from + "/outputs/sparse";
  const base::FileDescriptor file(::open(sparse.c_str(), O_WRONLY | O_CREAT, 0600));
  ASSERT_EQ(::pwrite(file.get(), "middle", 6, 5'000'000), 6);
  ASSERT_EQ(::pwrite(file.get(), "end", 3, (10 << 20) - 3), 3);
  auto [nexad, node] = connected_streams();
  auto side = std::async(std::launch::async, [&, stream = &node] {
    const auto sent = send_replica_files(*stream, from);
    return sent ? stream->flush() : sent;
  });
  const std::string to = scratch.file("to");
  const auto received = receive_replica_files(nexad, to, some_limits());
  ASSERT_TRUE(received) << received.error().message;
  ASSERT_TRUE(side.get());
  const auto expected = base::hash_tree(from + "/outputs", {"."});
  const auto found = base::hash_tree(to + "/outputs", {"."});
  ASSERT_TRUE(expected && found);
  EXPECT_EQ(expected->entries, found->entries);
  EXPECT_EQ(expected->entries.size(), 6U);
  struct stat status {};
  ASSERT_EQ(::stat((to + "/outputs/sparse").c_str(), &status), 0);
  EXPECT_LT(status.st_blocks * 512, 1 << 20) << "holes were written";
  for (const char* const name : {"commit.json", "reveal.json", "stdout", "stderr"}) {
    EXPECT_EQ(base::testing::bytes_of(to + '/' + name), base::testing::bytes_of(from + '/' + name));
  }
  EXPECT_FALSE(fs::exists(to + "/task.json"));
  EXPECT_FALSE(fs::exists(to + "/lock"));
}

/// Why a folder is refused that comes as these lines.
core::Error refusal_of(const std::string& lines) {
  const Scratch scratch;
  fs::create_directory(scratch.file("outside"));
  auto [nexad, node] = connected_streams();
  EXPECT_TRUE(node.write(lines));
  EXPECT_TRUE(node.flush());
  ::shutdown(node.descriptor(), SHUT_WR);
  const auto received = receive_replica_files(nexad, scratch.file("to"), some_limits());
  EXPECT_FALSE(received) << lines;
  EXPECT_TRUE(fs::is_empty(scratch.file("outside"))) << lines;
  EXPECT_EQ(scratch.names().size(), 2U) << lines;
  return received ? core::Error{} : received.error();
}

TEST(NodeLink, NoNameLeavesTheFolderOfTheReplica) {
  const std::string outputs = "{\"folder\":\"outputs\"}\n";
  const std::string rest = ",\"size\":1,\"bytes\":1}\nx";
  for (const char* const name :
       {"../outside/a", "/tmp/a", "outputs/../../outside/a", "outputs/../a", "outputs//a", "",
        "outputs/.", "outputs/..", "outputs/", "lock", "task.json", "examined.json", "outputs",
        "stdout/a", "other/a", "outputs/missing/a", "outputs/a\\u0000b"}) {
    const core::Error error = refusal_of(outputs + "{\"file\":\"" + name + '"' + rest);
    EXPECT_EQ(error.code, ErrorCode::corrupt) << name << ": " << error.message;
  }
  EXPECT_EQ(refusal_of("{\"link\":\"outputs\",\"target\":\"../outside\"}\n").code,
            ErrorCode::corrupt);
  EXPECT_EQ(refusal_of("{\"folder\":\"../outside/b\"}\n").code, ErrorCode::corrupt);
}

TEST(NodeLink, LinksThatComeAreNotFollowed) {
  const std::string link =
      "{\"folder\":\"outputs\"}\n{\"link\":\"outputs/l\",\"target\":\"../../outside\"}\n";
  EXPECT_EQ(refusal_of(link + "{\"file\":\"outputs/l/a\",\"size\":0,\"bytes\":0}\n").code,
            ErrorCode::corrupt);
  EXPECT_EQ(refusal_of(link + "{\"folder\":\"outputs/l/a\"}\n").code, ErrorCode::corrupt);
  refusal_of(link + "{\"file\":\"outputs/l\",\"size\":0,\"bytes\":0}\n");
}

TEST(NodeLink, NoMoreComesThanTheTaskAllows) {
  const std::string outputs = "{\"folder\":\"outputs\"}\n";
  EXPECT_EQ(refusal_of("{\"file\":\"stdout\",\"size\":1001,\"bytes\":0}\n").code,
            ErrorCode::limit_exceeded);
  // Holes count, and so does what came before.
  const std::string half = "\",\"size\":9000000,\"bytes\":0}\n";
  EXPECT_EQ(
      refusal_of(outputs + "{\"file\":\"outputs/a" + half + "{\"file\":\"outputs/b" + half).code,
      ErrorCode::limit_exceeded);
  std::string many = outputs;
  for (int i = 0; i < 100; ++i) many += "{\"folder\":\"outputs/" + std::to_string(i) + "\"}\n";
  EXPECT_EQ(refusal_of(many).code, ErrorCode::limit_exceeded);
  EXPECT_EQ(refusal_of("{\"file\":\"" + std::string(100'000, 'a')).code, ErrorCode::limit_exceeded);
}

TEST(NodeLink, PartsOfAFileStayWithinIt) {
  const std::string file = "{\"file\":\"stdout\",\"size\":10,\"bytes\":0}\n";
  for (const char* const part :
       {"{\"at\":8,\"bytes\":3}\nabc", "{\"at\":10,\"bytes\":1}\na", "{\"at\":1,\"bytes\":0}\n",
        "{\"at\":4,\"bytes\":2}\nab{\"at\":5,\"bytes\":1}\na", "{\"at\":-1,\"bytes\":1}\na"}) {
    EXPECT_EQ(refusal_of(file + part).code, ErrorCode::corrupt) << part;
  }
  EXPECT_EQ(refusal_of("{\"at\":0,\"bytes\":1}\na").code, ErrorCode::corrupt);
}

TEST(NodeLink, AResultIsWholeOrAFailure) {
  const std::string rest = ",\"size\":1,\"bytes\":1}\nx";
  const std::string end = "{\"end\":true}\n";
  EXPECT_EQ(refusal_of(end).code, ErrorCode::corrupt);
  EXPECT_EQ(refusal_of("{\"file\":\"commit.json\"" + rest + end).code, ErrorCode::corrupt);
  EXPECT_EQ(
      refusal_of("{\"file\":\"commit.json\"" + rest + "{\"file\":\"reveal.json\"" + rest).code,
      ErrorCode::unreachable)
      << "the connection ended before the end";
}

}  // namespace
}  // namespace nexa::protocol::node_link_test
