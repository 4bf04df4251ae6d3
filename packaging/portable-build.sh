#!/usr/bin/env bash
# Builds nexa and nexad for glibc 2.28, with the compiler and libraries of conda-forge.
#
# usage: packaging/portable-build.sh BUILD_DIR
#
# Needs micromamba. packaging/tarball.sh packs the result.
set -euo pipefail

if [[ $# -ne 1 ]]; then
  echo "usage: packaging/portable-build.sh BUILD_DIR" >&2
  exit 2
fi
sources=$(cd "$(dirname "$0")/.." && pwd)
mkdir -p "$1"
build=$(realpath "$1")
tools=$build/tools

readonly libraries=('hdf5=2.*=nompi*' 'spdlog>=1.17' cli11 eigen fmt libarchive libboost-devel
  libcurl libhwloc liblzma-devel libpq libseccomp libsodium libsqlite libxml2-devel munge
  nlohmann_json openssl prometheus-cpp re2 yaml-cpp zlib zstd)
create() {
  CONDA_OVERRIDE_GLIBC=2.28 micromamba create --yes --quiet --channel conda-forge "$@" \
    gxx_linux-64=16 sysroot_linux-64=2.28 cmake=4.4 ninja pkg-config "${libraries[@]}"
}
if [[ ! -e $build/installed ]]; then
  create --prefix "$tools"
  # Libraries read their configuration below their prefix. That of the copies which are shipped must
  # not be a directory that a user of another machine can create.
  create --prefix "$build/shipped" --relocate-prefix /opt/nexapod
  touch "$build/installed"
fi

export PATH=$tools/bin:$PATH PKG_CONFIG_PATH=$tools/lib/pkgconfig:$tools/share/pkgconfig
cmake -S "$sources" -B "$build" -G Ninja --log-level=WARNING -D NEXA_SLURM=OFF \
  -D CMAKE_BUILD_TYPE=Release -D CMAKE_PREFIX_PATH="$tools" \
  -D CMAKE_C_COMPILER=x86_64-conda-linux-gnu-gcc -D CMAKE_CXX_COMPILER=x86_64-conda-linux-gnu-g++ \
  -D CMAKE_CXX_FLAGS="-Wno-cpp -isystem $tools/include" \
  -D CMAKE_EXE_LINKER_FLAGS="-L$tools/lib -Wl,-rpath,$tools/lib"
"$sources/packaging/profiled-build.sh" "$build" nexa nexad
