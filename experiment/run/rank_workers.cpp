#include "experiment/run/rank_workers.hpp"

#include <dlfcn.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <filesystem>
#include <utility>

namespace nexa::experiment {

namespace {

using core::Result;
using std::chrono::microseconds;

constexpr std::size_t longest_rank_message = std::size_t{128} << 10;
/// How often a rank looks for messages, since MPI has no way to wait for them and for a process:
/// so that it costs some hundredths of a run, in processor time as in waiting.
constexpr microseconds shortest_interval{200};
constexpr microseconds longest_interval{10'000};
constexpr int looks_per_run = 50;
/// A busy rank says so often that it is still there, and is given up after so long a silence.
constexpr std::chrono::seconds heartbeat_interval{5};
constexpr std::chrono::seconds patience{60};
constexpr std::uint64_t let_go = UINT64_MAX;
constexpr std::uint64_t heartbeat = UINT64_MAX - 1;
/// An answer ends with the first part that is shorter.
constexpr std::size_t part_bytes = longest_rank_message - sizeof(std::uint64_t);

/// Beside the program, as it was built, or where it is installed.
Result<const NexaRanks*> load_module() {
  std::error_code ignored;
  const auto folder = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  std::string reason;
  for (const char* const place : {"libnexa_mpi.so", "../lib/nexapod/libnexa_mpi.so"}) {
    const std::string path = folder / place;
    if (!std::filesystem::exists(path)) continue;
    // MPI loads parts of itself that look for its own symbols.
    void* const module = ::dlopen(path.c_str(), RTLD_NOW | RTLD_GLOBAL);
    if (module == nullptr) {
      reason = std::string(": ") + ::dlerror();
      continue;
    }
    const auto functions = reinterpret_cast<decltype(&nexa_ranks)>(::dlsym(module, "nexa_ranks"));
    if (functions != nullptr) return functions();
  }
  return core::make_error(
      core::ErrorCode::unsupported, "started by mpirun, but MPI support is unavailable" + reason,
      "build nexapod with the MPI headers installed (libopenmpi-dev), or start it "
      "without mpirun");
}

}  // namespace

std::optional<int> rank_of_environment() {
  // Of Open MPI, of others by the process management interface.
  for (const char* const name : {"OMPI_COMM_WORLD_RANK", "PMIX_RANK", "PMI_RANK"}) {
    // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the launcher wrote it.
    if (const char* const rank = std::getenv(name)) return std::atoi(rank);
  }
  return std::nullopt;
}

Result<std::unique_ptr<RankWorkers>> RankWorkers::join(
    const base::WorkerProcesses::Handler& handler) {
  auto own = std::make_unique<base::WorkerProcesses>(1, handler);
  // Before MPI begins, which dislikes forks.
  if (auto started = own->start_all(); !started) return started.error();
  const auto module = load_module();
  if (!module) return module.error();
  if (!(*module)->start()) {
    return core::make_error(core::ErrorCode::io, "cannot initialize MPI", {});
  }
  return std::unique_ptr<RankWorkers>(new RankWorkers(**module, std::move(own)));
}

RankWorkers::RankWorkers(const NexaRanks& ranks, std::unique_ptr<base::WorkerProcesses> own)
    : ranks_(ranks), own_(std::move(own)), buffer_(longest_rank_message, '\0') {
  if (is_first()) remotes_.resize(static_cast<std::size_t>(ranks_.count()));
}

RankWorkers::~RankWorkers() {
  own_.reset();
  bool is_broken = false;
  for (std::size_t rank = 1; rank < remotes_.size(); ++rank) {
    // One that still computes will not listen.
    is_broken = is_broken || remotes_[rank].is_lost || remotes_[rank].busy_with ||
                !send(static_cast<int>(rank), let_go, {});
  }
  ranks_.finish(is_broken);
}

bool RankWorkers::send(int to, std::uint64_t id, const std::string& text) {
  std::string message(sizeof id, '\0');
  std::memcpy(message.data(), &id, sizeof id);
  message += text;
  return ranks_.send(to, message.data(), message.size());
}

bool RankWorkers::receive(int& from, std::uint64_t& id, std::string& text) {
  const std::size_t size = ranks_.receive(&from, buffer_.data(), buffer_.size());
  if (size < sizeof id) return false;
  std::memcpy(&id, buffer_.data(), sizeof id);
  text.assign(buffer_, sizeof id, size - sizeof id);
  return true;
}

void RankWorkers::learn(Clock::duration run) {
  typical_ = typical_ == Clock::duration{} ? run : (3 * typical_ + run) / 4;
}

microseconds RankWorkers::look_interval() const {
  const auto part = std::chrono::duration_cast<microseconds>(typical_ / looks_per_run);
  return std::clamp(part, shortest_interval, longest_interval);
}

void RankWorkers::serve() {
  std::deque<std::pair<std::uint64_t, std::string>> waiting;
  Clock::time_point begin;
  Clock::time_point last_beat;
  while (true) {
    int from = 0;
    std::uint64_t id = 0;
    std::string text;
    while (receive(from, id, text)) {
      if (id == let_go) return;
      waiting.emplace_back(id, text);
    }
    if (!waiting.empty() && own_->idle() > 0) {
      if (!own_->ask(waiting.front().first, waiting.front().second)) return;
      waiting.pop_front();
      last_beat = begin = Clock::now();
    }
    if (own_->idle() == 0 && Clock::now() - last_beat > heartbeat_interval) {
      send(0, heartbeat, {});
      last_beat = Clock::now();
    }
    for (const Answer& answer : own_->wait(look_interval())) {
      learn(Clock::now() - begin);
      // A crash is told as an answer without text, and its reason is lost on the way.
      for (std::size_t at = 0; at <= answer.text.size(); at += part_bytes) {
        send(0, answer.id, answer.text.substr(at, part_bytes));
      }
    }
  }
}

std::size_t RankWorkers::idle() const {
  const auto remote = std::count_if(remotes_.begin() + 1, remotes_.end(), [](const Remote& one) {
    return !one.busy_with && !one.is_lost;
  });
  return own_->idle() + static_cast<std::size_t>(remote);
}

Result<void> RankWorkers::ask(std::uint64_t id, const std::string& request) {
  for (std::size_t rank = 1; rank < remotes_.size(); ++rank) {
    Remote& remote = remotes_[rank];
    if (remote.busy_with || remote.is_lost) continue;
    if (send(static_cast<int>(rank), id, request)) {
      remote.busy_with = id;
      remote.heard = remote.since = Clock::now();
      remote.answer.clear();
      return {};
    }
    remote.is_lost = true;
  }
  if (own_->idle() > 0) return own_->ask(id, request);
  undelivered_.push_back({id, {}, "its MPI rank was lost"});
  return {};
}

std::vector<base::Workforce::Answer> RankWorkers::wait(microseconds most) {
  const auto end = Clock::now() + most;
  while (true) {
    std::vector<Answer> answers = own_->wait(std::min(most, look_interval()));
    answers.insert(answers.end(), undelivered_.begin(), undelivered_.end());
    undelivered_.clear();
    int from = 0;
    std::uint64_t id = 0;
    std::string text;
    while (receive(from, id, text)) {
      Remote& remote = remotes_[static_cast<std::size_t>(from)];
      remote.heard = Clock::now();
      if (remote.busy_with != id) continue;  // a heartbeat, or it was given up
      remote.answer += text;
      if (text.size() == part_bytes) continue;
      learn(Clock::now() - remote.since);
      remote.busy_with.reset();
      remote.is_lost = false;
      answers.push_back({id, remote.answer, remote.answer.empty() ? "its process died" : ""});
    }
    give_up_lost(answers);
    if (!answers.empty() || Clock::now() >= end) return answers;
  }
}

void RankWorkers::give_up_lost(std::vector<Answer>& answers) {
  for (std::size_t rank = 1; rank < remotes_.size(); ++rank) {
    Remote& remote = remotes_[rank];
    if (!remote.busy_with || Clock::now() - remote.heard < patience) continue;
    answers.push_back({*remote.busy_with, {}, fmt::format("rank {} is not responding", rank)});
    remote.busy_with.reset();
    remote.is_lost = true;
  }
}

}  // namespace nexa::experiment
