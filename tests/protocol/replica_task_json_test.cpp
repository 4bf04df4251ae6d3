#include <gtest/gtest.h>

#include <string>

#include "protocol/replica_task.hpp"

namespace nexa::protocol::replica_task_json_test {
namespace {

core::Digest digest_of(std::uint8_t byte) {
  core::Digest digest;
  digest.bytes.fill(byte);
  return digest;
}

ReplicaTask full_task() {
  ReplicaTask task;
  task.invocation = {.job = "a.b", .replica = 3, .attempt = 2};
  task.binding = {.contract = digest_of(7), .nonce = "nonce", .comparator = "ulp:4"};
  task.node_name = "alpha";
  task.node_uri = "nexa://node/alpha";
  task.node_key_file = "/keys/alpha";
  task.build_type = "https://nexapod.example/job/v1";
  task.command = {"python3", "-c", "print('ü\n')", ""};
  task.container = "docker://x@sha256:00";
  task.images = "/state/images";
  task.environment = {{"A", "1 2"}, {"B", ""}};
  task.inputs = {{.name = "d/in", .path = "/cache/ab", .sha256 = digest_of(9), .executable = true}};
  task.outputs = {{.path = "out", .optional = false}, {.path = "log", .optional = true}};
  task.limits = {.wall = core::Duration{1'500'000},
                 .cores = 2,
                 .gpus = 1,
                 .memory_bytes = std::uint64_t{1} << 40,
                 .disk_bytes = 4096,
                 .processes = 9,
                 .files = 10,
                 .log_bytes = 11};
  task.network = true;
  task.misbehaviour = {.fault = core::VirtualFault::colludes,
                       .probability_ppm = 250'000,
                       .group = 4,
                       .delay = core::seconds(3)};
  task.copy_from = "/state/replica";
  return task;
}

TEST(ReplicaTaskJson, ATaskIsReadAsItWasWritten) {
  const ReplicaTask task = full_task();
  const auto read = parse_replica_task(to_json(task), "task.json");
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_TRUE(*read == task);
  ReplicaTask with_script = task;
  with_script.command.clear();
  with_script.script = "echo 1\necho 2";
  const auto second = parse_replica_task(to_json(with_script), "task.json");
  ASSERT_TRUE(second) << second.error().message;
  EXPECT_TRUE(*second == with_script);
}

TEST(ReplicaTaskJson, ANativeTaskIsReadAsItWasWritten) {
  ReplicaTask task = full_task();
  task.misbehaviour = {.fault = core::VirtualFault::flips, .core = 0};
  task.native =
      NativeTask{.view = {.stage = "job-1", .replica = 3, .directories = {"/home/a b", "/scratch"}},
                 .compared = {.outputs = {{.path = ".", .ignore_lines = {"^date"}},
                                          {.path = "*.log", .optional = true, .compare = false}},
                              .sorts_printed = true}};
  const auto read = parse_replica_task(to_json(task), "task.json");
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_TRUE(*read == task);
}

TEST(ReplicaTaskJson, EachKindOfFaultAndFailureHasAName) {
  for (int i = 0; i <= static_cast<int>(core::VirtualFault::replays); ++i) {
    ReplicaTask task = full_task();
    task.misbehaviour.fault = static_cast<core::VirtualFault>(i);
    const auto read = parse_replica_task(to_json(task), "task.json");
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(read->misbehaviour.fault, task.misbehaviour.fault);
  }
  for (int i = 0; i <= static_cast<int>(FailedHow::cancelled); ++i) {
    const ReplicaFailure failure{.how = static_cast<FailedHow>(i),
                                 .exit_status = 200 + i,
                                 .message = "no",
                                 .hint = "do",
                                 .usage = {.wall_us = 1, .core_us = 2, .memory_peak_kib = 4}};
    const auto read = parse_replica_failure(to_json(failure), "failed.json");
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_TRUE(*read == failure);
  }
}

TEST(ReplicaTaskJson, ACommitmentAndItsOpeningAreReadAsTheyWereWritten) {
  const ReplicaCommit commit{
      .commitment = digest_of(1), .usage = {.wall_us = 5, .core_us = 6}, .boot = "b-1"};
  const auto read_commit = parse_replica_commit(to_json(commit), "commit.json");
  ASSERT_TRUE(read_commit) << read_commit.error().message;
  EXPECT_TRUE(*read_commit == commit);
  const ReplicaReveal reveal{.result = digest_of(2),
                             .salt = digest_of(3).bytes,
                             .envelope = R"({"payload":"x"})",
                             .exit_status = 0,
                             .usage = {.wall_us = 7, .gpu_us = 8}};
  const auto read_reveal = parse_replica_reveal(to_json(reveal), "reveal.json");
  ASSERT_TRUE(read_reveal) << read_reveal.error().message;
  EXPECT_TRUE(*read_reveal == reveal);
}

TEST(ReplicaTaskJson, BytesThatAreNoTextDoNotStopAFailureFromBeingTold) {
  const ReplicaFailure failure{.how = FailedHow::exit_status,
                               .exit_status = 1,
                               .message = "said \xff",
                               .hint = {},
                               .usage = {}};
  const auto read = parse_replica_failure(to_json(failure), "failed.json");
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->message, "said \xEF\xBF\xBD");
}

std::string replaced(std::string text, const std::string& from, const std::string& to) {
  const std::size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

TEST(ReplicaTaskJson, WhatIsWrongIsNamed) {
  const std::string good = to_json(full_task());
  const auto message_of = [](const std::string& json) {
    const auto read = parse_replica_task(json, "task.json");
    EXPECT_FALSE(read);
    return read ? std::string() : read.error().message;
  };
  EXPECT_EQ(message_of(replaced(good, "replica-task/1", "replica-task/2")),
            "schema is not 'nexa.replica-task/1'");
  EXPECT_EQ(message_of(replaced(good, R"("executable":true)", R"("executable":1)")),
            "inputs[0].executable is not true or false");
  EXPECT_EQ(message_of(replaced(good, R"("network":true,)", "")), "network is missing");
  EXPECT_EQ(message_of(replaced(good, "colludes", "smiles")),
            "misbehaviour.fault is not a value supported by this release");
  EXPECT_EQ(message_of(replaced(good, R"("cores":2)", R"("cores":4294967296)")),
            "limits.cores is not an integer from 0 to 4294967295");
  EXPECT_EQ(message_of(replaced(good, R"("wall_us":1500000)", R"("wall_us":-1)")),
            "limits.wall_us is not an integer from 0 to 9223372036854775807");
  EXPECT_EQ(message_of(replaced(good, R"("name":"A")", R"("name":"A=B")")),
            "environment[0].name is not a variable name");
  EXPECT_EQ(message_of(replaced(good, R"("script":"")", R"("script":"true")")),
            "command is not empty if and only if there is a script");
  EXPECT_NE(message_of(good + "{}"), "");
  EXPECT_NE(message_of(good.substr(0, good.size() / 2)), "");
  EXPECT_NE(message_of(replaced(good, R"("job":"a.b")", R"("job":"a","job":"b")")), "");
}

}  // namespace
}  // namespace nexa::protocol::replica_task_json_test
