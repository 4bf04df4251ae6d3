#include "base/net/fetch_session.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <csignal>
#include <ctime>
#include <utility>

#include "base/net/proxy.hpp"
#include "base/net/public_address.hpp"
#include "base/net/source_url.hpp"

namespace nexa::base {
namespace {

using core::Duration;
using core::Error;
using core::ErrorCode;
using core::Result;

constexpr long status_ok = 200;
constexpr long status_partial = 206;
// More than any server sends; libcurl itself limits a single header only.
constexpr std::uint64_t most_header_bytes = std::uint64_t{256} << 10;
// So much of a page that goes with a redirect or an error is read to keep the connection.
constexpr std::uint64_t most_unused_bytes = std::uint64_t{64} << 10;

/// Keeps SIGPIPE, which a connection that is closed may raise, from ending the process while a
/// library writes to sockets in this thread.
class NoPipeSignal {
 public:
  NoPipeSignal() {
    ::sigemptyset(&pipe_);
    ::sigaddset(&pipe_, SIGPIPE);
    sigset_t waiting{};
    was_waiting_ = ::sigpending(&waiting) == 0 && ::sigismember(&waiting, SIGPIPE) == 1;
    blocked_ = ::pthread_sigmask(SIG_BLOCK, &pipe_, &before_) == 0;
  }
  NoPipeSignal(const NoPipeSignal&) = delete;
  NoPipeSignal& operator=(const NoPipeSignal&) = delete;
  ~NoPipeSignal() {
    if (!blocked_) return;
    const timespec at_once{};
    while (!was_waiting_ && ::sigtimedwait(&pipe_, nullptr, &at_once) == SIGPIPE) {
    }
    ::pthread_sigmask(SIG_SETMASK, &before_, nullptr);
  }

 private:
  sigset_t pipe_{};
  sigset_t before_{};
  bool was_waiting_ = false;
  bool blocked_ = false;
};

long whole_milliseconds(Duration time) {
  return static_cast<long>(
      std::max<std::int64_t>(std::chrono::ceil<std::chrono::milliseconds>(time).count(), 1));
}

long whole_seconds(Duration time) {
  return static_cast<long>(
      std::max<std::int64_t>(std::chrono::ceil<std::chrono::seconds>(time).count(), 1));
}

/// The number after the first `mark` of a header such as `bytes 100-999/1000`.
std::optional<std::uint64_t> number_after(char mark, std::string_view text) {
  const std::size_t at = text.find(mark);
  if (at == std::string_view::npos) return std::nullopt;
  std::uint64_t number = 0;
  const auto read = std::from_chars(text.data() + at + 1, text.data() + text.size(), number);
  return read.ec == std::errc{} ? std::optional(number) : std::nullopt;
}

/// A `Retry-After` header holds seconds or a date.
Duration wait_of(const std::string& header, const CurlLibrary& curl) {
  std::int64_t seconds = 0;
  const char* const end = header.data() + header.size();
  if (std::from_chars(header.data(), end, seconds).ptr != end) {
    seconds = curl.parse_date(header.c_str(), nullptr) - std::time(nullptr);
  }
  return core::seconds(std::clamp<std::int64_t>(seconds, 0, INT32_MAX));
}

bool is_temporary_code(CURLcode code) {
  switch (code) {
    case CURLE_COULDNT_CONNECT:
    case CURLE_OPERATION_TIMEDOUT:
    case CURLE_SSL_CONNECT_ERROR:
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
    case CURLE_GOT_NOTHING:
    case CURLE_PARTIAL_FILE:
    case CURLE_HTTP2:
    case CURLE_HTTP2_STREAM:
      return true;
    default:
      return false;
  }
}

}  // namespace

Result<std::unique_ptr<FetchSession>> FetchSession::make(const FetchLimits& limits,
                                                         const OnFetchProgress& progress) {
  const Result<const CurlLibrary*> curl = CurlLibrary::load();
  if (!curl) return curl.error();
  CURL* const handle = (*curl)->init();
  if (handle == nullptr) {
    return core::make_error(ErrorCode::io, "cannot start a transfer: out of memory");
  }
  std::unique_ptr<FetchSession> session(new FetchSession(**curl, handle, limits, progress));
  if (!session->set_up()) {
    return core::make_error(ErrorCode::unsupported, "libcurl lacks a required option",
                            "install the Debian package 'libcurl4'");
  }
  return session;
}

FetchSession::~FetchSession() {
  curl_.cleanup(handle_);
  if (multi_ != nullptr) curl_.multi_cleanup(multi_);
  curl_.free_list(headers_);
}

/// The options that are the same for all requests.
bool FetchSession::set_up() {
  detail_.resize(CURL_ERROR_SIZE);
  bool done = option(CURLOPT_NOSIGNAL, 1L) && option(CURLOPT_ERRORBUFFER, detail_.data()) &&
              option(CURLOPT_USERAGENT, "nexa");
  // libcurl follows no redirect by itself: each redirect is looked at first.
  done = done && option(curl_redirect_protocols, long{CURLPROTO_HTTPS}) &&
         option(CURLOPT_FOLLOWLOCATION, 0L);
  done = done && option(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2)) &&
         option(CURLOPT_SSL_VERIFYPEER, 1L) && option(CURLOPT_SSL_VERIFYHOST, 2L);
  if (!limits_.ca_file.empty()) {
    // Those of the system are in both a file and a folder.
    done = done && option(CURLOPT_CAINFO, limits_.ca_file.c_str()) &&
           option(CURLOPT_CAPATH, static_cast<char*>(nullptr));
    // Fails where libcurl has no TLS to proxies, which matters only if one is used.
    option(CURLOPT_PROXY_CAINFO, limits_.ca_file.c_str());
  }
  // `choose_route` decides on the proxy. libcurl reads neither the environment nor ~/.netrc.
  done = done && option(CURLOPT_NOPROXY, "") && option(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L) &&
         option(CURLOPT_NETRC, static_cast<long>(CURL_NETRC_IGNORED));
  // What is hashed is what was sent.
  done = done && option(CURLOPT_HTTP_CONTENT_DECODING, 0L);
  option(curl_http09_allowed, 0L);  // since 7.64
  done = done && option(CURLOPT_LOW_SPEED_LIMIT, static_cast<long>(limits_.least_rate)) &&
         option(CURLOPT_LOW_SPEED_TIME, whole_seconds(limits_.stall)) &&
         option(CURLOPT_MAXFILESIZE_LARGE,
                static_cast<curl_off_t>(std::min<std::uint64_t>(limits_.bytes, INT64_MAX)));
  done = done && option(CURLOPT_WRITEFUNCTION, &FetchSession::on_body) &&
         option(CURLOPT_WRITEDATA, this) &&
         option(CURLOPT_HEADERFUNCTION, &FetchSession::on_header) &&
         option(CURLOPT_HEADERDATA, this) &&
         option(CURLOPT_OPENSOCKETFUNCTION, &FetchSession::on_socket) &&
         option(CURLOPT_OPENSOCKETDATA, this);
  if (progress_) {
    done = done && option(CURLOPT_NOPROGRESS, 0L) &&
           option(CURLOPT_XFERINFOFUNCTION, &FetchSession::on_progress) &&
           option(CURLOPT_XFERINFODATA, this);
  }
  return done;
}

/// Signs by AWS's version 4, or does not.
bool FetchSession::sign_requests(bool sign) {
  curl_.free_list(std::exchange(headers_, nullptr));
  const S3Keys& keys = limits_.s3_keys;
  if (!sign || keys.id.empty()) {
    return option(CURLOPT_HTTPHEADER, static_cast<curl_slist*>(nullptr)) &&
           (!curl_.signs_for_s3() || option(curl_aws_sigv4, static_cast<char*>(nullptr))) &&
           option(CURLOPT_USERNAME, static_cast<char*>(nullptr)) &&
           option(CURLOPT_PASSWORD, static_cast<char*>(nullptr));
  }
  // libcurl signs the headers that it is given. S3 wants this one, and older versions do not add
  // it.
  headers_ = curl_.append(nullptr, "x-amz-content-sha256: UNSIGNED-PAYLOAD");
  if (headers_ == nullptr) return false;
  if (!keys.session_token.empty()) {
    const std::string token = "x-amz-security-token: " + keys.session_token;
    if (curl_.append(headers_, token.c_str()) == nullptr) return false;
  }
  const std::string provider = "aws:amz:" + keys.region + ":s3";
  return option(CURLOPT_HTTPHEADER, headers_) && option(curl_aws_sigv4, provider.c_str()) &&
         option(CURLOPT_USERNAME, keys.id.c_str()) && option(CURLOPT_PASSWORD, keys.secret.c_str());
}

/// Chooses between the proxy and a direct connection. With a proxy `on_socket` never sees the
/// address of the server, so it is checked here, as far as this machine can look it up.
Result<void> FetchSession::choose_route(const std::string& url) {
  const std::string authority = authority_of(url);
  const auto trusts = [&](const std::string& name) {
    return std::find(limits_.trusted_hosts.begin(), limits_.trusted_hosts.end(), name) !=
           limits_.trusted_hosts.end();
  };
  is_trusted_ = limits_.private_addresses || trusts(authority) ||
                trusts(authority.substr(0, authority.rfind(':')));
  // Only a configured server on this machine has such a URL.
  const bool is_plain = url.starts_with("http://");
  is_proxied_ = !limits_.proxy.empty() && !is_plain && !bypasses_proxy(limits_.no_proxy, authority);
  if (is_proxied_ && !is_trusted_) {
    forbidden_ = private_address_of(host_of_authority(authority));
    if (!forbidden_.empty()) return error_of(CURLE_COULDNT_CONNECT, url);
  }
  if (option(CURLOPT_PROXY, is_proxied_ ? limits_.proxy.c_str() : "") &&
      option(curl_protocols, is_plain ? long{CURLPROTO_HTTP} : long{CURLPROTO_HTTPS})) {
    return {};
  }
  return core::make_error(ErrorCode::io, "cannot set up the request for '" + url + "'");
}

Result<Answer> FetchSession::get(const std::string& url, bool sign, Duration time,
                                 CacheWriter& writer) {
  writer_ = &writer;
  header_bytes_ = 0;
  unused_bytes_ = 0;
  forbidden_.clear();
  failure_.reset();
  is_temporary_ = false;
  body_is_file_.reset();
  content_range_.clear();
  location_.clear();
  s3_region_.clear();
  retry_after_.clear();
  if (sign && !limits_.s3_keys.id.empty() && !curl_.signs_for_s3()) {
    return core::make_error(ErrorCode::unsupported,
                            "S3 with access keys needs libcurl 7.87 or newer",
                            "use a presigned https URL, or a public bucket without keys");
  }
  detail_.assign(CURL_ERROR_SIZE, '\0');
  if (const Result<void> routed = choose_route(url); !routed) return routed.error();
  const std::string rest = std::to_string(writer.bytes()) + '-';
  const bool ready =
      option(CURLOPT_ERRORBUFFER, detail_.data()) && option(CURLOPT_URL, url.c_str()) &&
      option(CURLOPT_RANGE, writer.bytes() > 0 ? rest.c_str() : nullptr) && sign_requests(sign) &&
      option(CURLOPT_TIMEOUT_MS, whole_milliseconds(time)) &&
      option(CURLOPT_CONNECTTIMEOUT_MS, whole_milliseconds(std::min(time, limits_.stall)));
  if (!ready) return core::make_error(ErrorCode::io, "cannot set up the request for '" + url + "'");
  const NoPipeSignal guard;
  return answer_of(perform(), url);
}

/// Like `curl_easy_perform`, which in newer versions cannot be interrupted during a TLS handshake.
CURLcode FetchSession::perform() {
  if (curl_.multi_add(multi_, handle_) != CURLM_OK) return CURLE_FAILED_INIT;
  CURLcode code = CURLE_FAILED_INIT;
  int running = 0;
  while (curl_.multi_perform(multi_, &running) == CURLM_OK && running > 0) {
    int ready = 0;
    if (curl_.multi_wait(multi_, nullptr, 0, 1000, &ready) != CURLM_OK) break;
    if (ready > 0) continue;
    if (progress_ && on_progress(this, 0, 0, 0, 0) != 0) {
      code = CURLE_ABORTED_BY_CALLBACK;
      break;
    }
    ::usleep(1000);  // the wait returns at once while there is no socket
  }
  if (const CURLMsg* const end = curl_.multi_read(multi_, &running)) code = end->data.result;
  curl_.multi_remove(multi_, handle_);
  return code;
}

Result<Answer> FetchSession::answer_of(CURLcode code, const std::string& url) {
  Answer answer;
  // An empty body has not been begun.
  answer.is_file = code == CURLE_OK && begin_body();
  if (failure_) return *failure_;
  const char* redirect = nullptr;
  curl_.get(handle_, CURLINFO_RESPONSE_CODE, &answer.status);
  curl_.get(handle_, CURLINFO_REDIRECT_URL, &redirect);
  if (redirect != nullptr) answer.redirect = redirect;
  // Newer libcurl drops credentials from the target. It is to be refused, as with older ones.
  if (location_.starts_with("https://") &&
      location_.find('@') < location_.find_first_of("/?#", 8)) {
    answer.redirect = location_;
  }
  answer.retry_after = wait_of(retry_after_, curl_);
  answer.s3_region = s3_region_;
  // A server may answer with a shorter range than was asked for.
  if (answer.is_file && writer_->bytes() < file_size_) code = CURLE_PARTIAL_FILE;
  // The body of another answer is of no use, and was not read to its end if it was a long one.
  const bool unread = code == CURLE_WRITE_ERROR || code == CURLE_FILESIZE_EXCEEDED;
  const bool is_other =
      answer.status != status_ok && answer.status != status_partial && answer.status != 0;
  if (code == CURLE_OK || (unread && is_other)) return answer;
  is_temporary_ = is_temporary_code(code) && forbidden_.empty();
  if (auto error = proxy_error_of(code, authority_of(url))) return *std::move(error);
  return error_of(code, url);
}

void FetchSession::take_header(std::string_view line) {
  std::string text(line.substr(0, line.find_last_not_of(" \t\r\n") + 1));
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  const auto take = [&](std::string_view name, std::string& value) {
    if (!text.starts_with(name)) return;
    value = text.substr(std::min(text.find_first_not_of(" \t", name.size()), text.size()));
  };
  take("content-range:", content_range_);
  take("location:", location_);
  take("x-amz-bucket-region:", s3_region_);
  take("retry-after:", retry_after_);
}

/// Whether the body of this answer goes into the file. Prepares the writer on the first call.
bool FetchSession::begin_body() {
  if (body_is_file_) return *body_is_file_;
  long status = 0;
  curl_.get(handle_, CURLINFO_RESPONSE_CODE, &status);
  const bool is_rest = status == status_partial && writer_->bytes() > 0;
  body_is_file_ =
      status == status_ok || (is_rest && number_after(' ', content_range_) == writer_->bytes());
  if (is_rest && *body_is_file_) {
    file_size_ = number_after('/', content_range_).value_or(0);
    return true;
  }
  if (status == status_ok) {
    curl_off_t length = 0;
    curl_.get(handle_, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
    file_size_ = static_cast<std::uint64_t>(std::max<curl_off_t>(length, 0));
  } else if (is_rest) {
    failure_ = core::make_error(ErrorCode::io, "the server sent the wrong byte range", "try again");
    is_temporary_ = true;
  } else {
    return false;
  }
  // The server ignores ranges or gets them wrong, so the file starts again.
  if (const Result<void> emptied = writer_->restart(); !emptied) {
    failure_ = emptied.error();
    body_is_file_ = false;
  }
  return *body_is_file_;
}

std::size_t FetchSession::on_body(char* bytes, std::size_t size, std::size_t count, void* self) {
  return static_cast<FetchSession*>(self)->take_body({bytes, size * count});
}

/// Another count than that of the bytes ends the request.
std::size_t FetchSession::take_body(std::string_view bytes) {
  if (!begin_body()) {
    if (failure_) return bytes.size() + 1;
    // libcurl says where a redirect leads when its body has come to an end.
    unused_bytes_ += bytes.size();
    return unused_bytes_ <= most_unused_bytes ? bytes.size() : bytes.size() + 1;
  }
  if (const Result<void> written = writer_->write(bytes); !written) {
    failure_ = written.error();
    return bytes.size() + 1;
  }
  return bytes.size();
}

std::size_t FetchSession::on_header(char* bytes, std::size_t size, std::size_t count, void* self) {
  auto& session = *static_cast<FetchSession*>(self);
  session.header_bytes_ += size * count;
  session.take_header({bytes, size * count});
  if (session.header_bytes_ <= most_header_bytes) return size * count;
  session.failure_ = core::make_error(
      ErrorCode::limit_exceeded,
      "the server sent more than " + std::to_string(most_header_bytes) + " bytes of headers",
      "the server is faulty; use another server");
  return size * count + 1;
}

/// What is judged is the address that is connected to, so it does not matter what a name was said
/// to mean before.
curl_socket_t FetchSession::on_socket(void* self, curlsocktype /*purpose*/,
                                      curl_sockaddr* address) {
  auto& session = *static_cast<FetchSession*>(self);
  const bool is_checked = !session.is_trusted_ && !session.is_proxied_;
  if (is_checked && !is_public_address(address->addr, address->addrlen)) {
    session.forbidden_ = address_text(address->addr, address->addrlen);
    return CURL_SOCKET_BAD;
  }
  return ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

int FetchSession::on_progress(void* self, curl_off_t /*total*/, curl_off_t /*now*/,
                              curl_off_t /*up_total*/, curl_off_t /*up_now*/) {
  const auto& session = *static_cast<const FetchSession*>(self);
  const bool goes_on =
      session.progress_({.bytes = session.writer_->bytes(), .of = session.file_size_});
  return goes_on ? 0 : 1;
}

}  // namespace nexa::base
