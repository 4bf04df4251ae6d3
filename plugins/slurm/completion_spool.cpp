// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/completion_spool.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <ctime>
#include <fstream>
#include <map>
#include <system_error>
#include <utility>

#include "base/os/posix_file.hpp"
#include "plugins/slurm/list_text.hpp"

namespace nexa::slurm {
namespace {

using core::Result;
namespace fs = std::filesystem;

constexpr std::string_view file_prefix = "nexapod-completions-";

/// Names are in the order of their days.
std::string file_name_of(std::chrono::sys_days day) {
  const std::time_t time = std::chrono::system_clock::to_time_t(day);
  std::tm parts{};
  std::array<char, 32> date{};
  std::strftime(date.data(), date.size(), "%F", ::gmtime_r(&time, &parts));
  return std::string(file_prefix) + date.data();
}

Result<std::set<std::string>> file_names_in(const fs::path& folder) {
  std::set<std::string> names;
  std::error_code failure;
  for (fs::directory_iterator entry(folder, failure), end; entry != end; entry.increment(failure)) {
    std::string name = entry->path().filename();
    if (name.starts_with(file_prefix)) names.insert(std::move(name));
  }
  if (failure) return base::system_error("read", folder, failure.value());
  return names;
}

/// Opens a file or folder, writes the text, and waits for the disk.
Result<void> write_durably(const fs::path& path, int flags, std::string_view text) {
  const base::FileDescriptor file(::open(path.c_str(), flags | O_CLOEXEC, 0644));
  if (!file.is_open() || !base::write_all(file.get(), text) || ::fsync(file.get()) != 0) {
    return base::system_error("write", path, errno);
  }
  return {};
}

}  // namespace

std::string to_line(const Completion& one) {
  using std::to_string;
  return "replica=" + to_text(one.key) + " nexad=" + to_string(one.nexad) +
         " job=" + to_string(one.job) + " user=" + to_string(one.user) +
         " state=" + to_string(one.state) + " status=" + to_string(one.wait_status) +
         " launch=" + to_string(one.launch) + " node=" + one.node + ';';
}

std::optional<Completion> parse_completion(std::string_view line) {
  if (!line.ends_with(';')) return std::nullopt;
  line.remove_suffix(1);
  bool is_good = true;
  const auto take_text = [&](std::string_view name) {
    std::string_view word = take_part(line, ' ');
    if (take_part(word, '=') != name) is_good = false;
    return word;
  };
  const auto take_number = [&](std::string_view name, auto& number) {
    const std::string_view text = take_text(name);
    const auto [stop, error] = std::from_chars(text.begin(), text.end(), number);
    if (error != std::errc{} || stop != text.end()) is_good = false;
  };
  Completion one;
  const auto key = core::parse_replica_attempt(take_text("replica"));
  take_number("nexad", one.nexad);
  take_number("job", one.job);
  take_number("user", one.user);
  take_number("state", one.state);
  take_number("status", one.wait_status);
  take_number("launch", one.launch);
  one.node = take_text("node");
  if (!is_good || !key) return std::nullopt;
  one.key = *key;
  return one;
}

Result<void> append_completions(const fs::path& folder, std::chrono::sys_days today,
                                std::span<const Completion> completions) {
  const auto names = file_names_in(folder);
  if (!names) return names.error();
  const std::string oldest = file_name_of(today - completions_kept);
  for (const std::string& name : *names) {
    if (name < oldest) ::unlink((folder / name).c_str());
  }
  std::string text;
  // The line break comes first, and so ends what an earlier write has left unfinished.
  for (const Completion& one : completions) text.append("\n").append(to_line(one));
  const std::string name = file_name_of(today);
  auto written = write_durably(folder / name, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW, text);
  if (!written || names->contains(name)) return written;
  return write_durably(folder, O_RDONLY | O_DIRECTORY, "");
}

Result<std::vector<Completion>> find_completions(const fs::path& folder, std::uint32_t nexad,
                                                 const std::set<ReplicaAttempt>& keys) {
  const auto names = file_names_in(folder);
  if (!names) return names.error();
  std::vector<Completion> found;
  for (const std::string& name : *names) {
    std::ifstream file(folder / name);
    // The oldest may have been removed just now.
    if (!file && errno != ENOENT) return base::system_error("read", folder / name, errno);
    for (std::string line; std::getline(file, line);) {
      auto one = parse_completion(line);
      if (one && one->nexad == nexad && keys.contains(one->key)) found.push_back(std::move(*one));
    }
    if (file.bad()) return base::system_error("read", folder / name, errno);
  }
  // After a crash Slurm may launch a job again, and shows that launch alone from then on.
  std::map<ReplicaAttempt, int> to_come;
  for (const Completion& one : found) ++to_come[one.key];
  std::vector<Completion> last;
  for (Completion& one : found) {
    if (--to_come[one.key] == 0) last.push_back(std::move(one));
  }
  return last;
}

}  // namespace nexa::slurm
