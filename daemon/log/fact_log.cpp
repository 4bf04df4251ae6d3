#include "daemon/log/fact_log.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/log/fact_json.hpp"
#include "daemon/log/format_header.hpp"

namespace nexa::daemon {
namespace {

using core::Result;
using Take = std::function<Result<void>(RecordedFact&& fact, int line)>;

constexpr std::string_view log_format = "nexa.facts";
/// Version 2 names its rule sets and has the events `compacted` and `job_purged`.
constexpr unsigned log_version = 2;
constexpr std::size_t read_at_once = std::size_t{1} << 20;

/// Takes lines apart that come in pieces.
class Lines {
 public:
  Lines(const std::string& path, const Take& take, LogPosition from)
      : path_(path), take_(take), from_(from) {}

  /// The bytes from `offset` on.
  Result<void> add(std::string_view piece) {
    while (!piece.empty()) {
      const std::size_t end = piece.find('\n');
      rest_ += piece.substr(0, end);
      if (rest_.size() > longest_event_line) return too_long();
      if (end == std::string_view::npos) break;
      piece.remove_prefix(end + 1);
      if (auto done = add_line(rest_); !done) return done;
      whole_ += rest_.size() + 1;
      rest_.clear();
      if (whole_ >= from_.bytes) continue;
      whole_ = from_.bytes;  // the header is followed by lines that are not wanted
      number_ = from_.lines;
      break;
    }
    return {};
  }

  [[nodiscard]] std::uint64_t offset() const { return whole_ + rest_.size(); }
  [[nodiscard]] unsigned version() const { return version_; }
  [[nodiscard]] std::uint64_t header_bytes() const { return header_bytes_; }
  [[nodiscard]] std::uint64_t whole_bytes() const { return whole_; }
  [[nodiscard]] std::uint64_t torn_bytes() const { return rest_.size(); }
  [[nodiscard]] std::uint64_t facts() const { return number_ == 0 ? 0 : number_ - 1; }

 private:
  [[nodiscard]] core::Error too_long() const {
    return core::make_error(
        core::ErrorCode::corrupt,
        "the line is longer than " + std::to_string(longest_event_line >> 20) + " MiB",
        "the event log is damaged: restore it from a backup",
        {.file = path_, .line = static_cast<int>(number_ + 1), .column = 0});
  }

  Result<void> add_line(std::string_view line) {
    ++number_;
    if (number_ == 1) {
      const auto version = read_format_header(line, log_format, log_version, path_);
      if (!version) return version.error();
      version_ = *version;
      header_bytes_ = line.size() + 1;
      return {};
    }
    auto fact = parse_fact_line(line, path_, static_cast<int>(number_));
    if (!fact) return fact.error();
    return take_(std::move(*fact), static_cast<int>(number_));
  }

  const std::string& path_;
  const Take& take_;
  LogPosition from_;
  unsigned version_ = log_version;
  std::uint64_t header_bytes_ = 0;
  std::string rest_;
  std::uint64_t number_ = 0;
  std::uint64_t whole_ = 0;
};

Result<void> read_lines(base::StorageFile& file, Lines& lines) {
  std::vector<char> buffer(read_at_once);
  while (true) {
    const auto count = file.read(lines.offset(), buffer);
    if (!count) return count.error();
    if (*count == 0) return {};
    if (auto done = lines.add({buffer.data(), *count}); !done) return done;
  }
}

}  // namespace

Result<FactLog> FactLog::open(base::Storage& storage, const std::string& path, const Take& take,
                              LogPosition from) {
  auto file = storage.open(path, base::Storage::Mode::update);
  if (!file) return std::move(file).error();
  if (auto locked = (*file)->lock(); !locked) return locked.error();
  // What is derived from the events must not become durable before them.
  if (auto synced = (*file)->sync(); !synced) return synced.error();
  FactLog log(storage, path, std::move(*file));
  Lines lines(path, take, from);
  if (auto done = read_lines(*log.file_, lines); !done) return done.error();
  log.size_ = lines.whole_bytes();
  log.facts_ = lines.facts();
  log.version_ = lines.version();
  log.header_bytes_ = lines.header_bytes();
  log.torn_bytes_ = lines.torn_bytes();
  if (log.torn_bytes_ > 0) {
    if (auto cut = log.file_->truncate(log.size_); !cut) return cut.error();
  }
  if (log.size_ == 0) log.buffer_ = format_header(log_format, log_version);
  if (auto synced = storage.sync_folder_of(path); !synced) return synced.error();
  return log;
}

bool FactLog::is_of_current_format() const {
  return version_ == log_version;
}

Result<void> FactLog::migrate() {
  if (is_of_current_format()) return {};
  const std::string partial = path_ + ".new";
  auto next = storage_->open(partial, base::Storage::Mode::update);
  if (!next) return next.error();
  if (auto done = (*next)->lock(); !done) return done;
  if (auto done = (*next)->truncate(0); !done) return done;

  const std::string header = format_header(log_format, log_version);
  if (auto done = base::write_all(**next, 0, header); !done) return done;
  std::uint64_t written = header.size();
  std::vector<char> piece(read_at_once);
  for (std::uint64_t offset = header_bytes_; offset < size_;) {
    const auto count = file_->read(offset, piece);
    if (!count) return count.error();
    if (*count == 0) return core::make_error(core::ErrorCode::corrupt, path_ + " was truncated");
    if (auto done = base::write_all(**next, written, {piece.data(), *count}); !done) return done;
    offset += *count;
    written += *count;
  }
  if (auto done = (*next)->sync(); !done) return done;
  if (auto done = storage_->rename(partial, path_); !done) return done;
  if (auto done = storage_->sync_folder_of(path_); !done) return done;
  file_ = std::move(*next);
  size_ = written;
  version_ = log_version;
  return {};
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
  Lines lines(path, take, {});
  return read_lines(**file, lines);
}

}  // namespace nexa::daemon
