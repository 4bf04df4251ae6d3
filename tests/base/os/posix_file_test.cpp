#include "base/os/posix_file.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <pthread.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <string>
#include <thread>

namespace nexa::base::posix_file_test {
namespace {

TEST(WriteAll, GoesOnWhereSignalsCutItShort) {
  struct sigaction interrupting {};
  struct sigaction before {};
  interrupting.sa_handler = [](int) {};
  ASSERT_EQ(::sigaction(SIGUSR1, &interrupting, &before), 0);
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe(ends.data()), 0);
  const FileDescriptor from(ends[0]);
  FileDescriptor to(ends[1]);
  std::string sent;
  while (sent.size() < 1U << 20U) sent += std::to_string(sent.size());  // more than a pipe holds

  std::string received;
  std::thread reader([&, writer = ::pthread_self()] {
    std::array<char, 512> piece{};
    for (ssize_t count = 0; (count = ::read(from.get(), piece.data(), piece.size())) > 0;) {
      received.append(piece.data(), static_cast<std::size_t>(count));
      ::pthread_kill(writer, SIGUSR1);
    }
  });
  EXPECT_TRUE(write_all(to.get(), sent));
  to.reset(-1);
  reader.join();
  std::signal(SIGUSR1, SIG_IGN);  // drops one that is still on its way
  ::sigaction(SIGUSR1, &before, nullptr);
  EXPECT_TRUE(received == sent);
}

TEST(WriteAll, LeavesTheReasonOfAFailureInErrno) {
  const FileDescriptor full(::open("/dev/full", O_WRONLY | O_CLOEXEC));
  EXPECT_FALSE(write_all(full.get(), "text"));
  EXPECT_EQ(errno, ENOSPC);
}

}  // namespace
}  // namespace nexa::base::posix_file_test
