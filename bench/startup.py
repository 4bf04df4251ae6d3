#!/usr/bin/env python3
"""Start-up time and memory of nexad after 10,000 and after 100,000 finished jobs.

usage: startup.py BUILD_DIRECTORY [--jobs N] [--interval SECONDS] [--cluster FILE]

Needs the targets nexad and state_history. Exits with 1 if either figure has more than doubled.
"""

import argparse
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

SOURCES = Path(__file__).resolve().parent.parent
STARTS = 5
FEW_JOBS = 10_000  # enough to fill the vesting windows of the default cluster


def start(nexad: Path, cluster: Path, state: Path) -> tuple[float, float]:
    """Seconds until nexad reports that it is ready, and its peak memory in MiB."""
    notify = state / "notify"
    notify.unlink(missing_ok=True)
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind(str(notify))
        manager.settimeout(600)
        begun = time.perf_counter()
        with subprocess.Popen([nexad, "--state", state, "--socket", state / "socket", "--cluster",
                               cluster], env={**os.environ, "NOTIFY_SOCKET": str(notify)},
                              stderr=subprocess.DEVNULL) as daemon:
            try:
                manager.recv(100)
                seconds = time.perf_counter() - begun
                status = Path(f"/proc/{daemon.pid}/status").read_text(encoding="ascii")
            finally:
                daemon.terminate()
    return seconds, int(re.findall(r"VmHWM:\s+(\d+)", status)[0]) / 1024


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("build", type=Path)
    parser.add_argument("--jobs", type=int, default=100_000)
    parser.add_argument("--interval", type=int, default=10, help="seconds between two jobs")
    parser.add_argument("--cluster", type=Path, default=SOURCES / "configs/local.yaml")
    given = parser.parse_args()

    with tempfile.TemporaryDirectory(prefix="nexa-startup-") as work:
        states = {jobs: Path(work) / str(jobs) for jobs in (FEW_JOBS, given.jobs)}
        live = {jobs: subprocess.check_output(
            [given.build / "bench/state_history", given.cluster, state, str(jobs),
             str(given.interval)], text=True).split() for jobs, state in states.items()}
        runs: dict[int, list[tuple[float, float]]] = {jobs: [] for jobs in states}
        for _ in range(STARTS):  # in turns, so that both see the same load
            for jobs, state in states.items():
                runs[jobs].append(start(given.build / "cli/nexad", given.cluster, state))
        best = {jobs: [min(figures) for figures in zip(*runs[jobs])] for jobs in states}

        print("finished jobs  live jobs  vesting  start-up s  peak MiB  snapshot MiB")
        for jobs, state in states.items():
            snapshot = (state / "snapshot").stat().st_size / 2**20
            print(f"{jobs:13}  {live[jobs][0]:>9}  {live[jobs][1]:>7}  {best[jobs][0]:10.3f}"
                  f"  {best[jobs][1]:8.1f}  {snapshot:12.1f}")
    ratios = [late / early for early, late in zip(best[FEW_JOBS], best[given.jobs])]
    print(f"ratios: start-up time {ratios[0]:.2f}, memory {ratios[1]:.2f}")
    return int(max(ratios) > 2)


if __name__ == "__main__":
    sys.exit(main())
