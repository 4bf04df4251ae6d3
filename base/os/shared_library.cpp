#include "base/os/shared_library.hpp"

#include <dlfcn.h>

namespace nexa::base {

core::Result<SharedLibrary> SharedLibrary::load(const char* file, const std::string& hint) {
  void* const handle = ::dlopen(file, RTLD_NOW | RTLD_LOCAL);
  if (handle != nullptr) return SharedLibrary(handle);
  const char* const reason = ::dlerror();  // NOLINT(concurrency-mt-unsafe): of this thread
  return core::make_error(
      core::ErrorCode::unsupported,
      std::string("cannot load ") + file + ": " + (reason != nullptr ? reason : "unknown error"),
      hint);
}

core::Result<SharedLibrary> SharedLibrary::load_any(const std::string& name, int newest, int oldest,
                                                    const char* purpose, const char* package) {
  for (int version = newest; version >= oldest; --version) {
    if (auto library = load((name + '.' + std::to_string(version)).c_str(), {})) return library;
  }
  return core::make_error(
      core::ErrorCode::unsupported,
      std::string("comparing ") + purpose + " needs " + name + "; install the package " + package);
}

void* SharedLibrary::address_of(const char* name) const {
  return ::dlsym(handle_, name);
}

}  // namespace nexa::base
