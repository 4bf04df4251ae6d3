// Users of other machines who speak to nexad over real sockets of this one. The test is nexad's one
// thread; users, and what passes their lines on, are threads of their own. Nobody here is MUNGE.

#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "daemon/api/relay.hpp"
#include "daemon/api/server.hpp"
#include "daemon/backend/node_server.hpp"
#include "daemon/daemon.hpp"
#include "protocol/client.hpp"
#include "protocol/remote_client.hpp"
#include "protocol/remote_lines.hpp"
#include "tests/daemon/cluster_samples.hpp"
#include "tests/daemon/node_link_samples.hpp"

namespace nexa::daemon::relay_test {
namespace {

namespace fs = std::filesystem;
using core::ErrorCode;
using core::Result;
using testing::FakeCredentials;
using Json = nlohmann::ordered_json;

constexpr std::uint32_t somebody = 41'234;
constexpr core::Duration patience = core::seconds(20);

template <class Value>
Value value_of(Result<Value> result) {
  if (!result) throw std::runtime_error(result.error().message);
  return std::move(*result);
}

/// A user's connection, and his client before it.
struct RemoteUser {
  std::unique_ptr<protocol::RemoteClient> remote;
  protocol::Client client;
};

class RelayTest : public ::testing::Test {
 protected:
  ~RelayTest() override {
    server_.reset();
    for (std::thread& relay : relays_) relay.join();
  }

  /// What `Relays` does with a process.
  void relay(base::FileDescriptor connection, std::uint32_t user) {
    std::array<int, 2> ends{};
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()), 0);
    ASSERT_EQ(::fcntl(ends[0], F_SETFL, O_NONBLOCK), 0);
    ASSERT_TRUE(server_->serve_at(base::FileDescriptor(ends[0]), user));
    relays_.emplace_back([remote = protocol::NodeStream(std::move(connection), patience),
                          nexad = protocol::LineChannel(base::FileDescriptor(ends[1]))]() mutable {
      static_cast<void>(
          protocol::relay_lines(remote, nexad, protocol::RelayPlace::with_nexad).has_value());
    });
  }

  [[nodiscard]] std::string address() const {
    return "127.0.0.1:" + std::to_string(nodes_->port());
  }

  static Result<RemoteUser> connect(const std::string& address, std::uint32_t user = somebody,
                                    std::uint32_t nexad = 0) {
    FakeCredentials credentials(user);
    auto remote = protocol::RemoteClient::connect(
        address, credentials,
        {.user = user, .may_be_nexad = [nexad](std::uint32_t there) { return there == nexad; }});
    if (!remote) return remote.error();
    protocol::Client client((*remote)->take_socket());
    return RemoteUser{std::move(*remote), std::move(client)};
  }

  /// Lets a user do something while nexad serves him.
  template <class Work>
  auto serve(Work work) -> decltype(work()) {
    auto done = std::async(std::launch::async, std::move(work));
    while (done.wait_for(std::chrono::seconds(0)) != std::future_status::ready) turn();
    return done.get();
  }
  void turn() {
    EXPECT_TRUE(poller_.wait(core::Duration{2000}));
    server_->flush();
  }

  /// A job of alice that two replicas have computed, and nobody has looked at.
  core::JobId job_with_results() {
    JobAsked asked;
    asked.job = daemon_->events().cluster().next_job();
    asked.user = "alice";
    asked.description.name = "sample";
    asked.description.command = {"true"};
    asked.description.time_limit = core::seconds(60);
    asked.description.outputs = {{.path = "out.txt", .comparator = "exact", .optional = false}};
    EXPECT_TRUE(daemon_->events().tell(asked));
    for (const std::uint32_t replica : {1U, 2U}) {
      EXPECT_TRUE(daemon_->events().tell(ReplicaCommitted{
          .job = asked.job, .replica = core::ReplicaId{replica}, .commitment = {}, .usage = {}}));
    }
    return asked.job;
  }
  void decide(core::JobId job) {
    for (const std::uint32_t replica : {1U, 2U}) {
      ResultRevealed fact;
      fact.job = job;
      fact.replica = core::ReplicaId{replica};
      fact.digest = base::sha256("42");
      EXPECT_TRUE(daemon_->events().tell(fact));
    }
    // What `EventSink::commit` says, which would also start and examine replicas.
    EXPECT_EQ(daemon_->events().cluster().find(job)->phase(), JobPhase::accepted);
  }

  base::testing::Scratch scratch_;
  base::Poller poller_ = value_of(base::Poller::create());
  std::unique_ptr<Daemon> daemon_ = value_of(Daemon::open({.state = scratch_.file("state"),
                                                           .setup = {.file = four_nodes},
                                                           .setup_file = "cluster.yaml",
                                                           .program = "/bin/false",
                                                           .version = "test"},
                                                          poller_));
  std::unique_ptr<base::Workers> workers_ = value_of(base::Workers::create(poller_, 1));
  std::unique_ptr<Api> api_ = value_of(Api::create(poller_, daemon_->api_parts(), *workers_));
  std::unique_ptr<Server> server_ =
      value_of(Server::open({.socket = scratch_.file("socket")}, poller_, *api_));
  std::vector<std::thread> relays_;
  std::unique_ptr<NodeServer> nodes_ = value_of(
      NodeServer::open({.address = "127.0.0.1:0",
                        .receiving = scratch_.file("receiving"),
                        .credentials = std::make_shared<FakeCredentials>()},
                       poller_,
                       {.key_of = {},
                        .task_of = {},
                        .place_of = {},
                        .handed_in = {},
                        .serve_user = [this](base::FileDescriptor connection, std::uint32_t user) {
                          relay(std::move(connection), user);
                        }}));
};

TEST_F(RelayTest, AUserIsWhoHisCredentialSays) {
  for (const std::uint32_t user : {somebody, 0U}) {
    const auto hello = serve([&]() -> Result<protocol::Answer> {
      auto there = connect(address(), user);
      if (!there) return there.error();
      return there->client.call("hello", Json::object());
    });
    ASSERT_TRUE(hello) << hello.error().message;
    EXPECT_EQ(hello->result["user"], user == 0 ? "root" : "uid" + std::to_string(user));
    EXPECT_EQ(hello->result["admin"], user == 0);
  }
  while (server_->connections() > 0) turn();
}

TEST_F(RelayTest, AnInputArrivesWhole) {
  std::string bytes;
  while (bytes.size() < 3'000'000) bytes += std::to_string(bytes.size()) + '\n';
  const std::string path = scratch_.file("input", bytes);
  const auto answer = serve([&] {
    auto there = value_of(connect(address()));
    return there.client.call("input.put", {{"bytes", bytes.size()}},
                             base::FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC)));
  });
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(answer->result["sha256"], core::to_hex(base::sha256(bytes)));
  const auto kept = daemon_->tasks().cache().find(base::sha256(bytes));
  ASSERT_TRUE(kept);
  EXPECT_EQ(base::testing::bytes_of(*kept), bytes);
}

TEST_F(RelayTest, AnInputWithoutRoomIsRefusedAndTheConnectionGoesOn) {
  const std::string path = scratch_.file("input", std::string(1'000'000, 'x'));
  ::setenv("TMPDIR", scratch_.file("nonexistent").c_str(), 1);
  const auto [refused, hello] = serve([&] {
    auto there = value_of(connect(address()));
    auto first =
        there.client.call("input.put", Json::object(),
                          base::FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC)));
    return std::pair(std::move(first), there.client.call("hello", Json::object()));
  });
  ::unsetenv("TMPDIR");
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().message.find("/nonexistent"), std::string::npos);
  EXPECT_TRUE(hello);
}

TEST_F(RelayTest, AFileOfNexadComesBack) {
  const core::JobId job = job_with_results();
  decide(job);
  const JobRecord& record = *daemon_->events().cluster().find(job);
  const std::string folder = daemon_->events().folder_of(record, record.replicas.front());
  fs::create_directories(folder);
  const std::string printed(200'000, 'p');
  std::ofstream(folder + "/stdout") << printed;
  std::ofstream(folder + "/stderr") << "";
  std::ofstream(folder + "/commit.json") << "";
  for (const std::string stream : {"stdout", "stderr"}) {
    const auto answer = serve([&] {
      return value_of(connect(address(), 0))
          .client.call("job.log", {{"job", job.value}, {"replica", 1}, {"stream", stream}});
    });
    ASSERT_TRUE(answer) << answer.error().message;
    ASSERT_TRUE(answer->descriptor.is_open());
    std::string bytes(printed.size() + 1, '\0');
    const ssize_t count = ::pread(answer->descriptor.get(), bytes.data(), bytes.size(), 0);
    EXPECT_EQ(count, stream == "stdout" ? std::ssize(printed) : 0);
    EXPECT_EQ(answer->result["bytes"], count);
  }
}

TEST_F(RelayTest, EventsComeWhileAUserWaits) {
  const core::JobId job = job_with_results();
  std::promise<void> heard;
  auto waiting = std::async(std::launch::async, [&] {
    int events = 0;
    auto there = value_of(connect(address(), 0));
    auto answer =
        there.client.stream("job.wait", {{"job", Json::array({job.value})}}, [&](const Json&) {
          if (++events == 1) heard.set_value();
        });
    return std::pair(std::move(answer), events);
  });
  const auto first = heard.get_future();
  while (first.wait_for(std::chrono::seconds(0)) != std::future_status::ready) turn();
  // Ends without an answer, since nothing but a commit tells the server that the job is decided.
  server_.reset();
  const auto [answer, events] = waiting.get();
  EXPECT_GE(events, 1);
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, ErrorCode::unreachable);
  EXPECT_EQ(answer.error().message, "nexad closed the connection before responding");
}

TEST_F(RelayTest, OnlyWhoMayBeNexadIsBelieved) {
  const auto there = serve([&] { return connect(address(), somebody, 990); });
  ASSERT_FALSE(there);
  EXPECT_EQ(there.error().code, ErrorCode::refused);
}

/// Sends what a user's connection must not begin with, and returns what nexad says.
std::string answer_to(const std::string& address, const Json& greeting) {
  protocol::NodeStream stream(value_of(protocol::connect_to_nexad(address, patience)), patience);
  value_of(protocol::read_message(stream));
  EXPECT_TRUE(protocol::send_message(stream, greeting));
  const auto answer = protocol::read_message(stream);
  return answer ? answer->dump() : answer.error().message;
}

TEST_F(RelayTest, WithoutACredentialForThisConnectionNobodyIsServed) {
  const std::string challenge(64, '0');
  EXPECT_NE(serve([&] {
              return answer_to(address(), {{"user", 1}, {"challenge", challenge}});
            }).find("credential"),
            std::string::npos);
  const Json old{{"user", 1},
                 {"challenge", challenge},
                 {"credential", "0:nexapod user at 127.0.0.1 " + std::to_string(nodes_->port()) +
                                    ' ' + challenge}};
  EXPECT_EQ(serve([&] { return answer_to(address(), old); }),
            "the credential was issued for another connection");
  EXPECT_EQ(server_->connections(), 0U);
}

/// Passes on all that a user and nexad say to each other, as another user could who listens where
/// the first one calls.
void stand_between(const base::FileDescriptor& listener, const std::string& nexad) {
  pollfd called{listener.get(), POLLIN, 0};
  ::poll(&called, 1, 20'000);
  const base::FileDescriptor user(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
  const base::FileDescriptor there = value_of(protocol::connect_to_nexad(nexad, patience));
  std::array<char, 4096> buffer{};
  while (true) {
    std::array<pollfd, 2> ends{{{user.get(), POLLIN, 0}, {there.get(), POLLIN, 0}}};
    ::poll(ends.data(), ends.size(), 20'000);
    const bool from_user = ends[0].revents != 0;
    const ssize_t count =
        ::recv(from_user ? user.get() : there.get(), buffer.data(), buffer.size(), 0);
    if (count <= 0) return;
    ::send(from_user ? there.get() : user.get(), buffer.data(), static_cast<std::size_t>(count),
           MSG_NOSIGNAL);
  }
}

TEST_F(RelayTest, NobodyStandsBetweenAUserAndNexad) {
  const base::FileDescriptor listener = value_of(protocol::listen_for_nodes("127.0.0.1:0"));
  std::thread other([&] { stand_between(listener, address()); });
  const auto there =
      serve([&] { return connect("127.0.0.1:" + std::to_string(protocol::port_of(listener))); });
  other.join();
  ASSERT_FALSE(there);
  EXPECT_EQ(there.error().message, "the credential was issued for another connection");
  EXPECT_EQ(server_->connections(), 0U);
}

TEST_F(RelayTest, AUserWhoDoesNotReadHasOnlySoManyRelays) {
  // Each ends its connection to nexad at once, and goes on.
  const std::string started = scratch_.file("started", "");
  const std::string lasting = scratch_.file("lasting", "");
  const std::string program =
      scratch_.file("relay", "#!/bin/sh\necho >> " + started + "\nexec 3>&-\nwhile test -e " +
                                 lasting + "; do sleep 0.05; done\n");
  fs::permissions(program, fs::perms::owner_all);
  Relays relays(program, poller_, *server_, 2);
  const auto come = [&] {
    relays.start(base::FileDescriptor(::open("/dev/null", O_RDONLY | O_CLOEXEC)), somebody);
    while (server_->connections() > 0) turn();
    return fs::file_size(started);
  };
  EXPECT_EQ(come(), 1U);
  EXPECT_EQ(come(), 2U);
  EXPECT_EQ(come(), 2U);
  fs::remove(lasting);
  while (come() < 3) turn();
}

TEST(RemoteNexad, IsNamedByItsAddressOrAFile) {
  const base::testing::Scratch scratch;
  EXPECT_EQ(value_of(protocol::find_remote_nexad("tcp:head:7310"))->nexad, "head:7310");
  EXPECT_FALSE(value_of(protocol::find_remote_nexad("/run/nexad/socket")));
  const auto named = value_of(protocol::find_remote_nexad(
      scratch.file("client.yaml", "nexad: head:7310\nnexad_user: 990")));
  ASSERT_TRUE(named);
  EXPECT_EQ(named->nexad, "head:7310");
  EXPECT_EQ(named->nexad_user, 990U);
  EXPECT_FALSE(protocol::find_remote_nexad(scratch.file("other.yaml", "nexad: 7")));
}

}  // namespace
}  // namespace nexa::daemon::relay_test
