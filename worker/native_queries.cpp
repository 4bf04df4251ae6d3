#include "worker/native_queries.hpp"

#include <sys/stat.h>

#include <utility>

#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"

namespace nexa::worker {
namespace {

/// Finds the real command, and runs it unless an argument names the job.
constexpr const char* wrapper_start = R"sh(#!/bin/sh
set -f
IFS=:
for directory in $PATH; do
  real=$directory/${0##*/}
  [ -x "$real" ] && [ ! "$real" -ef "$0" ] && break
  real=/usr/bin/${0##*/}
done
unset IFS
id=$SLURM_NEXA_SUBMITTING_JOB_ID
job=$id
[ -z "$SLURM_ARRAY_TASK_ID" ] || job=${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID
has() { printf '%s\n' "$words" | grep -Eiq -- "$1"; }
words=" $* "
has "[ =j]($id|$job) " || exec "$real" "$@"
ask_about_replica() {
  for word do
    shift
    for own in "$job" "$id"; do
      case $word in
        "$own" | *[=j]"$own") word=${word%"$own"}$SLURM_NEXA_REPLICA_JOB_ID; break ;;
      esac
    done
    [ "${0##*/} $word" = "scontrol -o" ] || [ "$word" = --oneliner ] || set -- "$@" "$word"
  done
  "$real" "$@"
}
)sh";

/// A format without fields of the allocation asks for the job's name or paths.
constexpr const char* squeue_wrapper = R"sh(
has ' -h?o| --format' && ! has 'node|time|state|host|cpus' &&
  ! echo "$*" | grep -Eq '%[-.0-9]*[BCDeLlMNRrSTt]' && exec "$real" "$@"
rows=$(ask_about_replica "$@") || exit
printf '%s\n' "$rows" | sed -E 's/nexa-[0-9]+[.]([^ ]*)-[0-9_]+[.][0-9]+/\1/'
)sh";

/// The other lines of a replica, such as its priority and its excluded nodes, would differ from
/// those of the next one.
constexpr const char* scontrol_wrapper = R"sh(
has ' show job' || exec "$real" "$@"
user=$("$real" show job "$job") && replica=$(ask_about_replica "$@") || exit
printf '%s\n' "$user" '=' "$replica" | awk -F = '
  $0 == "=" { is_replica = 1; next }
  !is_replica { user[$1] = $0; next }
  $1 ~ /^ *(JobState|RunTime|StartTime|NodeList|BatchHost|NumNodes|(Alloc)?TRES|Nodes|JOB_GRES)$/ ||
    $1 ~ /^ *(SubmitTime|AccrueTime|Requeue)$/ { print; next }
  $1 ~ /SuspendTime/ { sub(/ Scheduler=.*/, ""); print; next }
  $1 in user && $1 !~ /AdminComment/ { print user[$1] }' |
  if has ' (-o|--oneliner) '; then tr -s '\n ' '  '; else cat; fi
echo
)sh";

}  // namespace

core::Result<void> write_query_wrappers(const std::string& directory) {
  if (auto made = base::make_folder(directory); !made) return made;
  for (const auto& [name, text] :
       {std::pair("/squeue", squeue_wrapper), {"/scontrol", scontrol_wrapper}}) {
    auto written = base::write_file(directory + name, std::string(wrapper_start) + text);
    if (!written) return written;
    ::chmod((directory + name).c_str(), S_IRWXU);
  }
  return {};
}

}  // namespace nexa::worker
