#include "isolation/native/live_log.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <system_error>

#include "isolation/native/file_list.hpp"

namespace nexa::isolation::native {
namespace {

constexpr std::array<const char*, 2> log_streams{"stdout", "stderr"};

std::string live_heading(std::uint32_t replica) {
  return fmt::format("nexapod: UNVERIFIED log of replica {} follows, until the verdict replaces it",
                     replica);
}

/// Cuts the file at the heading, if at most `most_bytes` follow it.
void cut_at_heading(const std::string& file, const std::string& heading, std::uint64_t most_bytes) {
  std::ifstream text(file);
  std::optional<std::uint64_t> start;
  std::uint64_t offset = 0;
  std::uint64_t bytes = 0;
  for (std::string line; std::getline(text, line); offset += line.size() + 1) {
    if (line == heading) {
      start = offset;
      bytes = 0;
    } else if (line.find("DUE TO JOB REQUEUE") == std::string::npos) {
      bytes += line.size() + (text.eof() ? 0 : 1);
    }
  }
  std::error_code ignored;
  if (start && bytes <= most_bytes) std::filesystem::resize_file(file, *start, ignored);
}

}  // namespace

core::Result<void> copy_earlier_logs(const Stage& stage, std::uint32_t replica) {
  for (const char* stream : log_streams) {
    const FileEntry earlier = entry_at(stage.named_log(stream));
    if (earlier.bytes == 0) continue;
    auto copied = copy_entry(stage.named_log(stream), stage.log(replica, stream), earlier);
    if (!copied) return copied;
  }
  return {};
}

std::uint64_t start_of_log(const Stage& stage, std::uint32_t replica, const std::string& stream) {
  // Release 0.2.0 records no refusals, and copies no earlier log.
  if (entry_at(stage.refusals(replica)).bytes == 0) return 0;
  return entry_at(stage.named_log(stream)).bytes;
}

LiveLog::LiveLog(const Stage& stage, std::uint32_t replica, const std::array<std::string, 2>& files)
    : stage_(stage), replica_(replica) {
  if (::symlink(std::to_string(replica).c_str(), stage.live().c_str()) == 0) files_ = files;
}

void LiveLog::update() {
  std::string chunk(std::size_t{1} << 16, '\0');
  for (std::size_t i = 0; i < files_.size(); ++i) {
    if (files_.at(i).empty()) continue;
    base::FileDescriptor& log = logs_.at(i);
    base::FileDescriptor& output = outputs_.at(files_[0] == files_[1] ? 0 : i);
    if (!log.is_open()) {
      log.reset(::open(stage_.log(replica_, log_streams.at(i)).c_str(), O_RDONLY | O_CLOEXEC));
      const std::uint64_t start = start_of_log(stage_, replica_, log_streams.at(i));
      ::lseek(log.get(), static_cast<off_t>(start), SEEK_SET);
    }
    for (ssize_t got = 0; (got = ::read(log.get(), chunk.data(), chunk.size())) > 0;) {
      if (live_replica(stage_) != replica_) return;
      if (!output.is_open()) {
        output.reset(::open(files_.at(i).c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
        base::write_all(output.get(), live_heading(replica_) + '\n');
      }
      base::write_all(output.get(), {chunk.data(), static_cast<std::size_t>(got)});
    }
  }
}

void erase_live_log(const Stage& stage, const std::array<std::string, 2>& files) {
  const std::uint32_t replica = live_replica(stage);
  if (replica == 0) return;
  ::unlink(stage.live().c_str());
  std::array<std::uint64_t, 2> bytes{};
  for (std::size_t i = 0; i < files.size(); ++i) {
    bytes.at(files[0] == files[1] ? 0 : i) += entry_at(stage.log(replica, log_streams.at(i))).bytes;
  }
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (bytes.at(i) != 0) cut_at_heading(files.at(i), live_heading(replica), bytes.at(i));
  }
}

std::uint32_t live_replica(const Stage& stage) {
  return static_cast<std::uint32_t>(std::strtoul(link_target(stage.live()).c_str(), nullptr, 10));
}

}  // namespace nexa::isolation::native
