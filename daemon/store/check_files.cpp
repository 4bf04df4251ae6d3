#include "daemon/store/check_files.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <system_error>
#include <vector>

#include "base/text/hex.hpp"
#include "base/text/values.hpp"
#include "core/bytes/sha256_port.hpp"
#include "daemon/store/checked_file.hpp"
#include "isolation/observe/blob_directory.hpp"

namespace nexa::daemon {
namespace {

std::int64_t day_of(core::Duration since_epoch) {
  return since_epoch / core::seconds(86'400);
}

std::vector<std::filesystem::path> entries_in(const std::string& directory) {
  std::error_code error;
  std::vector<std::filesystem::path> paths;
  for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error))
    paths.push_back(at->path());
  return paths;
}

}  // namespace

std::string CheckFiles::blobs(const protocol::ObservedJob& job, std::uint32_t part) const {
  return directory_ + "/open/" + job.token + '.' + std::to_string(part);
}

std::string CheckFiles::pool_of(std::uint32_t uid) const {
  return directory_ + "/pool/" + std::to_string(uid) + '-';
}

std::string CheckFiles::lessons(const protocol::ObservedJob& job) const {
  return directory_ + "/families/" + std::to_string(job.uid) + '-' + std::to_string(job.family);
}

std::string CheckFiles::verified_lessons(const std::string& user, std::uint64_t program) const {
  return directory_ + "/families/verified-" + core::to_hex(core::bytes_of(user)) + '-' +
         std::to_string(program);
}

std::string CheckFiles::provide_lessons(const protocol::ObservedJob& job) const {
  constexpr std::size_t largest = std::size_t{4} << 20;
  const auto text = read_checked_file(lessons(job), largest);
  return text ? isolation::observe::BlobDirectory(blobs(job, 0))
                    .add_text(*text)
                    .value_or(std::string())
              : "";
}

std::string CheckFiles::of_day(const protocol::ObservedJob& job, std::uint32_t part) const {
  return directory_ + '/' + std::to_string(day_of(job.ended)) + '/' + job.token + '.' +
         std::to_string(part);
}

std::uint64_t CheckFiles::free_bytes() const {
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(directory_, error);
  const auto reserve = std::min<std::uint64_t>(space.capacity / 10, std::uint64_t{10} << 30);
  return error || space.available < reserve ? 0 : space.available - reserve;
}

void CheckFiles::remove_blobs(const protocol::ObservedJob& job) const {
  for (std::uint32_t part = 0; part <= protocol::notice_replica; ++part)
    remove_part(blobs(job, part), job.uid);
}

void CheckFiles::remove_part(const std::string& directory, std::uint32_t uid) const {
  std::error_code ignored;
  const std::vector<std::filesystem::path> files = entries_in(directory);
  std::filesystem::remove_all(directory, ignored);
  for (const std::filesystem::path& file : files) {
    const std::string pooled = pool_of(uid) + file.filename().string();
    if (std::filesystem::hard_link_count(pooled, ignored) == 1)
      std::filesystem::remove(pooled, ignored);
  }
}

void CheckFiles::sweep(const std::function<bool(const std::string& token)>& is_open,
                       core::Time oldest) const {
  namespace fs = std::filesystem;
  std::error_code ignored;
  for (const fs::path& part : entries_in(directory_ + "/open")) {
    // An upload arrives a moment before its event.
    const bool is_new = fs::file_time_type::clock::now() - fs::last_write_time(part, ignored) <
                        std::chrono::minutes(10);
    if (!is_open(part.stem()) && !is_new) fs::remove_all(part, ignored);
  }
  for (const fs::path& file : entries_in(directory_ + "/pool")) {
    if (fs::hard_link_count(file, ignored) == 1) fs::remove(file, ignored);
  }
  // The programs that a script calls may change.
  for (const fs::path& file : entries_in(directory_ + "/families")) {
    if (fs::file_time_type::clock::now() - fs::last_write_time(file, ignored) >
        std::chrono::days(7))
      fs::remove(file, ignored);
  }
  for (const fs::path& directory : entries_in(directory_)) {
    const auto day = base::parse_integer(directory.filename().string());
    if (day && *day < day_of(oldest.time_since_epoch())) fs::remove_all(directory, ignored);
  }
}

}  // namespace nexa::daemon
