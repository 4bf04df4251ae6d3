#!/usr/bin/env python3
"""Measures four ratios of the simulator's speed, in the build of `make demo`.

    ratios.py BUILD_DIR [--quick] [--release NEXA]
"""
# `inputs` and `measure` have no type annotations.
# mypy: allow-untyped-calls

import json
import statistics
from collections.abc import Sequence
from pathlib import Path

import inputs
import measure
from compare import check_same
from mesh import Mesh

ROUNDS = 7

Run = tuple[float, str]  # microseconds of CPU time per replica, and the hash of all decisions


def per_replica(command: Sequence[str]) -> Run:
    cost = measure.run(command)
    summary = json.loads(cost.output)
    return 1e6 * cost.cpu / summary["replicas"], summary["command_hash"]


def alternate(first: Sequence[str], second: Sequence[str]) -> tuple[Run, Run]:
    """The round with the median ratio. A virtual machine's speed changes between rounds."""
    rounds = [(per_replica(first), per_replica(second)) for _ in range(ROUNDS)]
    return sorted(rounds, key=lambda pair: pair[0][0] / pair[1][0])[ROUNDS // 2]


def row(name: str, time: float, base: float, target: float, unit: str = "µs") -> list[str]:
    return [name, f"{time:.1f} {unit}", f"{base:.1f} {unit}", f"**{time / base:.2f}x**",
            f"{target}x"]


def scale_row(mesh: Mesh, jobs: int) -> list[str]:
    def time_of(nodes: int, count: int, runs: int) -> list[float]:
        command = measure.sim_run(mesh.nexa, mesh.scenario(nodes, count, 0.3))
        return [per_replica(command)[0] for _ in range(runs)]

    before, large, after = time_of(300, jobs, 3), time_of(jobs, 10 * jobs, 1), time_of(300, jobs, 3)
    return row(f"{10 * jobs:,} jobs on {jobs:,} nodes, to {jobs:,} jobs on 300", large[0],
               statistics.median(before + after), 1.5)


def formula_row(mesh: Mesh, jobs: int) -> list[str]:
    scenario = mesh.scenario(3000, jobs, 0.3)
    formula, compiled = alternate(*(
        measure.sim_run(mesh.nexa, scenario, "--policy", f"easy+{score}")
        for score in ("formula_score:value=(-price)", "cheapest_first")))
    if formula[1] != compiled[1]:
        raise measure.Failure("the formula decides differently than cheapest_first")
    return row("a formula, to the same score in C++", formula[0], compiled[0], 1.2)


def release_rows(mesh: Mesh, release: str, jobs: int) -> list[list[str]]:
    rows = []
    for nodes in (300, 10_000):
        scenario = mesh.scenario(nodes, jobs, 0.3)
        new, old = alternate(*(measure.sim_run(nexa, scenario) for nexa in (mesh.nexa, release)))
        rows.append(row(f"the default rules on {nodes:,} nodes, to the release's", new[0], old[0],
                        1.1))
    return rows


def easy_row(mesh: Mesh, build: str, jobs: int) -> list[str]:
    trace = inputs.kth_repeated(jobs, str(Path(build, "bench", "data")))
    commands = [measure.replay(mesh.nexa, trace, "cores:100", "easy"),
                [measure.program(build, "bench", "reference_easy"), trace, "100"]]
    rounds = [[measure.run(command) for command in commands] for _ in range(2 * ROUNDS + 1)]
    check_same(*(json.loads(cost.output) for cost in rounds[0]))
    ours, theirs = (1000 * statistics.median(cost.wall for cost in costs)
                    for costs in zip(*rounds, strict=True))
    return row(f"{jobs:,} jobs under plain EASY, to the baseline", ours, theirs, 1.7, "ms")


def main() -> None:
    parser = measure.parser(__doc__)
    parser.add_argument("--release", help="the nexa of a release, built with the same preset")
    arguments = parser.parse_args()
    mesh = Mesh(arguments.build)
    facts = measure.machine(mesh.nexa)
    jobs = 2_000 if arguments.quick else 100_000
    rows = [scale_row(mesh, jobs), formula_row(mesh, jobs),
            *(release_rows(mesh, arguments.release, jobs) if arguments.release else []),
            easy_row(mesh, arguments.build, 10 * jobs)]
    table = measure.table(["comparison", "time", "base", "ratio", "target"], rows)
    measure.publish("ratios", f"{table}\n\n{measure.machine_line(facts)}",
                    arguments.quick or not arguments.release)


if __name__ == "__main__":
    measure.run_main(main)
