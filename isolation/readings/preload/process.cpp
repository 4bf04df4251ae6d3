// Attaches a process to the record, and gives it and its threads the keys that they had before.

#include "isolation/readings/preload/process.hpp"

#include <dlfcn.h>
#include <fcntl.h>
#include <link.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "isolation/readings/preload/clocks.hpp"
#include "isolation/readings/preload/interpose.hpp"
#include "isolation/readings/preload/random_sources.hpp"
#include "isolation/readings/preload/stream.hpp"

#pragma weak dlvsym

namespace nexa::isolation::readings {

constinit Process process;

/// glibc has `pthread_atfork` only in a static library, and musl lacks this function.
extern "C" [[gnu::weak]] int register_fork_handlers(void (*)(), void (*)(), void (*)(),
                                                    void*) __asm__("__register_atfork");

namespace {

std::string_view base_name(const char* path) {
  const char* const slash = std::strrchr(path, '/');
  return slash == nullptr ? path : slash + 1;
}

/// bash has a `getenv` of its own, which is not ready yet.
char* variable(char** environment, std::string_view name_and_sign) {
  for (; *environment != nullptr; ++environment) {
    if (std::strncmp(*environment, name_and_sign.data(), name_and_sign.size()) == 0)
      return *environment + name_and_sign.size();
  }
  return nullptr;
}

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

/// The node has appended this library to `LD_PRELOAD`.
void leave_environment(char** environment, const char* library) {
  char* const list = variable(environment, "LD_PRELOAD=");
  char* const own = list == nullptr ? nullptr : std::strstr(list, library);
  if (own == nullptr) return;
  const char* const rest = own + std::strlen(library);
  std::memmove(own == list ? own : own - 1, rest, std::strlen(rest) + 1);
}

/// Maps a file beside the library. Null if that fails.
void* map_file(const char* library, const char* name, const char* suffix, bool writes) {
  std::array<char, PATH_MAX> path{};
  std::snprintf(path.data(), path.size(), "%.*s%s%s",
                static_cast<int>(base_name(library).data() - library), library, name, suffix);
  // On a node of release 0.3, the attempt to write would end the replica.
  struct statfs mount {};
  if (system_call(SYS_statfs, path.data(), &mount) != 0 || (mount.f_flags & ST_RDONLY) != 0)
    return nullptr;
  const auto file = static_cast<int>(
      system_call(SYS_openat, AT_FDCWD, path.data(), (writes ? O_RDWR : O_RDONLY) | O_CLOEXEC));
  if (file < 0) return nullptr;
  void* const bytes = ::mmap(nullptr, static_cast<std::size_t>(::lseek(file, 0, SEEK_END)),
                             PROT_READ | (writes ? PROT_WRITE : 0), MAP_SHARED, file, 0);
  system_call(SYS_close, file);
  return bytes == MAP_FAILED ? nullptr : bytes;
}

/// The key of the next process with this hash.
std::uint64_t count_start(std::uint64_t hash) {
  auto& starts = process.record->starts;
  return hash_number(
      hash, __atomic_fetch_add(&starts[hash_number(hash, 0) % starts.size()], 1, __ATOMIC_RELAXED));
}

/// Concurrent processes differ by their arguments. If those hold a temporary name, the order in
/// which the program was started has to do.
std::uint64_t key_of_process(std::span<char*> words, char** environment) {
  std::uint64_t program = hash_text(1, base_name(words[0]));
  for (const char* const name : {"OMPI_COMM_WORLD_RANK=", "PMI_RANK=", "SLURM_PROCID="}) {
    const char* const rank = variable(environment, name);
    if (rank == nullptr) continue;
    program = hash_text(program, rank);
    break;
  }
  std::uint64_t command = hash_number(program, 0);
  for (const char* const word : words.subspan(1)) command = hash_text(command + 1, word);
  const std::array names{count_start(program), count_start(command)};
  auto key = static_cast<std::int64_t>(names[1]);
  for (const std::uint64_t name : names) Stream(name).replay(key);
  for (const std::uint64_t name : names) Stream(name).record(key);
  return static_cast<std::uint64_t>(key);
}

thread_local std::uint64_t key_of_fork = 0;

void before_fork() {
  key_of_fork = next_child_key(Child::fork);
}

void after_fork() {
  process.may_list_libraries = false;
  begin_thread(key_of_fork);
  Stream(process_stream).record(::getpid());
}

/// Only glibc passes these arguments.
[[gnu::constructor]] void attach(int count, char** words, char** environment) {
  const KeptErrno kept;
  find_real_clock();
  Dl_info own{};
  if (register_fork_handlers == nullptr || count == 0 || ::dladdr(&process, &own) == 0) return;
  const char* const node = variable(environment, "SLURMD_NODENAME=");
  const std::string_view name = base_name(words[0]);
  // These carry their environment to where the library may not exist.
  if (is_one_of(name, {"sbatch", "salloc"})) return leave_environment(environment, own.dli_fname);
  // These have timeouts, or credentials that hold the time.
  if (is_one_of(name, {"srun", "squeue", "scontrol", "sacct", "sinfo", "mpirun", "mpiexec",
                       "mpirun.openmpi", "mpiexec.openmpi", "orterun", "orted", "prterun", "prted",
                       "mpiexec.hydra", "hydra_pmi_proxy"}))
    return;
  auto* const record = static_cast<RecordHeader*>(
      map_file(own.dli_fname, record_prefix, node == nullptr ? "" : node, true));
  if (record == nullptr) return;
  // Under `ulimit -v`, the mapping must not take the room that a real job needs.
  std::array<std::uint64_t, 2> space{UINT64_MAX, UINT64_MAX};
  system_call(SYS_prlimit64, 0, static_cast<int>(RLIMIT_AS), 0, space.data());
  if (record->mode == Mode::record_job && space[0] / 64 < record_bytes)
    return static_cast<void>(::munmap(record, record_bytes));
  process.mode = record->mode;
  if (process.mode == Mode::record_job &&
      std::ranges::find(container_runtimes, name) != container_runtimes.end())
    return leave_environment(environment, own.dli_fname);
  if (const auto* const size = static_cast<const std::uint64_t*>(
          process.mode >= Mode::replay ? map_file(own.dli_fname, replay_name, "", false)
                                       : nullptr)) {
    process.places = {reinterpret_cast<const StreamPlace*>(size + 1), *size};
    process.replayed = reinterpret_cast<const Reading*>(process.places.data() + *size);
  }
  process.record = record;
  process.may_list_libraries = process.mode != Mode::record_job;
  begin_thread(key_of_process({words, static_cast<std::size_t>(count)}, environment));
  Stream(process_stream).record(::getpid());
  register_fork_handlers(before_fork, nullptr, after_fork, nullptr);
  note_descriptor(STDIN_FILENO);
}

/// Another node reads the record of a job with several.
[[gnu::destructor]] void detach() {
  const char* const nodes = environ == nullptr ? nullptr : variable(environ, "SLURM_NNODES=");
  if (process.record != nullptr && nodes != nullptr && std::strcmp(nodes, "1") != 0)
    ::msync(process.record, record_bytes, MS_SYNC);
}

struct ThreadStart {
  void* (*function)(void*);
  void* argument;
  std::uint64_t key;
};

void* run_thread(void* allocated) {
  const ThreadStart start = *static_cast<ThreadStart*>(allocated);
  ::munmap(allocated, sizeof start);
  begin_thread(start.key);
  return start.function(start.argument);
}

}  // namespace

void* find_next(const char* name) {
  // Before glibc 2.36, `dlsym` finds the version for programs of 2002.
  const bool has_versions = ::dlvsym != nullptr && std::strcmp(name, "pthread_cond_timedwait") == 0;
  void* next = has_versions ? ::dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2") : nullptr;
  if (next == nullptr) next = ::dlsym(RTLD_NEXT, name);
  if (next == nullptr) ::dlerror();
  return next;
}

bool is_in_library(const void* address, std::initializer_list<std::string_view> names) {
  auto holds = [&](const dl_phdr_info& library) {
    const auto is_named = [&](std::string_view name) {
      return std::strncmp(base_name(library.dlpi_name).data(), name.data(), name.size()) == 0;
    };
    const auto has_address = [&](const auto& part) {
      return reinterpret_cast<std::uintptr_t>(address) - library.dlpi_addr - part.p_vaddr <
             part.p_memsz;
    };
    return std::any_of(names.begin(), names.end(), is_named) &&
           std::any_of(library.dlpi_phdr, library.dlpi_phdr + library.dlpi_phnum, has_address);
  };
  return ::dl_iterate_phdr(
             [](dl_phdr_info* library, std::size_t, void* test) {
               return (*static_cast<decltype(holds)*>(test))(*library) ? 1 : 0;
             },
             &holds) != 0;
}

NEXA_INTERPOSE(int, pthread_create,
               (pthread_t * thread, const pthread_attr_t* options, void* (*function)(void*),
                void* argument)) {
  // An allocator may start a thread while it holds its lock.
  void* const start = process.record == nullptr
                          ? MAP_FAILED
                          : ::mmap(nullptr, sizeof(ThreadStart), PROT_READ | PROT_WRITE,
                                   MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (start == MAP_FAILED) return NEXA_NEXT(pthread_create)(thread, options, function, argument);
  *static_cast<ThreadStart*>(start) = {function, argument, next_child_key(Child::thread)};
  const int error = NEXA_NEXT(pthread_create)(thread, options, run_thread, start);
  if (error != 0) ::munmap(start, sizeof(ThreadStart));
  return error;
}

/// Otherwise a program with AddressSanitizer refuses to run after a preloaded library.
extern "C" [[gnu::visibility("default")]] const char* asan_options() __asm__(
    "__asan_default_options");
const char* asan_options() {
  return "verify_asan_link_order=0";
}

}  // namespace nexa::isolation::readings
