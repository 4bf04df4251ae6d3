#!/usr/bin/env python3
"""Compiles what includes Slurm's headers against those of a newer Slurm than is installed, the one
of Debian's next release. It is skipped where this machine's places of packages do not have it.
"""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import slurm_lab
from slurm_lab import SOURCES

GENERATED = Path(os.environ["NEXA"]).resolve().parents[1]
RELEASE = "trixie"
SLURM_FILES = ("main", "job_record", "node_watch", "slurm_controller", "submission")


def places(text, is_deb822):
    """The machine's places of packages, asked for the sources of the other release."""
    if is_deb822:
        text = re.sub(r"(?im)^types:.*", "Types: deb-src", text)
        return re.sub(r"(?im)^suites:.*", f"Suites: {RELEASE}", text)
    lines = re.findall(r"(?m)^\s*deb\s+(\[.*?\]\s+)?(\S+)\s+\S+\s+(.*)", text)
    return "".join(f"deb-src {options}{url} {RELEASE} {parts}\n" for options, url, parts in lines)


def fetch(folder):
    """The sources as their makers have published them, or None."""
    lists, cache = folder / "lists", folder / "cache"
    for part in (folder / "places", lists / "partial", cache / "archives/partial"):
        part.mkdir(parents=True)
    known = [Path("/etc/apt/sources.list"), *Path("/etc/apt/sources.list.d").glob("*")]
    for path in known:
        if path.suffix in (".list", ".sources") and path.exists():
            text = places(path.read_text(), path.suffix == ".sources")
            (folder / "places" / path.name).write_text(text)
    apt = ["apt-get", "--quiet", "--option", "Dir::Etc::sourcelist=/dev/null",
           "--option", f"Dir::Etc::sourceparts={folder}/places",
           "--option", f"Dir::State::Lists={lists}", "--option", f"Dir::Cache={cache}",
           "--option", "APT::Sandbox::User=root"]
    # A place without this release is no failure, if another one has it.
    subprocess.run([*apt, "update"], capture_output=True, check=False)
    subprocess.run([*apt, "source", "--only-source", "--tar-only", f"slurm-wlm/{RELEASE}"],
                   cwd=folder, capture_output=True, check=False)
    archives = list(folder.glob("slurm-wlm_*.orig.tar.*"))
    if not archives:
        return None
    (folder / "slurm").mkdir()
    subprocess.run(["tar", "--extract", "--strip-components=1", f"--file={archives[0]}"],
                   cwd=folder / "slurm", check=True)
    return folder / "slurm"


def configure(slurm):
    """Writes the headers that Slurm's ./configure would, as far as others depend on them."""
    version = re.search(r"(?m)^\s*Version:\s*([\d.]+)", (slurm / "META").read_text())[1]
    major, minor, micro = map(int, version.split("."))
    number = f"{major << 16 | minor << 8 | micro:#08x}"
    template = (slurm / "slurm/slurm_version.h.in").read_text()
    (slurm / "slurm/slurm_version.h").write_text(
        template.replace("#undef SLURM_VERSION_NUMBER", f"#define SLURM_VERSION_NUMBER {number}"))
    (slurm / "config.h").write_text("#define MULTIPLE_SLURMD 1\n#define USE_ALIAS 1\n")
    return version, number


class NewerSlurm(unittest.TestCase):
    slurm = None

    def test_all_that_speaks_to_slurm_compiles(self):
        version, number = configure(self.slurm)
        print("Slurm", version, flush=True)
        plugins = sorted((SOURCES / "plugins/slurm/plugins").glob("*.cpp"))
        gateway = [SOURCES / f"plugins/slurm/gateway/{name}.cpp" for name in SLURM_FILES]
        for path in [*plugins, *gateway]:
            with self.subTest(path.name):
                done = subprocess.run(
                    ["g++", "-std=c++20", "-fsyntax-only", "-I", SOURCES, "-I", GENERATED,
                     "-isystem", self.slurm, "-include", "slurm/slurm_version.h",
                     "-include", "/dev/stdin", path],
                    input=f'static_assert(SLURM_VERSION_NUMBER == {number}, "the newer one");\n',
                    capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, 0, done.stderr[-4000:])


def main():
    with tempfile.TemporaryDirectory(prefix="nexa-newer-") as folder:
        NewerSlurm.slurm = fetch(Path(folder))
        if NewerSlurm.slurm is None:
            print(f"skipped: the sources of {RELEASE}'s Slurm cannot be had here")
            sys.exit(slurm_lab.SKIPPED)
        unittest.main()


if __name__ == "__main__":
    main()
