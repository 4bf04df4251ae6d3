#include "isolation/sandbox/job_log.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace nexa::isolation {
namespace {

constexpr std::size_t most_tail = 1024;

/// The three parts of a log of `bytes` that is cut to `most_bytes`.
struct LogCut {
  LogCut(std::uint64_t bytes, std::uint64_t most_bytes)
      : notice(("\n[nexapod: log truncated: the middle of " + std::to_string(bytes) +
                " bytes is omitted]\n")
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

}  // namespace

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
  return JobLog(std::move(file), most_bytes);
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
  text = text.substr(0, std::min<std::uint64_t>(text.size(), room_));
  room_ -= text.size();
  // A full disk takes what the job says, and not the job.
  if (!base::write_all(file_.get(), text)) room_ = 0;
}

void JobLog::finish() {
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
