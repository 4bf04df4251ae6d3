#pragma once

#include <string>

#include "core/result.hpp"

namespace nexa::base {

/// A library that is loaded when something needs it, and stays loaded.
class SharedLibrary {
 public:
  /// `file` is its name without a folder. Errors: `unsupported`, with `hint`.
  static core::Result<SharedLibrary> load(const char* file, const std::string& hint);

  /// The newest of `name.NEWEST` down to `name.OLDEST`. The error says that `purpose` needs
  /// `package`. Errors: `unsupported`.
  static core::Result<SharedLibrary> load_any(const std::string& name, int newest, int oldest,
                                              const char* purpose, const char* package);

  /// Whether the library has this function, which must be of the given type.
  template <class Function>
  bool find(const char* name, Function& function) const {
    // What POSIX says of dlsym is that its value may be turned into a pointer to a function.
    function = reinterpret_cast<Function>(address_of(name));
    return function != nullptr;
  }

 private:
  explicit SharedLibrary(void* handle) : handle_(handle) {}
  [[nodiscard]] void* address_of(const char* name) const;

  void* handle_;
};

}  // namespace nexa::base
