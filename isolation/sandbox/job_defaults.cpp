#include "isolation/sandbox/job_defaults.hpp"

#include <re2/re2.h>

namespace nexa::isolation {
namespace {

/// Chooses the shell inside the sandbox, because an image may lack bash. Only the shell loads the
/// library. `$0` is the script, `$1` the library, and `$2` is empty if the script has no pipes.
/// Bash gets its first commands as a start-up file, since it treats jobs and `return` otherwise in
/// a sourced script. It would read no such file in POSIX mode.
constexpr const char* shell_launcher = R"(
nexa_first='LD_PRELOAD=${LD_PRELOAD%:*}; [ -n "$LD_PRELOAD" ] || unset LD_PRELOAD'
if [ -x /bin/bash ]; then
  [ /bin/sh -ef /bin/dash ] && nexa_echo=echo || nexa_echo=
  nexa_first="$nexa_first; { enable -f $1 wait $nexa_echo; shopt -s inherit_errexit; } 2>&-
    ${POSIXLY_CORRECT+export POSIXLY_CORRECT=1;} BASH_ENV=\$NEXA_BASH_ENV; unset NEXA_BASH_ENV
    if [ -z \"\$BASH_ENV\" ]; then unset BASH_ENV
    elif [ -r \"\$BASH_ENV\" ]; then . \"\$BASH_ENV\"; fi"
  unset POSIXLY_CORRECT
  export LD_PRELOAD="${LD_PRELOAD-}:$1" NEXA_BASH_ENV="${BASH_ENV-}" BASH_ENV=/proc/self/fd/9
  exec /bin/bash -e "$0" 9<<END
exec 9<&-; $nexa_first; set -eu -o pipefail
END
elif LD_PRELOAD=$1 /bin/sh -c 'set -o pipefail; while echo; do :; done | :' 2>&-; then
  export LD_PRELOAD="${LD_PRELOAD-}:$1"
  exec /bin/sh -c "$nexa_first"'; set -eu -o pipefail; . "$0"' "$0"
fi
[ -n "$2" ] || exec /bin/sh -eu "$0"
echo "/bin/sh cannot tell a failed pipe from SIGPIPE: add bash, or start with #!/bin/sh" >&2
exit 2
)";

bool has_pipe(const std::string& script) {
  static const RE2 single_bar(R"([^|]\|[^|])", RE2::Latin1);
  return RE2::PartialMatch(script, single_bar);
}

}  // namespace

std::vector<std::pair<std::string, std::string>> default_job_environment() {
  return {{"HOME", "/work"},
          {"LC_ALL", "C.UTF-8"},
          // 1980-01-01, the earliest date that a zip file can store.
          {"SOURCE_DATE_EPOCH", "315532800"},
          {"PYTHONHASHSEED", "0"},
          {"PERL_HASH_SEED", "0"},
          // Open MPI refuses to start without a remote shell, although it needs none on one node.
          {"OMPI_MCA_plm_rsh_agent", "false"},
          // A rank may not read the memory of another one.
          {"OMPI_MCA_btl_vader_single_copy_mechanism", "none"},
          // Every replica on a machine would bind to the same first cores.
          {"OMPI_MCA_hwloc_base_binding_policy", "none"},
          // A job's cores can be hardware threads, which Open MPI does not count as slots.
          {"OMPI_MCA_rmaps_base_oversubscribe", "true"},
          {"OMPI_MCA_mpi_yield_when_idle", "true"}};
}

const char* watched_feature_of(const std::string& script) {
  static const RE2 background(R"([^&<>|]&([^&>]|$)|[<>]\()", RE2::Latin1);
  if (RE2::PartialMatch(script, background)) return "background commands";
  return !script.starts_with("#!") && has_pipe(script) ? "pipes" : nullptr;
}

std::vector<std::string> job_command(const JobProgram& program, const JobPaths& paths) {
  std::vector<std::string> words{paths.init};
  for (const core::JobOutput& output : program.outputs)
    words.push_back((output.compare ? '+' : '-') + output.path);
  words.emplace_back();
  if (program.script.empty()) {
    words.append_range(program.command);
  } else if (program.script.starts_with("#!")) {
    words.push_back(paths.script);
  } else {
    words.insert(words.end(), {"/bin/sh", "-c", shell_launcher, paths.script, paths.pipe_library,
                               has_pipe(program.script) ? "pipes" : ""});
  }
  return words;
}

}  // namespace nexa::isolation
