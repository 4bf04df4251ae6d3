#include "worker/node_replica.hpp"

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include <cstdlib>
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "base/os/subprocess.hpp"
#include "protocol/replica_task.hpp"
#include "validator/checks/check_verdict.hpp"
#include "worker/checks/check_delivery.hpp"
#include "worker/checks/check_replica.hpp"
#include "worker/executor.hpp"
#include "worker/node_client.hpp"
#include "worker/node_spool.hpp"
#include "worker/replica_folder.hpp"
#include "worker/slurm_node.hpp"

namespace nexa::worker {
namespace {

using core::ErrorCode;
using core::Result;
using Clock = std::chrono::steady_clock;

constexpr int exit_no_success = 1;
constexpr int exit_wrong_call = 2;
constexpr int exit_of_signals = 128;
/// The spool is as good a place, and others wait for the node.
constexpr std::chrono::seconds longest_handing_in{10};
constexpr std::chrono::seconds longest_without_entry{10};
/// What took no longer is handed in before it is on this disk, which other jobs may keep busy for
/// seconds. If the machine fails in between, it is computed anew.
constexpr std::chrono::seconds soon_computed_anew{10};
/// A job that takes no longer finds the connection still open. Longer ones do not keep nexad from
/// others for the milliseconds that a second connection takes.
constexpr timespec longest_held_connection{.tv_sec = 0, .tv_nsec = 100'000'000};
constexpr std::chrono::seconds pause_between_looks{5};
constexpr std::chrono::seconds longest_between_looks{60};
constexpr std::size_t longest_failure = std::size_t{8} << 20;
/// More is handed in by itself, so that a connection that is torn costs little.
constexpr std::uint64_t most_bytes_together = std::uint64_t{16} << 20;

/// A connection to nexad that is made when it is needed, and another one after an error.
class Connection {
 public:
  explicit Connection(const Node& node) : node_(node) {}

  Result<protocol::ReplicaTask> fetch_task(const SpoolEntry& entry) {
    return over([&](NodeClient& client) { return client.fetch_task(entry.key(), entry.input()); });
  }
  Result<void> hand_in(const std::vector<NodeClient::HandIn>& results) {
    return over([&](NodeClient& client) { return client.hand_in(results); });
  }
  /// Returns the pause until the next offer.
  core::Duration offer_logs(const SpoolEntry& entry) {
    if (protocol::bytes_in(protocol::read_printed(entry.replica(), {}, 1)) == 0) {
      return pause_between_looks;
    }
    const auto pause =
        over([&](NodeClient& client) { return client.offer_logs(entry.key(), entry.replica()); });
    close();
    if (pause) return *pause;
    return pause.error().code == ErrorCode::unsupported ? std::chrono::hours(24)
                                                        : longest_between_looks;
  }
  [[nodiscard]] bool is_open() const { return client_.has_value(); }
  void close() { client_.reset(); }

 private:
  template <class Use>
  auto over(Use use) -> decltype(use(std::declval<NodeClient&>())) {
    if (!client_) {
      auto connected = node_.connect();
      if (!connected) return connected.error();
      client_ = std::move(*connected);
    }
    auto done = use(*client_);
    if (!done) client_.reset();
    return done;
  }

  const Node& node_;
  std::optional<NodeClient> client_;
};

/// Waits for one that --node-deliver looks into just now.
Result<SpoolEntry> take_entry(const std::string& spool, const core::ReplicaAttempt& replica) {
  const auto end = Clock::now() + longest_without_entry;
  while (true) {
    auto entry = SpoolEntry::take(spool, replica, true);
    if (!entry) return entry.error();
    if (*entry) return std::move(**entry);
    if (Clock::now() > end) {
      return core::make_error(ErrorCode::conflict,
                              "replica " + to_text(replica) + " is already running on this node");
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

Result<protocol::ReplicaTask> fetch(Connection& nexad, const SpoolEntry& entry) {
  if (auto cleared = entry.clear(); !cleared) return cleared.error();
  return nexad.fetch_task(entry);
}

/// What is of nexad's machine in a task becomes what is of this one.
Result<void> write_task(const Node& node, const SpoolEntry& entry, protocol::ReplicaTask task) {
  task.node_key_file = node.link.key;
  task.images = node.link.spool + "/images";
  task.copy_from.clear();
  task.has_gpus_assigned = true;
  // For podman. The environment that Slurm gives a replica has no proxy, and no sandbox inherits
  // it.
  for (const auto& [name, value] :
       {std::pair("https_proxy", &node.link.https_proxy), {"no_proxy", &node.link.no_proxy}}) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): there is one thread.
    if (!task.container.empty() && !value->empty()) ::setenv(name, value->c_str(), 1);
  }
  if (task.native) task.native->compared.caches = node.link.caches;
  return write_record(entry.replica() + "/task.json", protocol::to_json(task));
}

/// Runs the executor in a process of its own, which it changes for good. Who ends this one, such as
/// Slurm with the job, ends the executor, and its failure is still handed in. False where it has
/// left nothing, since it was killed or could not begin.
bool run_executor_of(const SpoolEntry& entry, Connection& nexad) {
  // Where its end is ignored, a child leaves no exit status.
  ::signal(SIGCHLD, SIG_DFL);
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGCHLD);
  const sigset_t child_alone = signals;
  for (const int number : {SIGTERM, SIGINT}) ::sigaddset(&signals, number);
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  const auto child = base::run_in_child("the executor in " + entry.replica(), [&] {
    nexad.close();
    ::sigprocmask(SIG_UNBLOCK, &child_alone, nullptr);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    return run_executor(entry.replica());
  });
  if (!child) {
    say(child.error());
    return false;
  }
  std::optional<int> status;
  auto next_offer = Clock::now() + pause_between_looks;
  while (!(status = child->try_wait())) {
    const timespec until_offer{
        .tv_sec = std::max<std::time_t>(
            std::chrono::ceil<std::chrono::seconds>(next_offer - Clock::now()).count(), 1),
        .tv_nsec = 0};
    const int number = ::sigtimedwait(&signals, nullptr,
                                      nexad.is_open() ? &longest_held_connection : &until_offer);
    if (number < 0) {
      nexad.close();
      if (Clock::now() >= next_offer) next_offer = Clock::now() + nexad.offer_logs(entry);
    } else if (number != SIGCHLD) {
      child->signal(number);
    }
  }
  if (*status < 0) {
    std::fprintf(stderr, "nexad: the executor was killed by signal %d\n", -*status);
  }
  return *status == 0;
}

/// The exit status that a shell would give for what an executor has left.
int status_of(const std::string& result) {
  const auto text = base::read_file(result + "/failed.json", longest_failure);
  if (!text) return 0;
  const auto failure = protocol::parse_replica_failure(*text, "failed.json");
  if (!failure) return exit_no_success;
  std::fprintf(stderr, "nexad: the replica failed: %s\n", failure->message.c_str());
  switch (failure->how) {
    case protocol::FailedHow::exit_status:
      return failure->exit_status;
    case protocol::FailedHow::signal:
      return exit_of_signals + failure->exit_status;
    case protocol::FailedHow::wall_limit:
    case protocol::FailedHow::memory_limit:
      return exit_of_signals + SIGKILL;
    case protocol::FailedHow::cancelled:
      return exit_of_signals + SIGTERM;
    default:
      return exit_no_success;
  }
}

/// Runs the replica, and hands in what came of it. The exit status; nothing if there is a result
/// that nexad did not take at once.
std::optional<int> run_task(const Node& node, const SpoolEntry& entry) {
  Connection nexad(node);
  const auto task = patiently(longest_without_nexad, [&] { return fetch(nexad, entry); });
  const auto written = task ? write_task(node, entry, *task) : task.error();
  if (!written) {
    say(written.error());
    entry.remove();
    // nexad submits the replica again for another node. Nothing of the user's has failed.
    if (!task && task.error().code == ErrorCode::conflict) return 0;
    return written.error().code == ErrorCode::unreachable ? exit_try_again : exit_no_success;
  }
  const auto begun = Clock::now();
  if (!run_executor_of(entry, nexad)) {
    entry.remove();
    return exit_killed;
  }
  const bool is_soon_made = Clock::now() - begun < soon_computed_anew;
  const NodeClient::HandIn result{.replica = entry.key(), .folder = entry.replica()};
  if (is_soon_made && nexad.hand_in({result})) {
    const int status = status_of(entry.replica());
    entry.remove();
    return status;
  }
  if (const auto kept = entry.keep(); !kept) {
    say(kept.error());
    entry.remove();
    return exit_no_success;
  }
  return std::nullopt;
}

/// Hands in the result that the spool keeps. The exit status of the replica.
int deliver(const Node& node, const SpoolEntry& entry) {
  const int status = status_of(entry.result());
  const NodeClient::HandIn result{.replica = entry.key(), .folder = entry.result()};
  Connection nexad(node);
  const auto done = patiently(longest_handing_in, [&] { return nexad.hand_in({result}); });
  if (done) {
    entry.remove();
  } else {
    say(done.error());
    std::fprintf(stderr, "nexad: the result stays in '%s' until it is uploaded\n",
                 node.link.spool.c_str());
    // These say that there is nothing in the spool.
    if (status == exit_try_again || status == exit_killed) return exit_no_success;
  }
  return status;
}

// --- delivery

std::uint64_t bytes_below(const std::string& folder) {
  std::uint64_t bytes = 0;
  std::error_code error;
  std::filesystem::recursive_directory_iterator at(folder, error);
  for (; !error && at != std::filesystem::recursive_directory_iterator(); at.increment(error)) {
    std::error_code no_file;
    if (!at->is_symlink(no_file) && at->is_regular_file(no_file)) bytes += at->file_size(no_file);
  }
  return bytes;
}

/// Hands in the results of a spool, small ones together.
class Delivery {
 public:
  explicit Delivery(const Node& node) : spool_(node.link.spool), nexad_(node) {}

  /// Everything that is there. Errors: the last one.
  Result<void> deliver_all() {
    const auto replicas = replicas_in(spool_);
    if (!replicas) return replicas.error();
    failure_ = {};
    for (const core::ReplicaAttempt& replica : *replicas) {
      auto entry = SpoolEntry::take(spool_, replica, false);
      if (!entry) return entry.error();
      if (!*entry) continue;
      if (!(*entry)->has_result()) {
        (*entry)->remove();
        continue;
      }
      const std::uint64_t bytes = bytes_below((*entry)->result());
      if (bytes_ + bytes > most_bytes_together) send();
      if (is_unreachable()) return failure_;
      entries_.push_back(std::move(**entry));
      bytes_ += bytes;
      if (entries_.size() == protocol::most_handed_in) send();
    }
    send();
    return failure_;
  }

 private:
  void send() {
    const std::vector<SpoolEntry> entries = std::exchange(entries_, {});
    bytes_ = 0;
    if (entries.empty() || hand_in(entries)) return;
    // One that nexad does not take must not keep the others from it.
    for (std::size_t i = 0; entries.size() > 1 && i < entries.size(); ++i) {
      if (is_unreachable()) return;
      hand_in({&entries[i], 1});
    }
  }

  bool hand_in(std::span<const SpoolEntry> entries) {
    std::vector<NodeClient::HandIn> results;
    for (const SpoolEntry& entry : entries) {
      results.push_back({.replica = entry.key(), .folder = entry.result()});
    }
    if (auto done = nexad_.hand_in(results); !done) {
      failure_ = done;
      return false;
    }
    for (const SpoolEntry& entry : entries) entry.remove();
    return true;
  }

  [[nodiscard]] bool is_unreachable() const {
    return !failure_ && failure_.error().code == ErrorCode::unreachable;
  }

  const std::string& spool_;
  Connection nexad_;
  std::vector<SpoolEntry> entries_;  ///< that are to be sent
  std::uint64_t bytes_ = 0;          ///< of them
  Result<void> failure_;
};

}  // namespace

int run_node_replica(const std::string& config, const std::string& replica,
                     const std::string& name) {
  const auto key = core::parse_replica_attempt(replica);
  if (!key) {
    std::fprintf(stderr, "nexad: invalid replica ID '%s'; expected one such as 12.1.0\n",
                 replica.c_str());
    return exit_wrong_call;
  }
  const auto node = Node::open(config, name);
  if (!node) return exit_wrong_call;
  if (validator::checks::is_check(key->job)) return checks::run_check_replica(*node, *key);
  const auto entry = take_entry(node->link.spool, *key);
  if (!entry) {
    say(entry.error());
    return exit_no_success;
  }
  if (!entry->has_result()) {
    if (const auto status = run_task(*node, *entry)) return *status;
  }
  return deliver(*node, *entry);
}

int run_node_delivery(const std::string& config, const std::string& name) {
  const auto node = Node::open(config, name);
  if (!node) return exit_wrong_call;
  std::string told;
  std::chrono::seconds pause = pause_between_looks;
  checks::CheckDelivery check_delivery(*node);
  while (true) {
    auto done = Delivery(*node).deliver_all();
    if (auto served = check_delivery.serve(); done) done = std::move(served);
    if (!done && done.error().message != told) say(done.error());
    told = done ? std::string() : done.error().message;
    pause = done ? pause_between_looks : std::min(2 * pause, longest_between_looks);
    std::this_thread::sleep_for(pause);
  }
}

}  // namespace nexa::worker
