// Feeds a request to the calls of a daemon, over its socket, as a client would bring it. The host
// is a real one, with a job that is accepted and one that runs, but it never commits, so that
// nothing that is decided becomes a process. Beyond memory safety it checks that every request is
// answered, in the form of an answer, and that the books add up. The calls `agent.*` are made with
// the key of an agent that runs replica 3.1.0.
//
// To found a cluster takes longer than a thousand requests, so what they change stays for a while.

#include <fcntl.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "daemon/api/server.hpp"
#include "daemon/child_main.hpp"
#include "daemon/daemon.hpp"
#include "daemon/store/state_folder.hpp"
#include "protocol/key_names.hpp"
#include "tests/fuzz/temporary_folder.hpp"
#include "worker/fork_server.hpp"

namespace {

using namespace nexa;

constexpr const char* cluster_file = R"(
name: test.example/main
policy: fcfs+easy
nodes:
  - {name: "cpu-[1-4]", tier: cpu, owner: "lab-[1-4]", cores: 1, memory: 2 GiB, stake: 10}
  - {name: hpc-1, tier: hpc, owner: centre, cores: 2, memory: 4 GiB, stake: 100}
validation: {policy: fixed, target_nresults: 2, min_quorum: 2, trusted_tier: hpc}
credits: {price: "flat_per_tier:rates=3600000,fixed=10000", fee: 0.025, bond: 1}
welcome: 1000
)";

/// Of the request behind each one that is tried, whose answer says that the other was served.
constexpr std::uint64_t last_word = 0x5eed'5eed'5eed'5eed;
constexpr int most_changes = 1000;
constexpr std::size_t most_jobs = 1000;

void require(bool condition) {
  if (!condition) std::abort();
}

template <class Value>
Value value_of(core::Result<Value> result) {
  if (!result) std::fprintf(stderr, "%s\n", result.error().message.c_str());
  require(result.has_value());
  return std::move(*result);
}

base::FileDescriptor connected(const std::string& socket) {
  base::FileDescriptor client = value_of(protocol::connect_to(socket));
  require(::fcntl(client.get(), F_SETFL, O_NONBLOCK) == 0);
  return client;
}

class IgnoringResponder final : public daemon::Responder {
 public:
  void send_event(const nlohmann::ordered_json& /*event*/) override {}
  void answer(daemon::CallOutcome /*outcome*/) override {}
  [[nodiscard]] bool is_connected() const override { return true; }
};

class Daemon {
 public:
  Daemon() {
    ask_for_job();
    for (const std::uint32_t replica : {1U, 2U}) {
      require(daemon_->events()
                  .tell(daemon::ReplicaCommitted{.job = core::JobId{1},
                                                 .replica = core::ReplicaId{replica},
                                                 .commitment = {},
                                                 .usage = {}})
                  .has_value());
    }
    for (const std::uint32_t replica : {1U, 2U}) {
      daemon::ResultRevealed fact;
      fact.job = core::JobId{1};
      fact.replica = core::ReplicaId{replica};
      fact.digest = base::sha256("42");
      require(daemon_->events().tell(fact).has_value());
    }
    require(daemon_->events().cluster().find(core::JobId{1})->phase() ==
            daemon::JobPhase::accepted);
    ask_for_job();
    add_agent();
  }

  /// The fuzzer cannot guess the head of the chain, and writes "head" for it.
  void serve_agent(protocol::Request request) {
    daemon::Caller caller;
    caller.agent = daemon_->events().cluster().find_node("desk")->id;
    if (request.with.contains("previous") && request.with["previous"] == "head") {
      request.with["previous"] = core::to_hex(daemon_->backends().agents().head_of(*caller.agent));
    }
    api_->serve(request.call, caller, std::move(request.with), {},
                std::make_shared<IgnoringResponder>(), request.id % 2 == 0);
    daemon_->backends().agents().advance(daemon_->events().now());
    daemon_->events().cluster().check();
    ++changes_;
  }

  /// Sends a line and reads what comes back; `may_wait` if that may be nothing.
  void serve(const std::string& line, bool may_wait) {
    const core::Time before = daemon_->events().cluster().time();
    require(client_.send(line + '\n').has_value());
    const protocol::Request hello{
        .id = last_word, .call = "hello", .with = nlohmann::ordered_json::object()};
    require(client_.send(to_line(hello)).has_value());
    bool served = false;
    bool answered = false;
    while (!served || !(answered || may_wait)) {
      require(client_.flush().has_value());
      require(poller_.wait(core::Duration{10'000}).has_value());
      server_->flush();
      require(value_of(client_.feed()));
      while (const auto text = client_.next()) {
        const protocol::Reply reply = value_of(protocol::parse_reply(text->text));
        if (reply.kind == protocol::Reply::Kind::error) require(!reply.error.error.message.empty());
        if (reply.id == last_word) {
          served = true;
        } else if (reply.kind != protocol::Reply::Kind::event) {
          answered = true;
        }
      }
    }
    // What waits stays an open call of its connection, which may have a few of them.
    if (!answered) client_ = protocol::LineChannel(connected(folder_.path() + "/socket"));
    if (daemon_->events().cluster().time() == before) return;
    ++changes_;
    daemon_->events().cluster().check();
  }

  [[nodiscard]] bool is_worn_out() const {
    return changes_ >= most_changes || daemon_->events().cluster().jobs().size() >= most_jobs;
  }

 private:
  void add_agent() {
    daemon::AgentJoined joined;
    joined.node.name = joined.node.owner = "desk";
    joined.node.tier = "cpu";
    joined.offer.memory_kib = 1 << 21;
    joined.key =
        base::NoteKey(protocol::node_name("test.example/main", "desk"),
                      base::NoteAlgorithm::ed25519, base::SigningKey::generate().public_key())
            .to_text();
    require(daemon_->events().tell(joined).has_value());
    require(daemon_->events().tell(daemon::AgentSeen{"desk", true, false}).has_value());
    ask_for_job("desk");
    daemon_->backends().agents().submit({core::JobId{3}, core::ReplicaId{1}, 0});
  }

  void ask_for_job(const std::string& agent = {}) {
    daemon::JobAsked fact;
    fact.description.offsite = !agent.empty();
    fact.description.provider = agent;
    fact.job = daemon_->events().cluster().next_job();
    fact.user = "alice";
    fact.description.name = "sample";
    fact.description.command = {"true"};
    fact.description.time_limit = core::seconds(60);
    fact.description.outputs = {{.path = "out.txt", .comparator = "exact", .optional = false}};
    require(daemon_->events().tell(fact).has_value());
  }

  TemporaryFolder folder_;
  base::Poller poller_ = value_of(base::Poller::create());
  std::unique_ptr<daemon::Daemon> daemon_ =
      value_of(daemon::Daemon::open({.state = folder_.path() + "/state",
                                     .setup = {.file = cluster_file},
                                     .setup_file = "cluster.yaml",
                                     .program = "/proc/self/exe",
                                     .version = "fuzz"},
                                    poller_));
  std::unique_ptr<base::Workers> workers_ = value_of(base::Workers::create(poller_, 1));
  std::unique_ptr<daemon::Api> api_ =
      value_of(daemon::Api::create(poller_, daemon_->api_parts(), *workers_));
  std::unique_ptr<daemon::Server> server_ =
      value_of(daemon::Server::open({.socket = folder_.path() + "/socket"}, poller_, *api_));
  protocol::LineChannel client_{connected(folder_.path() + "/socket")};
  int changes_ = 0;
};

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* count, char*** arguments);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

/// The host tries with a process of this program whether there are sandboxes, before it takes jobs.
extern "C" int LLVMFuzzerInitialize(int* count, char*** arguments) {
  const bool is_server = *count > 1 && (*arguments)[1] == worker::fork_server_mode;
  if (is_server) std::_Exit(worker::serve_forks(*count, *arguments, daemon::run_child));
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static std::unique_ptr<Daemon> daemon;
  const std::string text(data, data + size);
  const std::string line = text.substr(0, text.find('\n'));
  const auto request = protocol::parse_request(line);
  // Archives and proofs are made of what is on disk, so that the host would commit, and start jobs.
  if (request && (request->id == last_word || request->call == "job.archive" ||
                  request->call.starts_with("ledger.")))
    return 0;
  if (!daemon || daemon->is_worn_out()) {
    daemon.reset();
    daemon = std::make_unique<Daemon>();
  }
  if (request && request->call.starts_with("agent.")) {
    daemon->serve_agent(*request);
    return 0;
  }
  daemon->serve(line, request && request->call == "job.wait");
  return 0;
}
