#include "cli/common/private_daemon.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <thread>
#include <utility>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/os/run_program.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/machine_nodes.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/common/yaml_edit.hpp"
#include "formats/config/cluster_file.hpp"
#include "protocol/client.hpp"

namespace nexa::cli {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;
using std::chrono::milliseconds;
namespace fs = std::filesystem;

constexpr milliseconds least_pause{1};
constexpr milliseconds most_pause{20};
constexpr milliseconds longest_start{30'000};
constexpr milliseconds longest_stop{10'000};
constexpr milliseconds longest_end{5'000};
constexpr milliseconds longest_turn{10'000};
constexpr std::size_t most_log_bytes = std::size_t{1} << 20;
constexpr std::size_t largest_cluster = std::size_t{1} << 20;
constexpr std::size_t most_quoted_bytes = 2'000;

std::string daemon_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? std::string() : std::string(value);
}

/// The folder of this program.
std::string own_folder() {
  std::error_code failure;
  return fs::read_symlink("/proc/self/exe", failure).parent_path().string();
}

/// The cluster file that comes with nexapod, where it is installed and where it was built.
Result<std::string> default_cluster() {
  const std::string folder = own_folder();
  for (const char* place :
       {"/../share/nexapod/configs/local.yaml", "/../../../configs/local.yaml"}) {
    std::error_code ignored;
    const std::string path = folder + place;
    if (fs::exists(path, ignored)) return fs::weakly_canonical(path, ignored).string();
  }
  return make_error(ErrorCode::not_found, "cannot find the default cluster file",
                    "specify one with --cluster; see configs/local.yaml in the source tree");
}

Result<void> size_cluster_for(const std::string& file, const core::JobDescription& job) {
  const auto text = base::read_file(file, largest_cluster);
  if (!text) return text.error();
  const std::string sized = with_machine_nodes(*text, job, machine_resources());
  return sized == *text ? Result<void>{} : base::write_file(file, sized);
}

/// Waits with growing pauses until `done` says true, at most so long. False: it never did.
template <class Done>
bool wait_until(milliseconds longest, Done done) {
  const auto start = std::chrono::steady_clock::now();
  while (!done()) {
    const auto waited = std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now() - start);
    if (waited > longest) return false;
    std::this_thread::sleep_for(std::clamp(waited / 50, least_pause, most_pause));
  }
  return true;
}

/// What nexad said last.
std::string end_of_log(const std::string& file) {
  const auto text = base::read_file(file, most_log_bytes);
  if (!text) return "";
  std::string end =
      text->substr(text->size() > most_quoted_bytes ? text->size() - most_quoted_bytes : 0);
  while (!end.empty() && end.back() == '\n') end.pop_back();
  return end;
}

/// Becomes nexad; only what is safe between fork and exec.
int become(const std::vector<char*>& words, int log, pid_t parent) {
  // A terminal's interrupt is for the command, which cancels the job and then stops nexad.
  ::setsid();
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (::getppid() != parent) return 127;
  const int null = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  ::dup2(null, STDIN_FILENO);
  ::dup2(log, STDOUT_FILENO);
  ::dup2(log, STDERR_FILENO);
  struct sigaction standard {};
  standard.sa_handler = SIG_DFL;
  for (const int number : {SIGINT, SIGTERM, SIGUSR1, SIGXFSZ, SIGPIPE}) {
    ::sigaction(number, &standard, nullptr);
  }
  ::execv(words.front(), words.data());
  return 127;
}

}  // namespace

Result<std::string> find_nexad() {
  for (const char* beside : {"", "/../sbin", "/../daemon"}) {
    std::string program = own_folder() + beside + "/nexad";
    if (base::is_program(program)) return program;
  }
  std::string in_path = base::find_in_path("nexad", base::PathFolders::all);
  if (!in_path.empty()) return in_path;
  return make_error(ErrorCode::not_found, "cannot find nexad next to this program or in $PATH",
                    "install nexad, or specify the socket of a running nexad with --socket");
}

std::string own_private_state(const std::string& cluster) {
  std::string home = daemon_variable("XDG_STATE_HOME");
  if (home.empty() && !daemon_variable("HOME").empty()) {
    home = daemon_variable("HOME") + "/.local/state";
  }
  if (home.empty() || home.front() != '/') return "";
  const std::string folder = home + "/nexapod/private";
  if (cluster.empty()) return folder;
  // The name is for people; the digest tells files of the same name apart.
  std::error_code ignored;
  const fs::path file = fs::absolute(cluster, ignored).lexically_normal();
  constexpr std::size_t digits = 8;
  return folder + '-' + file.stem().string() + '-' +
         core::to_hex(base::sha256(file.string())).substr(0, digits);
}

std::string socket_of_run(const std::string& state) {
  return state + "/socket";
}

std::string kept_cluster_of(const std::string& state) {
  return state + "/cluster.yaml";
}

PrivateDaemon::PrivateDaemon(PrivateDaemon&& other) noexcept
    : state_(std::move(other.state_)),
      socket_(std::move(other.socket_)),
      temporary_(std::exchange(other.temporary_, false)),
      in_use_(other.in_use_),
      keep_(other.keep_),
      lock_(std::move(other.lock_)),
      process_(std::exchange(other.process_, std::nullopt)),
      status_(other.status_) {}

// NOLINTNEXTLINE(bugprone-exception-escape): a branch of the JSON library that is never taken.
PrivateDaemon::~PrivateDaemon() {
  stop();
}

Result<PrivateDaemon> PrivateDaemon::start(const PrivateDaemonOptions& options) {
  const auto program = find_nexad();
  if (!program) return program.error();
  PrivateDaemon daemon;
  if (auto chosen = daemon.choose_state(options); !chosen) return chosen.error();
  std::string cluster = options.cluster;
  if (cluster.empty()) {
    auto kept = daemon.keep_default_cluster();
    if (!kept) return std::move(kept).error();
    cluster = *std::move(kept);
    if (options.job) {
      if (auto sized = size_cluster_for(cluster, *options.job); !sized) return sized.error();
    }
  }
  if (auto launched = daemon.launch(*program, cluster); !launched) return launched.error();
  if (auto ready = daemon.wait_until_ready(); !ready) return ready.error();
  // Only now is it known that the state goes on with this file, as later commands must.
  if (auto kept = daemon.keep_cluster(cluster); !kept) return kept.error();
  return daemon;
}

Result<void> PrivateDaemon::lock_state() {
  if (auto made = base::make_folder_of(state_); !made) return made;
  if (auto made = base::make_folder(state_); !made) return made;
  const std::string file = state_ + "/run.lock";
  lock_ = base::FileDescriptor(
      ::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, S_IRUSR | S_IWUSR));
  if (!lock_.is_open()) return base::system_error("open", file, errno);
  // Commands that only ask have the folder for a moment, and take turns with each other and with
  // runs. A run can be told by its socket, and is not waited for.
  int failure = 0;
  wait_until(longest_turn, [&] {
    failure = ::flock(lock_.get(), LOCK_EX | LOCK_NB) == 0 ? 0 : errno;
    return failure != EWOULDBLOCK || StopSignals::stop_wanted() ||
           protocol::connect_to(socket_of_run(state_)).has_value();
  });
  if (failure == 0) return {};
  if (failure != EWOULDBLOCK) return base::system_error("lock", file, failure);
  return make_error(ErrorCode::conflict, "another 'nexa run' is using '" + state_ + "'",
                    "wait for it to finish, or specify another directory with --state");
}

Result<void> PrivateDaemon::choose_state(const PrivateDaemonOptions& options) {
  keep_ = options.keep;
  if (!options.state.empty()) {
    // Whatever happens to the current folder, nexad and this process mean the same.
    std::error_code failure;
    state_ = fs::absolute(options.state, failure).string();
    if (failure) return base::system_error("find", options.state, failure.value());
    socket_ = options.only_asks ? state_ + "/questions" : socket_of_run(state_);
    return lock_state();
  }
  state_ = own_private_state(options.cluster);
  if (!state_.empty()) {
    socket_ = options.only_asks ? state_ + "/questions" : socket_of_run(state_);
    auto locked = lock_state();
    if (locked) return {};
    in_use_ = locked.error().code == ErrorCode::conflict;
  }
  const std::string runtime = daemon_variable("XDG_RUNTIME_DIR");
  std::string pattern = (runtime.empty() ? std::string("/tmp") : runtime) + "/nexa-run-XXXXXX";
  if (::mkdtemp(pattern.data()) == nullptr) {
    return base::system_error("create the directory", pattern, errno);
  }
  temporary_ = true;
  state_ = pattern;
  socket_ = options.only_asks ? state_ + "/questions" : socket_of_run(state_);
  return lock_state();
}

Result<std::string> PrivateDaemon::keep_default_cluster() {
  const std::string kept = kept_cluster_of(state_);
  std::error_code error;
  if (fs::exists(kept, error)) return kept;
  const auto found = default_cluster();
  if (!found) return found.error();
  if (auto copied = keep_cluster(*found); !copied) return copied.error();
  return kept;
}

Result<void> PrivateDaemon::keep_cluster(const std::string& file) {
  const std::string kept = kept_cluster_of(state_);
  if (file == kept) return {};
  const auto text = base::read_file(file, largest_cluster);
  if (!text) return text.error();
  base::Diagnostics ignored;  // nexad reports them
  const auto setup = formats::read_cluster_text(file, ignored);
  const auto document =
      setup && !setup->catalog.empty() ? base::load_yaml(file, ignored) : std::nullopt;
  if (!document) return base::write_file(kept, *text);
  if (auto copied = base::write_file(state_ + "/catalog.yaml", setup->catalog); !copied)
    return copied;
  return base::write_file(kept, with_top_key(*document, "catalog", "catalog.yaml"));
}

Result<void> PrivateDaemon::launch(const std::string& program, const std::string& cluster) {
  const std::string log_file = state_ + "/nexad.log";
  const base::FileDescriptor log(::open(
      log_file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, S_IRUSR | S_IWUSR));
  if (!log.is_open()) return base::system_error("open", log_file, errno);
  std::vector<std::string> words{program,     "--private", "--state",  state_,
                                 "--cluster", cluster,     "--socket", socket_};
  std::vector<char*> arguments;
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const pid_t parent = ::getpid();
  auto process = base::run_in_child(program, [&] { return become(arguments, log.get(), parent); });
  if (!process) return process.error();
  process_ = std::move(*process);
  return {};
}

bool PrivateDaemon::has_ended() {
  if (!process_) return true;
  const auto status = process_->try_wait();
  if (!status) return false;
  status_ = *status;
  process_.reset();
  return true;
}

Result<void> PrivateDaemon::wait_until_ready() {
  bool listens = false;
  wait_until(longest_start, [&] {
    listens = protocol::connect_to(socket_).has_value();
    return listens || has_ended() || StopSignals::stop_wanted();
  });
  if (listens) return {};
  std::string said = end_of_log(state_ + "/nexad.log");
  std::string remedy;
  constexpr std::string_view help = "\n     = help: ";
  if (const std::size_t at = said.rfind(help); at != std::string::npos) {
    remedy = said.substr(at + help.size()) + "; ";
    said.resize(at);
  }
  std::replace(said.begin(), said.end(), '\n', ' ');
  const bool ended = !process_;
  const bool wrong_input = ended && status_ == exit_usage;
  return make_error(wrong_input ? ErrorCode::invalid_argument : ErrorCode::unreachable,
                    "nexad failed to start" + (said.empty() ? std::string() : ": " + said),
                    ended ? remedy + "nexad's log is " + state_ + "/nexad.log"
                          : "nexad is running but not listening on " + socket_);
}

void PrivateDaemon::stop() {
  if (process_) {
    // A client of its own: that of the command may have been interrupted in the middle of a call.
    if (auto client = protocol::Client::connect(socket_)) {
      client->set_tick([this] { return !has_ended(); });
      static_cast<void>(client->call("daemon.stop", nlohmann::ordered_json::object()));
    }
    const std::array<std::pair<milliseconds, int>, 2> steps{
        {{longest_stop, SIGTERM}, {longest_end, SIGKILL}}};
    for (const auto& step : steps) {
      if (wait_until(step.first, [this] { return has_ended(); })) break;
      process_->signal(step.second);
    }
    if (process_) wait_until(longest_end, [this] { return has_ended(); });
  }
  if (temporary_ && !keep_) {
    std::error_code ignored;
    fs::remove_all(state_, ignored);
    temporary_ = false;
  }
}

}  // namespace nexa::cli
