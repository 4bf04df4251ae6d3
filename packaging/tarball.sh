#!/usr/bin/env bash
# Packs nexa, nexad and their libraries, and the sources of the SPANK plugin and the gateway.
#
# usage: packaging/tarball.sh BUILD_DIR FILE.tar.gz
#
# The programs need the glibc of their build: 2.28 for one of packaging/portable-build.sh.
set -euo pipefail
umask 022

if [[ $# -ne 2 || $2 != *.tar.gz ]]; then
  echo "usage: packaging/tarball.sh BUILD_DIR FILE.tar.gz" >&2
  exit 2
fi
build=$(realpath "$1")
file=$(realpath "$2")
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
name=$(basename "$file" .tar.gz)
root=$work/$name

# The systemd units name this prefix. The programs run anywhere.
for component in client node agent daemon; do
  DESTDIR=$work cmake --install "$build" --component $component --strip --prefix /opt/nexapod \
    >/dev/null
done
mv "$work/opt/nexapod" "$root"
rm -rf "$root/lib/nexapod/runtime"  # the loop below puts these with the other libraries
licences=$root/share/doc/libraries
mkdir "$licences"

# copy_licence LIBRARY: from the conda or Debian package that owns it.
copy_licence() {
  local record package
  if [[ $1 == "$build"/shipped/* ]]; then
    record=$(grep -lF "\"lib/$(basename "$1")\"" "$build"/shipped/conda-meta/*.json)
    package=$licences/$(basename "$record" .json)
    mkdir -p "$package"
    grep '"license":' "$record" >"$package/terms"
    cp -r "$(sed -n 's/.*"extracted_package_dir": "\(.*\)".*/\1/p' "$record")/info/licenses/." \
      "$package" 2>/dev/null || true  # not every package has the text
  elif package=$(dpkg-query --search "*/$(basename "$1")" 2>/dev/null); then
    cp "/usr/share/doc/${package%%:*}/copyright" "$licences/${package%%:*}" || true
  fi
}

needed_by() {
  ldd "$@" | awk '$3 ~ /^\// { print $3 }'
}

needed_libraries() {
  needed_by "$build"/cli/nexa{,d}
  # The programs load it on first use. The system's may be too old, or need another OpenSSL.
  local libcurl=$build/tools/lib/libcurl.so.4
  if [[ -e $libcurl ]]; then
    echo "$libcurl"
    needed_by "$libcurl"
  fi
}

# All but the C library, which must match the system's loader.
for library in $(needed_libraries | sort -u); do
  [[ ! $library =~ /(lib(c|m|dl|rt|util|pthread|resolv)\.so|ld-linux) ]] || continue
  [[ $library != "$build"/tools/* ]] || library=$build/shipped/lib/$(basename "$library")
  install -m 755 "$library" "$root/lib"
  strip --strip-unneeded "$root/lib/$(basename "$library")"
  copy_licence "$library"
done
# DT_RPATH, so that older libraries in a user's LD_LIBRARY_PATH do not replace these.
# shellcheck disable=SC2016  # the loader expands it
patchelf --force-rpath --set-rpath '$ORIGIN/../lib' "$root"/bin/* "$root"/lib/*.so*

# Slurm loads only plugins that were compiled with its own headers, so each site builds these.
plugin_sources=(plugins/slurm/{plugins/spank_nexapod,spank/*,gateway/*}.cpp
  plugins/slurm/{completion_spool,replica_mark,sbatch_words,spank_options,spank_program}.cpp
  plugins/slurm/{srun_arguments,step_view}.cpp
  core/*.cpp core/model/replica_attempt.cpp
  validator/{compare/comparator,compare/path_pattern,checks/sampling}.cpp
  base/os/{atomic_file,descriptor_message,portable,posix_file}.cpp isolation/native/monitor/*.cpp
  isolation/native/{bookkeeping,file_list,handle,job_scratch,mount_pins,mount_table}.cpp
  isolation/native/{node_store,placeholder,records,refusal,view,warning_signal}.cpp
  isolation/observe/observer_process.cpp)
mkdir "$root/src"
# -MG: Slurm's headers need not be here.
"${CXX:-c++}" -std=c++20 -I. -MM -MG "${plugin_sources[@]}" | grep -oE '[^ ]+\.[ch]pp' |
  grep -v ^nlohmann/ | sort -u |
  xargs cp --parents --target-directory "$root/src" plugins/slurm/{COPYING,plugins/exports.map}
cp plugins/slurm/standalone.mk "$root/src/Makefile"
json=$(sed -n 's/^nlohmann_json_DIR:PATH=//p' "$build/CMakeCache.txt")
cp -r "${json%/*/cmake/*}/include/nlohmann" "$root/src"

tar -C "$work" --owner=0 --group=0 -czf "$file" "$name"
