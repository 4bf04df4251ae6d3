#pragma once

#include <string>
#include <string_view>

#include "base/net/fetch.hpp"
#include "core/result.hpp"

namespace nexa::base {

/// Where on the network a source is.
struct SourceUrl {
  std::string url;  ///< `https://…`; `http://…` only for a configured server on this machine
  bool is_s3 = false;
  bool is_configured = false;  ///< the limits name the host, and not the source
};

/// The URL of a source. Errors: `invalid_argument` for one that cannot be read; `refused` for plain
/// http, other schemes and credentials in it; `unsupported` for ipfs without a gateway.
core::Result<SourceUrl> url_of_source(const std::string& source, const FetchLimits& limits);

/// Escapes all but the unreserved characters (RFC 3986, 2.3) and those in `kept`.
std::string url_escaped(std::string_view plain, std::string_view kept = {});

/// Whether a URL is one that may be asked for. Errors: `invalid_argument`, `refused`.
core::Result<void> check_url(std::string_view url);

/// `host` or `host:port` of a URL that was checked, in lower case.
std::string authority_of(std::string_view url);

/// The host of `host:port` or `[address]:port`, without port and brackets.
std::string host_of_authority(std::string_view authority);

}  // namespace nexa::base
