#!/usr/bin/env bash
# Runs a command in this source tree on another Debian: bookworm is 12, trixie 13, and forky 14.
#
# usage: packaging/debian-root.sh [--fresh] SUITE COMMAND...
#
# Needs root. The first call installs the system into the user's cache directory, from the mirror
# that this machine uses, and the compiler and CMake of packaging/toolchain.sh. With --fresh, the
# command runs in a copy of a minimal system without these two, which is deleted afterwards.
set -euo pipefail

sources=$(cd "$(dirname "$0")/.." && pwd)
readonly sources cache=${XDG_CACHE_HOME:-$HOME/.cache}/nexapod

install_system() {
  local mirror
  # shellcheck disable=SC2016  # apt expands the field
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
  rm -rf "$system"
  mkdir -p "$system"
  # All releases share the script of sid, and an older debootstrap knows no newer name.
  debootstrap --variant=minbase "$1" "$system" "$mirror" sid | tail -n 3
  apt-config dump | grep -E '^Acquire::(Check-|https?::Proxy)' \
    >"$system/etc/apt/apt.conf.d/90host" || true
  # Packages must not start daemons.
  printf '#!/bin/sh\nexit 101\n' >"$system/usr/sbin/policy-rc.d"
  chmod +x "$system/usr/sbin/policy-rc.d"
  touch "$system/.installed"
}

# pivot_root, because bubblewrap cannot create a user namespace in a chroot.
enter() {
  mount --bind "$system" "$system"
  local shared=(/proc /sys /dev "$sources")
  if [[ $system != "$cache"/copy.* ]]; then
    shared+=("$cache/toolchain")
  fi
  mkdir -p "$system/.host"
  for directory in "${shared[@]}"; do
    mkdir -p "$system$directory"
    mount --rbind "$directory" "$system$directory"
  done
  cp /etc/resolv.conf /etc/hosts "$system/etc"
  # With the client library of MariaDB 11.8.9, slurmdbd does not start: every query fails with
  # error 5027. This machine's library has the same ABI.
  for library in /usr/lib/*/libmariadb.so.3; do
    [[ ! -e $library || $system != */@(trixie|forky) ]] ||
      cp --no-clobber "$library" "$system/usr/local/lib" || true
  done
  ldconfig -r "$system"
  cd "$system"
  pivot_root . .host
  umount --lazy /.host
  cd "$sources"
  export PATH=/usr/sbin:/usr/bin LANG=C.UTF-8
  if [[ -e $cache/toolchain ]]; then
    export PATH=$cache/toolchain/bin:$PATH CXX=g++-16
  fi
  exec "$@"
}

if [[ ${1:-} == --inside ]]; then
  system=$2
  enter "${@:3}"
fi
variant=
if [[ ${1:-} == --fresh ]]; then
  variant=-minimal
  shift
fi
if [[ $# -lt 2 || ! $1 =~ ^[a-z]+$ ]]; then
  echo "usage: packaging/debian-root.sh [--fresh] SUITE COMMAND..." >&2
  exit 2
fi
system=$cache/$1$variant
[[ -e $system/.installed ]] || install_system "$1"
if [[ -n $variant ]]; then
  copy=$(mktemp -d "$cache/copy.XXXXXX")
  trap 'rm -rf --one-file-system "$copy"' EXIT
  cp -a "$system/." "$copy"
  system=$copy
elif [[ ! -e $cache/toolchain/bin/cmake ]]; then
  "$sources/packaging/toolchain.sh" "$cache/toolchain" >/dev/null
fi
unshare --mount --propagation private "$0" --inside "$system" "${@:2}"
