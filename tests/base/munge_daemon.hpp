#pragma once

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <string>
#include <thread>

#include "tests/base/scratch.hpp"

namespace nexa::base::testing {

/// A munged of its own, with a key that nobody else has.
class MungeDaemon {
 public:
  MungeDaemon() {
    const std::string key = scratch_.file("key", std::string(64, 'k'));
    EXPECT_EQ(::chmod(key.c_str(), 0600), 0);
    daemon_ = ::fork();
    if (daemon_ == 0) {
      const auto option = [&](const char* name) {
        return std::string("--") + name + '=' + scratch_.file(name);
      };
      std::freopen("/dev/null", "w", stderr);
      // It has objections to the folders of tests, which only others than tests need to share.
      ::execl("/usr/sbin/munged", "munged", "--foreground", "--force",
              ("--key-file=" + key).c_str(), option("socket").c_str(), option("pid-file").c_str(),
              option("seed-file").c_str(), option("log-file").c_str(), nullptr);
      ::_exit(127);
    }
    while (!is_there() && ::waitpid(daemon_, nullptr, WNOHANG) == 0) {
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
  }
  MungeDaemon(const MungeDaemon&) = delete;
  MungeDaemon& operator=(const MungeDaemon&) = delete;
  ~MungeDaemon() {
    if (!is_there()) return;
    ::kill(daemon_, SIGTERM);
    ::waitpid(daemon_, nullptr, 0);
  }

  /// False where MUNGE is not installed: then its tests are skipped.
  [[nodiscard]] bool is_there() const { return std::filesystem::exists(socket()); }
  [[nodiscard]] std::string socket() const { return scratch_.file("socket"); }

 private:
  Scratch scratch_;
  pid_t daemon_ = -1;
};

}  // namespace nexa::base::testing
