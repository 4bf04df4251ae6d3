#include "base/net/tls.hpp"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <utility>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/text/base64.hpp"

// OpenSSL's macros cast in the style of C.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wold-style-cast"

namespace nexa::base {
namespace {

using core::ErrorCode;
using core::Result;
using Bio = std::unique_ptr<BIO, decltype(&::BIO_free)>;
using Certificate = std::unique_ptr<X509, decltype(&::X509_free)>;
using TlsKey = std::unique_ptr<EVP_PKEY, decltype(&::EVP_PKEY_free)>;

constexpr std::string_view fingerprint_prefix = "sha256//";
constexpr std::size_t most_pem_bytes = std::size_t{1} << 20;

std::string drain_bio(BIO* bio) {
  std::string bytes(::BIO_ctrl_pending(bio), '\0');
  if (!bytes.empty()) ::BIO_read(bio, bytes.data(), static_cast<int>(bytes.size()));
  return bytes;
}

Bio bio_of(const std::string& text) {
  return {::BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), ::BIO_free};
}

std::string fingerprint_of(X509* certificate) {
  const Bio der(::BIO_new(::BIO_s_mem()), ::BIO_free);
  ::i2d_X509_PUBKEY_bio(der.get(), ::X509_get_X509_PUBKEY(certificate));
  return std::string(fingerprint_prefix) + to_base64(sha256(drain_bio(der.get())).bytes);
}

bool is_ip_address(const std::string& host) {
  std::array<char, sizeof(in6_addr)> bytes{};
  return ::inet_pton(AF_INET, host.c_str(), bytes.data()) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), bytes.data()) == 1;
}

std::string tls_reason() {
  const char* const reason = ::ERR_reason_error_string(::ERR_get_error());
  ::ERR_clear_error();
  return reason == nullptr ? "closed by the peer" : reason;
}

bool add_extension(X509* certificate, int kind, const std::string& value) {
  X509V3_CTX context{};
  ::X509V3_set_ctx(&context, certificate, certificate, nullptr, nullptr, 0);
  X509_EXTENSION* const extension = ::X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str());
  const bool is_added = extension != nullptr && ::X509_add_ext(certificate, extension, -1) == 1;
  ::X509_EXTENSION_free(extension);
  return is_added;
}

bool describe_certificate(X509* certificate, EVP_PKEY* key, const std::vector<std::string>& hosts) {
  constexpr int days = 3650;
  std::string names;
  for (const std::string& host : hosts) {
    names += (names.empty() ? "" : ",") + std::string(is_ip_address(host) ? "IP:" : "DNS:") + host;
  }
  const core::Digest random = random_digest();
  long serial = 1;
  for (const std::uint8_t byte : std::span(random.bytes).first<7>()) serial = serial << 8 | byte;
  X509_NAME* const subject = ::X509_get_subject_name(certificate);
  const std::array<unsigned char, 5> name{'n', 'e', 'x', 'a', 'd'};
  return ::X509_set_version(certificate, 2) == 1 &&
         ::ASN1_INTEGER_set(::X509_get_serialNumber(certificate), serial) == 1 &&
         ::X509_time_adj_ex(::X509_getm_notBefore(certificate), -1, 0, nullptr) != nullptr &&
         ::X509_time_adj_ex(::X509_getm_notAfter(certificate), days, 0, nullptr) != nullptr &&
         ::X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC, name.data(), name.size(), -1,
                                      0) == 1 &&
         ::X509_set_issuer_name(certificate, subject) == 1 &&
         ::X509_set_pubkey(certificate, key) == 1 &&
         add_extension(certificate, NID_subject_alt_name, names) &&
         add_extension(certificate, NID_ext_key_usage, "serverAuth") &&
         ::X509_sign(certificate, key, ::EVP_sha256()) > 0;
}

}  // namespace

Result<TlsIdentity> load_tls_identity(const std::string& certificate_file,
                                      const std::string& key_file) {
  auto certificates = read_file(certificate_file, most_pem_bytes);
  if (!certificates) return certificates.error();
  auto key_text = read_file(key_file, most_pem_bytes);
  if (!key_text) return key_text.error();
  const auto no_password = [](char*, int, int, void*) { return 0; };
  const Certificate certificate(
      ::PEM_read_bio_X509(bio_of(*certificates).get(), nullptr, no_password, nullptr), ::X509_free);
  const TlsKey key(
      ::PEM_read_bio_PrivateKey(bio_of(*key_text).get(), nullptr, no_password, nullptr),
      ::EVP_PKEY_free);
  const auto invalid = [](const std::string& file, std::string message) {
    ::ERR_clear_error();
    return core::make_error(ErrorCode::invalid_argument, std::move(message), {}, {.file = file});
  };
  if (!certificate) return invalid(certificate_file, "the file contains no PEM certificate");
  if (!key) return invalid(key_file, "the file contains no unencrypted PEM private key");
  if (::X509_check_private_key(certificate.get(), key.get()) != 1) {
    return invalid(key_file, "the key does not belong to '" + certificate_file + '\'');
  }
  std::tm end{};
  const bool has_end = ::ASN1_TIME_to_tm(::X509_get0_notAfter(certificate.get()), &end) == 1;
  return TlsIdentity{std::move(*certificates), std::move(*key_text),
                     fingerprint_of(certificate.get()),
                     has_end ? core::at_seconds(::timegm(&end)) : core::never};
}

Result<void> create_tls_identity(const std::string& certificate_file, const std::string& key_file,
                                 const std::vector<std::string>& hosts) {
  const TlsKey key(::EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), ::EVP_PKEY_free);
  const Certificate certificate(::X509_new(), ::X509_free);
  const Bio pem(::BIO_new(::BIO_s_mem()), ::BIO_free);
  if (!key || !describe_certificate(certificate.get(), key.get(), hosts) ||
      ::PEM_write_bio_PrivateKey(pem.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) !=
          1) {
    return core::make_error(ErrorCode::io, "cannot create a certificate: " + tls_reason());
  }
  if (auto written = write_private_file(key_file, drain_bio(pem.get())); !written) return written;
  ::PEM_write_bio_X509(pem.get(), certificate.get());
  return write_file(certificate_file, drain_bio(pem.get()));
}

Result<void> check_fingerprint(const std::string& text) {
  if (text.starts_with(fingerprint_prefix)) {
    const auto bytes = from_base64(std::string_view(text).substr(fingerprint_prefix.size()));
    if (bytes && bytes->size() == core::Digest{}.bytes.size()) return {};
  }
  return core::make_error(ErrorCode::invalid_argument, "invalid fingerprint '" + text + '\'',
                          "nexad logs it at its start, as sha256// and 44 characters");
}

Result<ServerSocket::Context> ServerSocket::make_context(const TlsIdentity& identity) {
  const std::shared_ptr<SSL_CTX> context(::SSL_CTX_new(::TLS_server_method()), ::SSL_CTX_free);
  SSL_CTX* const shared = context.get();
  SSL_CTX_set_min_proto_version(shared, TLS1_2_VERSION);
  ::SSL_CTX_set_cipher_list(shared, "ECDHE+AESGCM:ECDHE+CHACHA20");
  ::SSL_CTX_set_options(shared, SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_session_cache_mode(shared, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_mode(shared, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
                               SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  const Bio chain = bio_of(identity.certificates);
  const Certificate own(::PEM_read_bio_X509(chain.get(), nullptr, nullptr, nullptr), ::X509_free);
  while (X509* const issuer = ::PEM_read_bio_X509(chain.get(), nullptr, nullptr, nullptr)) {
    SSL_CTX_add_extra_chain_cert(shared, issuer);
  }
  const TlsKey key(::PEM_read_bio_PrivateKey(bio_of(identity.key).get(), nullptr, nullptr, nullptr),
                   ::EVP_PKEY_free);
  if (own && key && ::SSL_CTX_use_certificate(shared, own.get()) == 1 &&
      ::SSL_CTX_use_PrivateKey(shared, key.get()) == 1) {
    return Context(context);
  }
  return core::make_error(ErrorCode::invalid_argument,
                          "OpenSSL does not accept the certificate or its key",
                          "the key may be too short");
}

ServerSocket::ServerSocket(FileDescriptor socket, const Context& context)
    : socket_(std::move(socket)) {
  if (!context) return;
  SSL* const ssl = ::SSL_new(static_cast<SSL_CTX*>(context.get()));
  ::SSL_set_fd(ssl, socket_.get());
  ::SSL_set_accept_state(ssl);
  ssl_ = ssl;
}

ServerSocket::~ServerSocket() {
  ::SSL_free(static_cast<SSL*>(ssl_));
}

namespace {

ServerSocket::Moved moved_in_plain(ssize_t count, bool is_writing) {
  if (count > 0) return {.bytes = static_cast<std::size_t>(count)};
  const bool may_go_on = count < 0 && (errno == EAGAIN || errno == EINTR);
  return {.is_closed = !may_go_on, .needs_writable = is_writing};
}

ServerSocket::Moved moved_in_tls(SSL* ssl, int status, std::size_t count) {
  if (status == 1) return {.bytes = count};
  const int reason = ::SSL_get_error(ssl, status);
  return {.is_closed = reason != SSL_ERROR_WANT_READ && reason != SSL_ERROR_WANT_WRITE,
          .needs_writable = reason == SSL_ERROR_WANT_WRITE,
          .is_plain_http = ::ERR_GET_REASON(::ERR_peek_error()) == SSL_R_HTTP_REQUEST};
}

}  // namespace

ServerSocket::Moved ServerSocket::read(std::span<char> bytes) {
  if (ssl_ == nullptr)
    return moved_in_plain(::recv(descriptor(), bytes.data(), bytes.size(), 0), false);
  ::ERR_clear_error();
  std::size_t count = 0;
  const int status = ::SSL_read_ex(static_cast<SSL*>(ssl_), bytes.data(), bytes.size(), &count);
  const Moved moved = moved_in_tls(static_cast<SSL*>(ssl_), status, count);
  // So that it can be told in plain text.
  if (moved.is_plain_http) ::SSL_free(static_cast<SSL*>(std::exchange(ssl_, nullptr)));
  return moved;
}

ServerSocket::Moved ServerSocket::write(std::string_view bytes) {
  if (ssl_ == nullptr)
    return moved_in_plain(::send(descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL), true);
  ::ERR_clear_error();
  std::size_t count = 0;
  const int status = ::SSL_write_ex(static_cast<SSL*>(ssl_), bytes.data(), bytes.size(), &count);
  return moved_in_tls(static_cast<SSL*>(ssl_), status, count);
}

void ServerSocket::end_writing() {
  if (ssl_ != nullptr) ::SSL_shutdown(static_cast<SSL*>(ssl_));
  ::shutdown(descriptor(), SHUT_WR);
}

struct TlsClient::State {
  std::unique_ptr<SSL_CTX, decltype(&::SSL_CTX_free)> context{::SSL_CTX_new(::TLS_client_method()),
                                                              ::SSL_CTX_free};
  std::unique_ptr<SSL, decltype(&::SSL_free)> ssl{::SSL_new(context.get()), ::SSL_free};
  std::string fingerprint;
};

TlsClient::TlsClient(const std::string& host, std::string fingerprint)
    : state_(std::make_unique<State>()) {
  state_->fingerprint = std::move(fingerprint);
  SSL* const ssl = state_->ssl.get();
  ::SSL_set_bio(ssl, ::BIO_new(::BIO_s_mem()), ::BIO_new(::BIO_s_mem()));
  ::SSL_set_connect_state(ssl);
  SSL_set_min_proto_version(ssl, TLS1_2_VERSION);
  if (!is_ip_address(host)) SSL_set_tlsext_host_name(ssl, host.c_str());
  if (!state_->fingerprint.empty()) return;
  ::SSL_CTX_set_default_verify_paths(state_->context.get());
  if (const std::string file = substitute_ca_file(); !file.empty()) {
    ::SSL_CTX_load_verify_file(state_->context.get(), file.c_str());
  }
  ::SSL_set1_host(ssl, host.c_str());
}

std::string substitute_ca_file() {
  if (::access(::X509_get_default_cert_dir(), F_OK) == 0 || std::getenv("SSL_CERT_FILE") != nullptr)
    return "";
  // Debian and Ubuntu, Enterprise Linux, SLES.
  for (const char* const file : {"/etc/ssl/certs/ca-certificates.crt",
                                 "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem"}) {
    if (::access(file, R_OK) == 0) return file;
  }
  return "";
}

TlsClient::~TlsClient() = default;

Result<bool> TlsClient::handshake() {
  SSL* const ssl = state_->ssl.get();
  if (const int status = ::SSL_do_handshake(ssl); status != 1) {
    if (::SSL_get_error(ssl, status) == SSL_ERROR_WANT_READ) return false;
    return core::make_error(ErrorCode::unreachable, "the TLS handshake failed: " + tls_reason());
  }
  X509* const peer = ::SSL_get0_peer_certificate(ssl);
  const std::string found = peer == nullptr ? "none" : fingerprint_of(peer);
  const bool is_vouched_for = peer != nullptr && ::SSL_get_verify_result(ssl) == X509_V_OK;
  if (state_->fingerprint.empty() ? is_vouched_for : found == state_->fingerprint) return true;
  return core::make_error(ErrorCode::refused,
                          "the server's certificate is not trusted; its fingerprint is " + found,
                          "set 'fingerprint' to the one that nexad logs at its start");
}

void TlsClient::add_input(std::string_view encrypted) {
  ::BIO_write(::SSL_get_rbio(state_->ssl.get()), encrypted.data(),
              static_cast<int>(encrypted.size()));
}

std::string TlsClient::take_output() {
  return drain_bio(::SSL_get_wbio(state_->ssl.get()));
}

Result<std::size_t> TlsClient::read(std::span<char> plain) {
  std::size_t count = 0;
  const int status = ::SSL_read_ex(state_->ssl.get(), plain.data(), plain.size(), &count);
  if (status == 1 || ::SSL_get_error(state_->ssl.get(), status) == SSL_ERROR_WANT_READ)
    return count;
  return core::make_error(ErrorCode::unreachable, "the connection was lost: " + tls_reason());
}

Result<void> TlsClient::write(std::string_view plain) {
  std::size_t count = 0;
  if (plain.empty() || ::SSL_write_ex(state_->ssl.get(), plain.data(), plain.size(), &count) == 1)
    return {};
  return core::make_error(ErrorCode::unreachable, "the connection was lost: " + tls_reason());
}

bool TlsClient::has_input() const {
  SSL* const ssl = state_->ssl.get();
  return ::SSL_pending(ssl) > 0 || ::BIO_ctrl_pending(::SSL_get_rbio(ssl)) > 0;
}

}  // namespace nexa::base

#pragma GCC diagnostic pop
