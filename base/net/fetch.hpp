#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/tree/content_cache.hpp"
#include "core/bytes/digest.hpp"
#include "core/result.hpp"
#include "core/time.hpp"

namespace nexa::base {

/// What signs requests to S3. An empty `id`: nothing is signed, which public objects do not need.
struct S3Keys {
  std::string id;             ///< `AWS_ACCESS_KEY_ID`
  std::string secret;         ///< `AWS_SECRET_ACCESS_KEY`
  std::string session_token;  ///< `AWS_SESSION_TOKEN`; empty: none
  std::string region = "us-east-1";
};

/// What fetching a file may cost, and where it may come from.
struct FetchLimits {
  std::uint64_t bytes = std::uint64_t{16} << 30;
  core::Duration time = core::seconds(3600);
  core::Duration stall = core::seconds(30);  ///< without `least_rate` for so long: given up
  std::uint64_t least_rate = 1024;           ///< bytes per second
  unsigned redirects = 5;
  /// Attempts in a row that may fail without getting further into the file.
  unsigned attempts = 5;
  /// Before the second attempt. It doubles with each failure, and `Retry-After` may lengthen it.
  core::Duration first_pause = core::Duration{500'000};
  core::Duration longest_pause = core::seconds(300);  ///< a longer `Retry-After` ends the fetch
  /// Addresses of this machine and of private networks are refused, before and after a redirect,
  /// unless this is set, which is for tests.
  bool private_addresses = false;
  /// Hosts (`host` or `host:port`, in lower case) that may have such an address. What is asked of
  /// `ipfs_gateway` and `s3_endpoint` may besides, since a site's own store of objects has one;
  /// redirects from them to others may not.
  std::vector<std::string> trusted_hosts;
  std::string ipfs_gateway;  ///< `https://host` that serves `/ipfs/<cid>`; empty: no ipfs
  std::string s3_endpoint;   ///< `https://host`; empty: `https://<bucket>.s3.amazonaws.com`
  S3Keys s3_keys;
  std::string ca_file;   ///< certificates to trust; empty: the system's
  std::string proxy;     ///< as curl takes it, such as `http://host:3128`; empty: none
  std::string no_proxy;  ///< hosts that are reached directly, see `bypasses_proxy`
};

/// The default limits with the settings of the user's environment: proxies, certificates, the
/// variables of AWS, `NEXA_S3_ENDPOINT` and `NEXA_IPFS_GATEWAY`.
FetchLimits fetch_limits_from_environment();

struct FetchProgress {
  std::uint64_t bytes = 0;
  std::uint64_t of = 0;  ///< zero: not known
  std::string retry{};   ///< set once before each further attempt: what failed, and the pause
};

/// Is told at least about once a second how much has come, also while nothing comes. False ends the
/// transfer.
using OnFetchProgress = std::function<bool(const FetchProgress&)>;

/// True for `https://`, `s3://`, `ipfs://`; false for a path.
bool is_remote(const std::string& source);

/// Fetches a source on the network into the cache. `pin` is what it must be; a file that the cache
/// has already is not fetched. Plain http, other schemes, and redirects to them are refused.
/// Nothing is inflated: what is hashed is what was sent. No cookie is kept, and no variable of the
/// environment or file of credentials is read. Keys of S3 sign requests to the host that the source
/// names, in the region that it reports for the bucket, and none that it redirects to. After a
/// temporary failure the fetch pauses, tries again, and resumes where the transfer stopped.
///
/// Errors: `invalid_argument` for a source that cannot be read as one; `refused` for a wrong
/// digest, a forbidden address, scheme or redirect, or a certificate that is not trusted;
/// `limit_exceeded` for bytes, time, stalls, redirects and headers; `not_found` for 404 and 410;
/// `unsupported` without libcurl, or for ipfs without a gateway; `conflict` where `progress` ended
/// it; `io` for all else of the network.
/// After an error the cache is as it was.
core::Result<void> fetch(const std::string& source, const core::Digest& pin,
                         const ContentCache& cache, const FetchLimits& limits,
                         const OnFetchProgress& progress = {});

}  // namespace nexa::base
