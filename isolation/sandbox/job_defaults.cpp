#include "isolation/sandbox/job_defaults.hpp"

#include <re2/re2.h>

namespace nexa::isolation {
namespace {

/// Chooses the shell inside the sandbox, because an image may lack bash. Scripts written for dash
/// must keep their results, so `echo` expands backslashes where /bin/sh does, and `-e` applies
/// inside `$(...)`. Only the shell loads the library. `$0` is the script, `$1` the library, and
/// `$2` is empty if the script has no pipes.
constexpr const char* shell_launcher = R"(if [ -x /bin/bash ]; then
  [ /bin/sh -ef /bin/dash ] && set -- "$1" -s || set -- "$1" -u
  set -- "$1" /bin/bash "shopt $2 xpg_echo; shopt -s inherit_errexit 2>&-;"
elif LD_PRELOAD=$1 /bin/sh -c 'set -o pipefail; while echo; do :; done | :' 2>&-; then
  set -- "$1" /bin/sh ""
else
  [ -n "$2" ] || exec /bin/sh -eu "$0"
  echo "/bin/sh cannot tell a failed pipe from SIGPIPE: add bash, or start with #!/bin/sh" >&2
  exit 2
fi
export LD_PRELOAD="${LD_PRELOAD-}:$1"
exec "$2" -c "$3"' LD_PRELOAD=${LD_PRELOAD%:*}; [ -n "$LD_PRELOAD" ] || unset LD_PRELOAD
set -eu -o pipefail; . "$0"' "$0"
)";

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

bool has_pipe(const std::string& script) {
  static const RE2 single_bar(R"([^|]\|[^|])", RE2::Latin1);
  return RE2::PartialMatch(script, single_bar);
}

std::vector<std::string> script_command(const std::string& script, const std::string& path,
                                        const std::string& library) {
  if (script.starts_with("#!")) return {path};
  return {"/bin/sh", "-c", shell_launcher, path, library, has_pipe(script) ? "pipes" : ""};
}

}  // namespace nexa::isolation
