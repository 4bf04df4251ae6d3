#include "daemon/http/http_gateway.hpp"

#include <fcntl.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <thread>
#include <utility>

#include "base/net/http_client.hpp"
#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/http/http_front.hpp"
#include "daemon/tasks/job_assurance.hpp"
#include "protocol/node_stream.hpp"

namespace nexa::daemon {
namespace {

using core::Result;
using Json = nlohmann::ordered_json;
using Kind = LinkHead::Kind;

constexpr std::uint32_t most_open_calls_of_identity = 256;
constexpr std::size_t most_anonymous_bytes = 1024;
constexpr core::Duration between_front_starts = core::seconds(1);
constexpr core::Duration between_credential_checks = core::seconds(1);

/// In requests of the rate limit. These read the whole ledger, a whole result, or all nodes.
int cost_of_call(std::string_view name) {
  if (name == "network") return 50;
  return name.starts_with("ledger.") || name == "credit.statement" || name == "job.archive" ||
                 name == "overview" || name == "node.work" || name == "node.enrol"
             ? 10
             : 1;
}

Json job_event(const JobRecord& job, const Calendar& calendar) {
  const auto running =
      std::count_if(job.replicas.begin(), job.replicas.end(),
                    [](const ReplicaRecord& one) { return one.phase == ReplicaPhase::on_node; });
  Json event{{"job", job.id.value},
             {"name", job.description.name},
             {"user", job.user},
             {"state", to_text(job.phase())},
             {"running", running}};
  add_assurance(event, job, calendar);
  return event;
}

std::string own_host_name() {
  std::array<char, 256> name{};
  ::gethostname(name.data(), name.size() - 1);
  return name.data();
}

bool is_wildcard(const std::string& events) {
  return events == "0.0.0.0" || events == "::";
}

/// The front of a nexad that was killed may hold the port for a moment.
Result<base::FileDescriptor> listen_patiently(const std::string& address) {
  for (int attempt = 0;; ++attempt) {
    auto listener = protocol::listen_for_nodes(address);
    if (listener || listener.error().code != core::ErrorCode::conflict || attempt == 40)
      return listener;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

}  // namespace

class HttpGateway::LinkResponder final : public Responder {
 public:
  LinkResponder(HttpGateway& gateway, std::uint64_t id)
      : gateway_(gateway), generation_(gateway.generation_), id_(id) {}

  void send_event(const Json& event) override {
    if (is_connected()) gateway_.send({.kind = Kind::event, .id = id_}, event);
  }
  void answer(CallOutcome outcome) override {
    if (!is_connected()) return;
    auto* const answer = std::get_if<CallAnswer>(&outcome);
    if (answer == nullptr)
      return gateway_.refuse(id_, problem_of(std::get<protocol::CallError>(outcome)));
    gateway_.send({.kind = Kind::result, .id = id_}, answer->result, std::move(answer->descriptor));
    gateway_.close_call(id_);
  }
  [[nodiscard]] bool is_connected() const override {
    return generation_ == gateway_.generation_ && gateway_.calls_.contains(id_);
  }

 private:
  HttpGateway& gateway_;
  std::uint64_t generation_;
  std::uint64_t id_;
};

HttpGateway::HttpGateway(HttpOptions options, std::string program, base::Poller& poller,
                         EventSink& events, Api& api)
    : options_(std::move(options)),
      program_(std::move(program)),
      poller_(poller),
      events_(events),
      api_(api),
      rates_(options_.rate_limit),
      last_event_(static_cast<std::uint64_t>(events.now().time_since_epoch().count())) {
  if (options_.is_link_only) return;
  for (const NodeRecord& node : events.cluster().nodes()) node_states_.push_back(state_word(node));
  api_.on_job_changed([this](const JobRecord& job) {
    if (!job.control) publish("job", job.user, job_event(job, events_.cluster().calendar()));
  });
}

Result<std::unique_ptr<HttpGateway>> HttpGateway::open(const HttpOptions& options,
                                                       std::string program, base::Poller& poller,
                                                       EventSink& events, Api& api) {
  std::unique_ptr<HttpGateway> gateway(
      new HttpGateway(options, std::move(program), poller, events, api));
  if (auto done = gateway->listen(); !done) return done.error();
  if (auto done = gateway->start_front(); !done) return done.error();
  return gateway;
}

HttpGateway::~HttpGateway() {
  if (!options_.is_link_only) api_.on_job_changed({});
  stop_front();
}

// --- the front

Result<void> HttpGateway::load_certificate(const std::string& events) {
  const bool is_own = options_.certificate_file.empty();
  if (is_own) {
    options_.certificate_file = events_.state().path() + "/keys/tls.crt";
    options_.key_file = events_.state().path() + "/keys/tls.key";
  }
  if (is_own && ::access(options_.certificate_file.c_str(), F_OK) != 0) {
    std::vector<std::string> names{own_host_name(), "localhost", "127.0.0.1", "::1"};
    if (!is_wildcard(events) && std::find(names.begin(), names.end(), events) == names.end())
      names.push_back(events);
    if (auto made = base::create_tls_identity(options_.certificate_file, options_.key_file, names);
        !made)
      return made;
    spdlog::info("created the self-signed certificate {}", options_.certificate_file);
  }
  auto identity = base::load_tls_identity(options_.certificate_file, options_.key_file);
  if (!identity) return identity.error();
  if (const auto usable = base::ServerSocket::make_context(*identity); !usable)
    return usable.error();
  tls_ = std::move(*identity);
  api_.certificates[options_.listen] = tls_.expires;
  if (is_own && !options_.is_link_only) api_.fingerprint = tls_.fingerprint;
  return {};
}

Result<void> HttpGateway::listen() {
  auto listener = listen_patiently(options_.listen);
  if (!listener) return listener.error();
  listener_ = std::move(*listener);
  const std::string written = options_.listen.substr(0, options_.listen.rfind(':'));
  const std::string events =
      written.starts_with('[') ? written.substr(1, written.size() - 2) : written;
  if (options_.tls || !options_.certificate_file.empty() || !base::is_loopback_host(events)) {
    if (auto loaded = load_certificate(events); !loaded) return loaded;
  }
  if (options_.is_link_only) {
    spdlog::info("the node link is at https://{}, fingerprint {}", options_.listen,
                 tls_.fingerprint);
    return {};
  }
  api_.url = std::string(tls_.key.empty() ? "http://" : "https://") +
             (is_wildcard(events) ? own_host_name() : written) + ':' +
             std::to_string(protocol::port_of(listener_));
  spdlog::info("listening on {}://{}:{}{}{}", tls_.key.empty() ? "http" : "https", written,
               protocol::port_of(listener_), tls_.key.empty() ? "" : ", fingerprint ",
               tls_.fingerprint);
  return {};
}

Result<void> HttpGateway::start_front() {
  next_start_ = events_.now() + between_front_starts;
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends.data()) != 0) {
    return base::system_error("create", "a socket", errno);
  }
  base::FileDescriptor ours(ends[0]);
  const base::FileDescriptor theirs(ends[1]);
  auto front = base::Subprocess::start({program_, std::string(http_front_mode)}, theirs.get());
  if (!front) return front.error();
  front_ = std::move(*front);
  link_.emplace(std::move(ours), front_link_limits);
  FrontSetup setup{options_, tls_, last_event_};
  auto done = link_->send(
      base::write_json([&](base::JsonRecord& json) { front_setup_fields(json, setup); }) + '\n',
      base::FileDescriptor(::fcntl(listener_.get(), F_DUPFD_CLOEXEC, 0)));
  if (done) done = link_->flush();
  if (done) {
    done = poller_.add(link_->descriptor(), [this](const base::Poller::Happened& happened) {
      if (happened.readable) read();
    });
  }
  if (!done) stop_front();
  return done;
}

void HttpGateway::stop_front() {
  if (!link_) return;
  poller_.remove(link_->descriptor());
  link_.reset();
  // Without CAP_KILL the signal fails, and the front ends with its link.
  front_->kill();
  front_.reset();
  ++generation_;
  calls_.clear();
  calls_of_.clear();
  is_broken_ = waits_to_write_ = false;
  api_.drop_disconnected();
}

// --- calls

void HttpGateway::read() {
  if (!link_->feed().value_or(false)) is_broken_ = true;
  bool has_gone = false;
  while (auto line = link_->next()) {
    const auto head = take_link_head(line->text);
    if (!head || head->kind > Kind::gone) {
      is_broken_ = true;
    } else if (head->kind == Kind::gone) {
      close_call(head->id);
      has_gone = true;
    } else if (!calls_.contains(head->id)) {
      serve(*head, std::move(*line));
    }
  }
  if (has_gone) api_.drop_disconnected();
}

void HttpGateway::serve(const LinkHead& head, protocol::Line line) {
  const core::Time now = events_.now();
  Json params = Json::object();
  const bool is_open_to_all = !needs_credentials(head.name);
  const Result<Caller> caller =
      is_open_to_all
          ? Caller{.user = {}, .address = head.peer}
          : authenticate(api_, events_.cluster(), now, head.who, head.name, line.text, params);
  OpenCall open{caller.value_or(Caller{}), {}};
  if (open.caller.agent)
    open.identity = "node:" + events_.cluster().nodes()[open.caller.agent->value].node.name;
  if (!open.caller.token.empty()) open.identity = "user:" + open.caller.user;
  const std::string bucket = open.identity.empty() ? head.peer : open.identity;
  const bool is_counted = head.kind != Kind::further_call && head.name != "link.open";
  if (is_counted && !rates_.allows(bucket, now, cost_of_call(head.name))) {
    return refuse(head.id, make_problem(429,
                                        "more than " + std::to_string(options_.rate_limit) +
                                            " requests per second",
                                        "slow down; /api/v1/events avoids polling"));
  }
  if (!caller) {
    const core::ErrorCode code = caller.error().code;
    return refuse(head.id, {.status = code == core::ErrorCode::refused       ? 401
                                      : code == core::ErrorCode::unreachable ? 503
                                                                             : 400,
                            .error = caller.error()});
  }
  if (calls_of_[open.identity] >= most_open_calls_of_identity && !is_open_to_all) {
    return refuse(head.id, make_problem(429, "you have 256 open requests and event streams",
                                        "close some of them"));
  }
  if (is_open_to_all &&
      (line.text.size() > most_anonymous_bytes || !parse_params(line.text, params)))
    return refuse(head.id, make_problem(400, "invalid parameters"));
  ++calls_of_[open.identity];
  calls_.emplace(head.id, std::move(open));
  api_.serve(head.name, *caller, std::move(params), std::move(line.descriptor),
             std::make_shared<LinkResponder>(*this, head.id), head.kind == Kind::call_without_body);
  if (head.name.ends_with(".revoke") || head.name == "session.close" ||
      head.name.ends_with(".leave"))
    end_invalid_calls();
}

void HttpGateway::send(const LinkHead& head, const Json& body, base::FileDescriptor file) {
  if (!link_) return;
  LinkHead addressed = head;
  if (const auto open = calls_.find(head.id); open != calls_.end())
    addressed.who = open->second.identity;
  std::string line = link_line(addressed, body);
  if (line.size() > front_link_limits.line_bytes) {
    return refuse(head.id, make_problem(500, "the response is larger than 64 MiB"));
  }
  if (!link_->send(std::move(line), std::move(file))) is_broken_ = true;
}

void HttpGateway::refuse(std::uint64_t id, const Problem& problem) {
  send({.kind = Kind::problem, .id = id, .status = problem.status}, to_json(problem));
  close_call(id);
}

void HttpGateway::close_call(std::uint64_t id) {
  const auto open = calls_.find(id);
  if (open == calls_.end()) return;
  if (--calls_of_[open->second.identity] == 0) calls_of_.erase(open->second.identity);
  calls_.erase(open);
}

void HttpGateway::end_invalid_calls() {
  const core::Time now = events_.now();
  for (auto open = calls_.begin(); open != calls_.end();) {
    const auto& [id, call] = *open++;
    if (call.identity.empty()) continue;
    const auto valid = check_credentials(api_, events_.cluster(), now, call.caller);
    if (!valid) refuse(std::uint64_t{id}, {.status = 401, .error = valid.error()});
  }
  api_.drop_disconnected();
}

// --- events

void HttpGateway::publish(const char* type, const std::string& reader, const Json& event) {
  last_event_ = std::max(last_event_ + 1,
                         static_cast<std::uint64_t>(events_.now().time_since_epoch().count()));
  send({.kind = Kind::broadcast, .id = last_event_, .name = type, .who = reader}, event);
}

void HttpGateway::publish_nodes() {
  const Cluster& cluster = events_.cluster();
  if (std::exchange(published_state_, cluster.time()) == cluster.time()) return;
  node_states_.resize(cluster.nodes().size());
  for (const NodeRecord& node : cluster.nodes()) {
    const std::string_view state = state_word(node);
    if (std::exchange(node_states_[node.id.value], state) == state) continue;
    publish("node", {}, {{"node", node.node.name}, {"tier", node.node.tier}, {"state", state}});
  }
}

void HttpGateway::flush() {
  const core::Time now = events_.now();
  if (now >= next_check_) {
    next_check_ = now + between_credential_checks;
    end_invalid_calls();
    rates_.forget_idle(now);
  }
  if (!options_.is_link_only) {
    publish_nodes();
    api_.load_history.advance(events_, api_.backends());
  }
  if (link_ && (is_broken_ || !link_->flush())) {
    spdlog::error("the HTTP front has ended; starting another");
    stop_front();
  }
  if (!link_ && now >= next_start_) {
    if (const auto started = start_front(); !started)
      spdlog::error("cannot start the HTTP front: {}", started.error().message);
  }
  if (!link_ || std::exchange(waits_to_write_, link_->wants_to_write()) == link_->wants_to_write())
    return;
  static_cast<void>(
      poller_.want(link_->descriptor(), {.readable = true, .writable = waits_to_write_})
          .has_value());
}

std::optional<core::Duration> HttpGateway::until_next_event() const {
  core::Time next =
      options_.is_link_only ? events_.now() + core::seconds(3600) : api_.load_history.next_sample();
  if (!link_ || !calls_.empty()) next = std::min(next, link_ ? next_check_ : next_start_);
  return std::max(next - events_.now(), core::Duration{});
}

}  // namespace nexa::daemon
