#include "base/os/process_family.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/os/posix_file.hpp"

namespace nexa::base {
namespace {

/// A whole file of /proc; empty where the process has gone.
std::string proc_text(const std::string& path) {
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  constexpr std::size_t piece = 4096;
  while (file.is_open()) {
    const std::size_t before = text.size();
    text.resize(before + piece);
    const ssize_t count = ::read(file.get(), text.data() + before, piece);
    text.resize(before + static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    if (count <= 0) break;
  }
  return text;
}

/// The next number of a text, which goes on behind it; false where there is none.
bool take_number(std::string_view& text, std::uint64_t& number) {
  text.remove_prefix(std::min(text.find_first_not_of(" \n\t"), text.size()));
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{}) return false;
  text.remove_prefix(static_cast<std::size_t>(stop - text.data()));
  return true;
}

/// Calls `look` with the path of each entry of a folder of /proc.
template <class Look>
void each_entry(const std::string& folder, Look look) {
  const std::unique_ptr<DIR, int (*)(DIR*)> opened(::opendir(folder.c_str()), ::closedir);
  if (!opened) return;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody else reads this folder.
  while (const dirent* const entry = ::readdir(opened.get())) {
    if (entry->d_name[0] != '.') look(folder + '/' + entry->d_name);
  }
}

void add_children(const std::string& folder, std::vector<pid_t>& family) {
  each_entry(folder + "/task", [&](const std::string& thread) {
    const std::string text = proc_text(thread + "/children");
    std::string_view rest = text;
    for (std::uint64_t child = 0; take_number(rest, child);) {
      family.push_back(static_cast<pid_t>(child));
    }
  });
}

/// From `statm`: pages in memory that belong to no file.
std::uint64_t anonymous_bytes(const std::string& folder) {
  const std::string text = proc_text(folder + "/statm");
  std::string_view rest = text;
  std::uint64_t size = 0;
  std::uint64_t resident = 0;
  std::uint64_t of_files = 0;
  if (!take_number(rest, size) || !take_number(rest, resident) || !take_number(rest, of_files)) {
    return 0;
  }
  static const auto page = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  return (resident - std::min(of_files, resident)) * page;
}

/// From `smaps_rollup`: the same, where a page of several processes counts in parts.
std::uint64_t proportional_bytes(const std::string& folder) {
  const std::string text = proc_text(folder + "/smaps_rollup");
  constexpr std::string_view key = "Pss_Anon:";
  const std::size_t at = text.find(key);
  // A process that may not be looked at this closely counts in full.
  if (at == std::string::npos) return anonymous_bytes(folder);
  std::string_view rest = std::string_view(text).substr(at + key.size());
  std::uint64_t kib = 0;
  return take_number(rest, kib) ? kib * 1024 : 0;
}

/// What `stat` says of a process from a field on, by its number in proc(5), 3 or more.
std::string_view stat_from(std::string_view text, int field) {
  // The command, the second one, stands in parentheses, and may itself have some.
  const std::size_t command_end = text.rfind(')');
  if (command_end == std::string_view::npos) return {};
  std::string_view rest = text.substr(command_end + 1);
  for (int next = 3; next < field; ++next) {
    rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
    rest.remove_prefix(std::min(rest.find(' '), rest.size()));
  }
  return rest;
}

/// Zero if there is none.
std::uint64_t number_at(std::string_view stat, int field) {
  std::string_view rest = stat_from(stat, field);
  std::uint64_t number = 0;
  return take_number(rest, number) ? number : 0;
}

/// The ticks of a process, and of the children that it has waited for.
std::uint64_t processor_ticks(const std::string& folder) {
  const std::string text = proc_text(folder + "/stat");
  constexpr int user_ticks = 14;
  std::string_view rest = stat_from(text, user_ticks);
  std::uint64_t sum = 0;
  std::uint64_t ticks = 0;
  for (int i = 0; i < 4 && take_number(rest, ticks); ++i) sum += ticks;
  return sum;
}

/// Calls `look` with the folder of /proc of a process and of each of its descendants.
template <class Look>
void each_of_family(pid_t first, Look look) {
  std::vector<pid_t> family{first};
  // It grows while it is walked; the bound is against families that grow faster.
  constexpr std::size_t most = 100'000;
  for (std::size_t i = 0; i < family.size() && family.size() < most; ++i) {
    const std::string folder = "/proc/" + std::to_string(family[i]);
    look(folder);
    add_children(folder, family);
  }
}

template <class Look>
void each_descendant(Look look) {
  bool is_first = true;
  each_of_family(::getpid(), [&](const std::string& folder) {
    if (!std::exchange(is_first, false)) look(folder);
  });
}

}  // namespace

std::uint64_t memory_of_family(pid_t first, bool exactly) {
  std::uint64_t sum = 0;
  each_of_family(first, [&](const std::string& folder) {
    sum += exactly ? proportional_bytes(folder) : anonymous_bytes(folder);
  });
  return sum;
}

core::Duration processor_time_of_family(pid_t first) {
  std::uint64_t ticks = 0;
  each_of_family(first, [&](const std::string& folder) { ticks += processor_ticks(folder); });
  static const auto per_second = static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK));
  constexpr std::uint64_t million = 1'000'000;
  return core::Duration{static_cast<std::int64_t>(ticks * million / per_second)};
}

std::vector<std::string> programs_of_family(pid_t first) {
  std::vector<std::string> programs;
  each_of_family(first, [&](const std::string& folder) {
    std::error_code gone;
    const std::string path = std::filesystem::read_symlink(folder + "/exe", gone);
    if (!gone) programs.push_back(path);
  });
  return programs;
}

bool has_busy_descendant() {
  bool is_busy = false;
  each_descendant([&](const std::string& folder) {
    each_entry(folder + "/task", [&](const std::string& thread) {
      constexpr int state_field = 3;
      const std::string text = proc_text(thread + "/stat");
      const std::string_view state = stat_from(text, state_field);
      is_busy = is_busy || state.starts_with(" R") || state.starts_with(" D");
    });
  });
  return is_busy;
}

std::vector<Descendant> descendants() {
  std::vector<Descendant> found;
  each_descendant([&](const std::string& folder) {
    Descendant process{.name = proc_text(folder + "/comm"), .written_files = {}};
    if (!process.name.ends_with('\n')) return;
    process.name.pop_back();
    constexpr int session_field = 6;
    const std::string text = proc_text(folder + "/stat");
    process.is_detached = number_at(text, session_field) != static_cast<std::uint64_t>(::getsid(0));
    each_entry(folder + "/fd", [&](const std::string& link) {
      struct stat status {};  // the link's permissions show how the file is open
      std::error_code gone;
      if (::lstat(link.c_str(), &status) == 0 && (status.st_mode & S_IWUSR) != 0)
        process.written_files.push_back(std::filesystem::read_symlink(link, gone));
    });
    found.push_back(std::move(process));
  });
  return found;
}

void terminate_descendants(pid_t first) {
  std::vector<pid_t> chosen;
  each_of_family(first, [&](const std::string& folder) {
    const std::string text = proc_text(folder + "/stat");
    constexpr int caught_signals = 34;
    std::string_view own = text;
    std::string_view rest = stat_from(text, caught_signals);
    std::uint64_t process = 0;
    std::uint64_t caught = 0;
    if (!take_number(own, process) || !take_number(rest, caught)) return;
    std::vector<pid_t> children;
    add_children(folder, children);
    const bool has_handler = (caught >> (SIGTERM - 1) & 1U) != 0;
    if (has_handler || children.empty()) chosen.push_back(static_cast<pid_t>(process));
  });
  for (const pid_t process : chosen) {
    if (process != first) ::kill(process, SIGTERM);
  }
}

void kill_descendants() {
  do {
    std::vector<pid_t> children;
    add_children("/proc/self", children);
    if (children.empty()) return;
    for (const pid_t child : children) ::kill(child, SIGKILL);
  } while (::wait(nullptr) > 0 || errno == EINTR);
}

void kill_in_session(pid_t session, std::string_view command) {
  const std::unique_ptr<DIR, int (*)(DIR*)> opened(::opendir("/proc"), ::closedir);
  if (!opened) return;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody else reads this folder.
  while (const dirent* const entry = ::readdir(opened.get())) {
    std::string_view name = entry->d_name;
    std::uint64_t process = 0;
    if (!take_number(name, process)) continue;
    const std::string text = proc_text("/proc/" + std::to_string(process) + "/stat");
    if (text.find('(' + std::string(command) + ')') == std::string::npos) continue;
    constexpr int session_field = 6;
    if (number_at(text, session_field) != static_cast<std::uint64_t>(session)) continue;
    ::kill(static_cast<pid_t>(process), SIGKILL);
  }
}

}  // namespace nexa::base
