// Hands in the results of many replicas at once, as the nodes of a Slurm cluster do after nexad was
// away: `hand_in_replicas NODE_CONFIG` reads lines such as `12.1.0 n3`, runs all these replicas,
// and only then measures how long nexad takes to have the results on its disk. Prints the seconds.

#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "base/crypto/key_file.hpp"
#include "base/os/atomic_file.hpp"
#include "formats/config/node_link_file.hpp"
#include "worker/executor.hpp"
#include "worker/node_client.hpp"

namespace {

using namespace nexa;
using Replicas = std::vector<core::ReplicaAttempt>;
namespace fs = std::filesystem;

void require(bool is_well, const std::string& message) {
  if (is_well) return;
  std::fprintf(stderr, "hand_in_replicas: %s\n", message.c_str());
  std::_Exit(1);
}

template <class Value>
Value need(core::Result<Value> result) {
  require(result.has_value(), result ? "" : result.error().message);
  return std::move(*result);
}

struct Node {
  Node(const std::string& config, std::string its_name, Replicas its_replicas)
      : name(std::move(its_name)), replicas(std::move(its_replicas)) {
    base::Diagnostics diagnostics;
    link = need(formats::load_node_link(config, name, diagnostics));
    key = std::make_unique<base::NoteSigner>(need(base::read_key_file(link.key)));
    munge = std::make_unique<base::Munge>(link.munge_socket);
  }

  [[nodiscard]] worker::NodeClient connect() const {
    return need(worker::NodeClient::connect(
        link.nexad, {.name = name, .key = key->signing_key(), .nexad_user = link.nexad_user},
        *munge));
  }

  [[nodiscard]] std::string folder_of(const core::ReplicaAttempt& replica) const {
    return link.spool + "/bench/" + to_text(replica);
  }

  std::string name;
  Replicas replicas;
  formats::NodeLinkFile link;
  std::unique_ptr<base::NoteSigner> key;
  std::unique_ptr<base::Munge> munge;
};

/// Each executor has a process of its own, since it changes that for good.
void run(const Node& node) {
  worker::NodeClient client = node.connect();
  for (const core::ReplicaAttempt& replica : node.replicas) {
    const std::string folder = node.folder_of(replica);
    fs::create_directories(folder + "/input");
    protocol::ReplicaTask task = need(client.fetch_task(replica, folder + "/input"));
    task.node_key_file = node.link.key;
    const auto written = base::write_file(folder + "/task.json", to_json(task));
    require(written.has_value(), "the task cannot be written");
    const pid_t child = ::fork();
    if (child == 0) {
      const auto done = worker::execute_replica(folder);
      require(done.has_value(), done ? "" : done.error().message);
      std::_Exit(0);
    }
    int status = 0;
    require(::waitpid(child, &status, 0) == child && status == 0, "a replica did not run");
    require(fs::exists(folder + "/commit.json"), "a replica has failed: see " + folder);
  }
}

void hand_in(const Node& node) {
  worker::NodeClient client = node.connect();
  for (std::size_t first = 0; first < node.replicas.size(); first += protocol::most_handed_in) {
    std::vector<worker::NodeClient::HandIn> results;
    const std::size_t end = std::min(first + protocol::most_handed_in, node.replicas.size());
    for (std::size_t i = first; i < end; ++i) {
      results.push_back({node.replicas[i], node.folder_of(node.replicas[i])});
    }
    const auto done = client.hand_in(results);
    require(done.has_value(), done ? "" : done.error().message);
  }
}

}  // namespace

int main(int count, char** words) {
  require(count == 2, "usage: hand_in_replicas NODE_CONFIG < REPLICAS");
  std::map<std::string, Replicas> replicas;
  for (std::string key, node; std::cin >> key >> node;) {
    const auto replica = core::parse_replica_attempt(key);
    require(replica.has_value(), "'" + key + "' names no replica");
    replicas[node].push_back(*replica);
  }
  std::vector<Node> nodes;
  for (auto& [name, its_replicas] : replicas) {
    nodes.emplace_back(words[1], name, std::move(its_replicas));
  }
  std::vector<pid_t> runners;
  for (const Node& node : nodes) {
    const pid_t runner = ::fork();
    if (runner == 0) {
      run(node);
      std::_Exit(0);
    }
    runners.push_back(runner);
  }
  for (const pid_t runner : runners) {
    int status = 0;
    require(::waitpid(runner, &status, 0) == runner && status == 0, "not all replicas have run");
  }
  const auto begin = std::chrono::steady_clock::now();
  std::vector<std::thread> threads;
  threads.reserve(nodes.size());
  for (const Node& node : nodes) threads.emplace_back(hand_in, std::cref(node));
  for (std::thread& thread : threads) thread.join();
  const std::chrono::duration<double> time = std::chrono::steady_clock::now() - begin;
  std::printf("%.6f\n", time.count());
}
