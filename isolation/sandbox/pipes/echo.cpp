// Where /bin/sh is dash, `echo "a\tb"` prints a tab. But a backslash in `echo "$line"` is data, as
// in FASTQ or JSON, and bash's option `xpg_echo` cannot tell the two apart.

#include <unistd.h>

#include <cstdio>
#include <cstring>

#include "isolation/sandbox/pipes/replaced.hpp"

namespace nexa::pipes {
namespace {

auto* const real_echo = shell_symbol<BuiltinFunction>("echo_builtin");
auto* const expands_escapes = shell_symbol<int>("xpg_echo");

/// Counts a run of backslashes once, since quoting changes its length.
bool starts_escape(const char* text, const char* at) {
  return *at == '\\' && (at == text || at[-1] != '\\') && at[1] != '\0' &&
         std::strchr("\\0abceEfnrtuUvx", at[1]) != nullptr;
}

/// Those outside of `$(...)`, `${...}` and backquotes.
int escapes_in_command(const char* text) {
  int count = 0;
  int depth = 0;
  bool is_in_backquotes = false;
  for (const char* at = text; *at != '\0'; ++at) {
    const bool is_quoted = at != text && at[-1] == '\\';
    const bool is_nested = depth > 0 || (at != text && at[-1] == '$');
    if (depth == 0 && !is_in_backquotes && starts_escape(text, at)) ++count;
    if (is_quoted) continue;
    if (*at == '`') is_in_backquotes = !is_in_backquotes;
    if ((*at == '(' || *at == '{') && is_nested) ++depth;
    if ((*at == ')' || *at == '}') && depth > 0) --depth;
  }
  return count;
}

/// Whether they have only the `written` escapes, and only tabs, line breaks and octal numbers.
/// Others are more often text, such as LaTeX's `\begin`.
bool has_plain_escapes(const Words* words, int written) {
  for (; words != nullptr; words = words->next) {
    for (const char* at = *words->word; *at != '\0'; ++at) {
      if (starts_escape(*words->word, at) &&
          (--written < 0 || std::strchr("tn0", at[1]) == nullptr))
        return false;
    }
  }
  return true;
}

bool has_escape_option(const Words* words) {
  for (; words != nullptr && **words->word == '-'; words = words->next) {
    const char* const letters = *words->word + 1;
    if (letters[std::strspn(letters, "neE")] != '\0') break;
    if (std::strpbrk(letters, "eE") != nullptr) return true;
  }
  return false;
}

int echo_written_escapes(const Words* words) {
  const int written = escapes_in_command(current_command());
  if (written == 0 || *expands_escapes != 0 || has_escape_option(words)) return real_echo(words);
  if (!has_plain_escapes(words, written)) {
    ::dprintf(STDERR_FILENO,
              "use printf, echo -e or echo -E, since a backslash may be text or an escape in: %s\n",
              current_command());
    return 1;
  }
  *expands_escapes = 1;
  const int status = real_echo(words);
  *expands_escapes = 0;
  return status;
}

}  // namespace

NEXA_BUILTIN(echo, echo_written_escapes);

}  // namespace nexa::pipes
