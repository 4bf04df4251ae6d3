#include "daemon/api/api.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "daemon/daemon.hpp"
#include "tests/base/scratch.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::api_test {
namespace {

using Json = nlohmann::ordered_json;

/// A transport without a socket.
struct Recorder final : Responder {
  void send_event(const Json& event) override { events.push_back(event); }
  void answer(CallOutcome answered) override { outcome = std::move(answered); }
  [[nodiscard]] bool is_connected() const override { return connected; }

  [[nodiscard]] const Json& result() const { return std::get<CallAnswer>(outcome.value()).result; }
  [[nodiscard]] core::ErrorCode error() const {
    return std::get<protocol::CallError>(outcome.value()).error.code;
  }

  std::vector<Json> events;
  std::optional<CallOutcome> outcome;
  bool connected = true;
};

class ApiTest : public ::testing::Test {
 protected:
  std::shared_ptr<Recorder> call(const std::string& user, const std::string& name, Json params) {
    auto recorder = std::make_shared<Recorder>();
    api_->serve(name, {.user = user, .is_admin = user == "root"}, std::move(params), {}, recorder);
    return recorder;
  }
  void submit_as_alice() {
    ASSERT_TRUE(daemon_->events().tell(
        JobAsked{.job = core::JobId{1}, .user = "alice", .description = small_job()}));
  }
  void cancel_as_alice() {
    call("alice", "job.cancel", {{"job", 1U}});
    ASSERT_TRUE(daemon_->events().commit());
  }

  [[nodiscard]] bool is_asked_to_stop() const { return api_->is_asked_to_stop(); }
  void drop_disconnected() { api_->drop_disconnected(); }

 private:
  base::testing::Scratch scratch_;
  base::Poller poller_ = *base::Poller::create();
  std::unique_ptr<Daemon> daemon_ = *Daemon::open({.state = scratch_.file("state"),
                                                   .setup = {.file = four_nodes},
                                                   .setup_file = "cluster.yaml",
                                                   .program = "/bin/false",
                                                   .version = "test"},
                                                  poller_);
  std::unique_ptr<base::Workers> workers_ = *base::Workers::create(poller_, 1);
  std::unique_ptr<Api> api_ = *Api::create(poller_, daemon_->api_parts(), *workers_);
};

TEST_F(ApiTest, AuthorizesCallersOfAnyTransport) {
  submit_as_alice();
  EXPECT_EQ(call("alice", "hello", Json::object())->result()["user"], "alice");
  EXPECT_EQ(call("bob", "job.show", {{"job", 1U}})->error(), core::ErrorCode::not_found);
  EXPECT_EQ(call("bob", "daemon.stop", Json::object())->error(), core::ErrorCode::refused);
  EXPECT_FALSE(is_asked_to_stop());
  call("root", "daemon.stop", Json::object());
  EXPECT_TRUE(is_asked_to_stop());
}

TEST_F(ApiTest, AnswersAWaitingCallUnlessItsClientHasDisconnected) {
  submit_as_alice();
  const auto stays = call("alice", "job.wait", {{"job", Json::array({1U})}});
  const auto leaves = call("alice", "job.wait", {{"job", Json::array({1U})}});
  EXPECT_EQ(stays->events.size(), 1U);
  EXPECT_FALSE(stays->outcome);
  leaves->connected = false;
  drop_disconnected();

  cancel_as_alice();
  EXPECT_EQ(stays->result()["jobs"][0]["outcome"], "cancelled");
  EXPECT_FALSE(leaves->outcome);
}

}  // namespace
}  // namespace nexa::daemon::api_test
