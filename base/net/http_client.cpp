#include "base/net/http_client.hpp"

#include <arpa/inet.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include <mutex>
#include <thread>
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

Result<std::vector<ServerUrl>> parse_server_urls(std::string_view text) {
  std::vector<ServerUrl> servers;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    auto server = parse_server_url(text.substr(begin, end - begin));
    if (!server) return server.error();
    servers.push_back(std::move(*server));
    begin = text.find_first_not_of(' ', end + 1);
  }
  return servers;
}

std::string to_text(const std::vector<ServerUrl>& servers) {
  std::string text;
  for (const ServerUrl& server : servers) text += (text.empty() ? "" : ",") + server.text();
  return text;
}

namespace {

/// The server that has last answered this process. New clients begin with it, since each attempt
/// at a host that is down takes seconds.
class LastServer {
 public:
  void remember(const ServerUrl& server) {
    const std::lock_guard lock(mutex_);
    text_ = server.text();
  }
  void put_first(std::vector<ServerUrl>& servers) {
    const std::lock_guard lock(mutex_);
    std::stable_partition(servers.begin(), servers.end(),
                          [this](const ServerUrl& server) { return server.text() == text_; });
  }

 private:
  std::mutex mutex_;
  std::string text_;
};

LastServer& last_server() {
  static LastServer last;
  return last;
}

}  // namespace

struct HttpClient::State {
  static constexpr std::size_t most_reply_bytes = std::size_t{256} << 20;
  static constexpr std::size_t most_headers = 100;

  const CurlLibrary& curl;
  std::vector<ServerUrl> servers;  ///< the one in use first
  std::string fingerprint;
  std::string peer;
  CURL* handle = curl.init();
  CURLM* multi = curl.multi_init();
  std::array<char, CURL_ERROR_SIZE> detail{};
  // Of the current request.
  const HttpExchange* request = nullptr;
  HttpReply reply{};
  std::uint64_t sent = 0;
  bool was_sent = false;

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
                set(CURLOPT_CONNECTTIMEOUT, servers.size() > 1 ? 4L : 20L) &&
                set(CURLOPT_TCP_KEEPALIVE, 1L) && set(CURLOPT_WRITEFUNCTION, &on_body) &&
                set(CURLOPT_WRITEDATA, this) && set(CURLOPT_HEADERFUNCTION, &on_header) &&
                set(CURLOPT_HEADERDATA, this) && set(CURLOPT_READFUNCTION, &on_read) &&
                set(CURLOPT_READDATA, this) && set(CURLOPT_SEEKFUNCTION, &on_seek) &&
                set(CURLOPT_SEEKDATA, this);
    if (fingerprint.empty()) {
      const std::string authorities = fetch_limits_from_environment().ca_file;
      return done && (authorities.empty() || set(CURLOPT_CAINFO, authorities.c_str()));
    }
    // The pinned key replaces both checks.
    return done && set(CURLOPT_PINNEDPUBLICKEY, fingerprint.c_str()) &&
           set(CURLOPT_SSL_VERIFYPEER, 0L) && set(CURLOPT_SSL_VERIFYHOST, 0L) &&
           set(CURLOPT_CAINFO, static_cast<char*>(nullptr));
  }

  bool sign(const S3Keys& keys) {
    return set(curl_aws_sigv4, ("aws:amz:" + keys.region + ":s3").c_str()) &&
           set(CURLOPT_USERNAME, keys.id.c_str()) && set(CURLOPT_PASSWORD, keys.secret.c_str());
  }

  bool prepare(curl_slist* headers) {
    const HttpExchange& it = *request;
    const bool done =
        (it.signed_with == nullptr || sign(*it.signed_with)) &&
        set(CURLOPT_PROXY, is_loopback_host(servers[0].host) ? "" : nullptr) &&
        set(CURLOPT_URL, (servers[0].text() + it.target).c_str()) &&
        set(CURLOPT_HTTPHEADER, headers) && set(CURLOPT_CUSTOMREQUEST, it.method.c_str()) &&
        set(CURLOPT_FRESH_CONNECT, it.may_repeat ? 0L : 1L) && set(CURLOPT_LOW_SPEED_LIMIT, 1L) &&
        set(CURLOPT_LOW_SPEED_TIME, it.stall_seconds) && set(CURLOPT_HTTPGET, 1L);
    if (it.method == "HEAD") return done && set(CURLOPT_NOBODY, 1L);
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

  CURLcode exchange(curl_slist* headers, const std::function<bool()>& goes_on) {
    reply = {};
    sent = 0;
    detail[0] = '\0';
    const CURLcode code = prepare(headers) ? perform(goes_on) : CURLE_FAILED_INIT;
    if (code == CURLE_OK) curl.get(handle, CURLINFO_RESPONSE_CODE, &reply.status);
    return code;
  }

  /// Whether the request has reached no server, so that another one may get it.
  [[nodiscard]] bool was_not_sent(CURLcode code) const {
    long bytes = 0;
    curl.get(handle, CURLINFO_REQUEST_SIZE, &bytes);
    return code != CURLE_OK && error_of(code).code == ErrorCode::unreachable &&
           (bytes == 0 || code == CURLE_COULDNT_CONNECT);
  }

  void prefer_next_server() { std::rotate(servers.begin(), servers.begin() + 1, servers.end()); }

  [[nodiscard]] core::Error error_of(CURLcode code) const {
    constexpr int not_verified = 60;  // libcurl has renamed it
    if (code == CURLE_ABORTED_BY_CALLBACK || code == CURLE_WRITE_ERROR) {
      return core::make_error(ErrorCode::conflict, "interrupted while waiting for " + peer);
    }
    if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH) {
      return core::make_error(
          ErrorCode::refused, "the TLS key of " + servers[0].text() + " is not " + fingerprint,
          "it is another server, or its key was replaced; ask its administrator");
    }
    const std::string reason = detail[0] == '\0' ? curl.text_of(code) : detail.data();
    if (static_cast<int>(code) == not_verified) {
      return core::make_error(
          ErrorCode::refused,
          "the certificate of " + servers[0].text() + " is not trusted: " + reason,
          "pass --fingerprint with the value that nexad logs at its start");
    }
    return core::make_error(ErrorCode::unreachable,
                            "cannot reach " + peer + " at " + to_text(servers) + ": " + reason,
                            "check the URL, and that nexad runs with --listen");
  }
};

HttpClient::HttpClient(std::unique_ptr<State> state) : state_(std::move(state)) {}

Result<std::unique_ptr<HttpClient>> HttpClient::create(std::vector<ServerUrl> servers,
                                                       std::string fingerprint, std::string peer) {
  const auto curl = CurlLibrary::load();
  if (!curl) return curl.error();
  last_server().put_first(servers);
  std::unique_ptr<HttpClient> client(
      new HttpClient(std::unique_ptr<State>(new State{.curl = **curl,
                                                      .servers = std::move(servers),
                                                      .fingerprint = std::move(fingerprint),
                                                      .peer = std::move(peer)})));
  if (client->state_->set_up()) return client;
  return core::make_error(ErrorCode::unsupported, "libcurl lacks a required option",
                          "install the Debian package 'libcurl4'");
}

HttpClient::~HttpClient() {
  state_->curl.cleanup(state_->handle);
  if (state_->multi != nullptr) state_->curl.multi_cleanup(state_->multi);
}

bool HttpClient::was_sent() const {
  return state_->was_sent;
}

Result<HttpReply> HttpClient::send(const HttpExchange& request,
                                   const std::function<bool()>& goes_on) {
  State& state = *state_;
  state.request = &request;
  curl_slist* headers = nullptr;
  for (const std::string& header : request.headers)
    headers = state.curl.append(headers, header.c_str());
  const auto end = std::chrono::steady_clock::now() + longest_takeover;
  CURLcode code = state.exchange(headers, goes_on);
  const auto may_try_next = [&] {
    return state.was_not_sent(code) ||
           (request.method == "GET" && code == CURLE_OK && state.reply.status == 502);
  };
  for (std::size_t tried = 1; state.servers.size() > 1 && may_try_next(); ++tried) {
    if (tried % state.servers.size() == 0) {
      if (std::chrono::steady_clock::now() > end) break;
      std::this_thread::sleep_for(std::chrono::milliseconds(250));
    }
    state.prefer_next_server();
    code = goes_on && !goes_on() ? CURLE_ABORTED_BY_CALLBACK : state.exchange(headers, goes_on);
  }
  state.was_sent = !state.was_not_sent(code);
  state.set(CURLOPT_HTTPHEADER, static_cast<curl_slist*>(nullptr));
  state.curl.free_list(headers);
  state.request = nullptr;
  Result<HttpReply> reply =
      code == CURLE_OK ? Result<HttpReply>(std::move(state.reply)) : state.error_of(code);
  // 502 and 504 are a proxy's words for a server that is down.
  if (reply ? reply->status == 502 || reply->status == 504
            : reply.error().code == ErrorCode::unreachable) {
    state.prefer_next_server();
  } else if (reply && state.servers.size() > 1) {
    last_server().remember(state.servers[0]);
  }
  return reply;
}

}  // namespace nexa::base
