#include "worker/agent/agent.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <map>
#include <system_error>
#include <thread>
#include <tuple>
#include <utility>
#include <vector>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "base/text/json_members.hpp"
#include "base/text/json_record.hpp"
#include "formats/hardware/host_class.hpp"
#include "protocol/credentials.hpp"
#include "worker/agent/purge_watch.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::worker {
namespace {

using core::Result;
using Json = nlohmann::ordered_json;
using Clock = std::chrono::steady_clock;

struct Assignment {
  struct Replica {
    std::string key;
    std::uint64_t tick = 0;
    std::string nonce;
    std::optional<protocol::LogOffsets> follow;
  };
  std::vector<Replica> replicas;
  std::uint32_t heartbeat_ms = 5000;
  std::uint64_t revision = 0;
  std::uint64_t purges = 0;
  std::vector<std::uint32_t> purged_jobs;
};

void assignment_fields(base::JsonRecord& json, Assignment& assignment) {
  json.list("replicas", assignment.replicas,
            [](base::JsonRecord& item, Assignment::Replica& replica) {
              item.field("replica", replica.key);
              item.field("tick", replica.tick);
              if (item.has("nonce")) item.field("nonce", replica.nonce);
              protocol::follow_field(item, replica.follow);
            });
  json.field("heartbeat_ms", assignment.heartbeat_ms);
  json.field("revision", assignment.revision);
  if (json.has("purges")) json.field("purges", assignment.purges);
  protocol::job_ids_field(json, "purged_jobs", assignment.purged_jobs);
}

bool is_within_own_hours(const AgentConfig& config) {
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  ::localtime_r(&now, &local);
  return is_within_hours(config.hours, local.tm_hour * 60 + local.tm_min).value_or(false);
}

class Agent {
 public:
  Agent(AgentContext& context, AgentConfig config, std::unique_ptr<protocol::ApiClient> client,
        const std::atomic<bool>& stop)
      : context_(context), config_(std::move(config)), client_(std::move(client)), stop_(stop) {}

  Result<void> run(const std::function<void(const Json&)>& report) {
    constexpr int longest_pause_ms = 15'000;
    Result<void> beaten;
    for (int pause_ms = 0; !stop_;) {
      follow_server();
      client_->set_tick([this] {
        return !stop_ && !reload() && !watch_machine() && context_.returns == returns_;
      });
      beaten = beat(false);
      if (client_->status() == 401) break;
      // Interrupted for new settings, or nexad has begun another chain.
      const bool goes_on = beaten || beaten.error().code == core::ErrorCode::conflict;
      if (!goes_on) note("error", "cannot reach nexad: " + beaten.error().message);
      report(status());
      pause_ms = goes_on ? 0 : std::clamp(2 * pause_ms, 250, longest_pause_ms);
      // At random, so that the agents of a cluster do not all come back at once.
      pause(20 + pause_ms / 2 + pause_ms / 2 * base::random_digest().bytes[0] / 255);
    }
    for (const auto& [key, replica] : replicas_) replica->stop();
    if (client_->status() == 401) {
      replicas_.clear();
      remove_unassigned();
      if (!beaten) status_["error"] = beaten.error().message;
      report(status());
      return beaten;
    }
    leave();
    return {};
  }

 private:
  void pause(int milliseconds) const {
    constexpr int step = 20;
    for (int waited = 0; waited < milliseconds && !stop_; waited += step) {
      std::this_thread::sleep_for(std::chrono::milliseconds(step));
    }
  }

  void follow_server() {
    if (!std::exchange(has_new_server_, false)) return;
    auto client = agent_client(config_, context_.key);
    if (!client) return context_.log("keeping the current server: " + client.error().message);
    client_ = std::move(*client);
    head_.reset();
    context_.log("nexad is now at " + config_.server);
  }

  void leave() {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(3);
    client_->set_tick([end] { return std::chrono::steady_clock::now() < end; });
    if (!beat(true) && client_->status() == 409) static_cast<void>(beat(true).has_value());
  }

  /// Whether the owner has changed something.
  bool reload() {
    struct stat status {};
    ::stat(context_.home.config_file().c_str(), &status);
    // Two versions can have the same time, but each replaces the file.
    const std::tuple written(status.st_ino, status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
    if (std::exchange(config_written_, written) == written) return false;
    auto config = context_.home.load();
    if (!config) context_.log("keeping the current settings: " + config.error().message);
    if (!config) return false;
    has_new_server_ = has_new_server_ || config->server != config_.server ||
                      config->fingerprint != config_.fingerprint;
    config_ = std::move(*config);
    return true;
  }

  /// Whether the machine has become idle, or has ceased to be.
  bool watch_machine() {
    if (config_.idle.after == core::Duration{}) use_ = {};
    if (config_.idle.after == core::Duration{} || Clock::now() < next_sample_) return false;
    next_sample_ = Clock::now() + std::chrono::seconds(2);
    const bool was_idle = use_.is_idle();
    use_.add(sample_machine_use(), config_.idle);
    for (const auto& [key, replica] : replicas_) {
      if (use_.is_active()) replica->make_way(use_.is_reclaimed());
    }
    return use_.is_idle() != was_idle;
  }

  /// `unknown`: it takes replicas.
  [[nodiscard]] protocol::Rest reason_to_rest() const {
    using protocol::Rest;
    if (config_.paused) return Rest::paused;
    if (!is_within_own_hours(config_)) return Rest::hours;
    if (config_.idle.after != core::Duration{} && !use_.is_idle()) return Rest::in_use;
    return Clock::now() < rests_until_ ? Rest::disk : Rest::unknown;
  }

  [[nodiscard]] std::vector<protocol::HeldReplica> held_replicas() const {
    std::map<std::string, protocol::LogOffsets> followed;
    for (const Assignment::Replica& one : assignment_.replicas) {
      if (one.follow) followed[one.key] = *one.follow;
    }
    // Of each of the two streams. A heartbeat has at most 1 MiB.
    const std::size_t share = (std::size_t{256} << 10) / std::max<std::size_t>(followed.size(), 1);
    std::vector<protocol::HeldReplica> held;
    for (const auto& [key, replica] : replicas_) {
      held.push_back({key, replica->ticks(), replica->returned()});
      const auto from = followed.find(to_text(key));
      if (from != followed.end()) replica->add_printed(held.back(), from->second, share);
    }
    return held;
  }

  /// Logs a member of the status when it changes.
  void note(const char* name, const std::string& text) {
    if (status_.value(name, "") != text && !text.empty()) context_.log(text);
    status_[name] = text;
  }

  /// An agent that gives back one replica after another on a full disk takes none for a while.
  void note_returns() {
    const std::uint64_t results = context_.results;
    if (std::exchange(results_, results) != results) {
      returns_in_a_row_ = 0;
      status_.erase("returned");
    }
    const std::uint64_t returns = context_.returns;
    if (std::exchange(returns_, returns) == returns) return;
    // Otherwise it is the job that is too large, and its user must not idle the agent.
    constexpr std::uint64_t usual_room = std::uint64_t{256} << 20;
    const bool is_full = !context_.disk.check_room(context_.home, config_.disk_kib, usual_room, "");
    const int pause_s = std::min(5 << std::min(returns_in_a_row_, 7), 600);
    if (is_full && returns_in_a_row_++ > 0)
      rests_until_ = Clock::now() + std::chrono::seconds(pause_s);
    for (const auto& [key, replica] : replicas_) {
      if (const std::string reason = replica->returned(); !reason.empty()) {
        status_["returned"] = fmt::format("gave back replica {}: {}", to_text(key), reason);
      }
    }
  }

  Json status() {
    Json status = status_;
    status["running"] = std::count_if(replicas_.begin(), replicas_.end(),
                                      [](const auto& one) { return !one.second->has_ended(); });
    status["results"] = context_.results.load();
    status["failures"] = context_.failures.load();
    status["core_seconds"] = context_.core_seconds.load();
    return status;
  }

  Result<void> beat(bool is_leaving) {
    reload();
    const long patience_s = 10 + 3 * assignment_.heartbeat_ms / 1000;
    Json with{{"node", config_.name}};
    note_returns();
    if (!head_) {
      const auto session =
          client_->request("agent.hello", with, {.target = {}, .stall_seconds = patience_s});
      if (!session) return session.error();
      auto read = base::read_json(*session, "the session", [&](base::JsonRecord& json) {
        json.field("head", head_.emplace());
      });
      if (!read) return read;
      adopt_terms(*session);
    }
    protocol::Heartbeat heartbeat;
    heartbeat.previous = *head_;
    watch_machine();
    heartbeat.rest = reason_to_rest();
    heartbeat.resting = heartbeat.rest != protocol::Rest::unknown;
    heartbeat.leaving = is_leaving;
    heartbeat.unpacks = true;
    heartbeat.process = process_;
    heartbeat.host_class =
        config_.host_class.empty() ? formats::detect_host_class() : config_.host_class;
    heartbeat.cached_jobs = purges_.questions();
    heartbeat.waits =
        !is_leaving && status_.contains("state") && status_.value("error", "").empty();
    if (config_.offer.revision > assignment_.revision) heartbeat.offer = config_.offer;
    heartbeat.replicas = held_replicas();
    base::JsonRecord record(with);
    protocol::heartbeat_fields(record, heartbeat);
    head_ = base::sha256(protocol::signed_request(config_.cluster, "agent.heartbeat", with));
    const auto reply =
        client_->request("agent.heartbeat", with, {.target = {}, .stall_seconds = patience_s});
    if (!reply) {
      if (client_->status() != 0) head_.reset();
      return reply.error();
    }
    return is_leaving ? Result<void>() : follow(*reply);
  }

  /// Takes each term that has changed in nexad, where the owner can set it in the dashboard.
  void adopt_terms(const Json& reply) {
    protocol::AgentOffer terms;
    const auto fields = [&](base::JsonRecord& json) { protocol::offer_terms_fields(json, terms); };
    if (!reply.contains("terms") || !base::read_json(reply["terms"], "the terms", fields)) return;
    if (config_.known_terms == terms) return;
    const base::FileDescriptor turn = context_.home.lock_settings();
    reload();
    const protocol::AgentOffer known = config_.known_terms.value_or(terms);
    // A term that was also changed on this machine keeps that value.
    if (config_.offer.price == known.price) config_.offer.price = terms.price;
    if (config_.offer.stake == known.stake) config_.offer.stake = terms.stake;
    if (config_.offer.is_listed == known.is_listed) config_.offer.is_listed = terms.is_listed;
    config_.known_terms = terms;
    if (context_.home.save(config_)) reload();
  }

  Result<void> follow(const Json& reply) {
    Assignment assignment;
    auto read = base::read_json(reply, "the response", [&](base::JsonRecord& json) {
      assignment_fields(json, assignment);
    });
    if (!read) return read;
    assignment_ = std::move(assignment);
    adopt_terms(reply);
    if (reply.value("state", Json()) != status_.value("state", Json()) ||
        !status_.value("error", "").empty()) {
      context_.log(fmt::format("{} is {} in {}", config_.name, base::text_in(reply, "state"),
                               config_.cluster));
    }
    for (const char* const name : {"state", "tier", "rate", "listed_price", "measured_speed",
                                   "earnings", "idle", "degraded", "notices"})
      status_[name] = reply.value(name, Json());
    status_["error"] = "";
    note("offer_error", reply.contains("offer_error") ? "nexad refuses the new settings: " +
                                                            base::text_in(reply, "offer_error")
                                                      : "");
    std::map<core::ReplicaAttempt, std::unique_ptr<AgentReplica>> assigned;
    for (const Assignment::Replica& one : assignment_.replicas) {
      const auto key = core::parse_replica_attempt(one.key);
      // Each takes a core at least, and twice the offer leaves room for one that was just lowered.
      if (!key ||
          (!replicas_.contains(*key) && assigned.size() > 2 * std::size_t{config_.offer.cores}))
        continue;
      auto known = replicas_.extract(*key);
      if (known && known.mapped()->nonce() == one.nonce) assigned.insert(std::move(known));
      known = {};  // one from before a restore must have stopped before its successor starts
      if (!assigned.contains(*key)) {
        assigned[*key] =
            std::make_unique<AgentReplica>(context_, config_, *key, one.tick, one.nonce);
      }
      assigned[*key]->acknowledge(one.tick);
    }
    for (const auto& [key, replica] : replicas_) replica->stop();
    replicas_ = std::move(assigned);
    remove_unassigned();
    purges_.follow(context_.home, assignment_.purges, assignment_.purged_jobs);
    constexpr std::size_t kept_images = 3;
    context_.home.remove_old_images(returns_in_a_row_ > 0 ? 0 : kept_images);
    if (Clock::now() >= next_trim_) {
      next_trim_ = Clock::now() + std::chrono::seconds(5);
      context_.disk.trim_inputs(context_.home, config_.disk_kib);
    }
    return {};
  }

  void remove_unassigned() const {
    std::error_code ignored;
    for (const auto& entry :
         std::filesystem::directory_iterator(context_.home.replicas(), ignored)) {
      const auto key = core::parse_replica_attempt(entry.path().filename().string());
      if (key && replicas_.contains(*key)) continue;
      if (const auto executor = holder_of(entry.path().string() + "/run")) {
        executor->signal(SIGTERM);
      } else {
        std::filesystem::remove_all(entry.path(), ignored);
      }
    }
  }

  AgentContext& context_;
  AgentConfig config_;
  std::tuple<ino_t, time_t, long> config_written_;
  std::unique_ptr<protocol::ApiClient> client_;
  bool has_new_server_ = false;
  const std::atomic<bool>& stop_;
  std::optional<core::Digest> head_;
  std::string process_ = core::to_hex(base::random_digest()).substr(0, 16);
  Assignment assignment_;
  std::uint64_t results_ = 0;  ///< the counts of the context at the last heartbeat
  std::uint64_t returns_ = 0;
  int returns_in_a_row_ = 0;
  Clock::time_point rests_until_;
  Clock::time_point next_trim_;
  Clock::time_point next_sample_;
  MachineUse use_;
  PurgeWatch purges_;
  Json status_ = Json::object();
  std::map<core::ReplicaAttempt, std::unique_ptr<AgentReplica>> replicas_;
};

}  // namespace

Result<void> run_agent(AgentContext& context, const std::atomic<bool>& stop,
                       const std::function<void(const Json&)>& report) {
  auto config = context.home.load();
  if (!config) return config.error();
  auto client = agent_client(*config, context.key);
  if (!client) return client.error();
  if (auto made = base::make_folder(context.home.replicas()); !made) return made;
  return Agent(context, std::move(*config), std::move(*client), stop).run(report);
}

}  // namespace nexa::worker
