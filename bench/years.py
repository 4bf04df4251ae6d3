#!/usr/bin/env python3
"""What a long life costs nexad: start-up, memory, pauses of the event loop, and disk space.

usage: years.py BUILD_DIRECTORY [--quick]

Needs the targets nexa, nexad and years, and 15 GB in the temporary directory.
"""

import os
import re
import socket
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import measure

# The shared helpers have no annotations.
bench: Any = measure

STARTS = 5
PACKING_DELAY_S = 600
MESH = """\
name: bench.example/years
nodes: [{{name: "centre-[1-2]", tier: hpc, owner: centre, cores: 8, memory: 16 GiB}}]
validation: {{trusted_tier: hpc{validation}}}
agents: {{}}
welcome: 1000000000
"""
ONE_LINE_JOBS = """\
name: line
command: [sh, -c, "echo $NEXA_ARRAY_INDEX > out.txt"]
outputs: [out.txt]
time_limit: 1m
"""


@dataclass
class Hour:
    jobs: int
    in_memory: int
    paged: int
    longest_pause_s: float


@contextmanager
def running(build: str, cluster: Path, state: Path) -> Iterator[tuple[float, float]]:
    """Starts nexad. Gives the seconds until it is ready, and its peak memory in MiB by then."""
    notify = state.with_suffix(".notify")
    notify.unlink(missing_ok=True)
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind(str(notify))
        manager.settimeout(600)
        begun = time.perf_counter()
        with subprocess.Popen([bench.program(build, "cli", "nexad"), "--state", state, "--socket",
                               state.with_suffix(".socket"), "--cluster", cluster],
                              env={**os.environ, "NOTIFY_SOCKET": str(notify)},
                              stderr=subprocess.DEVNULL) as daemon:
            try:
                manager.recv(100)
                seconds = time.perf_counter() - begun
                status = Path(f"/proc/{daemon.pid}/status").read_text(encoding="ascii")
                yield seconds, int(re.findall(r"VmHWM:\s+(\d+)", status)[0]) / 1024
            finally:
                daemon.terminate()


def live(build: str, state: Path, jobs: int, backlog: int = 0, validation: str = "") -> list[Hour]:
    cluster = state.with_suffix(".yaml")
    cluster.write_text(MESH.format(validation=validation), encoding="ascii")
    lines = subprocess.check_output([bench.program(build, "bench", "years"), cluster, state,
                                     str(jobs), str(backlog)], text=True).splitlines()
    return [Hour(int(a), int(b), int(c), float(d)) for a, b, c, d in map(str.split, lines)]


def start_rows(build: str, work: Path, few: int) -> list[list[str]]:
    states = [work / f"after-{jobs}" for jobs in (few, 10 * few)]
    hours = [live(build, state, jobs) for state, jobs in zip(states, (few, 10 * few))]
    runs: list[list[tuple[float, float]]] = [[], []]
    for _ in range(STARTS):  # in turns, so that both see the same load
        for state, figures in zip(states, runs):
            with running(build, state.with_suffix(".yaml"), state) as measured:
                figures.append(measured)
    seconds, mib = ([min(run[part] for run in figures) for figures in runs] for part in (0, 1))
    label = f"after {few:,} and {10 * few:,} jobs"
    return [[f"revisable jobs, {label}", *(f"{one[-1].paged:,}" for one in hours), "", ""],
            [f"time to start, {label}", *map(bench.seconds, seconds),
             f"{seconds[1] / seconds[0]:.1f}x", "1.5x"],
            [f"memory, {label}", *(f"{one:.0f} MiB" for one in mib), f"{mib[1] / mib[0]:.1f}x",
             "1.5x"]]


def pause_rows(build: str, work: Path, many: int) -> list[list[str]]:
    """The median over the last six hours of each hour's longest pause."""
    def pause(name: str, jobs: int, backlog: int, window: int) -> float:
        hours = live(build, work / name, jobs + 40_000, backlog, f", vest_results: {window}")
        return statistics.median(hour.longest_pause_s for hour in hours[-6:])

    # Each job has two results, so a window of 2 on 1,000 nodes holds 1,000 jobs.
    pauses = {"revisable": [pause(f"revisable-{n}", n, 0, n // 500) for n in (1000, many)],
              "waiting": [pause(f"waiting-{n}", 0, n, 2) for n in (1000, many)]}
    return [[f"longest pause, with 1,000 and {many:,} {kind} jobs", *map(bench.seconds, times),
             f"{times[1] / times[0]:.1f}x", "3x"] for kind, times in pauses.items()]


def usage_of(state: Path) -> dict[str, tuple[int, int]]:
    """Bytes on the disk and inodes, by the entries of the state directory."""
    usage = {}
    for entry in state.iterdir():
        files = [path.lstat() for path in (entry, *entry.rglob("*"))]
        usage[entry.name] = sum(file.st_blocks * 512 for file in files), len(files)
    return usage


class RealJobs:
    """The disk space of jobs with a one-line output that really run."""

    def __init__(self, build: str, work: Path, jobs: int) -> None:
        self.build, self.state, self.jobs = build, work / "real", jobs
        self.cluster = Path(bench.ROOT) / "configs/local.yaml"
        with running(build, self.cluster, self.state):
            pass
        self.empty = usage_of(self.state)
        job = work / "line.yaml"
        job.write_text(ONE_LINE_JOBS + f"array: 1-{jobs}\n", encoding="ascii")
        with running(build, self.cluster, self.state):
            self.nexa("credit", "grant", os.environ.get("USER", "root"), "1000000")
            self.nexa("submit", str(job), "--wait")
        self.finished = time.monotonic()

    def nexa(self, *words: str) -> None:
        subprocess.run([bench.nexa_of(self.build), *words, "--socket",
                        self.state.with_suffix(".socket")], check=True, capture_output=True)

    def table(self) -> str:
        time.sleep(max(0.0, self.finished + PACKING_DELAY_S + 5 - time.monotonic()))
        with running(self.build, self.cluster, self.state):
            while any((self.state / "jobs").iterdir()):
                time.sleep(1)
            time.sleep(5)  # for the list index
        grown = {name: [(now - before) / self.jobs for now, before
                        in zip(used, self.empty.get(name, (0, 0)))]
                 for name, used in usage_of(self.state).items()}
        grown["all"] = [sum(parts) for parts in zip(*grown.values())]
        return str(bench.table(
            ["per finished job", "kB", "inodes"],
            [[name if name == "all" else f"`{name}`", f"{size / 1000:.1f}", f"{inodes:.1f}"]
             for name, (size, inodes) in sorted(grown.items(), key=lambda item: item[1])
             if size >= 100]))


def main() -> None:
    given = bench.parser(__doc__).parse_args()
    machine = bench.machine(bench.nexa_of(given.build))
    scale = 10_000 if given.quick else 100_000
    with tempfile.TemporaryDirectory(prefix="nexa-years-") as name:
        work = Path(name)
        real = None if given.quick else RealJobs(given.build, work, 2000)
        rows = []
        for measure_rows in (pause_rows, start_rows):
            measured = measure_rows(given.build, work, scale)
            print(*map("; ".join, measured), sep="\n", flush=True)  # the next part takes long
            rows += measured
        parts = [bench.machine_line(machine),
                 bench.table(["", "small", "large", "ratio", "target"], rows)]
        parts += [real.table()] if real else []
    bench.publish("years", "\n\n".join(parts), given.quick)


if __name__ == "__main__":
    bench.run_main(main)
