#include "base/net/source_url.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/source.hpp"

namespace nexa::base {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;

constexpr std::string_view https_scheme = "https://";
constexpr std::string_view http_scheme = "http://";
constexpr std::string_view s3_scheme = "s3://";
constexpr std::string_view ipfs_scheme = "ipfs://";

bool is_letter_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

char lower_letter(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

bool has_scheme(std::string_view source, std::string_view scheme) {
  return source.size() >= scheme.size() &&
         std::equal(scheme.begin(), scheme.end(), source.begin(),
                    [](char a, char b) { return a == lower_letter(b); });
}

Error unreadable(std::string_view source, const std::string& why, std::string hint) {
  return core::make_error(ErrorCode::invalid_argument, "source " + in_quotes(source) + " " + why,
                          std::move(hint));
}

/// As signatures of S3 count it.
std::string escaped_path(std::string_view path) {
  return url_escaped(path, "/");
}

/// Whether a path is made of parts that no server takes for a way up.
bool has_dot_parts(std::string_view path) {
  const std::string slashed = "/" + std::string(path) + "/";
  return slashed.find("/./") != std::string::npos || slashed.find("/../") != std::string::npos;
}

std::string without_end_slash(std::string text) {
  while (text.ends_with('/')) text.pop_back();
  return text;
}

Result<SourceUrl> s3_url(std::string_view source, const FetchLimits& limits) {
  const std::string_view rest = source.substr(s3_scheme.size());
  const std::size_t slash = rest.find('/');
  const std::string hint = "write it as s3://bucket/key";
  if (slash == std::string_view::npos || slash + 1 == rest.size()) {
    return unreadable(source, "has no object key", hint);
  }
  const std::string bucket(rest.substr(0, slash));
  const std::string_view key = rest.substr(slash + 1);
  const bool good_bucket =
      bucket.size() >= 3 && bucket.size() <= 63 && is_letter_or_digit(bucket.front()) &&
      is_letter_or_digit(bucket.back()) && bucket.find("..") == std::string::npos &&
      std::all_of(bucket.begin(), bucket.end(),
                  [](char c) { return is_letter_or_digit(c) || c == '-' || c == '.'; });
  if (!good_bucket) return unreadable(source, "has an invalid bucket name", hint);
  // A client of HTTP takes such parts out, and so would ask for another key.
  if (has_dot_parts(key)) return unreadable(source, "has a key with a '.' or '..' component", hint);
  SourceUrl url{.url = {}, .is_s3 = true, .is_configured = false};
  if (!limits.s3_endpoint.empty()) {
    url.url = without_end_slash(limits.s3_endpoint) + "/" + bucket + "/" + escaped_path(key);
    url.is_configured = true;
    return url;
  }
  const std::string& region = limits.s3_keys.region;
  const bool is_global = limits.s3_keys.id.empty() && region == S3Keys{}.region;
  const std::string host =
      is_global
          ? "s3.amazonaws.com"
          : "s3." + region + (region.starts_with("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");
  // The certificate of that host has room for one part in front of it only.
  const bool as_path = bucket.find('.') != std::string::npos;
  url.url = as_path ? "https://" + host + "/" + bucket + "/" + escaped_path(key)
                    : "https://" + bucket + "." + host + "/" + escaped_path(key);
  return url;
}

Result<SourceUrl> ipfs_url(std::string_view source, const FetchLimits& limits) {
  if (limits.ipfs_gateway.empty()) {
    return core::make_error(ErrorCode::unsupported,
                            "source " + in_quotes(source) + " requires an IPFS gateway",
                            "configure one, or specify the file's https URL");
  }
  const std::string_view rest = source.substr(ipfs_scheme.size());
  const std::size_t slash = std::min(rest.find('/'), rest.size());
  const std::string_view cid = rest.substr(0, slash);
  const std::string_view path = rest.substr(slash);
  constexpr std::size_t least_cid = 32;
  constexpr std::size_t most_cid = 128;
  if (cid.size() < least_cid || cid.size() > most_cid ||
      !std::all_of(cid.begin(), cid.end(), is_letter_or_digit) || has_dot_parts(path)) {
    return unreadable(source, "has an invalid CID or path",
                      "write it as ipfs://CID or ipfs://CID/path");
  }
  return SourceUrl{.url = without_end_slash(limits.ipfs_gateway) + "/ipfs/" + std::string(cid) +
                          escaped_path(path),
                   .is_s3 = false,
                   .is_configured = true};
}

bool is_loopback_name(std::string_view host) {
  return host == "127.0.0.1" || host == "::1" || host == "localhost";
}

std::string_view raw_authority_of(std::string_view url) {
  const std::string_view rest = url.substr(url.find("://") + 3);
  return rest.substr(0, rest.find_first_of("/?#"));
}

}  // namespace

std::string url_escaped(std::string_view plain, std::string_view kept) {
  std::string text;
  for (const char c : plain) {
    if (is_letter_or_digit(c) || std::string_view("-._~").find(c) != std::string_view::npos ||
        kept.find(c) != std::string_view::npos) {
      text += c;
    } else {
      text += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return text;
}

bool is_remote(const std::string& source) {
  return has_scheme(source, https_scheme) || has_scheme(source, s3_scheme) ||
         has_scheme(source, ipfs_scheme);
}

Result<void> check_url(std::string_view url) {
  for (const char c : url) {
    if (static_cast<unsigned char>(c) <= ' ' || c == '\x7f' || c == '\\') {
      return unreadable(url, "contains a space, a control character or a backslash",
                        "percent-encode these characters");
    }
  }
  if (!has_scheme(url, https_scheme)) {
    return core::make_error(ErrorCode::refused, "source " + in_quotes(url) + " does not use https",
                            "only https://, s3:// and ipfs:// are supported");
  }
  const std::string_view authority = raw_authority_of(url);
  if (authority.find('@') != std::string_view::npos) {
    // The credentials are not repeated: what is said here may end up in a log.
    return core::make_error(ErrorCode::refused, "the source URL contains a user name or password",
                            "remove them; a job description must not contain secrets");
  }
  const bool good = !authority.empty() && authority.front() != ':' &&
                    std::all_of(authority.begin(), authority.end(), [](char c) {
                      return is_letter_or_digit(c) ||
                             std::string_view("-._:[]").find(c) != std::string_view::npos;
                    });
  if (!good) return unreadable(url, "has no valid host", "write it as https://host/path");
  return {};
}

std::string authority_of(std::string_view url) {
  std::string authority(raw_authority_of(url));
  std::transform(authority.begin(), authority.end(), authority.begin(), lower_letter);
  return authority;
}

std::string host_of_authority(std::string_view authority) {
  if (authority.starts_with('[')) return std::string(authority.substr(1, authority.find(']') - 1));
  return std::string(authority.substr(0, authority.find(':')));
}

Result<SourceUrl> url_of_source(const std::string& source, const FetchLimits& limits) {
  Result<SourceUrl> url = SourceUrl{.url = source, .is_s3 = false, .is_configured = false};
  if (has_scheme(source, s3_scheme)) url = s3_url(source, limits);
  if (has_scheme(source, ipfs_scheme)) url = ipfs_url(source, limits);
  if (!url) return url;
  // A gateway or an object store on this machine usually has no certificate, and needs none.
  const bool is_local = url->is_configured && has_scheme(url->url, http_scheme) &&
                        is_loopback_name(host_of_authority(authority_of(url->url)));
  const std::string as_https =
      is_local ? std::string(https_scheme) + url->url.substr(http_scheme.size()) : url->url;
  if (const Result<void> checked = check_url(as_https); !checked) return checked.error();
  if (is_local) url->url.replace(0, http_scheme.size(), http_scheme);
  return url;
}

}  // namespace nexa::base
