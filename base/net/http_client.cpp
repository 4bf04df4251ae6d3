#include "base/net/http_client.hpp"

#include <arpa/inet.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "base/net/curl_library.hpp"
#include "base/net/fetch.hpp"
#include "base/text/values.hpp"

namespace nexa::base {

using core::ErrorCode;
using core::Result;

bool is_server_url(std::string_view text) {
  return text.starts_with("https://") || text.starts_with("http://");
}

bool is_loopback_host(const std::string& host) {
  std::array<unsigned char, sizeof(in_addr)> bytes{};
  return host == "localhost" || host == "::1" ||
         (::inet_pton(AF_INET, host.c_str(), bytes.data()) == 1 && bytes[0] == 127);
}

Result<ServerUrl> parse_server_url(std::string_view text) {
  const auto invalid = core::make_error(ErrorCode::invalid_argument,
                                        "invalid server URL '" + std::string(text) + '\'',
                                        "write it as https://head.example.org:8443");
  const auto is_odd = [](char c) {
    return c <= ' ' || c > '~' || c == '@' || c == '?' || c == '#';
  };
  if (!is_server_url(text) || std::any_of(text.begin(), text.end(), is_odd)) return invalid;
  ServerUrl url;
  url.is_secure = text.starts_with("https:");
  text.remove_prefix(text.find("//") + 2);
  while (text.ends_with('/')) text.remove_suffix(1);
  if (text.ends_with("/api/v1")) text.remove_suffix(std::string_view("/api/v1").size());
  url.authority = text.substr(0, text.find('/'));
  url.prefix = text.substr(url.authority.size());
  if (url.authority.ends_with(']') || url.authority.find(':') == std::string::npos) {
    url.authority += url.is_secure ? ":443" : ":80";
  }
  const std::size_t colon = url.authority.rfind(':');
  url.host = url.authority.substr(0, colon);
  if (url.host.starts_with('[') && url.host.ends_with(']'))
    url.host = url.host.substr(1, url.host.size() - 2);
  const auto port = parse_integer(url.authority.substr(colon + 1));
  if (url.host.empty() || !port || *port < 1 || *port > 65'535) return invalid;
  if (url.is_secure || is_loopback_host(url.host)) return url;
  return core::make_error(ErrorCode::invalid_argument,
                          "http:// would send the token unencrypted to " + url.host,
                          "use https://");
}

struct HttpClient::State {
  static constexpr std::size_t most_reply_bytes = std::size_t{256} << 20;
  static constexpr std::size_t most_headers = 100;

  const CurlLibrary& curl;
  ServerUrl server;
  std::string fingerprint;
  CURL* handle = curl.init();
  CURLM* multi = curl.multi_init();
  std::array<char, CURL_ERROR_SIZE> detail{};
  // Of the current request.
  const HttpExchange* request = nullptr;
  HttpReply reply{};
  std::uint64_t sent = 0;

  template <class Value>
  bool set(CURLoption name, Value value) {
    return curl.set(handle, name, value) == CURLE_OK;
  }

  static std::size_t on_body(char* bytes, std::size_t /*one*/, std::size_t count, void* data) {
    State& self = *static_cast<State*>(data);
    self.curl.get(self.handle, CURLINFO_RESPONSE_CODE, &self.reply.status);
    if (self.request->sink && self.reply.status / 100 == 2) {
      return self.request->sink({bytes, count}) ? count : 0;
    }
    self.reply.body.append(bytes, count);
    return self.reply.body.size() <= most_reply_bytes ? count : 0;
  }

  static std::size_t on_header(char* bytes, std::size_t /*one*/, std::size_t count, void* data) {
    auto& headers = static_cast<State*>(data)->reply.headers;
    const std::string_view line(bytes, count);
    const std::size_t colon = line.find(": ");
    if (colon == std::string_view::npos || headers.size() == most_headers) return count;
    std::string name(line.substr(0, colon));
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    const std::string_view value = line.substr(colon + 2);
    headers[name] = value.substr(0, value.find_first_of("\r\n"));
    return count;
  }

  static std::size_t on_read(char* bytes, std::size_t size, std::size_t count, void* data) {
    State& self = *static_cast<State*>(data);
    const HttpExchange& from = *self.request;
    const auto wanted = std::min<std::uint64_t>(size * count, from.file_bytes - self.sent);
    const ssize_t got =
        ::pread(from.file, bytes, wanted, static_cast<off_t>(from.file_offset + self.sent));
    if (got < 0 || (got == 0 && wanted > 0)) return CURL_READFUNC_ABORT;
    self.sent += static_cast<std::uint64_t>(got);
    return static_cast<std::size_t>(got);
  }

  static int on_seek(void* data, curl_off_t offset, int /*origin*/) {
    static_cast<State*>(data)->sent = static_cast<std::uint64_t>(offset);
    return CURL_SEEKFUNC_OK;
  }

  bool set_up() {
    bool done = handle != nullptr && multi != nullptr && set(CURLOPT_NOSIGNAL, 1L) &&
                set(CURLOPT_ERRORBUFFER, detail.data()) && set(CURLOPT_USERAGENT, "nexa") &&
                set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1}) &&
                set(CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2}) &&
                set(CURLOPT_CONNECTTIMEOUT, 20L) && set(CURLOPT_TCP_KEEPALIVE, 1L) &&
                set(CURLOPT_WRITEFUNCTION, &on_body) && set(CURLOPT_WRITEDATA, this) &&
                set(CURLOPT_HEADERFUNCTION, &on_header) && set(CURLOPT_HEADERDATA, this) &&
                set(CURLOPT_READFUNCTION, &on_read) && set(CURLOPT_READDATA, this) &&
                set(CURLOPT_SEEKFUNCTION, &on_seek) && set(CURLOPT_SEEKDATA, this);
    if (is_loopback_host(server.host)) done = done && set(CURLOPT_PROXY, "");
    if (fingerprint.empty()) {
      const std::string authorities = fetch_limits_from_environment().ca_file;
      return done && (authorities.empty() || set(CURLOPT_CAINFO, authorities.c_str()));
    }
    // The pinned key replaces both checks.
    return done && set(CURLOPT_PINNEDPUBLICKEY, fingerprint.c_str()) &&
           set(CURLOPT_SSL_VERIFYPEER, 0L) && set(CURLOPT_SSL_VERIFYHOST, 0L) &&
           set(CURLOPT_CAINFO, static_cast<char*>(nullptr));
  }

  bool prepare(curl_slist* headers) {
    const HttpExchange& it = *request;
    const bool done =
        set(CURLOPT_URL, (server.text() + it.target).c_str()) && set(CURLOPT_HTTPHEADER, headers) &&
        set(CURLOPT_CUSTOMREQUEST, it.method.c_str()) &&
        set(CURLOPT_FRESH_CONNECT, it.may_repeat ? 0L : 1L) && set(CURLOPT_LOW_SPEED_LIMIT, 1L) &&
        set(CURLOPT_LOW_SPEED_TIME, it.stall_seconds) && set(CURLOPT_HTTPGET, 1L);
    if (it.file >= 0) {
      return done && set(CURLOPT_UPLOAD, 1L) &&
             set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(it.file_bytes));
    }
    return done && (it.body.empty() ||
                    (set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(it.body.size())) &&
                     set(CURLOPT_POSTFIELDS, it.body.data())));
  }

  CURLcode perform(const std::function<bool()>& goes_on) {
    if (curl.multi_add(multi, handle) != CURLM_OK) return CURLE_FAILED_INIT;
    CURLcode code = CURLE_ABORTED_BY_CALLBACK;
    int running = 0;
    while (curl.multi_perform(multi, &running) == CURLM_OK && running > 0) {
      int ready = 0;
      if ((goes_on && !goes_on()) || curl.multi_wait(multi, nullptr, 0, 100, &ready) != CURLM_OK)
        break;
      if (ready == 0) ::usleep(1000);  // the wait returns at once while there is no socket
    }
    if (const CURLMsg* const end = curl.multi_read(multi, &running)) code = end->data.result;
    curl.multi_remove(multi, handle);
    return code;
  }

  [[nodiscard]] core::Error error_of(CURLcode code) const {
    constexpr int not_verified = 60;  // libcurl has renamed it
    if (code == CURLE_ABORTED_BY_CALLBACK || code == CURLE_WRITE_ERROR) {
      return core::make_error(ErrorCode::conflict, "interrupted while waiting for nexad");
    }
    if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH) {
      return core::make_error(
          ErrorCode::refused, "the TLS key of " + server.text() + " is not " + fingerprint,
          "it is another server, or its key was replaced; ask its administrator");
    }
    const std::string reason = detail[0] == '\0' ? curl.text_of(code) : detail.data();
    if (static_cast<int>(code) == not_verified) {
      return core::make_error(ErrorCode::refused,
                              "the certificate of " + server.text() + " is not trusted: " + reason,
                              "pass --fingerprint with the value that nexad logs at its start");
    }
    return core::make_error(ErrorCode::unreachable,
                            "cannot reach nexad at " + server.text() + ": " + reason,
                            "check the URL, and that nexad runs with --listen");
  }
};

HttpClient::HttpClient(std::unique_ptr<State> state) : state_(std::move(state)) {}

Result<std::unique_ptr<HttpClient>> HttpClient::create(ServerUrl server, std::string fingerprint) {
  const auto curl = CurlLibrary::load();
  if (!curl) return curl.error();
  std::unique_ptr<HttpClient> client(new HttpClient(std::unique_ptr<State>(new State{
      .curl = **curl, .server = std::move(server), .fingerprint = std::move(fingerprint)})));
  if (client->state_->set_up()) return client;
  return core::make_error(ErrorCode::unsupported, "libcurl lacks a required option",
                          "install the Debian package 'libcurl4'");
}

HttpClient::~HttpClient() {
  state_->curl.cleanup(state_->handle);
  if (state_->multi != nullptr) state_->curl.multi_cleanup(state_->multi);
}

Result<HttpReply> HttpClient::send(const HttpExchange& request,
                                   const std::function<bool()>& goes_on) {
  State& state = *state_;
  state.request = &request;
  state.reply = {};
  state.sent = 0;
  state.detail[0] = '\0';
  curl_slist* headers = nullptr;
  for (const std::string& header : request.headers)
    headers = state.curl.append(headers, header.c_str());
  const CURLcode code = state.prepare(headers) ? state.perform(goes_on) : CURLE_FAILED_INIT;
  state.set(CURLOPT_HTTPHEADER, static_cast<curl_slist*>(nullptr));
  state.curl.free_list(headers);
  state.request = nullptr;
  if (code != CURLE_OK) return state.error_of(code);
  state.curl.get(state.handle, CURLINFO_RESPONSE_CODE, &state.reply.status);
  return std::move(state.reply);
}

}  // namespace nexa::base
