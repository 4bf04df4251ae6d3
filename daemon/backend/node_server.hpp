#pragma once

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "base/crypto/munge.hpp"
#include "base/os/group_commit.hpp"
#include "base/os/main_thread.hpp"
#include "base/os/poller.hpp"
#include "core/result.hpp"
#include "core/time.hpp"
#include "daemon/backend/check_link.hpp"
#include "daemon/backend/executors.hpp"
#include "protocol/node_link.hpp"
#include "protocol/node_stream.hpp"
#include "protocol/printed_logs.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::daemon {

using protocol::LogWish;

/// Where the folder of a replica goes that a node hands in, and what there may be in it.
struct HandInPlace {
  std::string folder;
  protocol::TaskLimits limits;  ///< of its task
};

/// What nexad does for nodes. All are called in its one thread, and must not block it.
struct NodeHandlers {
  /// Errors: `not_found`; the node is told.
  protocol::KeyOfNode key_of;
  /// The task of a replica, with the paths of its inputs on this machine. What else is of this
  /// machine alone in it, the node replaces. Errors go to the node, which gives up, except for
  /// `unreachable`: then it tries again for a while.
  std::function<core::Result<protocol::ReplicaTask>(const core::ReplicaAttempt&,
                                                    const std::string& node)>
      task_of;
  /// Nothing where its result is not wanted any more: the node forgets it. After an error the node
  /// keeps it, and tries again later.
  std::function<core::Result<std::optional<HandInPlace>>(const core::ReplicaAttempt&,
                                                         const std::string& node)>
      place_of;
  /// The folder is in its place, whole and on disk. Called again when a node hands in again what is
  /// there. Not called for what was handed in when nexad ended: whoever starts it has to look.
  std::function<void(const core::ReplicaAttempt&)> handed_in;
  /// Makes safe what the others have decided, once for all that were called together, before any
  /// node hears of it. After an error of it no node hears anything any more.
  std::function<core::Result<void>()> commit = nullptr;
  /// Goes on with the connection of a user, who has proven who that is. Without it users are
  /// refused.
  std::function<void(base::FileDescriptor connection, std::uint32_t user)> serve_user = nullptr;
  protocol::KeyOffer offer_key = nullptr;
  /// Gets the host class in the handshake of an authenticated node.
  std::function<void(const std::string& node, const std::string& host_class)> class_reported =
      nullptr;
  CheckDesk* checks = nullptr;  ///< must outlive the server
  /// Gets what a running replica has printed.
  std::function<LogWish(const core::ReplicaAttempt&, const std::string& node,
                        const protocol::PrintedLogs&)>
      printed = nullptr;
};

/// Gives the nodes of a Slurm cluster the tasks of replicas, and takes what came of them.
///
/// Each connection has a thread while it lasts, since files of any size go over it; the one thread
/// of nexad only answers questions. A stranger has some seconds to prove that it is a node, and if
/// there are too many strangers, the one who has taken longest goes. No node can use up what all
/// need.
class NodeServer {
 public:
  struct Options {
    std::string address;  ///< `host:port`; empty: it serves only what it adopts
    /// Folder for what has not come whole yet, which is made or emptied. It must be on the file
    /// system of all places.
    std::string receiving;
    std::shared_ptr<base::CredentialService> credentials;
    core::Duration patience = core::seconds(60);  ///< see `NodeStream`
    core::Duration patience_with_strangers = core::seconds(5);
    std::size_t most_connections = 512;
    std::size_t most_connections_of_node = 128;
    std::size_t most_strangers = 64;
  };

  /// `poller` must outlive the server. Errors: those of `listen_for_nodes`, and of the folder.
  static core::Result<std::unique_ptr<NodeServer>> open(Options options, base::Poller& poller,
                                                        NodeHandlers handlers);
  NodeServer(const NodeServer&) = delete;
  NodeServer& operator=(const NodeServer&) = delete;
  /// Ends all connections; nodes will come again.
  ~NodeServer();

  /// Serves a connected socket that does not block. False: there are too many connections.
  bool adopt(base::FileDescriptor socket);

  [[nodiscard]] unsigned port() const { return protocol::port_of(listener_); }
  [[nodiscard]] std::size_t connections() const { return sessions_.size(); }

 private:
  struct Session;

  NodeServer(Options options, base::Poller& poller, NodeHandlers handlers);
  void accept();
  void begin(base::FileDescriptor socket);
  void make_room_for_strangers();
  core::Result<void> admit(Session& session, const std::string& node);

  // In the threads of sessions.
  void serve_sessions();
  void serve(Session& session);
  core::Result<void> answer_requests(Session& session);
  core::Result<void> hand_over_user(Session& session, const protocol::Introduction& said);
  core::Result<void> send_task(protocol::NodeStream& stream, const std::string& node,
                               const std::string& replica);
  core::Result<void> take_printed(protocol::NodeStream& stream, const std::string& node,
                                  const nlohmann::ordered_json& request);
  core::Result<void> take_results(protocol::NodeStream& stream, const std::string& node,
                                  const std::vector<core::ReplicaAttempt>& replicas);

  Options options_;
  base::Poller& poller_;
  NodeHandlers handlers_;
  base::FileDescriptor listener_;
  std::unique_ptr<base::MainThread> main_;
  std::unique_ptr<base::GroupCommit> places_;
  std::map<std::uint64_t, std::unique_ptr<Session>> sessions_;  ///< the oldest first
  std::uint64_t last_session_ = 0;
  std::atomic<std::uint64_t> last_received_{0};  ///< names of folders in `receiving`

  std::mutex mutex_;  ///< of what follows
  std::condition_variable wanted_;
  std::deque<Session*> begun_;  ///< that wait for a thread
  std::size_t idle_ = 0;        ///< threads that wait for a session
  bool stopping_ = false;
  std::vector<std::thread> threads_;  ///< for the one thread; never fewer again
};

}  // namespace nexa::daemon
