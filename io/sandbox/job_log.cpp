#include "io/sandbox/job_log.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace nexa::io {
namespace {

constexpr std::size_t most_tail = 1024;

}  // namespace

core::Result<JobLog> JobLog::create(const std::string& path, std::uint64_t most_bytes) {
  FileDescriptor file(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file.is_open()) return system_error("write", path, errno);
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
  text = text.substr(0, std::min<std::uint64_t>(text.size(), room_));
  room_ -= text.size();
  // A full disk takes what the job says, and not the job.
  if (!write_all(file_.get(), text)) room_ = 0;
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

}  // namespace nexa::io
