#!/usr/bin/env bash
# Installs g++ 16 and CMake 4.4 from conda-forge, for a system whose own are older.
#
# usage: packaging/toolchain.sh DIRECTORY
#        export PATH=DIRECTORY/bin:$PATH CXX=g++-16
#
# Needs micromamba, but no root. The compiler uses the system's C library and other libraries.
set -euo pipefail

if [[ $# -ne 1 || $1 == -* ]]; then
  echo "usage: packaging/toolchain.sh DIRECTORY" >&2
  exit 2
fi
if ! command -v micromamba >/dev/null; then
  echo "toolchain: micromamba is not installed" >&2
  exit 1
fi
mkdir -p "$1/bin"
prefix=$(realpath "$1")
triplet=$(uname -m)-conda-linux-gnu
case $triplet in
  x86_64-*) platform=linux-64 ;;
  *) platform=linux-$(uname -m) ;;
esac

# Two environments, so that the linker does not find CMake's copies of OpenSSL and zlib.
create() {
  micromamba create --yes --quiet --channel conda-forge --prefix "$prefix/$1" "$2"
}
create gcc "gxx_impl_$platform=16"
create cmake cmake=4.4

# As it comes, the compiler makes each program search this directory for libraries. nexapod installs
# copies of the two that it needs (cmake/cxx_runtime.cmake).
sed -i 's/%{!static:-rpath [^}]*}//' "$prefix/gcc/lib/gcc/$triplet"/*/specs
if grep -qF -- "-rpath $prefix" "$prefix/gcc/lib/gcc/$triplet"/*/specs; then
  echo "toolchain: this g++ would make nexapod depend on $prefix: remove -rpath from its specs" >&2
  exit 1
fi

printf '#!/bin/sh\nexec "%s" --sysroot=/ "$@"\n' "$prefix/gcc/bin/$triplet-g++" \
  >"$prefix/bin/g++-16"
chmod +x "$prefix/bin/g++-16"
for tool in ar ranlib; do  # for link-time optimization
  ln -sf "../gcc/bin/$triplet-gcc-$tool" "$prefix/bin/gcc-$tool-16"
done
ln -sf ../cmake/bin/{cmake,cpack,ctest} "$prefix/bin"
echo "to use them: export PATH=$prefix/bin:\$PATH CXX=g++-16"
