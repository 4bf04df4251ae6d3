#include "base/net/s3_upload.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <thread>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/net/curl_library.hpp"
#include "base/net/source_url.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/base64.hpp"
#include "base/text/hex.hpp"
#include "base/text/plain_text.hpp"

namespace nexa::base {
namespace {

constexpr std::uint64_t s3_part_bytes = std::uint64_t{64} << 20;

std::string xml_text(const std::string& xml, const std::string& element) {
  const std::size_t tag = xml.find('<' + element + '>');
  if (tag == std::string::npos) return {};
  const std::size_t begin = tag + element.size() + 2;
  return xml.substr(begin, xml.find('<', begin) - begin);
}

core::Error object_exists(const std::string& url) {
  return core::make_error(core::ErrorCode::conflict, "'" + url + "' exists with other content",
                          "choose another prefix, or delete the object");
}

/// S3 can report an error with the status 200.
core::Result<void> s3_outcome(const std::string& url, const core::Result<HttpReply>& reply) {
  if (!reply) return reply.error();
  const std::string code = xml_text(reply->body, "Code");
  if (reply->status / 100 == 2 && code.empty()) return {};
  if (reply->status == 412) return object_exists(url);
  return core::make_error(
      reply->status / 100 == 4 ? core::ErrorCode::refused : core::ErrorCode::io,
      plain_line(fmt::format("cannot write '{}': HTTP {} {} {}", url, reply->status, code,
                             xml_text(reply->body, "Message").substr(0, 300))),
      "check the bucket, $AWS_ACCESS_KEY_ID, $AWS_SECRET_ACCESS_KEY and $AWS_ENDPOINT_URL");
}

/// S3 verifies it, and a bucket with Object Lock refuses an upload without it.
std::string checksum_header(const core::Digest& digest) {
  return "x-amz-checksum-sha256: " + to_base64(digest.bytes);
}

/// Also adds the bytes to `whole`.
core::Result<core::Digest> digest_of_part(const S3Upload::Object& object, std::uint64_t offset,
                                          std::uint64_t bytes, Sha256Stream& whole) {
  Sha256Stream part;
  std::string buffer(std::size_t{1} << 20, '\0');
  for (const std::uint64_t end = offset + bytes; offset < end;) {
    const ssize_t count =
        ::pread(object.file, buffer.data(), std::min<std::uint64_t>(buffer.size(), end - offset),
                static_cast<off_t>(offset));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return system_error("read the file for", object.url, count < 0 ? errno : EIO);
    const std::string_view piece(buffer.data(), static_cast<std::size_t>(count));
    part.add(piece);
    whole.add(piece);
    offset += piece.size();
  }
  return part.finish();
}

}  // namespace

core::Result<void> S3Upload::check(const std::string& url) const {
  if (const auto found = url_of_source(url, settings_); !found) return found.error();
  if (settings_.s3_keys.id.empty() || settings_.s3_keys.secret.empty()) {
    return core::make_error(
        core::ErrorCode::refused,
        "writing to S3 needs $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY",
        "for a profile, run: eval \"$(aws configure export-credentials --format env)\"");
  }
  const auto curl = CurlLibrary::load();
  if (!curl) return curl.error();
  if ((*curl)->signs_for_s3()) return {};
  return core::make_error(core::ErrorCode::unsupported,
                          "writing to S3 needs libcurl 7.87 or newer");
}

core::Result<HttpReply> S3Upload::send(const std::string& url, const std::string& query,
                                       HttpExchange request, const std::string& sha256) {
  S3Keys& keys = settings_.s3_keys;
  request.signed_with = &keys;
  request.headers.push_back("x-amz-content-sha256: " + sha256);
  if (!keys.session_token.empty()) {
    request.headers.push_back("x-amz-security-token: " + keys.session_token);
  }
  for (unsigned attempt = 1;; ++attempt) {
    const auto found = url_of_source(url, settings_);
    if (!found) return found.error();
    const std::size_t path = found->url.find('/', found->url.find("//") + 2);
    if (const std::string server = found->url.substr(0, path); server != server_) {
      auto servers = parse_server_urls(server);
      auto client = servers ? HttpClient::create(std::move(*servers), {}, "S3") : servers.error();
      if (!client) return client.error();
      client_ = std::move(*client);
      server_ = server;
    }
    request.target = found->url.substr(path) + query;
    auto reply = client_->send(request, goes_on_);
    const std::string region = reply ? reply->headers["x-amz-bucket-region"] : "";
    const bool has_moved =
        reply && reply->status >= 300 && !region.empty() && region != keys.region &&
        region.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
    const bool may_pass = reply ? reply->status >= 500 || reply->status == 429
                                : reply.error().code == core::ErrorCode::unreachable;
    if (has_moved) keys.region = region;
    if (attempt < settings_.attempts && (has_moved || may_pass)) {
      if (may_pass) std::this_thread::sleep_for(settings_.first_pause * attempt);
      continue;
    }
    if (reply || reply.error().code == core::ErrorCode::conflict) return reply;
    return core::make_error(core::ErrorCode::io, reply.error().message,
                            "check $AWS_ENDPOINT_URL; $SSL_CERT_FILE can name a private CA");
  }
}

core::Result<void> S3Upload::put(const Object& object) {
  if (auto usable = check(object.url); !usable) return usable;
  const auto head = [&] {
    return send(object.url, {}, {.method = "HEAD", .target = {}}, core::to_hex(sha256("")));
  };
  const auto is_same = [&](core::Result<HttpReply> reply) {
    return reply && reply->headers["x-amz-meta-nexa-sha256"] == object.sha256;
  };
  auto known = head();
  if (!known) return known.error();
  std::string condition = "If-None-Match: *";
  if (known->status == 200) {
    if (is_same(known)) return {};
    if (object.series.empty() || known->headers["x-amz-meta-nexa-series"] != object.series)
      return object_exists(object.url);
    condition = "If-Match: " + known->headers["etag"];
  }
  std::vector<std::string> headers{"x-amz-meta-nexa-sha256: " + object.sha256};
  for (const std::string& line : object.metadata) headers.push_back("x-amz-meta-" + line);
  if (!object.series.empty()) headers.push_back("x-amz-meta-nexa-series: " + object.series);
  core::Result<void> done;
  if (object.bytes > s3_part_bytes) {
    done = put_in_parts(object, headers, condition);
  } else {
    headers.push_back(condition);
    headers.push_back(checksum_header(digest_of_hex(object.sha256).value_or(core::Digest{})));
    done = s3_outcome(object.url, send(object.url, {},
                                       {.method = "PUT",
                                        .target = {},
                                        .headers = headers,
                                        .file = object.file,
                                        .file_bytes = object.bytes},
                                       object.sha256));
  }
  // A request that was repeated may have succeeded the first time.
  return done || (done.error().code == core::ErrorCode::conflict && is_same(head()))
             ? core::Result<void>()
             : done;
}

core::Result<void> S3Upload::put_in_parts(const Object& object,
                                          const std::vector<std::string>& metadata,
                                          const std::string& condition) {
  const std::string empty = core::to_hex(sha256(""));
  HttpExchange start{.method = "POST", .target = {}, .headers = metadata};
  start.headers.emplace_back("Content-Length: 0");
  start.headers.emplace_back("x-amz-checksum-algorithm: SHA256");
  const auto begun = send(object.url, "?uploads=", std::move(start), empty);
  if (auto done = s3_outcome(object.url, begun); !done) return done;
  const std::string upload = "uploadId=" + url_escaped(xml_text(begun->body, "UploadId"));
  auto done = send_parts(object, upload, condition);
  if (!done) {
    // Also after an interrupt, because the parts of an open upload are billed.
    const auto goes_on = std::exchange(goes_on_, nullptr);
    static_cast<void>(
        send(object.url, '?' + upload, {.method = "DELETE", .target = {}}, empty).has_value());
    goes_on_ = goes_on;
  }
  return done;
}

core::Result<void> S3Upload::send_parts(const Object& object, const std::string& upload,
                                        const std::string& condition) {
  constexpr std::uint64_t most_parts = 10'000;
  const std::uint64_t step = std::max(s3_part_bytes, object.bytes / most_parts + 1);
  std::string list = "<CompleteMultipartUpload>";
  Sha256Stream whole;
  for (std::uint64_t offset = 0; offset < object.bytes; offset += step) {
    const std::uint64_t number = offset / step + 1;
    const std::uint64_t bytes = std::min(step, object.bytes - offset);
    const auto digest = digest_of_part(object, offset, bytes, whole);
    if (!digest) return digest.error();
    auto reply = send(object.url, fmt::format("?partNumber={}&{}", number, upload),
                      {.method = "PUT",
                       .target = {},
                       .headers = {checksum_header(*digest)},
                       .file = object.file,
                       .file_offset = offset,
                       .file_bytes = bytes},
                      core::to_hex(*digest));
    if (auto done = s3_outcome(object.url, reply); !done) return done;
    list += fmt::format(
        "<Part><PartNumber>{}</PartNumber><ETag>{}</ETag><ChecksumSHA256>{}</ChecksumSHA256></"
        "Part>",
        number, reply->headers["etag"], to_base64(digest->bytes));
  }
  if (core::to_hex(whole.finish()) != object.sha256) {
    return core::make_error(core::ErrorCode::io,
                            "the file for '" + object.url + "' has changed since it was verified");
  }
  list += "</CompleteMultipartUpload>";
  return s3_outcome(object.url, send(object.url, '?' + upload,
                                     {.method = "POST",
                                      .target = {},
                                      .headers = {"Content-Type: application/xml", condition},
                                      .body = list,
                                      .stall_seconds = 600},
                                     core::to_hex(sha256(list))));
}

}  // namespace nexa::base
