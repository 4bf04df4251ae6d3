#!/usr/bin/env python3
"""`nexa node suspects` on a synthetic export of sacct, against reading it for a simulation.

usage: suspects.py BUILD_DIRECTORY [--quick]
"""
# `measure` has no type annotations.
# mypy: allow-untyped-calls

import random
import tempfile
import time
from pathlib import Path

import measure


def write_record(path: Path, jobs: int, nodes: int) -> None:
    """n17 crashes a fifth of its jobs from the 11th day on, and n42 is 30 % slower."""
    draw = random.Random(1)
    with open(path, "w", encoding="utf-8") as file:
        file.write("JobID|User|Submit|Start|ElapsedRaw|State|ExitCode|NCPUS|NodeList|JobName\n")
        for job in range(1, jobs + 1):
            program, width = draw.randrange(nodes // 2), draw.choice((1, 1, 1, 4))
            first = draw.randrange(1, nodes + 2 - width)
            used = range(first, first + width)
            start = time.strftime("%FT%T", time.gmtime(1_793_491_200 + 2_592_000 * job // jobs))
            elapsed = (600 + program % 9 * 300) * draw.gauss(1.3 if 42 in used else 1, 0.05)
            ending = "FAILED|1:0" if draw.random() < 0.03 else "COMPLETED|0:0"
            if 17 in used and job > jobs // 3 and draw.random() < 0.2:
                ending = "FAILED|0:11"
            place = f"n[{first}-{used[-1]}]" if width > 1 else f"n{first}"
            file.write(f"{job}|user{program}|{start}|{start}|{elapsed:.0f}|{ending}|{width}|"
                       f"{place}|run-{job}\n")


def main() -> None:
    given = measure.parser(__doc__).parse_args()
    nexa = measure.nexa_of(given.build)
    machine = measure.machine_line(measure.machine(nexa))
    with tempfile.TemporaryDirectory(prefix="nexa-suspects-") as directory:
        path = Path(directory) / "jobs.txt"
        write_record(path, *((20_000, 100) if given.quick else (1_000_000, 5000)))
        check = ["sim", "run", "--check", "--platform", "cores:20000", "--workload"]
        ranking, reading = (min(measure.run([nexa, *command, str(path)]).wall for _ in range(3))
                            for command in (["node", "suspects"], check))
    table = measure.table(["ranking", "reading", "ratio"], [
        [measure.seconds(ranking), measure.seconds(reading), f"{ranking / reading:.1f}"]])
    measure.publish("suspects", f"{table}\n\n{machine}", given.quick)


if __name__ == "__main__":
    measure.run_main(main)
