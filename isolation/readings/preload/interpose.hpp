#pragma once

#include <cerrno>
#include <cstdint>
#include <type_traits>

// This library runs inside users' programs, also in their signal handlers and memory allocators. It
// has no C++ runtime and no versioned symbols, so that any C library of a container can load it.

/// Begins the definition of a function that replaces the C library's `name`. It looks that up at
/// the start, since `dlsym` takes a lock and resets `dlerror`.
#define NEXA_INTERPOSE(type, name, parameters)                                          \
  extern "C" [[gnu::visibility("default")]] type nexa_##name parameters __asm__(#name); \
  [[gnu::constructor]] static void find_##name() {                                      \
    NEXA_NEXT(name);                                                                    \
  }                                                                                     \
  type nexa_##name parameters

/// The function that was replaced.
#define NEXA_NEXT(name) next_function<nexa_##name>(#name)
#define NEXA_CALLER __builtin_return_address(0)

namespace nexa::isolation::readings {

void* find_next(const char* name);

template <auto Own>
decltype(Own) next_function(const char* name) {
  static void* cached = nullptr;
  void* next = __atomic_load_n(&cached, __ATOMIC_RELAXED);
  if (next == nullptr) __atomic_store_n(&cached, next = find_next(name), __ATOMIC_RELAXED);
  return reinterpret_cast<decltype(Own)>(next);
}

/// As `syscall`, which this library replaces.
long call_kernel(long number, long a = 0, long b = 0, long c = 0, long d = 0, long e = 0,
                 long f = 0);

template <class... Arguments>
long system_call(long number, Arguments... arguments) {
  [[maybe_unused]] const auto word = [](auto argument) {
    if constexpr (std::is_pointer_v<decltype(argument)>) {
      return reinterpret_cast<long>(argument);
    } else {
      return static_cast<long>(argument);
    }
  };
  return call_kernel(number, word(arguments)...);
}

/// Restores `errno` at the end of a scope.
struct KeptErrno {
  int value = errno;
  ~KeptErrno() { errno = value; }
};

}  // namespace nexa::isolation::readings
