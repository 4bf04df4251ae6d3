#include "protocol/connection.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <filesystem>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "protocol/client.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::protocol::connection_test {
namespace {

using core::ErrorCode;
using Json = nlohmann::ordered_json;

struct Ends {
  base::FileDescriptor a;
  base::FileDescriptor b;
};

Ends connected(int type = SOCK_NONBLOCK) {
  std::array<int, 2> fds{};
  EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | type, 0, fds.data()), 0);
  return {base::FileDescriptor(fds[0]), base::FileDescriptor(fds[1])};
}

/// A file with some bytes, at its beginning.
base::FileDescriptor file_with(const std::string& bytes) {
  base::FileDescriptor file(::memfd_create("test", MFD_CLOEXEC));
  EXPECT_EQ(::pwrite(file.get(), bytes.data(), bytes.size(), 0),
            static_cast<ssize_t>(bytes.size()));
  return file;
}

std::string bytes_of(const base::FileDescriptor& file) {
  std::array<char, 256> bytes{};
  const ssize_t count = ::pread(file.get(), bytes.data(), bytes.size(), 0);
  return count > 0 ? std::string(bytes.data(), static_cast<std::size_t>(count)) : std::string();
}

/// Sends bytes with so many descriptors of one file, in one message.
void send_raw(int socket, const std::string& bytes, std::size_t descriptors) {
  const base::FileDescriptor file = file_with("raw");
  std::string text = bytes;
  iovec part{.iov_base = text.data(), .iov_len = text.size()};
  std::vector<char> control(CMSG_SPACE(descriptors * sizeof(int)));
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  if (descriptors > 0) {
    message.msg_control = control.data();
    message.msg_controllen = control.size();
    cmsghdr* const header = CMSG_FIRSTHDR(&message);
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    header->cmsg_len = CMSG_LEN(descriptors * sizeof(int));
    for (std::size_t i = 0; i < descriptors; ++i) {
      const int fd = file.get();
      std::memcpy(CMSG_DATA(header) + i * sizeof(int), &fd, sizeof(int));
    }
  }
  ASSERT_EQ(::sendmsg(socket, &message, MSG_NOSIGNAL), static_cast<ssize_t>(bytes.size()));
}

std::size_t open_descriptors() {
  std::size_t count = 0;
  for ([[maybe_unused]] const auto& each : std::filesystem::directory_iterator("/proc/self/fd")) {
    ++count;
  }
  return count;
}

std::vector<Line> all_lines(LineChannel& channel) {
  std::vector<Line> lines;
  while (auto line = channel.next()) lines.push_back(std::move(*line));
  return lines;
}

TEST(LineChannel, KeepsLinesApartHoweverTheyArrive) {
  Ends ends = connected();
  LineChannel reader(std::move(ends.b));
  const std::string text = "one\n\ntwo\nthr";
  for (const char byte : text) {
    send_raw(ends.a.get(), std::string(1, byte), 0);
    ASSERT_TRUE(reader.feed().value());
  }
  std::vector<Line> lines = all_lines(reader);
  ASSERT_EQ(lines.size(), 3U);
  EXPECT_EQ(lines[0].text + '|' + lines[1].text + '|' + lines[2].text, "one||two");
  send_raw(ends.a.get(), "ee\nfour\n", 0);
  ASSERT_TRUE(reader.feed().value());
  lines = all_lines(reader);
  ASSERT_EQ(lines.size(), 2U);
  EXPECT_EQ(lines[0].text, "three");
  ends.a.reset(-1);
  EXPECT_FALSE(reader.feed().value());
}

TEST(LineChannel, DoesNotWaitForMoreThanWhatHasCome) {
  Ends ends = connected();
  LineChannel reader(std::move(ends.b));
  const std::string line(65'535, 'x');  // with its end, just what is read at once
  send_raw(ends.a.get(), line + '\n', 0);
  ASSERT_TRUE(reader.feed().value());
  EXPECT_EQ(reader.next()->text, line);
}

TEST(LineChannel, GivesEachDescriptorToTheLineThatItCameWith) {
  Ends ends = connected();
  LineChannel writer(std::move(ends.a));
  LineChannel reader(std::move(ends.b));
  // All wait in the socket before the first is read, long ones next to short ones.
  const std::string padding(40'000, 'x');
  std::set<int> with{1, 2, 5, 8, 9};
  for (int i = 0; i < 10; ++i) {
    base::FileDescriptor file;
    if (with.contains(i)) file = file_with("file " + std::to_string(i));
    const std::string line = std::to_string(i) + (i % 3 == 0 ? padding : "") + '\n';
    ASSERT_TRUE(writer.send(line, std::move(file)));
  }
  std::vector<Line> lines;
  while (lines.size() < 10) {
    ASSERT_TRUE(writer.flush());
    ASSERT_TRUE(reader.feed().value());
    for (Line& line : all_lines(reader)) lines.push_back(std::move(line));
  }
  for (int i = 0; i < 10; ++i) {
    const Line& line = lines[static_cast<std::size_t>(i)];
    EXPECT_EQ(line.text.front(), static_cast<char>('0' + i));
    ASSERT_EQ(line.descriptor.is_open(), with.contains(i)) << i;
    if (with.contains(i)) {
      EXPECT_EQ(bytes_of(line.descriptor), "file " + std::to_string(i));
      EXPECT_NE(::fcntl(line.descriptor.get(), F_GETFD) & FD_CLOEXEC, 0);
    }
  }
}

TEST(LineChannel, RefusesMoreThanOneDescriptorAndKeepsNone) {
  const std::size_t before = open_descriptors();
  for (const std::size_t count : {2U, 3U, 16U, 17U, 100U}) {
    Ends ends = connected();
    LineChannel reader(std::move(ends.b));
    send_raw(ends.a.get(), "line\n", count);
    const auto fed = reader.feed();
    ASSERT_FALSE(fed) << count;
    EXPECT_EQ(fed.error().code, ErrorCode::corrupt);
  }
  {
    Ends ends = connected();
    LineChannel reader(std::move(ends.b));
    send_raw(ends.a.get(), "the same ", 1);
    ASSERT_TRUE(reader.feed().value());
    send_raw(ends.a.get(), "line\n", 1);
    EXPECT_EQ(reader.feed().error().code, ErrorCode::corrupt);
  }
  EXPECT_EQ(open_descriptors(), before);
}

TEST(LineChannel, ClosesWhatNobodyTook) {
  const std::size_t before = open_descriptors();
  {
    Ends ends = connected();
    LineChannel reader(std::move(ends.b));
    for (int i = 0; i < 20; ++i) send_raw(ends.a.get(), "a line\n", 1);
    ASSERT_TRUE(reader.feed().value());
    send_raw(ends.a.get(), "an unfinished", 1);
  }
  EXPECT_EQ(open_descriptors(), before);
}

TEST(LineChannel, TakesLinesUpToItsLimitAndNoLonger) {
  const ChannelLimits limits{.line_bytes = 1000, .queue_bytes = 4000, .queue_lines = 100};
  for (const std::size_t length : {std::size_t{1000}, std::size_t{1001}}) {
    Ends ends = connected();
    LineChannel reader(std::move(ends.b), limits);
    send_raw(ends.a.get(), std::string(length - 1, 'x') + '\n', 0);
    const auto fed = reader.feed();
    EXPECT_EQ(fed.has_value(), length == 1000) << length;
    EXPECT_TRUE(fed || fed.error().code == ErrorCode::limit_exceeded);
  }
  Ends ends = connected();
  LineChannel endless(std::move(ends.b), limits);
  send_raw(ends.a.get(), std::string(1001, 'x'), 0);
  EXPECT_EQ(endless.feed().error().code, ErrorCode::limit_exceeded);
}

TEST(LineChannel, DropsAReaderThatDoesNotRead) {
  Ends ends = connected();
  const ChannelLimits limits{.line_bytes = 1000, .queue_bytes = 20'000, .queue_lines = 1000};
  LineChannel writer(std::move(ends.a), limits);
  const std::string line = std::string(999, 'x') + '\n';
  EXPECT_EQ(writer.send(line + "x").error().code, ErrorCode::limit_exceeded);
  std::size_t sent = 0;
  while (writer.send(line)) {
    ASSERT_TRUE(writer.flush());
    ASSERT_LT(++sent, 100'000U) << "the queue grows without an end";
  }
  EXPECT_TRUE(writer.wants_to_write());
  // What is read makes room again.
  std::string bytes(1 << 20, '\0');
  ASSERT_GT(::read(ends.b.get(), bytes.data(), bytes.size()), 0);
  ASSERT_TRUE(writer.flush());
  EXPECT_TRUE(writer.send(line));
  ends.b.reset(-1);
  EXPECT_EQ(writer.flush().error().code, ErrorCode::io) << "and no signal ends the process";
}

TEST(LineChannel, KnowsHowManyFilesNobodyHasTakenYet) {
  Ends ends = connected();
  LineChannel writer(std::move(ends.a));
  ASSERT_TRUE(writer.send("with a file\n", file_with("1")));
  ASSERT_TRUE(writer.send("without\n"));
  ASSERT_TRUE(writer.send("with a file\n", file_with("2")));
  EXPECT_EQ(writer.queued_descriptors(), 2U);
  ASSERT_TRUE(writer.flush());
  EXPECT_EQ(writer.queued_descriptors(), 0U);
}

TEST(UnixSocket, ReplacesOnlyASocketWhereNobodyListens) {
  const base::testing::Scratch scratch;
  // Longer than the address of a socket.
  const std::string folder = scratch.path() + "/" + std::string(100, 'f');
  ASSERT_TRUE(std::filesystem::create_directory(folder));
  const std::string path = folder + "/socket";
  EXPECT_EQ(connect_to(path).error().code, ErrorCode::unreachable);
  {
    const auto first = listen_at(path, 0600);
    ASSERT_TRUE(first) << first.error().message;
    struct stat status {};
    ASSERT_EQ(::stat(path.c_str(), &status), 0);
    EXPECT_EQ(status.st_mode & 07777, 0600U);
    EXPECT_EQ(listen_at(path, 0600).error().code, ErrorCode::conflict);
    const auto client = connect_to(path);
    ASSERT_TRUE(client) << client.error().message;
    const auto peer = peer_of(client->get());
    ASSERT_TRUE(peer);
    EXPECT_EQ(peer->user, ::geteuid());
    EXPECT_EQ(peer->process, ::getpid());
  }
  EXPECT_EQ(connect_to(path).error().code, ErrorCode::unreachable);
  EXPECT_TRUE(listen_at(path, 0666)) << "what a killed daemon left is replaced";
  EXPECT_EQ(listen_at(scratch.file("plain", "x"), 0600).error().code, ErrorCode::conflict);
  EXPECT_EQ(connect_to(scratch.file("none/socket")).error().code, ErrorCode::unreachable);
}

/// Answers as a daemon would, line by line, until its lines are used up.
class Answers {
 public:
  Answers(base::FileDescriptor socket, std::vector<std::string> lines)
      : thread_([socket = std::move(socket), lines = std::move(lines)]() mutable {
          LineChannel channel(std::move(socket));
          while (!channel.next()) {
            if (const auto fed = channel.feed(); !fed || !*fed) return;
          }
          for (std::string& line : lines) {
            static_cast<void>(channel.send(std::move(line), file_with("came along")));
          }
          static_cast<void>(channel.flush());
        }) {}
  Answers(const Answers&) = delete;
  Answers& operator=(const Answers&) = delete;
  ~Answers() { thread_.join(); }

 private:
  std::thread thread_;
};

TEST(Client, GetsEventsAndThenTheResultWithItsFile) {
  const std::size_t before = open_descriptors();
  {
    Ends ends = connected(0);
    const Answers answers(std::move(ends.b),
                          {event_line(1, Json{{"step", 1}}), event_line(1, Json{{"step", 2}}),
                           result_line(1, Json{{"done", true}})});
    Client client(std::move(ends.a));
    int steps = 0;
    const auto answer = client.stream(
        "job.wait", Json::object(), [&](const Json& event) { steps += event["step"].get<int>(); });
    ASSERT_TRUE(answer) << answer.error().message;
    EXPECT_EQ(steps, 3);
    EXPECT_EQ(answer->result, (Json{{"done", true}}));
    EXPECT_EQ(bytes_of(answer->descriptor), "came along");
  }
  EXPECT_EQ(open_descriptors(), before) << "files that came with events are closed";
}

TEST(Client, TellsWhatTheDaemonRefusedAndWhichPartIsToBlame) {
  Ends ends = connected(0);
  const CallError error{.error = core::make_error(ErrorCode::unsatisfiable, "no node has 4 GPUs",
                                                  "the largest has 2"),
                        .pointer = "/description/resources/gpus"};
  const Answers answers(std::move(ends.b), {error_line(1, error)});
  Client client(std::move(ends.a));
  const auto answer = client.call("job.submit", Json::object());
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, ErrorCode::unsatisfiable);
  EXPECT_EQ(answer.error().message, "no node has 4 GPUs");
  EXPECT_EQ(answer.error().hint, "the largest has 2");
  EXPECT_EQ(client.error_pointer(), "/description/resources/gpus");
}

TEST(Client, SeesThroughWhatIsNoAnswer) {
  const std::vector<std::pair<std::string, ErrorCode>> cases{
      {"{\"id\":2,\"result\":{}}\n", ErrorCode::corrupt},
      {"{\"id\":1,\"result\":[]}\n", ErrorCode::corrupt},
      {"{\"id\":1}\n", ErrorCode::corrupt},
      {"HTTP/1.1 400 Bad Request\n", ErrorCode::corrupt},
      {"{\"id\":1,\"error\":{\"code\":\"of another age\",\"message\":\"x\"}}\n",
       ErrorCode::internal},
      {"{\"id\":1,\"result\":{}}", ErrorCode::unreachable},
      {"", ErrorCode::unreachable}};
  for (const auto& [line, code] : cases) {
    Ends ends = connected(0);
    const Answers answers(std::move(ends.b), {line});
    Client client(std::move(ends.a));
    const auto answer = client.call("hello", Json::object());
    ASSERT_FALSE(answer) << line;
    EXPECT_EQ(answer.error().code, code) << line;
  }
}

TEST(Client, StopsWaitingWhenItsTickSaysSo) {
  Ends ends = connected(0);
  Client client(std::move(ends.a));
  int ticks = 0;
  client.set_tick([&] { return ++ticks < 4; });
  EXPECT_EQ(client.call("hello", Json::object()).error().code, ErrorCode::conflict);
  EXPECT_EQ(ticks, 4);
}

}  // namespace
}  // namespace nexa::protocol::connection_test
