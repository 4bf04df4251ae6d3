#include "worker/fork_server.hpp"

#include <fcntl.h>
#include <linux/sched.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <optional>
#include <span>
#include <utility>

#include "base/os/portable.hpp"
#include "isolation/sandbox/job_sandbox.hpp"

namespace nexa::worker {
namespace {

using core::Result;

/// The server's end of the socket.
constexpr int server_fd = base::Subprocess::passed_as;
/// Three paths and a word.
constexpr std::size_t longest_request = 16'384;
/// Room for the words of a child in the server's command line.
constexpr std::size_t title_room = 4096;
/// A server that has not forked by then is stopped or has lost its way.
constexpr timeval longest_answer{10, 0};

/// The words of a request, each with a zero byte behind it.
std::string to_request(std::string_view mode, const std::string& folder, const std::string& output,
                       const std::string& sandbox_cache) {
  std::string text(mode);
  text.push_back('\0');
  text.append(folder).push_back('\0');
  text.append(output).push_back('\0');
  text.append(sandbox_cache).push_back('\0');
  return text;
}

struct ForkRequest {
  std::string mode;
  std::string folder;
  std::string output;
  std::string sandbox_cache;
};

ForkRequest parse_fork_request(std::string_view text) {
  const auto next = [&text] {
    const std::size_t end = std::min(text.find('\0'), text.size());
    std::string word(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    return word;
  };
  ForkRequest request;
  request.mode = next();
  request.folder = next();
  request.output = next();
  request.sandbox_cache = next();
  return request;
}

/// Where the command line lies in memory.
std::span<char> title_of(int count, char** arguments) {
  if (count < 2) return {};
  char* const end = arguments[count - 1] + std::strlen(arguments[count - 1]);
  return {arguments[1], end};
}

void set_title(std::span<char> title, const ForkRequest& request) {
  std::fill(title.begin(), title.end(), '\0');
  std::string text = request.mode;
  text.push_back('\0');
  text.append(request.folder);
  std::copy_n(text.begin(), std::min(text.size(), title.size()), title.begin());
}

/// A process beside this one, of the same parent: 0 in it, in the server its number or -errno.
pid_t fork_sibling() {
  // The first version of `clone_args`, which older headers lack. It begins with the flags.
  std::array<std::uint64_t, 8> arguments{CLONE_PARENT};
  const auto number = static_cast<pid_t>(::syscall(SYS_clone3, &arguments, sizeof arguments));
  return number < 0 ? -errno : number;
}

bool redirect(const std::string& output) {
  const int out =
      ::open(output.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (out < 0) return false;
  const bool done =
      ::dup2(out, STDOUT_FILENO) == STDOUT_FILENO && ::dup2(out, STDERR_FILENO) == STDERR_FILENO;
  ::close(out);
  return done;
}

[[noreturn]] void become_child(const ForkRequest& request, std::span<char> title,
                               ChildMain run_child) {
  constexpr int exit_usage = 2;
  ::close(server_fd);
  ::setsid();
  set_title(title, request);
  if (!redirect(request.output)) ::_exit(exit_usage);
  const int status = run_child(request.mode, request.folder).value_or(exit_usage);
  std::fflush(nullptr);
  // What the server has made ready is not this process's to tidy up, which would copy its memory.
  ::_exit(status);
}

}  // namespace

ForkServer::~ForkServer() {
  close();
}

void ForkServer::close() {
  socket_.reset(-1);
  if (!server_) return;
  server_->kill();
  server_.reset();
}

Result<void> ForkServer::open() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return base::system_error("create", "a socket", errno);
  }
  socket_.reset(ends[0]);
  const base::FileDescriptor theirs(ends[1]);
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &longest_answer, sizeof longest_answer);
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_SNDTIMEO, &longest_answer, sizeof longest_answer);
  auto server = base::Subprocess::start(
      {program_, std::string(fork_server_mode), std::string(title_room, ' ')}, theirs.get());
  if (!server) return server.error();
  server_ = std::move(*server);
  return {};
}

Result<base::Subprocess> ForkServer::start(std::string_view mode, const std::string& folder,
                                           const std::string& output,
                                           const std::string& sandbox_cache) {
  const std::string request = to_request(mode, folder, output, sandbox_cache);
  if (request.size() > longest_request)
    return base::system_error("start a process for", folder, ENAMETOOLONG);
  // A server that somebody has killed is noticed only when it is asked.
  constexpr int most_servers = 2;
  int reason = 0;
  for (int tried = 0; tried < most_servers; ++tried) {
    if (!socket_.is_open()) {
      if (auto opened = open(); !opened) return opened.error();
    }
    pid_t number = 0;
    const bool asked =
        ::send(socket_.get(), request.data(), request.size(), MSG_NOSIGNAL) == std::ssize(request);
    const ssize_t got = asked ? ::recv(socket_.get(), &number, sizeof number, 0) : -1;
    if (got == sizeof number) {
      if (number < 0) return base::system_error("start a process for", folder, -number);
      return base::Subprocess::adopt(number);
    }
    reason = got == 0 ? ECONNRESET : errno;
    close();
  }
  return base::system_error("reach the fork server for", folder, reason);
}

int serve_forks(int count, char** arguments, ChildMain run_child) {
  const std::span<char> title = title_of(count, arguments);
  std::array<char, longest_request> buffer{};
  while (true) {
    const ssize_t size = ::recv(server_fd, buffer.data(), buffer.size(), 0);
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) return 0;
    const ForkRequest request = parse_fork_request({buffer.data(), static_cast<std::size_t>(size)});
    if (!request.sandbox_cache.empty()) isolation::prepare_job_sandboxes(request.sandbox_cache);
    const pid_t number = fork_sibling();
    if (number == 0) become_child(request, title, run_child);
    if (::send(server_fd, &number, sizeof number, MSG_NOSIGNAL) != sizeof number) return 0;
  }
}

}  // namespace nexa::worker
