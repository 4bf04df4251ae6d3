#include "daemon/log/log_segment.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>
#include <string_view>
#include <utility>

#include "base/text/json_members.hpp"
#include "base/text/strict_json.hpp"
#include "daemon/log/format_header.hpp"
#include "daemon/log/line_checksum.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr std::string_view log_format = "nexa.facts";

}  // namespace

std::string segment_header(std::uint64_t after, const std::optional<SegmentDigest>& previous) {
  std::string members = ",\"after\":" + std::to_string(after);
  if (previous) {
    members += ",\"previous_bytes\":" + std::to_string(previous->bytes) +
               ",\"previous_sha256\":\"" + previous->sha256 + '"';
  }
  return format_header(log_format, current_log_version, members);
}

std::string header_of_edited_segment(std::uint64_t after, const std::string& original) {
  return format_header(
      log_format, current_log_version,
      ",\"after\":" + std::to_string(after) + ",\"edited_from\":\"" + original + '"');
}

Result<LogSegment> read_segment_header(base::StorageFile& file, const std::string& path) {
  constexpr std::size_t longest_header = 4096;
  std::string text(longest_header, '\0');
  std::size_t size = 0;
  while (size < text.size()) {
    const auto count = file.read(size, std::span(text).subspan(size));
    if (!count) return count.error();
    if (*count == 0) break;
    size += *count;
  }
  LogSegment segment{.path = path, .last = {}, .version = current_log_version};
  const std::size_t end = text.find('\n');
  if (end == std::string::npos && size < longest_header) return segment;
  text.resize(std::min(end, size));
  const auto version = read_format_header(text, log_format, current_log_version, path);
  if (!version) return version.error();
  segment.version = *version;
  segment.header_bytes = text.size() + 1;
  const auto header = base::parse_strict_json(text, path);
  const auto after = base::number_in(*header, "after").value_or(0);
  segment.after = static_cast<std::uint64_t>(after);
  if (const auto bytes = base::number_in(*header, "previous_bytes")) {
    segment.previous = {static_cast<std::uint64_t>(*bytes),
                        base::text_in(*header, "previous_sha256")};
  }
  const bool is_sound = segment.has_checksums() ? take_line_checksum(text, 0) == LineChecksum::right
                        : *version == 3         ? after > 0
                                                : after == 0;
  if (is_sound) return segment;
  return core::make_error(core::ErrorCode::corrupt, "the header is damaged", {},
                          {.file = path, .line = 1, .column = 1});
}

std::string closed_segment_path(const std::string& path, std::uint64_t last) {
  constexpr std::size_t digits = 12;
  const std::string number = std::to_string(last);
  return path.substr(0, path.rfind('/') + 1) + "log/facts-" +
         std::string(digits - std::min(digits, number.size()), '0') + number + ".jsonl";
}

Result<std::vector<LogSegment>> closed_segments(base::Storage& storage, const LogSegment& open,
                                                std::uint64_t first) {
  std::vector<LogSegment> segments;
  for (std::uint64_t last = open.after; last > 0 && last >= first; last = segments.back().after) {
    const std::string path = closed_segment_path(open.path, last);
    const auto file = storage.open(path, base::Storage::Mode::read);
    if (!file && file.error().code == core::ErrorCode::not_found) break;
    auto segment = file ? read_segment_header(**file, path) : file.error();
    if (!segment) return segment.error();
    if (segment->after >= last) {
      return core::make_error(core::ErrorCode::corrupt, "the header does not fit the file's name",
                              {}, {.file = path, .line = 1, .column = 1});
    }
    segment->last = last;
    segments.push_back(std::move(*segment));
  }
  std::reverse(segments.begin(), segments.end());
  return segments;
}

Result<std::vector<LogSegment>> segments_since(base::Storage& storage, const LogSegment& open,
                                               std::uint64_t first) {
  auto segments = closed_segments(storage, open, first);
  if (!segments) return segments;
  segments->push_back(open);
  const std::uint64_t missing = segments->front().after;
  if (missing == 0 || missing < first) return segments;
  return core::make_error(
      core::ErrorCode::not_found,
      "the first " + std::to_string(missing) + " events have been archived, or are lost",
      "copy or link the files of the archive into that directory",
      {.file = closed_segment_path(open.path, missing), .line = 0, .column = 0});
}

}  // namespace nexa::daemon
