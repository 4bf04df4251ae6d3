#include <gtest/gtest.h>
#include <sys/file.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/tree/output_tree.hpp"
#include "tests/worker/replica_runner.hpp"
#include "validator/commit.hpp"
#include "verify/attest/dsse.hpp"
#include "worker/result_subjects.hpp"

namespace nexa::worker::executor_test {
namespace {

namespace fs = std::filesystem;
using testing::Executed;
using testing::ReplicaRunner;
using testing::RunAs;

/// Replicas of honest nodes, executed by the caller and by an ordinary user. Where the machine has
/// no sandbox the tests say so and are skipped, as no job would run there either.
class Executor : public ::testing::TestWithParam<RunAs> {
 protected:
  Executor() : runner_(GetParam()) {}
  void SetUp() override {
    const std::string reason = runner_.why_not();
    if (!reason.empty()) GTEST_SKIP() << reason;
  }

  ReplicaRunner runner_;
};

INSTANTIATE_TEST_SUITE_P(Users, Executor, ::testing::Values(RunAs::caller, RunAs::ordinary_user),
                         [](const auto& test) {
                           return test.param == RunAs::caller ? "Caller" : "OrdinaryUser";
                         });

/// Waits for something that another process does, for a minute at most.
template <class Condition>
bool comes_true(Condition condition) {
  for (int i = 0; i < 6000; ++i) {
    if (condition()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

/// Whether there is a process with this text in its command line. A process may end between the
/// opening of its file and the read, which fails then: such a one is not running.
bool is_running(const std::string& marker) {
  std::error_code error;
  for (fs::directory_iterator at("/proc", error), end; !error && at != end; at.increment(error)) {
    std::ostringstream line;
    line << std::ifstream(at->path() / "cmdline").rdbuf();
    if (line.str().find(marker) != std::string::npos) return true;
  }
  return false;
}

verify::ResultAttestation attestation_of(const protocol::ReplicaReveal& reveal,
                                         const base::PublicKey& key) {
  const auto envelope = verify::parse_envelope(reveal.envelope, "envelope");
  EXPECT_TRUE(envelope);
  const auto payload = verify::verify_envelope(*envelope, std::span(&key, 1));
  EXPECT_TRUE(payload) << payload.error().message;
  const auto statement = verify::parse_statement(*payload, "statement");
  EXPECT_TRUE(statement) << statement.error().message;
  return std::get<verify::ResultAttestation>(*statement);
}

TEST_P(Executor, AResultIsHashedSignedAndCommittedTo) {
  protocol::ReplicaTask task =
      runner_.task("echo 3.14 > pi; mkdir -p d/e; echo x > d/f; ln -s f d/l");
  task.outputs = {{.path = "pi", .optional = false},
                  {.path = "d", .optional = false},
                  {.path = "none", .optional = true}};
  const Executed executed = runner_.execute(task);
  const protocol::ReplicaReveal reveal = executed.reveal();
  EXPECT_EQ(executed.text("outputs/pi"), "3.14\n");
  EXPECT_EQ(fs::read_symlink(executed.folder + "/outputs/d/l"), "f");

  const auto tree = base::hash_tree(executed.folder + "/outputs", {"d", "pi"});
  ASSERT_TRUE(tree) << tree.error().message;
  EXPECT_EQ(reveal.result, tree->digest);
  const auto commit = protocol::parse_replica_commit(executed.text("commit.json"), "commit.json");
  ASSERT_TRUE(commit) << commit.error().message;
  EXPECT_TRUE(validator::opens(base::sha256_of_parts, commit->commitment,
                               {.task = task.binding.contract,
                                .node_key = runner_.key().bytes,
                                .attempt = task.invocation.attempt},
                               {.result = reveal.result, .salt = reveal.salt}));
  EXPECT_TRUE(commit->usage == reveal.usage);

  const verify::ResultAttestation attestation = attestation_of(reveal, runner_.key());
  EXPECT_TRUE(attestation.invocation == task.invocation);
  ASSERT_TRUE(attestation.binding);
  EXPECT_TRUE(*attestation.binding == task.binding);
  ASSERT_EQ(attestation.outputs.size(), 2);
  EXPECT_EQ(attestation.outputs[0].name, "d/f");
  EXPECT_EQ(attestation.outputs[1].name, "pi");
  EXPECT_EQ(attestation.outputs[1].sha256, base::sha256("3.14\n"));
  EXPECT_LE(attestation.started, attestation.finished);
  EXPECT_GT(reveal.usage.core_us, 0U);
  EXPECT_GT(reveal.usage.memory_peak_kib, 0U);
}

TEST_P(Executor, AResultWithoutFilesIsNamedByItsTree) {
  const protocol::ReplicaReveal reveal = runner_.execute("true").reveal();
  const verify::ResultAttestation attestation = attestation_of(reveal, runner_.key());
  ASSERT_EQ(attestation.outputs.size(), 1);
  EXPECT_EQ(attestation.outputs[0].name, "outputs.tree");
  EXPECT_EQ(attestation.outputs[0].sha256, base::digest_of({}));
  EXPECT_EQ(reveal.result, base::digest_of({}));
}

TEST_P(Executor, TwoReplicasSeeTheSame) {
  const std::string script =
      "(env | sort; id; pwd; hostname; ulimit -a; ls -lR /input /work /tmp /dev/shm /etc/hosts; "
      "cat /proc/1/cmdline) > seen";
  protocol::ReplicaTask one = runner_.task(script, "seen");
  protocol::ReplicaTask two = one;
  two.invocation.replica = 2;
  two.invocation.attempt = 5;
  two.binding.nonce = "another";
  const Executed first = runner_.execute(one);
  const Executed second = runner_.execute(two);
  EXPECT_EQ(first.text("outputs/seen"), second.text("outputs/seen"));
  EXPECT_EQ(first.reveal().result, second.reveal().result);
  EXPECT_NE(first.reveal().salt, second.reveal().salt);
}

TEST_P(Executor, InputsAreThereAndCanBeExecutedWhereTheyShould) {
  protocol::ReplicaTask task =
      runner_.task("cat /input/a/text > out; /input/program >> out", "out");
  const std::string text = runner_.scratch().file("text", "input\n");
  const std::string program =
      runner_.scratch().file("program", "#!/bin/sh\necho \"$NEXA_INPUT\"\n");
  fs::permissions(text, fs::perms(0444));
  fs::permissions(program, fs::perms(0444));
  task.inputs = {
      {.name = "a/text", .path = text, .sha256 = base::sha256("input\n"), .executable = false},
      {.name = "program",
       .path = program,
       .sha256 = base::sha256_file(program).value(),
       .executable = true}};
  const Executed executed = runner_.execute(task);
  const protocol::ReplicaReveal reveal = executed.reveal();
  EXPECT_EQ(executed.text("outputs/out"), "input\n/input\n");
  const verify::ResultAttestation attestation = attestation_of(reveal, runner_.key());
  ASSERT_EQ(attestation.materials.size(), 2);
  EXPECT_EQ(attestation.materials[0].name, "a/text");
  EXPECT_EQ(attestation.materials[0].sha256, base::sha256("input\n"));
}

TEST_P(Executor, AnInputWithAnotherDigestIsNamedAndNotUsed) {
  protocol::ReplicaTask task = runner_.task("cp /input/dose out", "out");
  task.inputs = {{.name = "dose",
                  .path = runner_.scratch().file("dose", "1300"),
                  .sha256 = base::sha256("1200")}};
  const protocol::ReplicaFailure failure = runner_.execute(task).failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::unavailable);
  EXPECT_TRUE(failure.is_of_input);
  EXPECT_NE(failure.message.find("'dose' is damaged"), std::string::npos) << failure.message;
}

TEST_P(Executor, AMissingInputIsTheNodesFault) {
  protocol::ReplicaTask task = runner_.task("true");
  task.inputs = {{.name = "x", .path = runner_.scratch().file("absent"), .sha256 = {}}};
  const protocol::ReplicaFailure failure = runner_.execute(task).failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::sandbox);
  EXPECT_NE(failure.message.find("absent"), std::string::npos) << failure.message;
}

TEST_P(Executor, TheEnvironmentOfTheJobIsAddedAndNothingElse) {
  protocol::ReplicaTask task =
      runner_.task("#!/bin/sh\nenv | grep -v ^OMPI_MCA | sort > out", "out");
  task.environment = {{"NEXA_ARRAY_INDEX", "4"}, {"WORDS", "two words $x 'quoted'"}};
  ::setenv("NEXA_TEST_SECRET", "x", 1);
  const Executed executed = runner_.execute(task);
  EXPECT_EQ(
      executed.text("outputs/out"),
      "HOME=/work\nLC_ALL=C.UTF-8\nMKL_NUM_THREADS=1\nNEXA_ARRAY_INDEX=4\nNEXA_CORES=1\n"
      "NEXA_INPUT=/"
      "input\nNEXA_JOB_ID=7\nNEXA_MEMORY_KIB=262144\nOMP_NUM_THREADS=1\nOPENBLAS_NUM_THREADS=1\n"
      "PATH=/usr/local/bin:/usr/bin:/bin\nPERL_HASH_SEED=0\nPWD=/work\nPYTHONHASHSEED=0\n"
      "SOURCE_DATE_EPOCH=315532800\nWORDS=two words $x 'quoted'\n");
}

TEST_P(Executor, HowAJobFailedIsToldInWords) {
  protocol::ReplicaFailure failure =
      runner_.execute("echo first; echo 'no such atom' >&2; exit 3").failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::exit_status);
  EXPECT_EQ(failure.exit_status, 3);
  EXPECT_EQ(failure.message,
            "the job exited with status 3; the last line of its standard error was 'no such atom'");
  failure = runner_.execute("kill -SEGV $$").failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::signal);
  EXPECT_EQ(failure.exit_status, SIGSEGV);
  EXPECT_NE(failure.message.find("SIGSEGV"), std::string::npos) << failure.message;
  protocol::ReplicaTask task = runner_.task("");
  task.command = {"no-such-program"};
  failure = runner_.execute(task).failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::exit_status);
  EXPECT_EQ(failure.exit_status, 127);
  EXPECT_NE(failure.message.find("no-such-program: No such file"), std::string::npos)
      << failure.message;
  task.command = {"/etc/passwd"};
  EXPECT_EQ(runner_.execute(task).failure().exit_status, 126);
  const Executed missing = runner_.execute(runner_.task("echo > other", "result"));
  EXPECT_EQ(missing.failure().how, protocol::FailedHow::output_missing);
  EXPECT_EQ(missing.failure().message, "the job exited with status 0, but left no 'result'");
  EXPECT_EQ(missing.text("outputs/other"), "\n");
  EXPECT_FALSE(missing.has("commit.json"));
}

TEST_P(Executor, AJobThatTakesTooLongIsKilledWithAllOfItsProcesses) {
  const std::string marker = std::to_string(::getpid()) + "7001";
  protocol::ReplicaTask task = runner_.task("setsid sleep " + marker + " & sleep " + marker);
  task.limits.wall = core::Duration{700'000};
  const protocol::ReplicaFailure failure = runner_.execute(task).failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::wall_limit);
  EXPECT_GE(failure.usage.wall_us, 700'000U);
  EXPECT_FALSE(is_running("sleep\0" + marker));
  EXPECT_FALSE(is_running(marker));
}

TEST_P(Executor, WhatIsPrintedIsCutAndNoReasonToKill) {
  protocol::ReplicaTask task =
      runner_.task("yes | head -c 3000000; yes no | head -c 100000 >&2; echo end > e", "e");
  task.limits.log_bytes = 1000;
  const Executed executed = runner_.execute(task);
  EXPECT_EQ(executed.text("outputs/e"), "end\n");
  EXPECT_EQ(executed.text("stdout").size(), 1000);
  EXPECT_EQ(executed.text("stderr").substr(0, 6), "no\nno\n");
  EXPECT_EQ(executed.text("stderr").size(), 1000);
}

TEST_P(Executor, AReplicaIsExecutedOnce) {
  const std::string folder = runner_.prepare(runner_.task("sleep 1000"));
  const pid_t child = runner_.start(folder);
  ASSERT_TRUE(comes_true([&] { return fs::exists(folder + "/stdout"); }));
  EXPECT_EQ(base::testing::bytes_of(folder + "/lock"), std::to_string(child) + "\n");
  const Executed second = ReplicaRunner::finish(runner_.start(folder), folder);
  EXPECT_FALSE(second.returned);
  EXPECT_NE(second.error.find("is being executed by another process"), std::string::npos)
      << second.error;
  ::kill(child, SIGTERM);
  const Executed executed = ReplicaRunner::finish(child, folder);
  EXPECT_EQ(executed.failure().how, protocol::FailedHow::cancelled);
  const Executed third = ReplicaRunner::finish(runner_.start(folder), folder);
  EXPECT_FALSE(third.returned);
  EXPECT_NE(third.error.find("has already ended"), std::string::npos) << third.error;
}

TEST_P(Executor, MayBeCancelledAtAnyMomentOfItsBeginning) {
  for (useconds_t moment = 0; moment < 24'000; moment += 400) {
    const std::string folder = runner_.prepare(runner_.task("sleep 1000"));
    const pid_t child = runner_.start(folder);
    ASSERT_TRUE(comes_true([&] { return fs::exists(folder + "/stdout"); }));
    ::usleep(moment);
    ::kill(child, SIGTERM);
    const bool ends = comes_true([&] { return fs::exists(folder + "/failed.json"); });
    if (!ends) ::kill(child, SIGKILL);
    const Executed executed = ReplicaRunner::finish(child, folder);
    ASSERT_TRUE(ends) << "cancelled after " << moment << " us";
    EXPECT_EQ(executed.failure().how, protocol::FailedHow::cancelled);
  }
}

TEST_P(Executor, NothingOfASandboxOutlivesAnExecutorThatIsKilled) {
  const std::string marker = std::to_string(::getpid()) + "7002";
  // Daemons of daemons, in sessions of their own.
  const std::string script = "(setsid sh -c 'setsid sleep " + marker + " & sleep " + marker +
                             " & wait' &) & sleep " + marker;
  const std::string folder = runner_.prepare(runner_.task(script));
  const pid_t child = runner_.start(folder);
  ASSERT_TRUE(comes_true([&] { return is_running("sleep") && is_running(marker); }));
  ::kill(child, SIGKILL);
  const Executed executed = ReplicaRunner::finish(child, folder);
  EXPECT_FALSE(executed.returned);
  EXPECT_FALSE(executed.has("failed.json"));
  EXPECT_FALSE(executed.has("commit.json"));
  EXPECT_TRUE(comes_true([&] { return !is_running(marker); }));
  const base::FileDescriptor lock(::open((folder + "/lock").c_str(), O_RDONLY | O_CLOEXEC));
  EXPECT_EQ(::flock(lock.get(), LOCK_EX | LOCK_NB), 0);
  EXPECT_EQ(base::testing::bytes_of("/proc/self/mounts").find(folder), std::string::npos);
}

TEST_P(Executor, WithoutBubblewrapNothingIsRun) {
  const std::string path = std::getenv("PATH");
  ::setenv("PATH", "/nowhere", 1);
  const Executed executed = runner_.execute(runner_.task("echo > out", "out"));
  ::setenv("PATH", path.c_str(), 1);
  EXPECT_EQ(executed.failure().how, protocol::FailedHow::sandbox);
  EXPECT_EQ(executed.failure().message, "bubblewrap (bwrap) was not found");
  EXPECT_NE(executed.failure().hint.find("install"), std::string::npos);
}

TEST_P(Executor, ABubblewrapThatFailsIsTheNodesFaultAndAJobThatLooksLikeItIsNot) {
  const std::string bad =
      runner_.scratch().file("bwrap", "#!/bin/sh\necho 'bwrap: no namespaces' >&2\nexit 1\n");
  fs::permissions(bad, fs::perms(0755));
  const std::string path = std::getenv("PATH");
  ::setenv("PATH", runner_.scratch().path().c_str(), 1);
  fs::permissions(runner_.scratch().path(), fs::perms(0755));
  const Executed executed = runner_.execute("true");
  ::setenv("PATH", path.c_str(), 1);
  EXPECT_EQ(executed.failure().how, protocol::FailedHow::sandbox);
  EXPECT_EQ(executed.failure().message, "cannot set up the sandbox: bwrap: no namespaces");
  const protocol::ReplicaFailure alike =
      runner_.execute("echo 'bwrap: no namespaces' >&2; exit 1").failure();
  EXPECT_EQ(alike.how, protocol::FailedHow::exit_status);
}

TEST_P(Executor, ASignalThatEndsBubblewrapFirstIsACancellationToo) {
  // It closes its pipes as one that dies, and stays until the executor has its signal.
  const std::string dying = runner_.scratch().file("bwrap", R"(#!/bin/bash
{ for file in /proc/$$/fd/*; do eval "exec ${file##*/}>&-"; done
  echo > "$0.gate"; while test -e "$0.gate"; do /bin/sleep 0.01; done; exit; })");
  const std::string gate = runner_.scratch().file("bwrap.gate", "");
  fs::permissions(gate, fs::perms(0666));
  fs::permissions(dying, fs::perms(0755));
  fs::permissions(runner_.scratch().path(), fs::perms(0755));
  const std::string folder = runner_.prepare(runner_.task("true"));
  const std::string path = std::getenv("PATH");
  ::setenv("PATH", runner_.scratch().path().c_str(), 1);
  const pid_t child = runner_.start(folder);
  ::setenv("PATH", path.c_str(), 1);
  EXPECT_TRUE(comes_true([&] { return !fs::is_empty(gate); }));
  // The closed pipes woke the executor. When it sleeps again, it is waiting for the exit status.
  const std::string state = "/proc/" + std::to_string(child) + "/stat";
  EXPECT_TRUE(
      comes_true([&] { return base::testing::bytes_of(state).find(") S ") != std::string::npos; }));
  ::kill(child, SIGTERM);
  fs::remove(gate);
  EXPECT_EQ(ReplicaRunner::finish(child, folder).failure().how, protocol::FailedHow::cancelled);
}

TEST_P(Executor, AKeyThatCannotBeUsedIsTheNodesFault) {
  protocol::ReplicaTask task = runner_.task("true");
  task.node_key_file = runner_.scratch().file("no-key");
  EXPECT_EQ(runner_.execute(task).failure().how, protocol::FailedHow::sandbox);
}

TEST_P(Executor, ATaskThatCannotBeReadIsToldOf) {
  const std::string folder = runner_.prepare(runner_.task("true"));
  std::ofstream(folder + "/task.json") << "{}";
  const Executed executed = ReplicaRunner::finish(runner_.start(folder), folder);
  EXPECT_EQ(executed.failure().how, protocol::FailedHow::sandbox);
  EXPECT_EQ(executed.failure().message, "schema is missing");
}

TEST_P(Executor, WordsWithAZeroByteAreNeverOptionsOfBubblewrap) {
  protocol::ReplicaTask task = runner_.task("ls /outside");
  task.environment = {{"A", std::string("x\0--ro-bind\0/\0/outside", 22)}};
  const protocol::ReplicaFailure failure = runner_.execute(task).failure();
  EXPECT_EQ(failure.how, protocol::FailedHow::sandbox) << failure.message;
}

}  // namespace
}  // namespace nexa::worker::executor_test
