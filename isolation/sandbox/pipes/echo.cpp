// `echo "a\tb"` prints a tab in dash and a backslash in bash, and `echo '\toprule'` wants the
// latter. So a script that was written for either shell must say what it means. A backslash in
// `echo "$line"` is data, as in FASTQ or JSON.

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

bool has_escape(const Words* words) {
  for (; words != nullptr; words = words->next) {
    for (const char* at = *words->word; *at != '\0'; ++at) {
      if (starts_escape(*words->word, at)) return true;
    }
  }
  return false;
}

bool has_escape_option(const Words* words) {
  for (; words != nullptr && **words->word == '-'; words = words->next) {
    const char* const letters = *words->word + 1;
    if (letters[std::strspn(letters, "neE")] != '\0') break;
    if (std::strpbrk(letters, "eE") != nullptr) return true;
  }
  return false;
}

int echo_unless_ambiguous(const Words* words) {
  if (*expands_escapes != 0 || has_escape_option(words) || !has_escape(words) ||
      escapes_in_command(current_command()) == 0)
    return real_echo(words);
  ::dprintf(STDERR_FILENO,
            "use printf, echo -e or echo -E, since a backslash may be text or an escape in: %s\n",
            current_command());
  return 1;
}

}  // namespace

NEXA_BUILTIN(echo, echo_unless_ambiguous);

}  // namespace nexa::pipes
