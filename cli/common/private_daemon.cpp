#include "cli/common/private_daemon.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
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
#include "protocol/private_locks.hpp"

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
constexpr milliseconds longest_stop{15'000};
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

/// The cluster file that the state has, which is the one that came with nexapod if it has none. A
/// later nexapod may come with another one, by whose rules the state would not go on.
Result<std::string> kept_cluster_text(const std::string& state) {
  std::error_code ignored;
  const std::string kept = kept_cluster_of(state);
  if (fs::exists(kept, ignored)) return base::read_file(kept, largest_cluster);
  const auto file = default_cluster();
  return file ? base::read_file(*file, largest_cluster) : file.error();
}

/// A cluster file as a state directory keeps it.
struct KeptCluster {
  std::string text;
  std::string catalog{};  ///< empty: the built-in one
};

Result<KeptCluster> copy_of_cluster(const std::string& file) {
  const auto text = base::read_file(file, largest_cluster);
  if (!text) return text.error();
  base::Diagnostics ignored;  // nexad reports them
  const auto setup = formats::read_cluster_text(file, ignored);
  const auto document =
      setup && !setup->catalog.empty() ? base::load_yaml(file, ignored) : std::nullopt;
  if (!document) return KeptCluster{*text};
  return KeptCluster{with_top_key(*document, "catalog", "catalog.yaml"), setup->catalog};
}

bool has_text(const std::string& file, const std::string& text) {
  const auto found = base::read_file(file, largest_cluster);
  return found && *found == text;
}

Result<void> keep_cluster(const std::string& state, const KeptCluster& cluster) {
  if (!cluster.catalog.empty()) {
    if (auto done = base::write_file(state + "/catalog.yaml", cluster.catalog); !done) return done;
  }
  if (has_text(kept_cluster_of(state), cluster.text)) return {};
  return base::write_file(kept_cluster_of(state), cluster.text);
}

/// A new state directory may hold the cluster file that is to be used.
bool has_other_use(const std::string& state, bool uses_kept_cluster) {
  const auto is_other = [&](const fs::path& path) {
    return path.filename() != "lost+found" &&
           !(uses_kept_cluster &&
             (path.filename() == "cluster.yaml" || path.filename() == "catalog.yaml"));
  };
  std::error_code ignored;
  // The lock is the first file that a command makes there.
  return std::ranges::any_of(fs::directory_iterator(state, ignored), is_other) &&
         !fs::exists(state + "/facts.jsonl", ignored) &&
         !fs::exists(protocol::joining_lock_of(state), ignored);
}

core::Error state_in_use(const std::string& state, const char* how) {
  return make_error(ErrorCode::conflict, "another command is using '" + state + "' " + how,
                    "wait for it to finish, or specify another directory with --state");
}

/// Does not wait. Errors: `conflict` if another process has the lock; `io`.
Result<base::FileDescriptor> take_lock(const std::string& state, const std::string& file, int how) {
  base::FileDescriptor lock(
      ::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, S_IRUSR | S_IWUSR));
  if (!lock.is_open()) return base::system_error("open", file, errno);
  if (::flock(lock.get(), how | LOCK_NB) == 0) return lock;
  if (errno != EWOULDBLOCK) return base::system_error("lock", file, errno);
  return state_in_use(state, "on another machine, or has been suspended");
}

Result<void> call_private(const std::string& socket, const char* name, milliseconds longest) {
  auto client = protocol::Client::connect(socket);
  if (!client) return client.error();
  const auto end = std::chrono::steady_clock::now() + longest;
  client->set_tick([end] { return std::chrono::steady_clock::now() < end; });
  const auto answer = client->call(name, nlohmann::ordered_json::object());
  return answer ? Result<void>() : answer.error();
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

// NOLINTNEXTLINE(bugprone-exception-escape): a branch of the JSON library that is never taken.
PrivateDaemon::~PrivateDaemon() {
  leave();
}

Result<PrivateDaemon> PrivateDaemon::join(const PrivateDaemonOptions& options) {
  const std::string state =
      options.state.empty() ? own_private_state(options.cluster) : options.state;
  if (state.empty()) {
    return make_error(ErrorCode::not_found, "there is no home directory for nexad's state",
                      "set $HOME or $XDG_STATE_HOME, or specify a directory with --state");
  }
  // Whatever happens to the current directory, nexad and this process mean the same.
  std::error_code failure;
  PrivateDaemon daemon(fs::absolute(state, failure).string());
  if (failure) return base::system_error("find", state, failure.value());
  Result<void> joined = base::make_folder_of(daemon.state_);
  if (joined) joined = base::make_folder(daemon.state_);
  if (!joined) {
    core::Error error = joined.error();
    error.hint = "specify a writable directory with --state";
    return error;
  }
  if (has_other_use(daemon.state_, options.cluster.empty())) {
    return make_error(ErrorCode::invalid_argument,
                      "'" + state + "' is not empty, and is no state directory",
                      "specify a new directory with --state");
  }
  wait_until(longest_start, [&] {
    joined = daemon.try_to_join(options);
    if (!joined) daemon.users_lock_.reset(-1);
    return joined || joined.error().code != ErrorCode::conflict || StopSignals::stop_wanted();
  });
  if (!joined) return joined.error();
  return daemon;
}

Result<void> PrivateDaemon::try_to_join(const PrivateDaemonOptions& options) {
  const auto joining = take_lock(state_, protocol::joining_lock_of(state_), LOCK_EX);
  if (!joining) return joining.error();
  auto users = take_lock(state_, protocol::users_lock_of(state_), LOCK_SH);
  if (!users) return users.error();
  users_lock_ = std::move(*users);
  auto lock = take_lock(state_, protocol::daemon_lock_of(state_), LOCK_EX);
  if (lock) return start(options, std::move(*lock));
  if (!protocol::connect_to(socket())) return lock.error();
  return share(options);
}

Result<void> PrivateDaemon::start(const PrivateDaemonOptions& options, base::FileDescriptor lock) {
  const auto program = find_nexad();
  if (!program) return program.error();
  if (options.cluster.empty()) {
    auto text = kept_cluster_text(state_);
    if (!text) return text.error();
    if (options.job) *text = with_machine_nodes(*text, *options.job, machine_resources());
    if (auto kept = keep_cluster(state_, {*text}); !kept) return kept;
  }
  const std::string log_file = state_ + "/nexad.log";
  const base::FileDescriptor log(::open(
      log_file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, S_IRUSR | S_IWUSR));
  if (!log.is_open()) return base::system_error("open", log_file, errno);
  const std::string cluster = options.cluster.empty() ? kept_cluster_of(state_) : options.cluster;
  // In a session of its own, so that a terminal's interrupt reaches only the command.
  auto process = base::Subprocess::spawn({.arguments = {*program, "--private", "--state", state_,
                                                        "--cluster", cluster, "--socket", socket()},
                                          .output = log.get(),
                                          .errors = log.get(),
                                          .passed_fd = lock.get()});
  if (!process) return process.error();
  lock.reset(-1);
  process_ = std::move(*process);
  if (auto ready = wait_until_ready(); !ready || cluster == kept_cluster_of(state_)) return ready;
  // Only now is it known that the state goes on with this file, as later commands must.
  const auto copy = copy_of_cluster(cluster);
  return copy ? keep_cluster(state_, *copy) : copy.error();
}

Result<void> PrivateDaemon::share(const PrivateDaemonOptions& options) {
  if (!options.cluster.empty()) {
    const auto copy = copy_of_cluster(options.cluster);
    if (!copy) return copy.error();
    if (has_text(kept_cluster_of(state_), copy->text) &&
        (copy->catalog.empty() || has_text(state_ + "/catalog.yaml", copy->catalog)))
      return {};
    return state_in_use(state_, "with another version of the cluster file");
  }
  if (!options.job) return {};
  const auto text = kept_cluster_text(state_);
  if (!text) return text.error();
  const std::string grown = with_more_machine_nodes(*text, *options.job, machine_resources());
  if (auto kept = keep_cluster(state_, {grown}); !kept) return kept;
  return call_private(socket(), "daemon.reload", longest_start);
}

Result<void> PrivateDaemon::wait_until_ready() {
  bool listens = false;
  std::optional<int> status;
  wait_until(longest_start, [&] {
    listens = protocol::connect_to(socket()).has_value();
    if (!listens) status = process_->try_wait();
    return listens || status || StopSignals::stop_wanted();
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
  const bool ended = status.has_value();
  const bool wrong_input = status == exit_usage;
  return make_error(wrong_input ? ErrorCode::invalid_argument : ErrorCode::unreachable,
                    "nexad failed to start" + (said.empty() ? std::string() : ": " + said),
                    ended ? remedy + "nexad's log is " + state_ + "/nexad.log"
                          : "nexad is running but not listening on " + socket());
}

void PrivateDaemon::leave() {
  const base::FileDescriptor users = std::move(users_lock_);
  if (!users.is_open() || ::flock(users.get(), LOCK_EX | LOCK_NB) != 0) return;
  // If this fails, nexad stops by itself once the lock is released.
  if (!call_private(socket(), "daemon.stop", longest_stop)) return;
  wait_until(longest_stop, [this] {
    return take_lock(state_, protocol::daemon_lock_of(state_), LOCK_EX).has_value();
  });
  if (process_) static_cast<void>(process_->try_wait());
}

}  // namespace nexa::cli
