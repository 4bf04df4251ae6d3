#include "isolation/sandbox/job_defaults.hpp"

namespace nexa::isolation {
namespace {

/// Chooses the shell inside the sandbox, because an image may lack bash. Scripts written for dash
/// must keep their results, so `echo` expands backslashes where /bin/sh does, and `-e` applies
/// inside `$(...)`. `pipefail` stays off: it would fail `sort | head` with SIGPIPE.
constexpr const char* shell_launcher = R"([ -x /bin/bash ] || exec /bin/sh -eu /script
[ /bin/sh -ef /bin/dash ] && set -- -s || set -- -u
exec /bin/bash -c "shopt $1 xpg_echo; shopt -s inherit_errexit 2>&-; set -eu; . /script" /script)";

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

std::vector<std::string> script_command(const std::string& script) {
  if (script.starts_with("#!")) return {"/script"};
  return {"/bin/sh", "-c", shell_launcher};
}

}  // namespace nexa::isolation
