#include "base/net/fetch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <thread>
#include <utility>

#include "base/net/fetch_session.hpp"
#include "base/net/source_url.hpp"
#include "base/text/source.hpp"

namespace nexa::base {
namespace {

using core::Duration;
using core::Error;
using core::ErrorCode;
using core::Result;

constexpr long first_redirect = 300;
constexpr long first_error = 400;
constexpr long range_not_satisfiable = 416;

bool is_temporary_status(long status) {
  return status == 408 || status == 429 || status == 500 || status == 502 || status == 503 ||
         status == 504;
}

/// A region goes into the name of a host, so a server may send nothing but a plain label.
bool is_region_name(const std::string& name) {
  constexpr std::size_t longest = 32;
  return !name.empty() && name.size() <= longest &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
}

Error error_of_status(long status, const std::string& source) {
  const std::string said = "the server returned HTTP " + std::to_string(status) + " for ";
  switch (status) {
    case 404:
    case 410:
      return core::make_error(ErrorCode::not_found, said + in_quotes(source) + ": not found",
                              "check the URL; the file may have been moved or removed");
    case 401:
    case 403:
      return core::make_error(
          ErrorCode::io, said + in_quotes(source) + ": access denied",
          "download it yourself and specify its local path, or make it public; for "
          "s3:// set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    case 429:
    case 503:
      return core::make_error(ErrorCode::io, said + in_quotes(source) + ": server busy",
                              "try again later");
    default:
      return core::make_error(ErrorCode::io, said + in_quotes(source),
                              "check the URL, or try again later");
  }
}

Error bad_redirect(const std::string& source, const Error& why) {
  return core::make_error(
      ErrorCode::refused,
      in_quotes(source) + " redirects to a URL that is not allowed: " + why.message,
      "specify the final URL of the file");
}

/// One file on its way into the cache, over as many attempts as it takes.
class Download {
 public:
  /// `limits` are those of `session`; their region of S3 is corrected if the server reports
  /// another.
  Download(const std::string& source, SourceUrl url, FetchLimits& limits, FetchSession& session,
           CacheWriter& writer, const OnFetchProgress& progress)
      : source_(source),
        url_(std::move(url)),
        limits_(limits),
        session_(session),
        writer_(writer),
        progress_(progress) {}

  Result<void> run() {
    std::uint64_t furthest = 0;
    unsigned failures = 0;
    Duration backoff = limits_.first_pause;
    for (unsigned attempts = 1;; ++attempts) {
      is_temporary_ = false;
      retry_after_ = {};
      const Result<void> done = attempt();
      if (done || !is_temporary_) return done;
      Error error = done.error();
      // A transfer below the least rate brings some bytes too, but that is not progress.
      if (writer_.bytes() > furthest && error.code != ErrorCode::limit_exceeded) {
        failures = 0;
        backoff = limits_.first_pause;
      }
      furthest = std::max(furthest, writer_.bytes());
      const Duration pause = std::max(backoff, retry_after_);
      if (++failures >= limits_.attempts || pause > limits_.longest_pause || pause >= time_left()) {
        if (attempts > 1) error.message += fmt::format(" ({} attempts)", attempts);
        if (retry_after_ > Duration::zero()) {
          error.hint = fmt::format("try again in {} s, as requested by the server",
                                   retry_after_ / core::seconds(1));
        }
        return error;
      }
      if (!wait(pause, error)) {
        return core::make_error(ErrorCode::conflict,
                                "interrupted while fetching " + in_quotes(source_));
      }
      backoff = std::min(backoff * 2, limits_.longest_pause);
    }
  }

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] Duration time_left() const {
    return limits_.time - std::chrono::duration_cast<Duration>(Clock::now() - begin_);
  }

  /// False if `progress` ended the fetch meanwhile.
  [[nodiscard]] bool wait(Duration pause, const Error& why) const {
    FetchProgress now{.bytes = writer_.bytes(), .of = session_.file_size()};
    now.retry =
        fmt::format("{}; {} in {:g} s", why.message, now.bytes > 0 ? "resuming" : "retrying",
                    std::chrono::duration<double>(pause).count());
    const Clock::time_point end = Clock::now() + pause;
    do {
      if (progress_ && !progress_(now)) return false;
      now.retry.clear();
      std::this_thread::sleep_until(std::min(end, Clock::now() + std::chrono::milliseconds(100)));
    } while (Clock::now() < end);
    return true;
  }

  /// S3 rejects a request to the wrong region, and names the right one in a header. True if the
  /// request is worth repeating.
  bool adopt_region(const std::string& region) {
    if (!is_region_name(region) || region == limits_.s3_keys.region) return false;
    // With an endpoint, the region is part of the signature only.
    if (url_.is_configured && limits_.s3_keys.id.empty()) return false;
    limits_.s3_keys.region = region;
    Result<SourceUrl> moved = url_of_source(source_, limits_);
    if (!moved) return false;
    url_ = *std::move(moved);
    return true;
  }

  /// Requests the source and follows its redirects, until a server sends the rest of the file.
  /// Each attempt starts at the source, because the target of a redirect may expire.
  Result<void> attempt() {
    std::string at = url_.url;
    for (unsigned redirects = 0;; ++redirects) {
      const Duration left = time_left();
      if (left <= Duration::zero()) {
        return core::make_error(ErrorCode::limit_exceeded,
                                "timed out fetching " + in_quotes(source_),
                                "try again later, or use a closer server");
      }
      // A signature is for the host that the source names, and for no other.
      const bool sign = url_.is_s3 && authority_of(at) == authority_of(url_.url);
      const Result<Answer> answer = session_.get(at, sign, left, writer_);
      if (!answer) {
        is_temporary_ = session_.failed_temporarily();
        const bool led_astray = at != url_.url && answer.error().code == ErrorCode::refused;
        return led_astray ? bad_redirect(source_, answer.error()) : answer.error();
      }
      if (answer->is_file) return {};
      const bool moved = sign && adopt_region(answer->s3_region);
      const bool redirected = answer->status >= first_redirect && answer->status < first_error &&
                              !answer->redirect.empty();
      if (!moved && !redirected) return rejected(*answer);
      if (redirects == limits_.redirects) {
        return core::make_error(ErrorCode::limit_exceeded,
                                in_quotes(source_) + " redirects more than " +
                                    std::to_string(limits_.redirects) + " times",
                                "specify the final URL of the file");
      }
      if (const Result<void> checked = check_url(answer->redirect); !moved && !checked) {
        return bad_redirect(source_, checked.error());
      }
      at = moved ? url_.url : answer->redirect;
    }
  }

  Error rejected(const Answer& answer) {
    is_temporary_ = is_temporary_status(answer.status);
    retry_after_ = answer.retry_after;
    if (answer.status == range_not_satisfiable && writer_.bytes() > 0) {
      if (const Result<void> emptied = writer_.restart(); !emptied) return emptied.error();
      is_temporary_ = true;
    }
    return error_of_status(answer.status, source_);
  }

  const std::string& source_;
  SourceUrl url_;
  FetchLimits& limits_;
  FetchSession& session_;
  CacheWriter& writer_;
  const OnFetchProgress& progress_;
  Clock::time_point begin_ = Clock::now();
  // Of the attempt that has just failed.
  bool is_temporary_ = false;
  Duration retry_after_{};
};

}  // namespace

Result<void> fetch(const std::string& source, const core::Digest& pin, const ContentCache& cache,
                   const FetchLimits& limits, const OnFetchProgress& progress) {
  Result<SourceUrl> url = url_of_source(source, limits);
  if (!url) return url.error();
  if (cache.find(pin)) return {};
  FetchLimits own = limits;
  if (url->is_configured) own.trusted_hosts.push_back(authority_of(url->url));
  const Result<std::unique_ptr<FetchSession>> session = FetchSession::make(own, progress);
  if (!session) return session.error();
  Result<CacheWriter> writer = cache.begin(limits.bytes);
  if (!writer) return writer.error();
  const Result<void> done =
      Download(source, *std::move(url), own, **session, *writer, progress).run();
  if (!done) return done;
  const Result<core::Digest> finished = writer->finish(pin);
  if (finished) return {};
  Error error = finished.error();
  if (error.code == ErrorCode::refused) error.message = in_quotes(source) + ": " + error.message;
  return error;
}

}  // namespace nexa::base
