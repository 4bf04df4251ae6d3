#include "isolation/sandbox/job_log.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <optional>

namespace nexa::isolation {
namespace {

constexpr std::size_t most_tail = 1024;
constexpr std::string_view cut_notice_start = "\n[nexapod: log truncated: the middle of ";
constexpr const char* ring_suffix = ".ring";

/// After this header, each byte is at the position `offset % capacity`.
struct RingHeader {
  std::uint64_t printed = 0;
  std::uint64_t capacity = 0;  ///< also the length of the log's file
};

/// The three parts of a log of `bytes` that is cut to `most_bytes`.
struct LogCut {
  LogCut(std::uint64_t bytes, std::uint64_t most_bytes)
      : notice((std::string(cut_notice_start) + std::to_string(bytes) + " bytes is omitted]\n")
                   .substr(0, most_bytes)),
        last_bytes((most_bytes - notice.size()) / 2),
        first_bytes(most_bytes - notice.size() - last_bytes) {}
  std::string notice;
  std::uint64_t last_bytes;
  std::uint64_t first_bytes;
};

bool copy_log_part(int from, int to, std::uint64_t begin, std::uint64_t end) {
  std::string buffer(std::size_t{64} << 10, '\0');
  while (begin < end) {
    const ssize_t count =
        ::pread(from, buffer.data(), std::min<std::uint64_t>(buffer.size(), end - begin),
                static_cast<off_t>(begin));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0 || !base::write_all(to, {buffer.data(), static_cast<std::size_t>(count)}))
      return false;
    begin += static_cast<std::uint64_t>(count);
  }
  return true;
}

std::string log_bytes_at(int file, std::uint64_t position, std::uint64_t most_bytes) {
  std::string bytes(most_bytes, '\0');
  const ssize_t count = ::pread(file, bytes.data(), bytes.size(), static_cast<off_t>(position));
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  return bytes;
}

/// How much the job has printed, if the file of `size` bytes is a log that was cut.
std::optional<std::uint64_t> bytes_before_cut(int file, std::uint64_t size) {
  constexpr std::uint64_t reach = 64;
  const std::uint64_t from = size / 2 - std::min(size / 2, reach);
  const std::string middle = log_bytes_at(file, from, 2 * reach);
  const std::size_t at = middle.find(cut_notice_start);
  if (at == std::string::npos) return std::nullopt;
  const std::uint64_t printed = std::strtoull(&middle[at + cut_notice_start.size()], nullptr, 10);
  const bool is_cut = printed > size && LogCut(printed, size).first_bytes == from + at;
  return is_cut ? std::optional(printed) : std::nullopt;
}

LogPart read_ring(const std::string& path, std::uint64_t offset, std::uint64_t most_bytes) {
  const base::FileDescriptor ring(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  RingHeader header;
  if (::pread(ring.get(), &header, sizeof header, 0) != sizeof header || header.capacity == 0 ||
      offset < header.capacity || offset >= header.printed) {
    return {offset, {}};
  }
  // The older half may be overwritten while it is read.
  offset = std::max(offset, header.printed - header.capacity / 2);
  const std::uint64_t at = offset % header.capacity;
  most_bytes = std::min({most_bytes, header.printed - offset, header.capacity - at});
  return {offset, log_bytes_at(ring.get(), sizeof header + at, most_bytes)};
}

}  // namespace

LogPart read_log_part(const std::string& path, std::uint64_t offset, std::size_t most_bytes) {
  const base::FileDescriptor file(
      ::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  struct stat status {};
  if (::fstat(file.get(), &status) != 0) return {offset, {}};
  const auto size = static_cast<std::uint64_t>(status.st_size);
  const auto printed = bytes_before_cut(file.get(), size);
  if (!printed) {
    return offset < size ? LogPart{offset, log_bytes_at(file.get(), offset, most_bytes)}
                         : read_ring(path + ring_suffix, offset, most_bytes);
  }
  const LogCut cut(*printed, size);
  if (offset < cut.first_bytes) {
    return {offset, log_bytes_at(file.get(), offset,
                                 std::min<std::uint64_t>(most_bytes, cut.first_bytes - offset))};
  }
  if (offset >= *printed) return {offset, {}};
  offset = std::max(offset, *printed - cut.last_bytes);
  return {offset, log_bytes_at(file.get(), size - (*printed - offset), most_bytes)};
}

void copy_log(int from, int to, std::uint64_t most_bytes) {
  struct stat status {};
  if (::fstat(from, &status) != 0) return;
  const auto bytes = static_cast<std::uint64_t>(status.st_size);
  std::uint64_t rest = 0;
  if (bytes > most_bytes) {
    const LogCut cut(bytes, most_bytes);
    if (!copy_log_part(from, to, 0, cut.first_bytes) || !base::write_all(to, cut.notice)) return;
    rest = bytes - cut.last_bytes;
  }
  copy_log_part(from, to, rest, bytes);
}

core::Result<JobLog> JobLog::create(const std::string& path, std::uint64_t most_bytes) {
  base::FileDescriptor file(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file.is_open()) return base::system_error("write", path, errno);
  return JobLog(path, std::move(file), most_bytes);
}

bool JobLog::read_from(int pipe) {
  std::array<char, std::size_t{64} << 10> buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init)
  const ssize_t count = ::read(pipe, buffer.data(), buffer.size());
  if (count < 0) return errno == EINTR || errno == EAGAIN;
  if (count > 0) keep({buffer.data(), static_cast<std::size_t>(count)});
  return count > 0;
}

void JobLog::keep(std::string_view text) {
  bytes_ += text.size();
  tail_ += text.substr(text.size() - std::min(text.size(), most_tail));
  tail_.erase(0, tail_.size() - std::min(tail_.size(), most_tail));
  end_ += text;
  if (end_.size() > most_bytes_) end_.erase(0, end_.size() - most_bytes_ / 2);
  if (bytes_ > most_bytes_ && most_bytes_ > 0) keep_in_ring(text);
  text = text.substr(0, std::min<std::uint64_t>(text.size(), room_));
  room_ -= text.size();
  // A full disk takes what the job says, and not the job.
  if (!base::write_all(file_.get(), text)) room_ = 0;
}

void JobLog::keep_in_ring(std::string_view text) {
  if (!ring_.is_open()) {
    ring_.reset(::open((path_ + ring_suffix).c_str(),
                       O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  }
  const RingHeader header{bytes_, most_bytes_};
  while (!text.empty()) {
    const std::uint64_t at = (bytes_ - text.size()) % most_bytes_;
    const ssize_t count =
        ::pwrite(ring_.get(), text.data(), std::min(text.size(), most_bytes_ - at),
                 static_cast<off_t>(sizeof header + at));
    if (count <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(count));
  }
  if (::pwrite(ring_.get(), &header, sizeof header, 0) < 0) ring_.reset(-1);
}

void JobLog::finish() {
  if (bytes_ > most_bytes_) ::unlink((path_ + ring_suffix).c_str());
  // On a full disk the file is shorter than its limit, and is cut within the space that it has.
  const off_t written = ::lseek(file_.get(), 0, SEEK_CUR);
  if (written < 0 || static_cast<std::uint64_t>(written) >= bytes_) return;
  const LogCut cut(bytes_, static_cast<std::uint64_t>(written));
  if (::lseek(file_.get(), static_cast<off_t>(cut.first_bytes), SEEK_SET) < 0) return;
  base::write_all(file_.get(), cut.notice + end_.substr(end_.size() - cut.last_bytes));
}

std::string JobLog::last_line() const {
  std::string_view rest = tail_;
  while (!rest.empty() && static_cast<unsigned char>(rest.back()) <= ' ') rest.remove_suffix(1);
  const std::size_t line = rest.rfind('\n');
  if (line != std::string_view::npos) rest.remove_prefix(line + 1);
  constexpr std::size_t most = 160;
  std::string out;
  for (const char c : rest.substr(0, most)) out += c >= ' ' && c < 127 ? c : '?';
  return rest.size() > most ? out + "…" : out;
}

}  // namespace nexa::isolation
