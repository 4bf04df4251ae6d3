#!/usr/bin/env bash
# Installs, uses and removes the packages. It changes the system, so run it only as
#
#   packaging/debian-root.sh --fresh bookworm tests/packages/fresh_root.sh PACKAGE_DIR
set -euo pipefail
trap 'echo "fresh_root: line $LINENO failed: $BASH_COMMAND" >&2' ERR

if [[ ! -e /.installed ]]; then
  echo "fresh_root: this is not a system of packaging/debian-root.sh" >&2
  exit 2
fi
mkdir -m 755 /tmp/files
cp "$1"/* tests/data/released/format-1.tar.gz /tmp/files
sources=$PWD
cd /tmp/files
umount --lazy "$sources"
useradd --create-home user
as() { (cd "$(getent passwd "$1" | cut -d: -f6)" && runuser -u "$1" -- "${@:2}"); }
apt() { DEBIAN_FRONTEND=noninteractive apt-get --yes -qq --no-install-recommends "$@" >/dev/null; }

echo "== the tarball simulates before any package is installed"
as user tar -xzf /tmp/files/nexapod-*.tar.gz
as user sh -ec 'mv nexapod-* "moved here"
  cd "moved here"; bin/nexa sim run share/nexapod/configs/scenarios/demo.yaml -q --out a.h5'

echo "== install"
apt update
apt install ./*.deb man-db jq
for page in nexa nexa-sim-run nexapod-job nexad; do man --where $page; done
test -s /usr/share/doc/nexapod/NOTICE -a -s /usr/share/doc/nexapod/docs/admin/install.md
test -s /usr/share/bash-completion/completions/nexa -a -s /usr/share/zsh/vendor-completions/_nexa
grep -qx ExecStart=/usr/bin/nexad /usr/lib/systemd/system/nexad.service

echo "== a simulation and a verified job"
as user nexa sim run /usr/share/nexapod/configs/scenarios/demo.yaml -q --report report.html
printf 'name: sum\nscript: seq 3 > out.txt\noutputs: [out.txt]\n' >job.yaml
as user nexa run /tmp/files/job.yaml --output result
seq 3 | cmp - ~user/result/out.txt

echo "== a state of release 0.1.0, with queued jobs"
tar -xzf format-1.tar.gz small small.yaml
mv small /var/lib/nexad
install -D -m 644 small.yaml /etc/nexapod/cluster.yaml
chown -R nexa: /var/lib/nexad
install -d -o nexa /run/nexad
setpriv --reuid nexa --regid nexa --clear-groups nexad --listen localhost:17443 --tls &
daemon=$!
trap 'kill $daemon 2>/dev/null || true' EXIT
timeout 60 sh -c 'until nexa queue >/dev/null 2>&1; do sleep 0.1; done'
mapfile -t queued < <(nexa queue --json | jq '.jobs[].job')
test ${#queued[@]} -eq 2
for node in cpu-1 cpu-2 cpu-3; do nexa node drain $node --undo; done
timeout 60 sh -c 'until nexa queue --json | jq -e ".jobs == []" >/dev/null; do sleep 0.1; done'
for job in "${queued[@]}"; do nexa job show "$job" --json | jq -e '.state == "accepted"'; done

echo "== an agent joins and comes up"
grep -qx "ExecStart=/usr/bin/nexa agent run" /usr/lib/systemd/user/nexapod-agent.service
as user nexa agent join https://localhost:17443 --name desk --tier cpu \
  --token "$(nexa token create --scope node --user user)"
as user timeout 10 nexa agent run &
timeout 60 sh -c 'until nexa node list | grep -q "^desk .* up "; do sleep 0.1; done'
wait $! || true
kill $daemon
wait $daemon
as nexa nexad --check

echo "== the plugins stay while Slurm needs them"
if [[ -d /usr/lib/nexapod/slurm ]]; then
  install -D /dev/stdin /etc/slurm/slurm.conf <<<"PluginDir=/usr/lib/nexapod/slurm"
  if dpkg --remove nexapod-slurm; then false; fi
  test -e /usr/lib/nexapod/slurm/spank_nexapod.so
  rm /etc/slurm/slurm.conf
fi

echo "== the state survives removal"
find /var/lib/nexad /etc/nexapod -type f -exec sha256sum {} + >sums
apt purge 'nexapod*'
test ! -e /usr/bin/nexa -a ! -e /usr/bin/nexad -a ! -e /usr/lib/nexapod -a ! -e /usr/share/nexapod
sha256sum --check --quiet sums
echo "fresh_root: passed"
