#!/usr/bin/env python3
"""Runs clang-tidy on the listed files: all product sources, and other files added after 0.1.0.

usage: clang_tidy.py FILE_WITH_PATHS

The files of one module are checked as one translation unit, which parses their headers once and
finds helpers of the same name before a unity build makes them meet. A file is skipped if it
differs from the base commit only in its path, includes, comments and namespaces.
"""

import json
import os
import re
import shlex
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
BUILD = ROOT / "build/tidy"
OUTSIDE_PRODUCT = ("tests/", "bench/")
# These define functions of the same name in several files, such as main, or Slurm's macros.
CHECKED_ALONE = ("bench/", "tests/fuzz/", "tuner/mpi/", "plugins/slurm/plugins/",
                 "plugins/slurm/scheduling/controller_", "isolation/readings/preload/",
                 "isolation/sandbox/pipes/", "isolation/sandbox/init/")


def compile_flags() -> dict[str, list[str]]:
    """The flags of each source, from a configuration without unity builds."""
    subprocess.run(["cmake", "--preset", "tidy", "--log-level=ERROR"], cwd=ROOT, check=True,
                   stdout=subprocess.DEVNULL)
    flags: dict[str, list[str]] = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text(encoding="utf-8")):
        words = shlex.split(entry["command"])
        flags.setdefault(os.path.relpath(entry["file"], ROOT), words[1:words.index("-o")])
    return flags


def nearest(path: str, sources: Iterable[str]) -> str:
    return max(sources, key=lambda source: len(os.path.commonprefix([source, path])), default=path)


def source_for(path: str, texts: dict[str, str]) -> str:
    """A header is checked through a source that includes it, if there is one."""
    return nearest(path, (source for source, text in texts.items() if f'#include "{path}"' in text))


def unit_of(path: str) -> str:
    if path.startswith(CHECKED_ALONE) or path.endswith("/main.cpp"):
        return path
    parts = path.split("/")
    return "/".join(parts[:2]) if parts[0] == "tests" else parts[0]


def check(name: str, paths: dict[str, str], flags: list[str]) -> bool:
    """`paths` maps each file that is checked to the file that is included for it."""
    unit = BUILD / f"unit_{name.replace('/', '_')}.cpp"
    unit.write_text("".join(f'#include "{path}"\n' for path in sorted(set(paths.values()))),
                    encoding="utf-8")
    only = json.dumps([{"name": f"{ROOT}/{path}"} for path in paths])
    done = subprocess.run(
        ["clang-tidy-22", "--quiet", "--checks=-bugprone-suspicious-include",
         "--header-filter=.*", f"--line-filter={only}", str(unit), "--", *flags],
        capture_output=True, text=True, check=False)
    print(f"clang-tidy: {name}, {len(paths)} files\n{done.stdout}", end="", flush=True)
    if done.returncode != 0 and not done.stdout:
        print(done.stderr, end="", flush=True)
    return done.returncode == 0


def git(*words: str) -> str:
    return subprocess.check_output(["git", *words], cwd=ROOT, text=True)


def essence(text: str) -> str:
    comment = r"(?:^|(?<=\s))//(?!.*NOLINT).*"
    return re.sub(rf"(?m)^#include .*|^namespace .*|{comment}|\b[a-z]+::|\s", "", text)


def only_moved() -> set[str]:
    base = subprocess.check_output([ROOT / ".ci/changed", "--base"], text=True).strip()
    changes = git("diff", "--name-status", "--find-renames=30%", "-l0", "--diff-filter=MR", base,
                  "--", "*.cpp", "*.hpp") if base else ""
    return {paths[-1] for _, *paths in map(str.split, changes.splitlines())
            if essence(git("show", f"{base}:{paths[0]}"))
            == essence((ROOT / paths[-1]).read_text(encoding="utf-8"))}


def main() -> int:
    listed = Path(sys.argv[1]).read_text(encoding="utf-8").splitlines()
    if ".clang-tidy" in listed:
        listed = git("ls-files").splitlines()
    else:
        listed = sorted(set(listed) - only_moved())
    added = set(subprocess.check_output([ROOT / ".ci/added"], text=True).splitlines())
    flags = compile_flags()
    texts = {source: (ROOT / source).read_text(encoding="utf-8") for source in flags
             if not source.startswith("build/")}
    units: dict[tuple[str, tuple[str, ...]], dict[str, str]] = defaultdict(dict)
    for path in listed:
        is_covered = path in added or not path.startswith(OUTSIDE_PRODUCT)
        if path.endswith((".cpp", ".hpp")) and is_covered and (ROOT / path).exists():
            source = source_for(path, texts)
            units[unit_of(source), tuple(flags[nearest(source, flags)])][path] = source
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        largest_first = sorted(units.items(), key=lambda unit: -len(unit[1]))
        results = [pool.submit(check, f"{name}.{number}", paths, list(words))
                   for number, ((name, words), paths) in enumerate(largest_first)]
    return 0 if all(result.result() for result in results) else 1


if __name__ == "__main__":
    sys.exit(main())
