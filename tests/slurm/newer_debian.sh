#!/usr/bin/env bash
# Builds nexapod on a newer Debian, and runs the cluster tests on its Slurm. It changes the system,
# so run it only as
#
#   packaging/debian-root.sh SUITE tests/slurm/newer_debian.sh NAME
#
# It builds in build/NAME, and writes build/results/NAME.xml.
set -euo pipefail

if [[ ! -e /.installed || $# -ne 1 ]]; then
  echo "usage: packaging/debian-root.sh SUITE $0 NAME" >&2
  exit 2
fi
for section in test slurm; do packaging/setup.sh $section; done

# Newer releases of Slurm reserve the name "nobody", and hold jobs whose user cannot log in.
sed -i 's|^nobody:.*|tester:x:65534:65534::/:/bin/bash|' /etc/passwd
sed -i 's|^nobody:|tester:|' /etc/shadow
usermod --shell /bin/bash daemon

sources=$PWD/build/slurm-src-$1
packaging/slurm-sources.sh "$sources" ||
  echo "without Slurm's sources, the tests of slurmctld's plugins are skipped"
cmake --preset test -B "build/$1" --log-level=WARNING -Wno-author -D NEXA_SLURM=ON \
  -D NEXA_DEVELOPER_MODE=ON -D NEXA_SLURM_SOURCE_DIR="$sources"
cmake --build "build/$1" --target nexa nexad nexa_slurm
mkdir -p build/results
NEXA_ALLOWED_SKIPS=.ci/allowed-skips.txt python3 tests/run_suite.py "build/results/$1.xml" \
  --test-dir "build/$1" --label-regex '^cluster$' --parallel 3
