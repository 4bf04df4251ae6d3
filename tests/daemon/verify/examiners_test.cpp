#include "daemon/verify/examiners.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include "tests/base/scratch.hpp"

namespace nexa::daemon::examiners_test {
namespace {

/// Processes that this one has started and not yet waited for.
std::vector<pid_t> children() {
  std::vector<pid_t> found;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    const std::string name = entry.path().filename();
    if (!std::ranges::all_of(name, [](char c) { return c >= '0' && c <= '9'; })) continue;
    std::string status = base::testing::bytes_of(entry.path() / "stat");
    // The name of its program, in brackets, may have anything in it.
    const std::size_t end = status.rfind(')');
    if (end == std::string::npos) continue;
    if (std::stoi(status.substr(end + 4)) == ::getpid()) found.push_back(std::stoi(name));
  }
  return found;
}

/// Examinations of empty folders, more than are made at once. Each waits until it can open its log,
/// which is a pipe.
struct Examinations {
  Examinations() {
    std::filesystem::create_symlink(std::filesystem::read_symlink("/proc/self/exe"), program);
    for (std::uint32_t job = 0; job < count; ++job) {
      const std::string folder = state.replica(core::JobId{job}, core::ReplicaId{1}, 0);
      std::filesystem::create_directories(folder);
      logs.push_back(folder + "/examiner.log");
      EXPECT_EQ(::mkfifo(logs.back().c_str(), 0600), 0);
      EXPECT_TRUE(examiners.examine({core::JobId{job}, core::ReplicaId{1}, 0}, {}));
    }
  }

  /// Examinations that have begun still wait; later ones find no pipe.
  void remove_logs() {
    for (const std::string& log : logs) std::filesystem::remove(log);
  }

  void let_them_go_on() {
    for (const std::string& log : logs) {
      readers.emplace_back(::open(log.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    }
    remove_logs();
  }

  void wait_for_all() {
    while (answered.size() < count) ASSERT_TRUE(poller.wait(std::nullopt));
  }

  const std::uint32_t count = 4 * std::thread::hardware_concurrency() + 8;
  base::testing::Scratch scratch;
  std::string program = scratch.file("nexad");
  StateFolder state = *StateFolder::open(scratch.file("state"));
  base::Poller poller = *base::Poller::create();
  worker::ForkServer fork_server{program};
  Examiners examiners{poller, state, fork_server,
                      [this](const core::ReplicaAttempt& key, const auto&) {
                        EXPECT_FALSE(answered[key.job]);
                        answered[key.job] = true;
                      }};
  std::vector<std::string> logs;
  std::vector<base::FileDescriptor> readers;
  std::map<core::JobId, bool> answered;
};

TEST(Examiners, ExamineSomeResultsAtOnceAndTheOthersLater) {
  Examinations examinations;
  const std::size_t begun = children().size();
  EXPECT_GT(begun, 2U);
  EXPECT_LT(begun, examinations.count);
  examinations.let_them_go_on();
  examinations.wait_for_all();
}

TEST(Examiners, AnswerForExaminationsThatCanNoLongerBeStarted) {
  Examinations examinations;
  std::filesystem::remove(examinations.program);
  examinations.remove_logs();
  for (const pid_t child : children()) ::kill(child, SIGKILL);
  examinations.wait_for_all();
}

}  // namespace
}  // namespace nexa::daemon::examiners_test
