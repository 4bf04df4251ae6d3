// Notices when a program opens a random device, or a file in which the kernel counts memory.

#include <linux/fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "isolation/readings/preload/clocks.hpp"
#include "isolation/readings/preload/interpose.hpp"
#include "isolation/readings/preload/process.hpp"
#include "isolation/readings/preload/random_sources.hpp"

namespace nexa::isolation::readings {
namespace {

bool begins(const char* text, std::string_view prefix) {
  return std::strncmp(text, prefix.data(), prefix.size()) == 0;
}

bool counts_memory(const char* path) {
  if (!begins(path, "/proc/")) return false;
  std::array<char, 32> own{};
  std::snprintf(own.data(), own.size(), "/proc/%ld/", system_call(SYS_getpid));
  if (!begins(path, "/proc/self/") && !begins(path, own.data()))
    return std::strcmp(path, "/proc/meminfo") == 0;
  const std::string_view name = std::strrchr(path, '/');
  return name == "/status" || name == "/statm";
}

/// Writes a line such as `VmRSS:  1234 kB` to `copy`, with the reading that the program is to get.
void copy_line(char* line, int copy) {
  char* const colon = std::strchr(line, ':');
  const bool is_free = begins(line, "MemFree:") || begins(line, "MemAvailable:");
  if (colon == nullptr || !(is_free || begins(line, "Vm") || begins(line, "Rss"))) {
    ::dprintf(copy, "%s\n", line);
    return;
  }
  *colon = '\0';
  std::int64_t real = 0;
  const char* digit = colon + 1 + std::strspn(colon + 1, " \t");
  for (; *digit >= '0' && *digit <= '9'; ++digit) real = 10 * real + (*digit - '0');
  // A program must not take more memory than there is.
  const std::int64_t shown = is_free && is_distorted(process.mode)
                                 ? real * 5 / 8
                                 : reading_for(nullptr, Source::counter, hash_text(1, line), real);
  const char* const tab = is_free ? "" : "\t";
  ::dprintf(copy, "%s:%s%*ld kB\n", line, tab, static_cast<int>(digit - colon - (is_free ? 1 : 2)),
            shown);
}

/// The same for the numbers of `statm`.
void copy_numbers(const char* line, int copy) {
  for (std::uint64_t field = 0; *line != '\0'; ++field) {
    std::int64_t real = 0;
    for (; *line >= '0' && *line <= '9'; ++line) real = 10 * real + (*line - '0');
    ::dprintf(copy, "%ld%c", reading_for(nullptr, Source::counter, field, real),
              *line == '\0' ? '\n' : ' ');
    if (*line != '\0') ++line;
  }
}

/// A real job keeps the real file.
void replace_counts(int file) {
  std::array<char, 4096> text{};
  const long size = system_call(SYS_pread64, file, text.data(), text.size(), 0);
  if (size <= 0 || size == std::ssize(text)) return;
  const auto copy = static_cast<int>(system_call(SYS_memfd_create, "nexapod", MFD_CLOEXEC));
  if (copy < 0) return;
  for (char *line = text.data(), *end = nullptr; (end = std::strchr(line, '\n')) != nullptr;
       line = end + 1) {
    *end = '\0';
    if (*line >= '0' && *line <= '9') {
      copy_numbers(line, copy);
    } else {
      copy_line(line, copy);
    }
  }
  system_call(SYS_lseek, copy, 0, SEEK_SET);
  const int flags = system_call(SYS_fcntl, file, F_GETFD) == 0 ? 0 : O_CLOEXEC;
  if (process.mode != Mode::record_job) system_call(SYS_dup3, copy, file, flags);
  system_call(SYS_close, copy);
}

int after_open(const char* path, int file) {
  if (file < 0 || process.record == nullptr) return file;
  const KeptErrno kept;
  if (begins(path, "/dev/")) note_descriptor(file);
  if (counts_memory(path)) replace_counts(file);
  return file;
}

FILE* after_fopen(const char* path, FILE* file) {
  if (file != nullptr) after_open(path, ::fileno(file));
  return file;
}

}  // namespace

// On x86-64 and Arm, a variadic function takes its integers as any other function does.
NEXA_INTERPOSE(int, open, (const char* path, int flags, unsigned mode)) {
  return after_open(path, NEXA_NEXT(open)(path, flags, mode));
}

NEXA_INTERPOSE(int, open64, (const char* path, int flags, unsigned mode)) {
  return after_open(path, NEXA_NEXT(open64)(path, flags, mode));
}

NEXA_INTERPOSE(FILE*, fopen, (const char* path, const char* mode)) {
  return after_fopen(path, NEXA_NEXT(fopen)(path, mode));
}

NEXA_INTERPOSE(FILE*, fopen64, (const char* path, const char* mode)) {
  return after_fopen(path, NEXA_NEXT(fopen64)(path, mode));
}

}  // namespace nexa::isolation::readings
