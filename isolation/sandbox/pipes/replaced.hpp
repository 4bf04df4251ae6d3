#pragma once

#include <dlfcn.h>

/// Defines a function that the shell calls in place of the C library's.
#define NEXA_REPLACE(type, name, parameters)                                            \
  extern "C" [[gnu::visibility("default")]] type nexa_##name parameters __asm__(#name); \
  type nexa_##name parameters

namespace nexa::pipes {

template <class Function>
Function* replaced(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

/// Null in a shell that has none of that name.
template <class Type>
const Type* shell_variable(const char* name) {
  return static_cast<const Type*>(::dlsym(RTLD_DEFAULT, name));
}

}  // namespace nexa::pipes
