#include "protocol/client.hpp"

#include <poll.h>
#include <pwd.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>
#include "base/crypto/sack.hpp"
#include "protocol/retry.hpp"

namespace nexa::protocol {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;
using Json = nlohmann::ordered_json;

constexpr int tick_ms = 50;

/// The account that the daemon of a whole machine runs as.
bool is_account_of_nexad(std::uint32_t user) {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> buffer{};
  const int failed = ::getpwnam_r("nexa", &entry, buffer.data(), buffer.size(), &found);
  return failed == 0 && found != nullptr && found->pw_uid == user;
}

bool is_trusted(std::uint32_t user) {
  return user == 0 || user == ::geteuid() || is_account_of_nexad(user);
}

core::Error connection_lost() {
  return make_error(ErrorCode::unreachable, "nexad closed the connection before responding",
                    "see nexad's log; the request may have been executed");
}

}  // namespace

Result<Client> Client::connect(const std::string& path) {
  const auto remote = find_remote_nexad(path);
  if (!remote) return remote.error();
  if (*remote) {
    auto client = connect_remotely(**remote);
    if (client) client->path_ = path;
    return client;
  }
  auto socket = connect_to(path);
  if (!socket) return std::move(socket).error();
  const auto peer = peer_of(socket->get());
  if (!peer) return peer.error();
  if (!is_trusted(peer->user)) {
    return make_error(
        ErrorCode::refused,
        "the process listening on '" + path + "' runs as UID " + std::to_string(peer->user),
        "only root, the account 'nexa' and your own account are trusted");
  }
  Client client(*std::move(socket));
  client.path_ = path;
  return client;
}

Result<void> Client::reconnect() {
  auto next = connect(path_);
  if (!next) return next.error();
  channel_ = std::move(next->channel_);
  remote_ = std::move(next->remote_);
  return {};
}

Result<Client> Client::connect(const ApiServer& server) {
  auto api = ApiClient::create(server);
  if (!api) return api.error();
  Client client{base::FileDescriptor()};
  client.api_ = std::move(*api);
  return client;
}

Result<Client> Client::connect_remotely(const formats::NodeLinkFile& nexad) {
  const auto credentials = base::credentials_of(nexad);
  const UserIdentity identity{.user = ::geteuid(), .may_be_nexad = [&nexad](std::uint32_t user) {
                                return is_trusted(user) || user == nexad.nexad_user;
                              }};
  auto remote = RemoteClient::connect(nexad.nexad, *credentials, identity, nexad.fingerprint);
  if (!remote) return remote.error();
  Client client((*remote)->take_socket());
  client.remote_ = std::move(*remote);
  return client;
}

Result<void> Client::wait_for(short events) {
  while (true) {
    if (tick_ && !tick_()) {
      return make_error(ErrorCode::conflict, "interrupted while waiting for nexad");
    }
    pollfd watched{.fd = channel_.descriptor(), .events = events, .revents = 0};
    const int ready = ::poll(&watched, 1, tick_ ? tick_ms : -1);
    if (ready > 0) return {};
    if (ready < 0 && errno != EINTR) return base::system_error("wait for", "nexad", errno);
  }
}

Result<void> Client::send_all() {
  // The socket blocks, so that one call sends all of a line that the daemon reads.
  while (channel_.wants_to_write()) {
    if (auto ready = wait_for(POLLOUT); !ready) return ready;
    if (auto sent = channel_.flush(); !sent) return connection_lost();
  }
  return {};
}

Result<Line> Client::next_line() {
  while (true) {
    if (auto line = channel_.next()) return std::move(*line);
    if (auto ready = wait_for(POLLIN); !ready) return ready.error();
    const auto more = channel_.feed();
    if (!more) {
      return more.error().code == ErrorCode::io ? connection_lost() : more.error();
    }
    if (!*more) return connection_lost();
  }
}

Result<Answer> Client::call(std::string_view name, Json with, base::FileDescriptor descriptor) {
  return stream(name, std::move(with), {}, std::move(descriptor));
}

Result<Answer> Client::stream(std::string_view name, Json with,
                              const std::function<void(const Json&)>& on_event,
                              base::FileDescriptor descriptor) {
  pointer_.clear();
  if (api_) {
    api_->set_tick(tick_);
    auto answer = api_->call(name, with, descriptor, on_event);
    pointer_ = api_->error_pointer();
    return answer;
  }
  Retry retry(name, knows_keys_ && !path_.empty());
  if (!retry.key().empty()) with[idempotency_key] = retry.key();
  const Request request{.id = ++last_id_, .call = std::string(name), .with = std::move(with)};
  if (retry.key().empty() || descriptor.is_open()) {
    auto answer = attempt(request, std::move(descriptor), on_event);
    if (answer && name == "hello")
      knows_keys_ = answer->result.value("idempotency_keys", Json()) == true;
    return answer;
  }
  auto answer = attempt(request, {}, on_event);
  while (!answer && answer.error().code == ErrorCode::unreachable &&
         (is_lost_ || Retry::is_in_progress(answer.error(), pointer_))) {
    if (!retry.waits(tick_)) return retry.given_up(answer.error());
    if (!is_lost_ || reconnect()) answer = attempt(request, {}, on_event);
  }
  return answer;
}

Result<Answer> Client::attempt(const Request& request, base::FileDescriptor descriptor,
                               const std::function<void(const Json&)>& on_event) {
  pointer_.clear();
  is_lost_ = true;
  if (auto queued = channel_.send(to_line(request), std::move(descriptor)); !queued) {
    return queued.error();
  }
  if (auto sent = send_all(); !sent) return sent.error();
  while (true) {
    auto line = next_line();
    if (!line) return std::move(line).error();
    auto reply = parse_reply(line->text);
    if (!reply) return std::move(reply).error();
    if (reply->id != request.id) {
      return make_error(ErrorCode::corrupt,
                        "invalid response from nexad: it is for request " +
                            std::to_string(reply->id) + " instead of " + std::to_string(request.id),
                        "the peer uses a different protocol");
    }
    is_lost_ = reply->kind == Reply::Kind::event;
    if (reply->kind == Reply::Kind::error) {
      pointer_ = std::move(reply->error.pointer);
      return std::move(reply->error.error);
    }
    if (reply->kind == Reply::Kind::result) {
      return Answer{.result = std::move(reply->body), .descriptor = std::move(line->descriptor)};
    }
    if (on_event) on_event(reply->body);
  }
}

}  // namespace nexa::protocol
