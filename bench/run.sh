#!/bin/sh
# Run all benchmarks with the programs of a build folder and renew docs/benchmarks/performance.md.
#
#   bench/run.sh BUILD_DIR [quick]
#
# "quick" only tries the benchmarks out, in about two minutes: small inputs, few repetitions, and
# the page stays as it is. Results are in BUILD_DIR/bench/ in either case.
# The traces must be in $NEXA_TRACES_DIR/swf; see "Public traces" in docs/reference/workloads.md.
set -eu

if [ $# -lt 1 ] || [ $# -gt 2 ] || [ "${2:-quick}" != quick ]; then
  echo "usage: bench/run.sh BUILD_DIR [quick]" >&2
  exit 2
fi
here=$(cd "$(dirname "$0")" && pwd)
build=$(cd "$1" && pwd)
if [ "${2:-}" = quick ]; then
  set -- --quick
else
  set --
fi
PYTHONDONTWRITEBYTECODE=1
export PYTHONDONTWRITEBYTECODE
python3 "$here/compare.py" "$build" "$@"
python3 "$here/growth.py" "$build" "$@"
python3 "$here/large_sites.py" "$build" "$@"
python3 "$here/mesh.py" "$build" "$@"
python3 "$here/ratios.py" "$build" "$@"
python3 "$here/books.py" "$build" "$@"
python3 "$here/attacks.py" "$build" "$@"
python3 "$here/best_responses.py" "$build" "$@"
"$here/conditions.py" "$build" "$@"
python3 "$here/jobs.py" "$build" "$@"
python3 "$here/sweeps.py" "$build" "$@"
/usr/bin/python3 "$here/content.py" "$build" "$@"  # with the system's NumPy
python3 "$here/suspects.py" "$build" "$@"
python3 "$here/suspect_rates.py" "$build" "$@"
python3 "$here/screening.py" "$build" "$@"
python3 "$here/instruction_forms.py" "$build" "$@"
python3 "$here/agents.py" "$build" "$@"
python3 "$here/years.py" "$build" "$@"
if [ $# -eq 0 ]; then
  python3 "$here/dashboard.py" "$build"
  python3 "$here/standby.py" "$build"
fi
