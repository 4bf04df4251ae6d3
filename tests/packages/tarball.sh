#!/usr/bin/env bash
# Checks the tarball of a portable build against glibc 2.28, and builds its Slurm programs with
# g++ 11 and that glibc's headers. It leaves BUILD_DIR/unpacked for tarball_cluster.sh.
#
# usage: tests/packages/tarball.sh BUILD_DIR
set -euo pipefail
trap 'echo "tarball: line $LINENO failed: $BASH_COMMAND" >&2' ERR

build=$(realpath "$1")
cd "$(dirname "$0")/../.."
unpacked=$build/unpacked
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"

packaging/tarball.sh "$build" "$work/nexapod.tar.gz"
rm -rf "$unpacked"
mkdir "$unpacked"
tar -C "$unpacked" --strip-components=1 -xzf "$work/nexapod.tar.gz"

echo "== the plugin and the gateway build with the compiler of Enterprise Linux 9"
[[ -e $build/g++11/bin/make ]] || micromamba create --yes --quiet --prefix "$build/g++11" \
  --channel conda-forge gxx_linux-64=11 sysroot_linux-64=2.28 make
mkdir "$unpacked/slurm" "$unpacked/slurm/include" "$unpacked/slurm/lib"
cp -r /usr/include/slurm "$unpacked/slurm/include"
cp -a /usr/lib/*/libslurm.so* "$unpacked/slurm/lib"
# This machine's libslurm needs this machine's glibc.
"$build/g++11/bin/make" -s -k -j "$(nproc)" -C "$unpacked/src" install SLURM="$unpacked/slurm" \
  CXX="$(command -v ccache) $build/g++11/bin/x86_64-conda-linux-gnu-g++" \
  LDFLAGS=-Wl,--allow-shlib-undefined
plugin=$unpacked/lib/nexapod/slurm/spank_nexapod.so
missing=$(ldd -r "$plugin" | awk '/undefined symbol/ && $3 !~ /^(spank|slurm)_/')
test -z "$missing"

echo "== no symbol is newer than glibc 2.28"
newest=$(objdump --dynamic-syms "$unpacked"/bin/* "$unpacked"/lib/*.so* "$plugin" |
  grep -oE 'GLIBC_[0-9.]+' | sort --version-sort - <(echo GLIBC_2.28) | tail -n 1)
test "$newest" = GLIBC_2.28

echo "== libraries in LD_LIBRARY_PATH do not replace those of the tarball"
mkdir "$work/module"
for library in "$unpacked"/lib/*.so*; do
  echo "not a library" >"$work/module/$(basename "$library")"
done
for program in nexa nexad; do LD_LIBRARY_PATH=$work/module "$unpacked/bin/$program" --version; done

echo "== jobs and agents run with the loader and the libraries of glibc 2.28"
old="$work/moved here"
cp -a "$unpacked" "$old"
cp -L "$build"/tools/*/sysroot/lib64/{ld-linux*,lib{c,m,dl,rt,util,pthread,resolv,nss_*}.so.?} \
  "$old/lib"
loader=$(echo "$old"/lib/ld-linux*)
patchelf --set-interpreter "$loader" "$old"/bin/nexa{,d}
"$loader" "$old/lib/libc.so.6" | grep 'version 2\.28'
LD_TRACE_LOADED_OBJECTS=1 "$old/bin/nexad" | grep -F "libc.so.6 => $old/"
"$old/bin/nexa" sim run "$old/share/nexapod/configs/scenarios/demo.yaml" -q --out "$work/a.h5"
patchelf --set-rpath "$old/lib" "$old"/bin/nexa{,d}  # the tests run copies
ln -s bin "$old/cli"
for test in agents standby; do
  NEXA=$old/bin/nexa SOURCE_DIR=$PWD python3 tests/cli/$test.py
done
