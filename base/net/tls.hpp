#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "core/time.hpp"

namespace nexa::base {

/// A server's certificate chain and private key, both as PEM.
struct TlsIdentity {
  std::string certificates;
  std::string key;
  std::string
      fingerprint;  ///< `sha256//BASE64` of the public key, as curl's --pinnedpubkey takes it
  core::Time expires = core::never;  ///< the first certificate
};

/// Errors: those of reading; `invalid_argument` for files that are not PEM or do not match.
core::Result<TlsIdentity> load_tls_identity(const std::string& certificate_file,
                                            const std::string& key_file);
/// Writes a new key (mode 0600) and a self-signed certificate for these host names and addresses.
core::Result<void> create_tls_identity(const std::string& certificate_file,
                                       const std::string& key_file,
                                       const std::vector<std::string>& hosts);

/// `invalid_argument` for anything but `sha256//BASE64`.
core::Result<void> check_fingerprint(const std::string& text);

/// An accepted socket that does not block, with or without TLS.
class ServerSocket {
 public:
  /// What all connections of a server share; null: no TLS.
  using Context = std::shared_ptr<void>;
  static core::Result<Context> make_context(const TlsIdentity& identity);

  /// The outcome of reading or writing.
  struct Moved {
    std::size_t bytes = 0;
    bool is_closed = false;
    bool needs_writable = false;  ///< with no bytes: wait for that, and not for input
    bool is_plain_http = false;   ///< closed, since the client does not speak TLS
  };

  ServerSocket(FileDescriptor socket, const Context& context);
  ServerSocket(const ServerSocket&) = delete;
  ServerSocket& operator=(const ServerSocket&) = delete;
  ~ServerSocket();

  [[nodiscard]] int descriptor() const { return socket_.get(); }
  Moved read(std::span<char> bytes);
  /// After no progress, it must be called again with at least the same bytes.
  Moved write(std::string_view bytes);
  /// Tells the client that nothing more will be sent.
  void end_writing();

 private:
  FileDescriptor socket_;
  void* ssl_ = nullptr;
};

/// The client side of a TLS connection, without I/O: the caller moves the encrypted bytes.
class TlsClient {
 public:
  /// Without a fingerprint, the system's CAs must vouch for `host`.
  TlsClient(const std::string& host, std::string fingerprint);
  TlsClient(const TlsClient&) = delete;
  TlsClient& operator=(const TlsClient&) = delete;
  ~TlsClient();

  /// Whether it is complete; if not, it needs more input. Errors: `refused` for another server;
  /// `unreachable`.
  core::Result<bool> handshake();
  void add_input(std::string_view encrypted);
  /// What must be sent to the server.
  std::string take_output();

  /// Decrypts; zero: it needs more input. Errors: `unreachable`.
  core::Result<std::size_t> read(std::span<char> plain);
  core::Result<void> write(std::string_view plain);
  [[nodiscard]] bool has_input() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// The system's CA certificates, if this OpenSSL is not the system's and does not find them, as in
/// the tarball. Otherwise empty.
std::string substitute_ca_file();

}  // namespace nexa::base
