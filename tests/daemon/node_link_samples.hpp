#pragma once

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <filesystem>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "base/crypto/ed25519.hpp"
#include "base/crypto/munge.hpp"
#include "protocol/node_link.hpp"
#include "protocol/node_stream.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::daemon::testing {

/// Credentials that anybody can make, of the user that a test wants.
class FakeCredentials : public base::CredentialService {
 public:
  explicit FakeCredentials(std::uint32_t user = 0) : user_(user) {}

  core::Result<std::string> encode(std::string_view payload) override {
    return std::to_string(user_) + ':' + std::string(payload);
  }
  core::Result<base::Credential> decode(const std::string& credential) override {
    const std::size_t colon = credential.find(':');
    return base::Credential{
        .user = static_cast<std::uint32_t>(std::stoul(credential.substr(0, colon))),
        .payload = credential.substr(colon + 1)};
  }

 private:
  std::uint32_t user_;
};

/// Credentials of a node that calls nexad's own port, whatever stands before it in truth.
class CredentialsForPort : public FakeCredentials {
 public:
  explicit CredentialsForPort(unsigned port) : port_(port) {}
  core::Result<std::string> encode(std::string_view payload) override {
    constexpr std::string_view host = "127.0.0.1 ";
    std::string text(payload);
    const std::size_t begin = text.find(host) + host.size();
    text.replace(begin, text.find(' ', begin) - begin, std::to_string(port_));
    return FakeCredentials::encode(text);
  }

 private:
  unsigned port_;
};

inline base::SigningKey key_of_seed(std::uint8_t first) {
  const std::array<std::uint8_t, 32> seed{first};
  return base::SigningKey::from_seed(seed);
}

/// Both ends of a connection.
inline std::pair<protocol::NodeStream, protocol::NodeStream> connected_streams() {
  std::array<int, 2> ends{};
  EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends.data()), 0);
  constexpr core::Duration patience = core::seconds(20);
  return {protocol::NodeStream(base::FileDescriptor(ends[0]), patience),
          protocol::NodeStream(base::FileDescriptor(ends[1]), patience)};
}

/// Passes on to another port what comes, and cuts the line after so many bytes to nexad.
class CutLine {
 public:
  CutLine(unsigned port, std::size_t bytes)
      : listener_(*protocol::listen_for_nodes("127.0.0.1:0")),
        thread_([this, port, bytes] { pass_on(port, bytes); }) {}
  CutLine(const CutLine&) = delete;
  CutLine& operator=(const CutLine&) = delete;
  ~CutLine() { thread_.join(); }

  [[nodiscard]] std::string address() const {
    return "127.0.0.1:" + std::to_string(protocol::port_of(listener_));
  }
  /// Whether there was more to pass on.
  [[nodiscard]] bool has_cut() const { return has_cut_; }

 private:
  void pass_on(unsigned port, std::size_t bytes) {
    pollfd polled{listener_.get(), POLLIN, 0};
    ::poll(&polled, 1, 20'000);
    const base::FileDescriptor node(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    auto nexad = protocol::connect_to_nexad("127.0.0.1:" + std::to_string(port), core::seconds(20));
    ASSERT_TRUE(node.is_open() && nexad);
    std::array<char, 4096> buffer{};
    while (true) {
      std::array<pollfd, 2> ends{{{node.get(), POLLIN, 0}, {nexad->get(), POLLIN, 0}}};
      ::poll(ends.data(), ends.size(), 20'000);
      if (ends[1].revents != 0) {
        const ssize_t count = ::recv(nexad->get(), buffer.data(), buffer.size(), 0);
        if (count <= 0) return;
        ::send(node.get(), buffer.data(), static_cast<std::size_t>(count), MSG_NOSIGNAL);
      }
      if (ends[0].revents != 0) {
        const ssize_t count =
            ::recv(node.get(), buffer.data(), std::min(buffer.size(), bytes + 1), 0);
        if (count <= 0) return;
        const std::size_t passed = std::min(static_cast<std::size_t>(count), bytes);
        ::send(nexad->get(), buffer.data(), passed, MSG_NOSIGNAL);
        bytes -= passed;
        has_cut_ = passed < static_cast<std::size_t>(count);
        if (has_cut_) return;
      }
    }
  }

  base::FileDescriptor listener_;
  std::atomic<bool> has_cut_{false};
  std::thread thread_;
};

/// The folder of a replica that has succeeded, with one of each that an output can be.
inline std::string folder_with_result(const base::testing::Scratch& scratch,
                                      const std::string& name) {
  namespace fs = std::filesystem;
  const std::string folder = scratch.file(name);
  fs::create_directories(folder + "/outputs/deep/empty");
  for (const auto& [file, text] :
       {std::pair<const char*, const char*>{"task.json", "secrets of the node"},
        {"lock", "1"},
        {"commit.json", "{\"commit\":1}"},
        {"reveal.json", "{\"reveal\":1}"},
        {"stdout", "hello\n"},
        {"stderr", ""},
        {"outputs/answer.txt", "42\n"},
        {"outputs/deep/run", "#!/bin/sh\n"}}) {
    EXPECT_FALSE(scratch.file(name + '/' + file, text).empty());
  }
  fs::permissions(folder + "/outputs/deep/run", fs::perms::owner_all);
  fs::create_symlink("../answer.txt", folder + "/outputs/deep/link");
  return folder;
}

}  // namespace nexa::daemon::testing
