#include "daemon/log/fact_log.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "core/bytes/hex.hpp"
#include "daemon/log/fact_json.hpp"
#include "daemon/log/line_checksum.hpp"

namespace nexa::daemon {
namespace {

using core::Result;
using Take = std::function<Result<void>(RecordedFact&& fact, int line)>;

constexpr std::size_t read_at_once = std::size_t{1} << 20;

core::Error damaged_log(const LogSegment& segment, int line, std::string message) {
  return core::make_error(core::ErrorCode::corrupt, std::move(message),
                          "the event log is damaged: restore it from a backup",
                          {.file = segment.path, .line = line, .column = 0});
}

/// Splits a segment into events. With an empty `take` it only verifies their checksums.
class Lines {
 public:
  /// Begins after `from`, if that lies in the segment.
  Lines(const LogSegment& segment, const Take& take, LogPosition from)
      : segment_(segment), take_(take), whole_(segment.header_bytes), facts_(segment.after) {
    if (from.lines <= segment.after + 1) return;
    whole_ = from.bytes;
    facts_ = from.lines - 1;
  }

  Result<void> read(base::StorageFile& file, std::uint64_t acknowledged = 0) {
    std::vector<char> buffer(read_at_once);
    while (facts_ != segment_.last) {
      const auto count = file.read(whole_ + rest_.size(), buffer);
      if (!count) return count.error();
      if (*count == 0) break;
      if (auto done = add({buffer.data(), *count}); !done) return done;
    }
    const std::uint64_t expected = segment_.last.value_or(acknowledged);
    if (facts_ >= expected) return {};
    return damaged("the file ends before event " + std::to_string(expected));
  }

  [[nodiscard]] std::uint64_t whole_bytes() const { return whole_; }
  [[nodiscard]] std::uint64_t torn_bytes() const { return rest_.size(); }
  [[nodiscard]] std::uint64_t facts() const { return facts_; }

 private:
  [[nodiscard]] int next_line() const { return static_cast<int>(facts_ - segment_.after + 2); }

  [[nodiscard]] core::Error damaged(std::string message) const {
    return damaged_log(segment_, next_line(), std::move(message));
  }

  Result<void> take_line() {
    if (segment_.has_checksums() && take_line_checksum(rest_, facts_ + 1) != LineChecksum::right)
      return damaged("the checksum of the event does not match");
    if (!take_) return {};
    auto fact = parse_fact_line(rest_, segment_.path, next_line());
    if (!fact) return fact.error();
    auto done = take_(std::move(*fact), next_line());
    if (done) return done;
    core::Error error = done.error();
    if (error.where.file.empty() && error.where.line > 0) error.where.file = segment_.path;
    return error;
  }

  Result<void> add(std::string_view piece) {
    while (!piece.empty() && facts_ != segment_.last) {
      const std::size_t end = piece.find('\n');
      rest_ += piece.substr(0, end);
      if (rest_.size() > longest_event_line) {
        return damaged("the line is longer than " + std::to_string(longest_event_line >> 20) +
                       " MiB");
      }
      if (end == std::string_view::npos) break;
      piece.remove_prefix(end + 1);
      const std::size_t bytes = rest_.size() + 1;
      if (auto done = take_line(); !done) return done;
      ++facts_;
      whole_ += bytes;
      rest_.clear();
    }
    return {};
  }

  const LogSegment& segment_;
  const Take& take_;
  std::string rest_;
  std::uint64_t whole_;
  std::uint64_t facts_;
};

/// Of fewer bytes if the file is shorter.
Result<SegmentDigest> digest_of_segment(base::StorageFile& file, std::uint64_t bytes) {
  base::Sha256Stream stream;
  std::vector<char> piece(read_at_once);
  std::uint64_t offset = 0;
  while (offset < bytes) {
    const auto count =
        file.read(offset, {piece.data(), std::min<std::uint64_t>(piece.size(), bytes - offset)});
    if (!count) return count.error();
    if (*count == 0) break;
    stream.add({piece.data(), *count});
    offset += *count;
  }
  return SegmentDigest{offset, core::to_hex(stream.finish())};
}

/// Reads all but the last of successive segments.
Result<void> read_closed(base::Storage& storage, const std::vector<LogSegment>& segments,
                         const Take& take, LogPosition from) {
  for (std::size_t i = 0; i + 1 < segments.size(); ++i) {
    const LogSegment& segment = segments[i];
    const auto file = storage.open(segment.path, base::Storage::Mode::read);
    if (!file) return file.error();
    // `edit_segment` gives a segment checksums of its own.
    if (const auto& expected = segments[i + 1].previous; expected && !segment.has_checksums()) {
      const auto found = digest_of_segment(**file, expected->bytes);
      if (!found) return found.error();
      if (*found != *expected) return damaged_log(segment, 0, "the checksum does not match");
    }
    if (auto done = Lines(segment, take, from).read(**file); !done) return done;
  }
  return {};
}

/// Passes on the events after `from` that precede the open segment.
Result<void> read_closed(base::Storage& storage, const LogSegment& open, const Take& take,
                         LogPosition from) {
  const auto segments = segments_since(storage, open, from.lines == 0 ? 0 : from.lines - 1);
  return segments ? read_closed(storage, *segments, take, from) : segments.error();
}

bool ends_before(base::StorageFile& file, std::uint64_t size) {
  char last = 0;
  return size != 0 && file.read(size - 1, {&last, 1}).value_or(1) == 0;
}

}  // namespace

Result<FactLog> FactLog::open(base::Storage& storage, const std::string& path, const Take& take,
                              LogPosition from, std::uint64_t acknowledged) {
  auto file = storage.open(path, base::Storage::Mode::update);
  if (!file) return std::move(file).error();
  if (auto locked = (*file)->lock(); !locked) return locked.error();
  // What is derived from the events must not become durable before them.
  if (auto synced = (*file)->sync(); !synced) return synced.error();
  auto segment = read_segment_header(**file, path);
  if (!segment) return segment.error();
  FactLog log(storage, std::move(*segment), std::move(*file));
  if (auto done = read_closed(storage, log.segment_, take, from); !done) return done.error();
  Lines lines(log.segment_, take, from);
  if (auto done = lines.read(*log.file_, acknowledged); !done) return done.error();
  log.size_ = lines.whole_bytes();
  log.facts_ = lines.facts();
  log.torn_bytes_ = lines.torn_bytes();
  if (log.torn_bytes_ > 0) {
    if (auto cut = log.file_->truncate(log.size_); !cut) return cut.error();
  }
  if (log.size_ == 0) log.buffer_ = segment_header(0);
  if (auto synced = storage.sync_folder_of(path); !synced) return synced.error();
  return log;
}

Result<void> FactLog::close_segment() {
  if (auto done = commit(); !done) return done;
  std::optional<SegmentDigest> previous;
  if (facts_ == segment_.after) {
    previous = segment_.previous;
  } else {
    if (!segment_.has_checksums()) {
      auto digest = digest_of_segment(*file_, size_);
      if (!digest) return digest.error();
      previous = std::move(*digest);
    }
    const std::string closed = closed_segment_path(segment_.path, facts_);
    if (auto done = storage_->link(segment_.path, closed); !done) return done;
    if (auto done = storage_->sync_folder_of(closed); !done) return done;
  }
  return replace_file(segment_header(facts_, previous));
}

Result<void> FactLog::replace_file(const std::string& text) {
  const std::string path = segment_.path;
  const std::string partial = path + ".new";
  auto next = storage_->open(partial, base::Storage::Mode::update);
  if (!next) return next.error();
  if (auto done = (*next)->lock(); !done) return done;
  if (auto done = (*next)->truncate(0); !done) return done;

  if (auto done = base::write_all(**next, 0, text); !done) return done;
  if (auto done = (*next)->sync(); !done) return done;
  auto segment = read_segment_header(**next, path);
  if (!segment) return segment.error();
  auto done = storage_->rename(partial, path);
  if (done) done = storage_->sync_folder_of(path);
  // Either file may have the name after a crash, so neither may take further events.
  if (!done) return *(failure_ = done.error());
  file_ = std::move(*next);
  size_ = text.size();
  segment_ = std::move(*segment);
  return {};
}

Result<void> FactLog::read_present(const Take& take) const {
  const auto closed = closed_segments(*storage_, segment_, 0);
  if (!closed) return closed.error();
  const std::uint64_t archived = closed->empty() ? segment_.after : closed->front().after;
  if (auto done = read_closed(*storage_, segment_, take, {0, archived + 1}); !done) return done;
  // A new log had no header when it was opened.
  const auto open = read_segment_header(*file_, segment_.path);
  return open ? Lines(*open, take, {}).read(*file_) : open.error();
}

void FactLog::append(const RecordedFact& fact) {
  const std::string line = with_line_checksum(to_line(fact), facts_ + 1);
  if (line.size() > longest_event_line && !failure_) {
    failure_ = core::make_error(
        core::ErrorCode::limit_exceeded,
        "an event of " + std::to_string(line.size()) + " bytes is too large for the event log");
  }
  buffer_ += line;
  ++facts_;
}

Result<void> FactLog::commit() {
  if (failure_) return *failure_;
  if (buffer_.empty()) return {};
  if (ends_before(*file_, size_)) truncated_at_ = facts_;
  auto done = base::write_all(*file_, size_, buffer_);
  if (done) done = file_->sync();
  if (!done) {
    failure_ = done.error();
    // Whole lines that nobody was told of would be believed after a restart, which is harmless,
    // since nothing was done about them; a torn one is cut then. What can be taken back now is.
    static_cast<void>(file_->truncate(size_).has_value());
    return done;
  }
  size_ += buffer_.size();
  buffer_.clear();
  return write_again_if_unnamed();
}

Result<void> FactLog::write_again_if_unnamed() {
  const auto named = storage_->open(segment_.path, base::Storage::Mode::read);
  if (named ? !ends_before(**named, size_) : named.error().code != core::ErrorCode::not_found)
    return {};
  const core::Error lost = core::make_error(
      core::ErrorCode::conflict, "'" + segment_.path + "' was replaced while nexad was running");
  std::string events(size_, '\0');
  for (std::size_t at = 0; at < events.size();) {
    const auto count = file_->read(at, std::span(events).subspan(at));
    if (!count || *count == 0) return *(failure_ = lost);
    at += *count;
  }
  // Anything but an earlier copy may be the log of a nexad that has taken over.
  if (named && !events.starts_with(base::read_all(*storage_, segment_.path, size_).value_or("?")))
    return *(failure_ = lost);
  if (auto done = replace_file(events); !done) return *(failure_ = done.error());
  return {};
}

Result<void> read_facts(const std::string& path, const Take& take) {
  auto file = base::posix_storage().open(path, base::Storage::Mode::read);
  if (!file) return std::move(file).error();
  const auto segment = read_segment_header(**file, path);
  if (!segment) return segment.error();
  if (auto done = read_closed(base::posix_storage(), *segment, take, {}); !done) return done;
  return Lines(*segment, take, {}).read(**file);
}

Result<LogCoverage> verify_log(const std::string& path, std::uint64_t events) {
  base::Storage& storage = base::posix_storage();
  const auto file = storage.open(path, base::Storage::Mode::read);
  if (!file) return file.error();
  const auto open = read_segment_header(**file, path);
  if (!open) return open.error();
  auto segments = closed_segments(storage, *open, 0);
  if (!segments) return segments.error();
  segments->push_back(*open);
  const Take none;
  if (auto done = read_closed(storage, *segments, none, {}); !done) return done.error();
  Lines lines(*open, none, {});
  if (auto done = lines.read(**file, events); !done) return done.error();
  LogCoverage coverage;
  for (std::size_t i = 0; i < segments->size(); ++i) {
    const LogSegment& segment = (*segments)[i];
    const bool is_covered =
        segment.has_checksums() || (segment.last && (*segments)[i + 1].previous);
    (is_covered ? coverage.verified : coverage.without_checksum) +=
        segment.last.value_or(lines.facts()) - segment.after;
  }
  return coverage;
}

}  // namespace nexa::daemon
