"""How fast a study gets with more ranks of MPI, and what the first rank spends per run.

usage: ranks.py BUILD [--quick]     with mpirun
"""

import json
import resource
import statistics
import tempfile
import time
from pathlib import Path

import measure

# Runs of this many jobs take about a quarter of a second, and those of one job nearly nothing.
JOBS = 100_000
REPETITIONS = 3
EMPTY_RANKS = 8


def study(folder, jobs, runs):
    """One value to tune, and points enough to keep all ranks busy at any time."""
    (folder / "study.yaml").write_text(json.dumps({
        "name": "ranks", "journal": str(folder / "study.jsonl"),
        "scenario": {"platform": "cores:256", "workload": {"synthetic": {"jobs": jobs}}, "policy": {
            "backfill": "easy", "order": {"name": "formula", "key": "(limit ^ a)",
                                          "a": {"tune": {"from": 0, "to": 1}}}}},
        "baselines": {"FCFS": {"policy": "fcfs+easy"}},
        "training": [{"name": "drawn", "seeds": 8}],
        "objectives": [{"minimize": "makespan_s"}],
        "search": {"sampler": "random", "runs": runs, "batch": 50, "first_blocks": 8,
                   "finalists": 1}}), encoding="utf-8")


def tune(nexa, ranks, jobs, runs):
    """Seconds that the study took, its runs, and those that the first rank computed meanwhile."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        study(folder, jobs, runs)
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        begin = time.perf_counter()
        output = measure.run(["mpirun", "--allow-run-as-root", "--oversubscribe", "-n", str(ranks),
                              nexa, "tune", folder / "study.yaml", "--json", "--quiet"]).output
        wall = time.perf_counter() - begin
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
    processor = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return wall, json.loads(output)["runs"], processor


def rate(nexa, ranks, jobs, runs, repetitions):
    """Runs per second, start of the ranks included: the median of several studies."""
    return statistics.median(done / wall for wall, done, _ in
                             (tune(nexa, ranks, jobs, runs) for _ in range(repetitions)))


def main():
    arguments = measure.parser(__doc__).parse_args()
    nexa = measure.nexa_of(arguments.build)
    facts = measure.machine(nexa)
    repetitions = 1 if arguments.quick else REPETITIONS
    rates = {ranks: rate(nexa, ranks, JOBS, 400, repetitions) for ranks in (1, 2)}
    _, runs, processor = tune(nexa, EMPTY_RANKS, 1, 20_000)
    each = processor / runs
    text = (f"A study makes {rates[1]:.1f} runs per second on one rank, and {rates[2]:.1f} on two. "
            f"An empty run on {EMPTY_RANKS} ranks costs {each * 1e3:.2f} ms of CPU time in all."
            f"\n\n{measure.machine_line(facts)}")
    measure.publish("ranks", text, arguments.quick)


if __name__ == "__main__":
    measure.run_main(main)
