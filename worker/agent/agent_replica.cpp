#include "worker/agent/agent_replica.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include <bit>
#include "base/crypto/sha256.hpp"
#include "base/os/read_file.hpp"
#include "base/text/json_record.hpp"
#include "base/tree/packed_directory.hpp"
#include "core/bytes/hex.hpp"
#include "isolation/native/file_list.hpp"
#include "protocol/control_job.hpp"
#include "protocol/node_files.hpp"
#include "worker/replica_failure.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::worker {
namespace {

using core::ErrorCode;
using core::Result;

constexpr int most_executors = 3;
/// nginx refuses larger bodies by default.
constexpr std::uint64_t usual_proxy_limit = std::uint64_t{1} << 20;
constexpr std::uint64_t least_piece_bytes = std::uint64_t{32} << 10;
constexpr std::uint64_t bytes_between_disk_checks = std::uint64_t{1} << 20;
constexpr std::uint64_t most_ticks = std::uint64_t{1} << 27;  ///< four years
constexpr std::chrono::milliseconds between_looks{100};
constexpr int looks_between_retries = 100;

core::Time wall_clock() {
  return core::Time{std::chrono::duration_cast<core::Duration>(
      std::chrono::system_clock::now().time_since_epoch())};
}

std::optional<core::Time> time_of_writing(const std::string& path) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return std::nullopt;
  return core::Time{core::seconds(status.st_mtim.tv_sec) +
                    core::Duration{status.st_mtim.tv_nsec / 1000}};
}

constexpr core::Duration file_time_lag{20'000};

core::Error stopped_error() {
  return core::make_error(ErrorCode::conflict, "it was stopped");
}

/// The error, if the executor has failed because of this machine, as on a full disk.
Result<void> fault_of_machine(const std::string& run, bool was_slowed) {
  const auto text = base::read_file(run + "/failed.json", std::size_t{1} << 20);
  const auto failure = text ? protocol::parse_replica_failure(*text, "failed.json") : text.error();
  if (failure && failure->how == protocol::FailedHow::wall_limit && was_slowed) {
    return core::make_error(ErrorCode::io, "it ran out of time while the machine was in use");
  }
  if (!failure || failure->how != protocol::FailedHow::machine) return {};
  return core::make_error(ErrorCode::io, failure->message);
}

}  // namespace

AgentReplica::AgentReplica(AgentContext& context, AgentConfig config,
                           const core::ReplicaAttempt& key, std::uint64_t tick, std::string nonce)
    : context_(context),
      config_(std::move(config)),
      key_(key),
      nonce_(std::move(nonce)),
      folder_(context.home.replicas() + '/' + to_text(key)),
      run_(folder_ + "/run"),
      known_tick_(tick),
      thread_([this] { run(); }) {}

void AgentReplica::run() {
  constexpr int most_refusals = 3;  // of a proxy, perhaps, whose fault may pass
  int refusals = 0;
  for (auto done = work(); !done; done = work()) {
    // nexad withdraws a replica that it no longer knows, and any of an agent that it has revoked.
    const long status = client_ ? client_->status() : 0;
    const bool tries_again =
        status == 404 || status == 401 || (status >= 400 && ++refusals < most_refusals);
    if (is_vacated_ || (!is_stopping_ && !nonce_.empty() && !tries_again)) {
      returned_ = is_vacated_ ? "the machine is in use" : done.error().message;
      context_.log(fmt::format("replica {}: giving it back: {}", to_text(key_), returned_));
      isolation::native::remove_tree(folder_);
      break;
    }
    context_.log(fmt::format("replica {}: {}", to_text(key_),
                             is_stopping_ ? "stopped" : done.error().message));
    if (!rest(looks_between_retries) && !is_vacated_) break;
  }
  if (client_) context_.clients.give_back(connected_with_, std::move(client_));
  has_ended_ = true;
  if (!returned_.empty()) ++context_.returns;
}

void AgentReplica::make_way(bool vacates) {
  const std::lock_guard lock(mutex_);
  if (ended_ || nonce_.empty()) return;
  was_slowed_ = true;
  if (!vacates) return;
  is_vacated_ = true;
  stop();
}

AgentReplica::~AgentReplica() {
  stop();
  thread_.join();
}

std::optional<protocol::Ticks> AgentReplica::ticks() const {
  const std::lock_guard lock(mutex_);
  if (!started_ || !words_) return std::nullopt;
  const core::Duration time = std::max(ended_.value_or(wall_clock()) - *started_, core::Duration{});
  const std::uint64_t tick =
      std::min({earlier_ticks_ + static_cast<std::uint64_t>(time / core::seconds(1)),
                words_->ticks(), known_tick_ + protocol::most_ticks_at_once});
  return protocol::Ticks{words_->anchor(), tick, words_->word(tick)};
}

void AgentReplica::add_printed(protocol::HeldReplica& held, const protocol::LogOffsets& from,
                               std::size_t most_bytes) const {
  const std::lock_guard lock(mutex_);
  if (!started_) return;
  held.run = static_cast<std::uint64_t>(started_->time_since_epoch().count());
  held.printed = protocol::read_printed(run_, from, most_bytes);
}

AgentReplica::Json AgentReplica::about() const {
  return {{"node", config_.name}, {"replica", to_text(key_)}};
}

bool AgentReplica::has_result() const {
  return time_of_writing(run_ + "/commit.json") || time_of_writing(run_ + "/failed.json");
}

bool AgentReplica::rest(int looks) const {
  for (int look = 0; look < looks && !is_stopping_; ++look)
    std::this_thread::sleep_for(between_looks);
  return !is_stopping_;
}

Result<void> AgentReplica::persist(const std::function<Result<void>()>& step) {
  for (int looks = 1;; looks = std::min(2 * looks, 50)) {
    auto done = step();
    // No response at all, as from a server with another certificate, may pass too.
    const bool may_pass =
        !done && (done.error().code == ErrorCode::unreachable || client_->status() >= 500 ||
                  (done.error().code == ErrorCode::refused && client_->status() == 0));
    if (!may_pass) return done;
    if (!rest(looks)) return stopped_error();
    // The owner may have named another address meanwhile.
    if (auto connected = connect(context_.home.load().value_or(config_)); !connected)
      return connected;
  }
}

Result<void> AgentReplica::connect(const AgentConfig& config) {
  // After a failure, the spare connections are probably broken too.
  auto client =
      client_ ? agent_client(config, context_.key) : context_.clients.take(config, context_.key);
  if (!client) return client.error();
  connected_with_ = config;
  client_ = std::move(*client);
  client_->set_tick([this] { return !is_stopping_; });
  return {};
}

Result<void> AgentReplica::work() {
  if (auto connected = connect(config_); !connected) return connected;
  if (auto done = persist([this] { return fetch_task(); }); !done) return done;
  if (auto done = remove_files_of_lost_replica(); !done) return done;
  if (!time_of_writing(folder_ + "/upload") && time_of_writing(run_ + "/commit.json") &&
      !is_of_this_boot(run_)) {
    context_.log(fmt::format(
        "replica {}: its outputs may not have survived a restart of the machine", to_text(key_)));
    ::unlink((run_ + "/commit.json").c_str());
  }
  if (auto made = base::make_folders(run_); !made) return made;
  Result<void> ran = has_result() ? Result<void>() : check_task();
  for (std::size_t i = 0; ran && !has_result() && i < task_.inputs.size(); ++i) {
    ran = persist([&] { return fetch_input(i); });
  }
  if (ran) ran = execute();
  if (is_stopping_) return stopped_error();
  if (ran && !nonce_.empty()) ran = fault_of_machine(run_, was_slowed_);
  const bool is_out_of_room =
      !ran && (ran.error().code == ErrorCode::io || ran.error().code == ErrorCode::limit_exceeded);
  if (is_out_of_room && !nonce_.empty()) return ran;
  if (!ran) {
    context_.log(fmt::format("replica {}: {}", to_text(key_), ran.error().message));
    if (auto done = write_record(run_ + "/failed.json", to_json(failure_of_node(ran.error())));
        !done)
      return done;
  }
  if (auto done = pack(); !done) return done;
  if (auto done = persist([this] { return upload(); }); !done) return done;
  const bool has_failed = !time_of_writing(run_ + "/commit.json");
  ++(has_failed ? context_.failures : context_.results);
  if (const auto proven = ticks()) context_.core_seconds += proven->tick * task_.limits.cores;
  context_.log(
      fmt::format("replica {}: uploaded its {}", to_text(key_), has_failed ? "failure" : "result"));
  return {};
}

/// After a restore of nexad, the ID may have belonged to another replica.
Result<void> AgentReplica::remove_files_of_lost_replica() {
  const auto text = base::read_file(run_ + "/task.json", std::size_t{64} << 20);
  const auto earlier = text ? protocol::parse_replica_task(*text, "task.json") : text.error();
  if (!earlier || earlier->binding == task_.binding) return {};
  context_.log(
      fmt::format("replica {}: dropping the one from before nexad's restore", to_text(key_)));
  if (const auto executor = holder_of(run_)) {
    executor->signal(SIGTERM);
    wait_for(*executor);
  }
  std::error_code error;
  std::filesystem::remove_all(folder_, error);
  return error ? base::system_error("remove", folder_, error.value()) : Result<void>();
}

Result<void> AgentReplica::check_room(std::uint64_t bytes, const std::string& what) const {
  return context_.disk.check_room(context_.home, config_.disk_kib, bytes, what);
}

// --- downloads

Result<void> AgentReplica::fetch_task() {
  const auto reply = client_->request("agent.task", about(), {});
  if (!reply) return reply.error();
  std::string text;
  std::uint64_t length = 0;
  auto read = base::read_json(*reply, "the task", [&](base::JsonRecord& json) {
    json.field("task", text);
    json.field("ticks", length);
    json.field("log_key", log_key_);
    json.field("uploaded", uploaded_);
  });
  if (!read) return read;
  if (words_) return {};
  auto task = protocol::parse_replica_task(text, "the task");
  if (!task) return task.error();
  task_ = *task;
  task_.node_key_file = context_.home.key_file();
  task_.images = context_.home.images();
  task_.copy_from.clear();
  task_.has_gpus_assigned = false;
  task_.misbehaviour = {.fault = context_.fault};
  for (std::size_t i = 0; i < task_.inputs.size(); ++i)
    task_.inputs[i].path = folder_ + "/input-" + std::to_string(i);
  task->environment.clear();  // the log outlives the values, which must not be guessed from it
  events_.emplace_back(wall_clock(), "task sha256:" + core::to_hex(base::sha256(to_json(*task))));
  // The chain is the same after a restart, and only this agent can compute it.
  const std::string purpose = "nexapod/agent-ticks/v1 " + task_.binding.nonce + ' ' + to_text(key_);
  const core::Digest secret =
      base::sha256(core::to_hex(context_.key.signing_key().sign(core::bytes_of(purpose)).bytes));
  ledger::PayWordChain words(base::sha256_of_parts, secret, std::min(length, most_ticks));
  const std::lock_guard lock(mutex_);
  words_ = std::move(words);
  return {};
}

/// The owner need not trust nexad with more than a sandbox of the offered size.
Result<void> AgentReplica::check_task() const {
  const auto refusal = [](const char* what) {
    return core::make_error(ErrorCode::refused,
                            std::string("the agent refuses a task that ") + what);
  };
  if (task_.native || !task_.software.empty()) return refusal("uses this machine's files");
  if (task_.tests) return refusal("runs tests outside the sandbox");
  if (!task_.container.empty() &&
      !(task_.container.starts_with("docker://") && config_.offer.runs_containers)) {
    return refusal("needs this image");
  }
  if (task_.network) return refusal("uses the network");
  const bool fits = task_.limits.cores <= config_.offer.cores &&
                    (protocol::control_seed_of(task_.command) ||
                     task_.limits.memory_bytes >> 10U <= config_.offer.memory_kib);
  return fits ? Result<void>() : refusal("needs more than its owner offers");
}

Result<void> AgentReplica::fetch_input(std::size_t index) {
  const protocol::TaskInput& input = task_.inputs[index];
  while (!context_.inputs.try_lock(input)) {
    if (!rest(1)) return stopped_error();
  }
  Result<void> done;
  const bool is_linked = InputCache::link_to(context_.home, input);
  if (!is_linked || base::sha256_file(input.path).value_or(core::Digest{}) != input.sha256) {
    if (is_linked) ::unlink(input.path.c_str());
    done = download_input(index);
    if (done) InputCache::keep(context_.home, input);
  }
  if (done) InputCache::note_use(context_.home, input, key_.job.value);
  context_.inputs.unlock(input);
  if (!done || !input.packed) return done;
  // The executor reports an invalid one as the job's fault.
  return check_room(base::unpacked_bytes(input.path).value_or(0),
                    "the input '" + input.name + '\'');
}

Result<void> AgentReplica::download_input(std::size_t index) {
  const protocol::TaskInput& input = task_.inputs[index];
  Json with = about();
  with["index"] = index;
  // What an earlier attempt has left may have been damaged by a power loss.
  for (const int from_start : {0, O_TRUNC}) {
    const base::FileDescriptor file(
        ::open(input.path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | from_start, 0600));
    if (!file.is_open() || ::fchmod(file.get(), input.executable ? 0755 : 0644) != 0) {
      return base::system_error("create", input.path, errno);
    }
    const auto admit = [&](std::size_t bytes) {
      unchecked_bytes_ += bytes;
      if (unchecked_bytes_ < bytes_between_disk_checks) return Result<void>();
      unchecked_bytes_ = 0;
      return check_room(bytes, "the input '" + input.name + '\'');
    };
    const auto done = client_->download("agent.input", with, file.get(), admit);
    if (!done && client_->status() != 416) return done.error();
    if (const auto digest = base::sha256_file(input.path); digest && *digest == input.sha256)
      return {};
  }
  return core::make_error(ErrorCode::corrupt, "the input '" + input.name + "' has another SHA-256");
}

// --- the executor

Result<base::Subprocess> AgentReplica::start_executor() {
  {
    const std::lock_guard lock(mutex_);
    started_.reset();
    // Pay is scaled by the proven share of the time since the assignment.
    earlier_ticks_ = known_tick_;
  }
  std::error_code ignored;
  std::filesystem::remove_all(run_, ignored);
  if (auto made = base::make_folder(run_); !made) return made.error();
  if (auto written = write_record(run_ + "/task.json", to_json(task_)); !written)
    return written.error();
  context_.log(fmt::format("replica {}: started", to_text(key_)));
  return context_.executors.start(context_.program, context_.home, config_, run_);
}

void AgentReplica::wait_for(const base::Subprocess& executor) const {
  constexpr int looks_until_killed = 100;
  pollfd polled{executor.handle(), POLLIN, 0};
  for (int looks = 0; ::poll(&polled, 1, static_cast<int>(between_looks.count())) <= 0;) {
    if (is_stopping_) executor.signal(++looks < looks_until_killed ? SIGTERM : SIGKILL);
  }
  static_cast<void>(executor.reap());
}

Result<void> AgentReplica::execute() {
  for (int executors = 0; !has_result(); ++executors) {
    if (is_stopping_) return stopped_error();
    if (executors == most_executors)
      return core::make_error(ErrorCode::io, "its executor was killed three times");
    auto running = holder_of(run_);  // left by an agent that was killed
    auto executor = running ? Result<base::Subprocess>(std::move(*running)) : start_executor();
    if (!executor) return executor.error();
    {
      const std::lock_guard lock(mutex_);
      started_ = time_of_writing(run_ + "/task.json");
    }
    wait_for(*executor);
    if (const auto said = base::read_file(run_ + "/executor.log", 4096); said && !said->empty()) {
      context_.log(said->substr(0, said->find('\n')));
    }
    // The owner's stop is no failure of the replica: it runs again after a restart.
    if (is_stopping_) ::unlink((run_ + "/failed.json").c_str());
  }
  const auto committed = time_of_writing(run_ + "/commit.json");
  const std::lock_guard lock(mutex_);
  started_ = time_of_writing(run_ + "/task.json");
  ended_ = committed ? committed : time_of_writing(run_ + "/failed.json");
  // Times of files are coarser than the clock, and may seem to be before the task arrived.
  const core::Time fetched = events_.front().first;
  const auto in_order = [fetched](core::Time time) {
    return time + file_time_lag >= fetched ? std::max(time, fetched) : time;
  };
  if (started_) events_.emplace_back(in_order(*started_), "started");
  events_.emplace_back(in_order(*ended_), committed ? "committed to a result" : "failed");
  std::stable_sort(events_.begin(), events_.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  return {};
}

// --- the upload

Result<void> AgentReplica::pack() {
  const std::string packed = folder_ + "/upload";
  if (time_of_writing(packed)) return {};
  // The upload is a second copy of the outputs.
  if (auto fits = check_room(bytes_below(run_), "the outputs"); !fits) return fits;
  if (auto done =
          protocol::write_signed_log(run_, key_, events_, log_key_, context_.key.signing_key());
      !done)
    return done;
  const std::string partial = packed + ".partial";
  base::FileDescriptor file(
      ::open(partial.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file.is_open()) return base::system_error("create", partial, errno);
  protocol::NodeStream stream(std::move(file), core::seconds(3600));
  auto done = protocol::send_replica_files(stream, run_);
  if (done) done = stream.flush();
  if (done &&
      (::fsync(stream.descriptor()) != 0 || std::rename(partial.c_str(), packed.c_str()) != 0)) {
    return base::system_error("write", packed, errno);
  }
  return done;
}

/// A proxy may also close the connection before its refusal can be read.
bool AgentReplica::shrink_pieces(std::uint64_t refused_bytes) {
  const bool is_refused = client_->status() == 413 && refused_bytes > least_piece_bytes;
  if (!is_refused && (client_->status() != 0 || refused_bytes <= usual_proxy_limit)) return false;
  context_.piece_bytes = std::min(usual_proxy_limit, std::bit_floor(refused_bytes - 1));
  if (is_refused) {
    context_.log(fmt::format("HTTP 413 for {} KiB; uploading in pieces of {} KiB",
                             refused_bytes >> 10U, context_.piece_bytes >> 10U));
  }
  return true;
}

Result<void> AgentReplica::upload() {
  const std::string packed = folder_ + "/upload";
  const base::FileDescriptor file(::open(packed.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status {};
  if (::fstat(file.get(), &status) != 0) return base::system_error("read", packed, errno);
  const auto size = static_cast<std::uint64_t>(status.st_size);
  Result<Json> reply = Json();
  std::uint64_t bytes = 0;
  for (; reply && uploaded_ < size; uploaded_ += bytes) {
    Json with = about();
    with["offset"] = uploaded_;
    base::HttpExchange piece;
    piece.file = file.get();
    piece.file_offset = uploaded_;
    piece.file_bytes = bytes = std::min(size - uploaded_, context_.piece_bytes.load());
    reply = client_->request("agent.upload", with, std::move(piece));
  }
  const bool has_shrunk = !reply && !is_stopping_ && shrink_pieces(bytes);
  if (reply) {
    const auto digest = base::sha256_file(packed);
    if (!digest) return digest.error();
    protocol::UploadEnd end{*digest, ticks()};
    Json with = about();
    base::JsonRecord record(with);
    protocol::upload_end_fields(record, end);
    reply = client_->request("agent.finish", with, {.target = {}, .stall_seconds = 600});
  }
  if (reply) return {};
  const bool is_final =
      client_->status() / 100 == 4 && client_->status() != 408 && client_->status() != 409;
  if ((is_final && !has_shrunk) || is_stopping_) return reply.error();
  // Only nexad knows how much has arrived.
  if (auto asked = persist([this] { return fetch_task(); }); !asked) return asked;
  return core::make_error(ErrorCode::unreachable, reply.error().message);
}

}  // namespace nexa::worker
