#include "daemon/store/high_water_mark.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <sstream>

#include "base/crypto/sha256.hpp"
#include "base/os/read_file.hpp"
#include "daemon/store/purged_files.hpp"

namespace nexa::daemon {

HighWaterMark::HighWaterMark(const StateFolder& state, const Cluster& cluster) {
  if (const auto opened = open(state, cluster); !opened) problem_ = opened.error().message;
  const core::Time revoked{core::Duration{recorded_.revoked_us}};
  if (revoked <= cluster.time()) revoked_ = revoked;
}

core::Result<void> HighWaterMark::open(const StateFolder& state, const Cluster& cluster) {
  std::error_code ignored;
  std::filesystem::path own = std::filesystem::absolute(state.path(), ignored).lexically_normal();
  if (!own.has_filename()) own = own.parent_path();
  const std::string directory = own.parent_path() / "nexad-marks";
  if (auto made = base::make_folder(directory); !made) return made;
  struct stat status {};
  if (::stat(directory.c_str(), &status) != 0) return base::system_error("open", directory, errno);
  if (status.st_uid != ::geteuid() || (status.st_mode & S_IWOTH) != 0) {
    return core::make_error(core::ErrorCode::refused,
                            "other users can write to '" + directory + "'");
  }
  const std::string prefix = directory + '/' + core::to_hex(cluster.identity()).substr(0, 16) + '-';
  for (const std::string& path : entries_of_directory(directory)) {
    if (path.starts_with(prefix)) highest_job_ = std::max(highest_job_, read(path).job);
  }
  path_ = prefix + own.filename().string();
  recorded_ = read(path_);
  file_.reset(::open(path_.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file_.is_open()) return base::system_error("open", path_, errno);
  return {};
}

// Of a fixed length, so that one write in place replaces it.
std::string HighWaterMark::text_of(const Position& position) {
  const std::string line =
      fmt::format("{:010} {:010} {:020}\n", position.job, position.checks, position.revoked_us);
  return line + core::to_hex(base::sha256(line)) + '\n';
}

HighWaterMark::Position HighWaterMark::read(const std::string& path) {
  const std::string text = base::read_file(path, 4096).value_or("");
  Position position;
  std::istringstream(text) >> position.job >> position.checks >> position.revoked_us;
  return text.starts_with(text_of(position)) ? position : Position{};
}

bool HighWaterMark::is_ahead_of(const Cluster& cluster) const {
  return recorded_.job > cluster.job_ids().last || recorded_.checks > cluster.checks().used_ids() ||
         recorded_.revoked_us > cluster.time().time_since_epoch().count();
}

void HighWaterMark::record(const Cluster& cluster) {
  const Position now{cluster.job_ids().last, cluster.checks().used_ids(),
                     revoked_.time_since_epoch().count()};
  if (!file_.is_open() || now == recorded_) return;
  const std::string text = text_of(now);
  const bool is_written = ::pwrite(file_.get(), text.data(), text.size(), 0) == std::ssize(text) &&
                          (now.revoked_us == recorded_.revoked_us || ::fdatasync(file_.get()) == 0);
  problem_ = is_written ? "" : base::system_error("write", path_, errno).message;
  if (is_written) recorded_ = now;
}

}  // namespace nexa::daemon
