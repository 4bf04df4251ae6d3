// What a user is told when a request fails.

#include <optional>
#include <string>

#include "base/net/fetch_session.hpp"
#include "base/net/proxy.hpp"
#include "base/net/source_url.hpp"

namespace nexa::base {

using core::Error;
using core::ErrorCode;

namespace {

// Two errors in libcurl 7.61, which later releases report as the second.
constexpr auto wrong_host_name = static_cast<CURLcode>(51);
constexpr auto untrusted_certificate = static_cast<CURLcode>(60);

}  // namespace

std::string FetchSession::detail() const {
  std::string text = detail_.substr(0, detail_.find('\0'));
  // libcurl quotes a proxy that it cannot use, password included, and may cut the quote short.
  return is_proxied_ && text.find("Unsupported proxy") != std::string::npos ? "" : text;
}

Error FetchSession::tls_error_of(CURLcode code, const std::string& host) const {
  switch (code) {
    case wrong_host_name:
    case untrusted_certificate:
      return core::make_error(
          ErrorCode::refused, "the certificate of '" + host + "' is not trusted: " + detail(),
          "check the URL and this machine's clock; to trust a private CA, add its certificate to "
          "the system trust store or to the file named by $SSL_CERT_FILE");
    case CURLE_SSL_CACERT_BADFILE:
      return core::make_error(ErrorCode::io, "cannot read the trusted certificates: " + detail(),
                              limits_.ca_file.empty()
                                  ? "install the Debian package 'ca-certificates'"
                                  : "check $CURL_CA_BUNDLE and $SSL_CERT_FILE");
    default:
      return core::make_error(ErrorCode::io,
                              "cannot establish a TLS connection to '" + host + "': " + detail(),
                              "TLS 1.2 or newer is required");
  }
}

Error FetchSession::error_of(CURLcode code, const std::string& url) const {
  const std::string host = authority_of(url);
  const std::string said = detail();
  const std::string reason = said.empty() ? curl_.text_of(code) : said;
  switch (code) {
    case CURLE_COULDNT_RESOLVE_HOST:
      return core::make_error(ErrorCode::io, "cannot resolve host '" + host + "'",
                              "check the hostname and this machine's network connection");
    case CURLE_COULDNT_CONNECT:
      if (!forbidden_.empty()) {
        return core::make_error(
            ErrorCode::refused,
            "'" + host + "' resolves to " + forbidden_ + ", which is a local or non-public address",
            "copy the file to the machine you submit from, and specify its local path");
      }
      return core::make_error(ErrorCode::io, "cannot connect to '" + host + "': " + reason,
                              "check that the host is up and reachable from this machine");
    case CURLE_OPERATION_TIMEDOUT:
      return core::make_error(ErrorCode::limit_exceeded,
                              "timed out fetching from '" + host + "': " + reason,
                              "try again later, or use a closer server");
    case CURLE_ABORTED_BY_CALLBACK:
      return core::make_error(ErrorCode::conflict,
                              "interrupted while fetching from '" + host + "'");
    case CURLE_FILESIZE_EXCEEDED:
      return core::make_error(
          ErrorCode::limit_exceeded,
          "the source is larger than " + std::to_string(limits_.bytes) + " bytes",
          "use a smaller input, or ask for a higher limit");
    case CURLE_PARTIAL_FILE:
      return core::make_error(
          ErrorCode::io, "'" + host + "' ended the transfer before the end of the file: " + reason,
          "try again");
    case CURLE_SSL_CONNECT_ERROR:
    case wrong_host_name:
    case untrusted_certificate:
    case CURLE_SSL_CACERT_BADFILE:
      return tls_error_of(code, host);
    default:
      return core::make_error(ErrorCode::io, "cannot fetch from '" + host + "': " + reason,
                              "try again");
  }
}

std::optional<Error> FetchSession::proxy_error_of(CURLcode code, const std::string& host) {
  if (!is_proxied_) return std::nullopt;
  const std::string proxy = "the proxy '" + proxy_name(limits_.proxy) + "'";
  const std::string hint = "check $https_proxy, or list the host in $no_proxy";
  constexpr long first_failure = 300;
  constexpr long authentication_required = 407;
  constexpr long first_server_error = 500;
  long status = 0;
  curl_.get(handle_, CURLINFO_HTTP_CONNECTCODE, &status);
  if (status >= first_failure) {
    is_temporary_ = status >= first_server_error;
    return core::make_error(
        ErrorCode::io, proxy + " returned HTTP " + std::to_string(status) + " for '" + host + "'",
        status == authentication_required ? "set https_proxy=http://USER:PASSWORD@HOST:PORT"
                                          : hint);
  }
  if (code != CURLE_COULDNT_CONNECT && code != CURLE_COULDNT_RESOLVE_PROXY &&
      code != curl_proxy_failed) {
    return std::nullopt;
  }
  const std::string said = detail();
  is_temporary_ = is_temporary_ && !said.empty();
  return core::make_error(
      ErrorCode::io,
      "cannot connect to " + proxy + ": " + (said.empty() ? "its address is not valid" : said),
      hint);
}

}  // namespace nexa::base
