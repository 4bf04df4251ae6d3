#pragma once

#include <dlfcn.h>

/// Defines a function that the shell calls in place of the C library's.
#define NEXA_REPLACE(type, name, parameters)                                            \
  extern "C" [[gnu::visibility("default")]] type nexa_##name parameters __asm__(#name); \
  type nexa_##name parameters

/// Defines a builtin that bash's `enable -f` loads in place of its own.
#define NEXA_BUILTIN(name, function)                               \
  extern "C" [[gnu::visibility("default")]] Builtin name##_struct; \
  constinit Builtin name##_struct {                                \
#name, function                                                \
  }

namespace nexa::pipes {

template <class Function>
Function* replaced(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

/// Bash exports its variables and functions for loadable builtins. Null in another shell.
template <class Type>
Type* shell_symbol(const char* name) {
  return reinterpret_cast<Type*>(::dlsym(RTLD_DEFAULT, name));
}

/// `$BASH_COMMAND`: the command that runs, before its expansion.
inline const char* current_command() {
  const auto* const text = shell_symbol<const char*>("the_printed_command_except_trap");
  return text == nullptr || *text == nullptr ? "" : *text;
}

/// Bash's `WORD_LIST` and `struct builtin`.
struct Words {
  const Words* next;
  const char* const* word;
};
using BuiltinFunction = int(const Words*);
struct Builtin {
  static constexpr const char* no_text = nullptr;

  const char* name;
  BuiltinFunction* function;
  int flags = 1;  ///< enabled
  const char* const* description = &no_text;
  const char* usage = name;
  void* handle = nullptr;
};

}  // namespace nexa::pipes
