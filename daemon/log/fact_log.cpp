#include "daemon/log/fact_log.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/log/fact_json.hpp"

namespace nexa::daemon {
namespace {

using core::Result;
using Take = std::function<Result<void>(RecordedFact&& fact, int line)>;

constexpr std::size_t read_at_once = std::size_t{1} << 20;

/// Splits a segment into events.
class Lines {
 public:
  /// Begins after `from`, if that lies in the segment.
  Lines(const LogSegment& segment, const Take& take, LogPosition from)
      : segment_(segment), take_(take), whole_(segment.header_bytes), facts_(segment.after) {
    if (from.lines <= segment.after + 1) return;
    whole_ = from.bytes;
    facts_ = from.lines - 1;
  }

  Result<void> read(base::StorageFile& file) {
    std::vector<char> buffer(read_at_once);
    while (facts_ != segment_.last) {
      const auto count = file.read(whole_ + rest_.size(), buffer);
      if (!count) return count.error();
      if (*count == 0) break;
      if (auto done = add({buffer.data(), *count}); !done) return done;
    }
    if (facts_ == segment_.last.value_or(facts_)) return {};
    return damaged("the file ends before event " + std::to_string(*segment_.last));
  }

  [[nodiscard]] std::uint64_t whole_bytes() const { return whole_; }
  [[nodiscard]] std::uint64_t torn_bytes() const { return rest_.size(); }
  [[nodiscard]] std::uint64_t facts() const { return facts_; }

 private:
  [[nodiscard]] int next_line() const { return static_cast<int>(facts_ - segment_.after + 2); }

  [[nodiscard]] core::Error damaged(std::string message) const {
    return core::make_error(core::ErrorCode::corrupt, std::move(message),
                            "the event log is damaged: restore it from a backup",
                            {.file = segment_.path, .line = next_line(), .column = 0});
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
      auto fact = parse_fact_line(rest_, segment_.path, next_line());
      if (!fact) return fact.error();
      if (auto done = take_(std::move(*fact), next_line()); !done) {
        core::Error error = done.error();
        if (error.where.file.empty() && error.where.line > 0) error.where.file = segment_.path;
        return error;
      }
      ++facts_;
      whole_ += rest_.size() + 1;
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

/// Passes on the events after `from` that precede the open segment.
Result<void> read_closed(base::Storage& storage, const LogSegment& open, const Take& take,
                         LogPosition from) {
  const auto segments = segments_since(storage, open, from.lines == 0 ? 0 : from.lines - 1);
  if (!segments) return segments.error();
  for (const LogSegment& segment : *segments) {
    if (!segment.last) break;
    const auto file = storage.open(segment.path, base::Storage::Mode::read);
    if (!file) return file.error();
    if (auto done = Lines(segment, take, from).read(**file); !done) return done;
  }
  return {};
}

}  // namespace

Result<FactLog> FactLog::open(base::Storage& storage, const std::string& path, const Take& take,
                              LogPosition from) {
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
  if (auto done = lines.read(*log.file_); !done) return done.error();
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

bool FactLog::is_of_current_format() const {
  return segment_.version >= whole_log_version;
}

Result<void> FactLog::migrate() {
  return is_of_current_format() ? Result<void>() : replace_file(0, segment_.header_bytes);
}

Result<void> FactLog::close_segment() {
  if (auto done = commit(); !done) return done;
  if (facts_ > segment_.after) {
    const std::string closed = closed_segment_path(segment_.path, facts_);
    if (auto done = storage_->link(segment_.path, closed); !done) return done;
    if (auto done = storage_->sync_folder_of(closed); !done) return done;
  }
  return replace_file(facts_, size_);
}

Result<void> FactLog::replace_file(std::uint64_t after, std::uint64_t kept_from) {
  const std::string path = segment_.path;
  const std::string partial = path + ".new";
  auto next = storage_->open(partial, base::Storage::Mode::update);
  if (!next) return next.error();
  if (auto done = (*next)->lock(); !done) return done;
  if (auto done = (*next)->truncate(0); !done) return done;

  const std::string header = segment_header(after);
  if (auto done = base::write_all(**next, 0, header); !done) return done;
  std::uint64_t written = header.size();
  std::vector<char> piece(read_at_once);
  for (std::uint64_t offset = kept_from; offset < size_;) {
    const auto count = file_->read(offset, piece);
    if (!count) return count.error();
    if (*count == 0) return core::make_error(core::ErrorCode::corrupt, path + " was truncated");
    if (auto done = base::write_all(**next, written, {piece.data(), *count}); !done) return done;
    offset += *count;
    written += *count;
  }
  if (auto done = (*next)->sync(); !done) return done;
  auto segment = read_segment_header(**next, path);
  if (!segment) return segment.error();
  auto done = storage_->rename(partial, path);
  if (done) done = storage_->sync_folder_of(path);
  // Either file may have the name after a crash, so neither may take further events.
  if (!done) return *(failure_ = done.error());
  file_ = std::move(*next);
  size_ = written;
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
  const std::string line = to_line(fact);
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

}  // namespace nexa::daemon
