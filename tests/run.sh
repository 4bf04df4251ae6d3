#!/usr/bin/env bash
# Builds and runs each test once, except the long ones. This is `make test`.
#
#   g++, optimised       the pure modules, experiment, cli, the commands, the pages, Slurm clusters
#   clang, ASan, UBSan   the other modules, the plugins, the fuzz targets
#
# Both check the golden hashes. Results are left in build/results as JUnit XML.
set -euo pipefail
cd "$(dirname "$0")/.."

readonly jobs=${JOBS:-$(nproc)} results=$PWD/build/results
mkdir -p "$results"
rm -f "$results"/*.xml
failed=0

# timed NAME COMMAND...
timed() {
  local start=$SECONDS status=0
  "${@:2}" || status=$?
  echo "time: $1: $((SECONDS - start)) s"
  return $status
}

# run_tests NAME CTEST_ARGUMENT...
# shellcheck disable=SC2317  # called by `timed`
run_tests() {
  ctest --output-junit "$results/$1.xml" --test-output-size-passed 1000000 "${@:2}"
}

cmake --preset test --log-level=WARNING
timed "g++ build" cmake --build --preset test --parallel "$jobs" --target optimised_tests

# Cluster tests mostly wait, so they run beside the rest.
timed "Slurm clusters" run_tests clusters --test-dir build/test/tests/slurm --parallel 4 \
  --label-regex '^cluster$' --output-on-failure >"$results/clusters.log" 2>&1 &
readonly clusters=$!
trap 'wait' EXIT

# One more than there are cores, since tests of the commands wait too.
timed "g++ tests" run_tests optimised --preset optimised --parallel $((jobs + 1)) || failed=1
cmake --preset dev --log-level=WARNING
timed "ASan build" cmake --build --preset dev --parallel "$jobs" --target sanitized_tests
timed "ASan tests" run_tests asan --preset sanitized --parallel "$jobs" || failed=1
timed "fuzz smoke test" tests/fuzz/run.sh smoke || failed=1

wait $clusters || failed=1
cat "$results/clusters.log"
python3 tests/summary.py "$results"
exit $failed
