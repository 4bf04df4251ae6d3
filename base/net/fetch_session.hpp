#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/net/curl_library.hpp"
#include "base/net/fetch.hpp"
#include "base/tree/content_cache.hpp"
#include "core/result.hpp"
#include "core/time.hpp"

namespace nexa::base {

/// How a server answered one request.
struct Answer {
  long status = 0;
  std::string redirect;  ///< the URL that it leads on to; empty: none
  bool is_file = false;  ///< the writer now has the whole file
  core::Duration retry_after{};
  std::string s3_region;  ///< where the bucket is, as the server reports it; not checked
};

/// Requests of one fetch, one after another, over connections that are kept.
class FetchSession {
 public:
  /// What an option or a callback of libcurl refers to must stay where it is.
  static core::Result<std::unique_ptr<FetchSession>> make(const FetchLimits& limits,
                                                          const OnFetchProgress& progress);
  FetchSession(const FetchSession&) = delete;
  FetchSession& operator=(const FetchSession&) = delete;
  ~FetchSession();

  /// Asks for a URL that was checked, within `time`. Asks for the rest only if `writer` has a
  /// part of the file. Of bodies that are not the file little is read, and nothing kept. Errors are
  /// those of `fetch`.
  core::Result<Answer> get(const std::string& url, bool sign, core::Duration time,
                           CacheWriter& writer);

  /// Whether the error of the last `get` may go away by itself.
  [[nodiscard]] bool failed_temporarily() const { return is_temporary_; }
  /// Of the whole file, as last announced; zero: not known.
  [[nodiscard]] std::uint64_t file_size() const { return file_size_; }

 private:
  FetchSession(const CurlLibrary& curl, CURL* handle, const FetchLimits& limits,
               const OnFetchProgress& progress)
      : curl_(curl),
        handle_(handle),
        multi_(curl.multi_init()),
        limits_(limits),
        progress_(progress) {}

  bool set_up();
  bool sign_requests(bool sign);
  core::Result<void> choose_route(const std::string& url);
  CURLcode perform();
  core::Result<Answer> answer_of(CURLcode code, const std::string& url);
  void take_header(std::string_view line);
  bool begin_body();
  std::size_t take_body(std::string_view bytes);
  [[nodiscard]] core::Error error_of(CURLcode code, const std::string& url) const;
  /// What libcurl says of an error beyond its code.
  [[nodiscard]] std::string detail() const;
  [[nodiscard]] core::Error tls_error_of(CURLcode code, const std::string& host) const;
  /// The error of a request that did not get past the proxy; nothing for other failures.
  std::optional<core::Error> proxy_error_of(CURLcode code, const std::string& host);
  template <class Value>
  bool option(CURLoption name, Value value) {
    return curl_.set(handle_, name, value) == CURLE_OK;
  }

  static std::size_t on_body(char* bytes, std::size_t size, std::size_t count, void* self);
  static std::size_t on_header(char* bytes, std::size_t size, std::size_t count, void* self);
  static curl_socket_t on_socket(void* self, curlsocktype purpose, curl_sockaddr* address);
  static int on_progress(void* self, curl_off_t total, curl_off_t now, curl_off_t, curl_off_t);

  const CurlLibrary& curl_;
  CURL* handle_;
  CURLM* multi_;  ///< keeps connections between requests
  const FetchLimits& limits_;
  const OnFetchProgress& progress_;
  curl_slist* headers_ = nullptr;
  std::string detail_;  ///< gets what libcurl says of an error, and a zero byte behind it
  std::uint64_t file_size_ = 0;

  // Of the request that is going on.
  CacheWriter* writer_ = nullptr;
  bool is_trusted_ = false;  ///< the host may have any address
  bool is_proxied_ = false;
  bool is_temporary_ = false;
  std::optional<bool> body_is_file_;  ///< known once the headers have come
  std::string content_range_;
  std::string location_;
  std::string s3_region_;
  std::string retry_after_;
  std::uint64_t header_bytes_ = 0;
  std::uint64_t unused_bytes_ = 0;      ///< of bodies that are not the file
  std::string forbidden_;               ///< an address that was refused
  std::optional<core::Error> failure_;  ///< of a callback
};

}  // namespace nexa::base
