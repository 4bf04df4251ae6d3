#include "isolation/readings/preload/random_sources.hpp"

#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstring>

#include "isolation/readings/preload/interpose.hpp"
#include "isolation/readings/preload/process.hpp"
#include "isolation/readings/preload/stream.hpp"

namespace nexa::isolation::readings {
namespace {

constinit std::array<std::atomic<bool>, 1024> may_be_random{};

/// The descriptor may have been closed and used again since it was noted.
bool is_random_device(int file) {
  const auto index = static_cast<std::size_t>(file);
  if (index >= may_be_random.size() || !may_be_random[index]) return false;
  const KeptErrno kept;
  struct stat status {};
  return may_be_random[index] = system_call(SYS_fstat, file, &status) == 0 &&
                                S_ISCHR(status.st_mode) && major(status.st_rdev) == 1 &&
                                (minor(status.st_rdev) == 8 || minor(status.st_rdev) == 9);
}

ssize_t after_read(const void* caller, int file, void* bytes, ssize_t count) {
  if (is_random_device(file)) replace_random(caller, bytes, count);
  return count;
}

size_t after_fread(const void* caller, FILE* file, void* bytes, size_t size, size_t count) {
  const KeptErrno kept;
  after_read(caller, ::fileno(file), bytes, static_cast<ssize_t>(size * count));
  return count;
}

}  // namespace

void note_descriptor(int file) {
  if (static_cast<std::size_t>(file) < may_be_random.size())
    may_be_random[static_cast<std::size_t>(file)] = true;
}

void replace_random(const void* caller, void* bytes, long count) {
  if (process.mode == Mode::shift) return;
  constexpr std::uint64_t field = 1000;
  const CallerStream stream(caller, field);
  for (long at = 0; stream && at < count; at += 8, stream->advance()) {
    char* const part = static_cast<char*>(bytes) + at;
    const auto size = static_cast<std::size_t>(std::min(count - at, 8L));
    std::int64_t word = 0;
    std::memcpy(&word, part, size);
    if (process.mode < Mode::replay) stream->record(word);
    if (stream->replay(word)) std::memcpy(part, &word, size);
  }
}

NEXA_INTERPOSE(ssize_t, getrandom, (void* bytes, size_t size, unsigned flags)) {
  const long count = system_call(SYS_getrandom, bytes, size, flags);
  replace_random(NEXA_CALLER, bytes, count);
  return count;
}

NEXA_INTERPOSE(int, getentropy, (void* bytes, size_t size)) {
  constexpr size_t most_bytes = 256;  // the kernel returns so many at once
  if (size > most_bytes) errno = EIO;
  if (size > most_bytes || system_call(SYS_getrandom, bytes, size, 0) < 0) return -1;
  replace_random(NEXA_CALLER, bytes, static_cast<long>(size));
  return 0;
}

/// `std::random_device` of libstdc++, which would ask the processor.
extern "C" [[gnu::visibility("default")]] unsigned draw_from_device() __asm__(
    "_ZNSt13random_device9_M_getvalEv");
unsigned draw_from_device() {
  unsigned value = 0;
  replace_random(NEXA_CALLER, &value, system_call(SYS_getrandom, &value, sizeof value, 0));
  return value;
}

NEXA_INTERPOSE(ssize_t, read, (int file, void* bytes, size_t size)) {
  return after_read(NEXA_CALLER, file, bytes, NEXA_NEXT(read)(file, bytes, size));
}

NEXA_INTERPOSE(size_t, fread, (void* bytes, size_t size, size_t count, FILE* file)) {
  return after_fread(NEXA_CALLER, file, bytes, size, NEXA_NEXT(fread)(bytes, size, count, file));
}

#undef fread_unlocked
NEXA_INTERPOSE(size_t, fread_unlocked, (void* bytes, size_t size, size_t count, FILE* file)) {
  return after_fread(NEXA_CALLER, file, bytes, size,
                     NEXA_NEXT(fread_unlocked)(bytes, size, count, file));
}

}  // namespace nexa::isolation::readings
