// What nexad does on a node, in processes of their own: with a real MUNGE, and in real sandboxes.
// Where there is neither, or where the tests are not run as root, as nodes are, they are skipped.

#include "worker/node_replica.hpp"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "daemon/backend/node_server.hpp"
#include "tests/base/munge_daemon.hpp"
#include "tests/daemon/node_link_samples.hpp"
#include "tests/worker/replica_runner.hpp"

namespace nexa::worker::node_replica_test {
namespace {

namespace fs = std::filesystem;
using core::Result;

/// A process that begins its work when it is told to. It is made before this one has threads.
class Waiting {
 public:
  template <class Work>
  explicit Waiting(Work work) {
    EXPECT_EQ(::pipe(pipe_.data()), 0);
    number_ = ::fork();
    if (number_ != 0) return;
    char go = 0;
    ::_exit(::read(pipe_[0], &go, 1) == 1 ? work() : 99);
  }
  Waiting(const Waiting&) = delete;
  Waiting& operator=(const Waiting&) = delete;
  ~Waiting() {
    if (!has_ended()) {
      ::kill(number_, SIGKILL);
      ::waitpid(number_, nullptr, 0);
    }
    for (const int end : pipe_) ::close(end);
  }

  void signal(int number) const { EXPECT_EQ(::kill(number_, number), 0); }
  void go() const { EXPECT_EQ(::write(pipe_[1], "g", 1), 1); }
  bool has_ended() {
    int status = 0;
    if (!status_ && ::waitpid(number_, &status, WNOHANG) == number_) {
      status_ = WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
    }
    return status_.has_value();
  }
  [[nodiscard]] int status() const { return status_.value_or(-1); }

 private:
  std::array<int, 2> pipe_{};
  pid_t number_ = -1;
  std::optional<int> status_;
};

class NodeReplicaTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (::geteuid() != 0) GTEST_SKIP() << "nodes run as root";
    if (!munge_.is_there()) GTEST_SKIP() << "there is no munged here";
    if (const std::string why = runner_.why_not(); !why.empty()) GTEST_SKIP() << why;
    fs::create_directory(file("jobs"));
  }

  [[nodiscard]] std::string file(const std::string& name) const {
    return runner_.scratch().file(name);
  }
  [[nodiscard]] std::string config() const { return file("node.yaml"); }

  void open_nexad() {
    auto opened = daemon::NodeServer::open(
        {.address = "127.0.0.1:0",
         .receiving = file("receiving"),
         .credentials = std::make_shared<base::Munge>(munge_.socket())},
        poller_,
        {.key_of = [this](const std::string&) -> Result<base::PublicKey> { return runner_.key(); },
         .task_of = [this](const core::ReplicaAttempt&,
                           const std::string&) -> Result<protocol::ReplicaTask> { return task_; },
         .place_of = [this](const core::ReplicaAttempt& key,
                            const std::string&) -> Result<std::optional<daemon::HandInPlace>> {
           if (is_full_) return core::make_error(core::ErrorCode::io, "the disk is full");
           return std::optional(
               daemon::HandInPlace{.folder = file("jobs/" + to_text(key)), .limits = task_.limits});
         },
         .handed_in = [this](const core::ReplicaAttempt& key) { ++handed_in_[to_text(key)]; }});
    ASSERT_TRUE(opened) << opened.error().message;
    server_ = std::move(*opened);
    std::string text = "nexad: 127.0.0.1:" + std::to_string(server_->port());
    text += "\nkey: " + file("key") + "\nspool: " + file("%n-spool");
    text += "\nmunge_socket: " + munge_.socket() + '\n';
    EXPECT_EQ(runner_.scratch().file("node.yaml", text), config());
  }

  template <class Condition>
  void serve_until(Condition condition) {
    while (!condition()) ASSERT_TRUE(poller_.wait(core::Duration{10'000}));
  }

  /// Runs the replica 7.1.0 of `task_` on node n1, and stops it once it runs if that is wanted. Its
  /// exit status.
  int run_replica(bool stop = false) {
    server_.reset();
    Waiting node([this] { return run_node_replica(config(), "7.1.0", "n1"); });
    open_nexad();
    node.go();
    if (stop) {
      serve_until([&] { return fs::exists(file("n1-spool/7.1.0/replica/stdout")); });
      node.signal(SIGTERM);
    }
    serve_until([&] { return node.has_ended(); });
    return node.status();
  }

  [[nodiscard]] protocol::ReplicaFailure failure() const {
    const auto read = protocol::parse_replica_failure(
        base::testing::bytes_of(file("jobs/7.1.0/failed.json")), "failure");
    EXPECT_TRUE(read);
    return read ? *read : protocol::ReplicaFailure{};
  }

  testing::ReplicaRunner runner_;
  base::testing::MungeDaemon munge_;
  base::Poller poller_ = std::move(*base::Poller::create());
  protocol::ReplicaTask task_ = runner_.task("cat /input/data > out", "out");
  bool is_full_ = false;
  std::map<std::string, int> handed_in_;
  std::unique_ptr<daemon::NodeServer> server_;
};

TEST_F(NodeReplicaTest, AReplicaIsFetchedRunAndHandedIn) {
  task_.inputs = {{.name = "data",
                   .path = runner_.scratch().file("data", "forty-two"),
                   .sha256 = base::sha256("forty-two")}};
  task_.node_key_file = "/nowhere";
  EXPECT_EQ(run_replica(), 0);
  const std::string folder = file("jobs/7.1.0");
  EXPECT_EQ(base::testing::bytes_of(folder + "/outputs/out"), "forty-two");
  EXPECT_TRUE(
      protocol::parse_replica_commit(base::testing::bytes_of(folder + "/commit.json"), "commit"));
  EXPECT_TRUE(
      protocol::parse_replica_reveal(base::testing::bytes_of(folder + "/reveal.json"), "reveal"));
  EXPECT_EQ(handed_in_, (std::map<std::string, int>{{"7.1.0", 1}}));
  EXPECT_TRUE(fs::is_empty(file("n1-spool")));
}

TEST_F(NodeReplicaTest, AFailureIsHandedInAndIsThatOfTheSlurmJob) {
  task_ = runner_.task("echo no; exit 42");
  EXPECT_EQ(run_replica(), 42);
  EXPECT_EQ(failure().exit_status, 42);
  EXPECT_EQ(base::testing::bytes_of(file("jobs/7.1.0/stdout")), "no\n");
  task_ = runner_.task("kill -KILL $$");
  fs::remove_all(file("jobs/7.1.0"));
  EXPECT_EQ(run_replica(), 128 + SIGKILL);
}

TEST_F(NodeReplicaTest, AReplicaThatIsCancelledSaysSo) {
  task_ = runner_.task("sleep 600");
  EXPECT_EQ(run_replica(true), 128 + SIGTERM);
  EXPECT_EQ(failure().how, protocol::FailedHow::cancelled) << failure().message;
}

TEST_F(NodeReplicaTest, WhatCannotBeHandedInIsDeliveredLater) {
  task_ = runner_.task("echo 42 > out", "out");
  is_full_ = true;
  Waiting delivery([this] { return run_node_delivery(config(), "n1"); });
  EXPECT_EQ(run_replica(), 0);
  EXPECT_TRUE(fs::exists(file("n1-spool/7.1.0/result/commit.json")));
  EXPECT_TRUE(fs::is_empty(file("jobs")));
  // Of a process that was killed.
  fs::create_directories(file("n1-spool/8.1.0/replica/outputs"));
  is_full_ = false;
  delivery.go();
  serve_until([&] { return fs::is_empty(file("n1-spool")); });
  EXPECT_EQ(base::testing::bytes_of(file("jobs/7.1.0/outputs/out")), "42\n");
  EXPECT_FALSE(fs::exists(file("jobs/8.1.0")));
}

}  // namespace
}  // namespace nexa::worker::node_replica_test
