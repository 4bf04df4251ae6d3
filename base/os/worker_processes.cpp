#include "base/os/worker_processes.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

namespace nexa::base {

namespace {

using core::Result;

constexpr std::size_t longest_message = std::size_t{128} << 10;

/// Each part begins with one of these.
constexpr char more_follows = '+';
constexpr char last_part = '.';

bool send_in_parts(int socket, std::string_view text) {
  do {
    const std::string_view part = text.substr(0, longest_message - 1);
    text.remove_prefix(part.size());
    const std::string message = (text.empty() ? last_part : more_follows) + std::string(part);
    if (::send(socket, message.data(), message.size(), MSG_NOSIGNAL) != std::ssize(message)) {
      return false;
    }
  } while (!text.empty());
  return true;
}

/// Nothing if the other end has closed the socket first.
std::optional<std::string> receive_parts(int socket) {
  std::string text;
  std::string buffer(longest_message, more_follows);
  while (buffer.front() == more_follows) {
    const ssize_t size = ::recv(socket, buffer.data(), buffer.size(), 0);
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) return std::nullopt;
    text.append(buffer, 1, static_cast<std::size_t>(size) - 1);
  }
  return text;
}

/// Waits for a process that has closed its socket, and says how it ended.
std::string end_of(const Subprocess& process) {
  const int status = process.wait();
  if (status < 0)
    return fmt::format("the worker process was killed by a signal: {}", ::strsignal(-status));
  return fmt::format("the worker process exited with status {}", status);
}

}  // namespace

WorkerProcesses::WorkerProcesses(std::size_t count, const Handler& handler)
    : handler_(handler), workers_(count) {}

WorkerProcesses::~WorkerProcesses() {
  for (const Worker& worker : workers_) {
    if (worker.process) worker.process->signal(SIGKILL);
  }
  for (const Worker& worker : workers_) {
    if (worker.process) worker.process->wait();
  }
}

std::size_t WorkerProcesses::idle() const {
  return static_cast<std::size_t>(std::count_if(
      workers_.begin(), workers_.end(), [](const Worker& worker) { return !worker.busy_with; }));
}

Result<void> WorkerProcesses::start_all() {
  for (Worker& worker : workers_) {
    if (worker.process) continue;
    if (auto started = start(worker); !started) return started;
  }
  return {};
}

Result<void> WorkerProcesses::start(Worker& worker) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return system_error("create", "a socket", errno);
  }
  FileDescriptor ours(ends[0]);
  const FileDescriptor theirs(ends[1]);
  const pid_t parent = ::getpid();
  auto process = run_in_child("a worker", [&] {
    // Ctrl-C goes to all processes of a terminal, and the first one says what it means.
    ::signal(SIGINT, SIG_IGN);
    ::signal(SIGTERM, SIG_DFL);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) return 0;
    // The others' sockets would keep them from noticing that the first process is gone.
    for (const Worker& other : workers_) {
      if (other.socket.is_open()) ::close(other.socket.get());
    }
    ::close(ours.get());
    serve(theirs.get());
    return 0;
  });
  if (!process) return process.error();
  worker.process = std::move(*process);
  worker.socket = std::move(ours);
  worker.busy_with.reset();
  return {};
}

void WorkerProcesses::serve(int socket) const {
  std::string buffer(longest_message, '\0');
  while (true) {
    const ssize_t size = ::recv(socket, buffer.data(), buffer.size(), 0);
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) break;
    const std::string answer = handler_({buffer.data(), static_cast<std::size_t>(size)});
    if (!send_in_parts(socket, answer)) break;
  }
}

Result<void> WorkerProcesses::ask(std::uint64_t id, const std::string& request) {
  const auto worker = std::find_if(workers_.begin(), workers_.end(),
                                   [](const Worker& one) { return !one.busy_with; });
  if (!worker->process) {
    if (auto started = start(*worker); !started) return started;
  }
  // One that died meanwhile is noticed by `wait`.
  ::send(worker->socket.get(), request.data(), request.size(), MSG_NOSIGNAL);
  worker->busy_with = id;
  return {};
}

void WorkerProcesses::signal_busy(int number) const {
  for (const Worker& worker : workers_) {
    if (worker.busy_with) worker.process->signal(number);
  }
}

std::vector<Workforce::Answer> WorkerProcesses::wait(std::chrono::microseconds most) {
  std::vector<pollfd> polled;
  std::vector<Worker*> asked;
  for (Worker& worker : workers_) {
    if (!worker.busy_with) continue;
    polled.push_back({worker.socket.get(), POLLIN, 0});
    asked.push_back(&worker);
  }
  std::vector<Answer> answers;
  const timespec longest{most.count() / 1'000'000, most.count() % 1'000'000 * 1000};
  if (::ppoll(polled.data(), polled.size(), &longest, nullptr) <= 0) return answers;
  for (std::size_t i = 0; i < polled.size(); ++i) {
    if (polled[i].revents == 0) continue;
    Worker& worker = *asked[i];
    Answer& answer = answers.emplace_back();
    answer.id = *worker.busy_with;
    worker.busy_with.reset();
    if (auto text = receive_parts(worker.socket.get())) {
      answer.text = std::move(*text);
      continue;
    }
    answer.problem = end_of(*worker.process);
    worker = Worker{};
  }
  return answers;
}

}  // namespace nexa::base
