#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/net/fetch.hpp"
#include "base/net/http_client.hpp"
#include "core/result.hpp"

namespace nexa::base {

inline bool is_s3_url(const std::string& text) {
  return text.starts_with("s3://");
}

/// Writes objects to S3, and replaces only earlier versions of a `series`.
class S3Upload {
 public:
  struct Object {
    std::string url;  ///< `s3://BUCKET/KEY`
    int file = -1;
    std::uint64_t bytes = 0;
    std::string sha256;                   ///< of the file; kept as the metadata `nexa-sha256`
    std::vector<std::string> metadata{};  ///< as `NAME: VALUE`
    std::string series{};  ///< kept as `nexa-series`; empty for an object without versions
  };

  /// `settings` gives the endpoint and the keys. `goes_on` is asked ten times a second.
  S3Upload(FetchLimits settings, std::function<bool()> goes_on)
      : settings_(std::move(settings)), goes_on_(std::move(goes_on)) {}

  /// Whether the URL is valid and there are keys. It sends nothing.
  [[nodiscard]] core::Result<void> check(const std::string& url) const;
  /// Succeeds at once if the object exists with this digest. Errors: `conflict` if it exists with
  /// another, outside its series; `refused`; `io`; those of `check`.
  core::Result<void> put(const Object& object);

 private:
  /// Repeats a request after a temporary failure, and in the region that the server names.
  core::Result<HttpReply> send(const std::string& url, const std::string& query,
                               HttpExchange request, const std::string& sha256);
  core::Result<void> put_in_parts(const Object& object, const std::vector<std::string>& metadata,
                                  const std::string& condition);
  core::Result<void> send_parts(const Object& object, const std::string& upload,
                                const std::string& condition);

  FetchLimits settings_;
  std::function<bool()> goes_on_;
  std::string server_;  ///< of `client_`
  std::unique_ptr<HttpClient> client_;
};

}  // namespace nexa::base
