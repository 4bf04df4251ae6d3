#!/usr/bin/python3
"""Tries the default rules under many conditions, with attackers and with uneven honest nodes.

    conditions.py BUILD_DIR [--quick] [--only CONDITION] [--rules RULE_SET]

It needs h5py, and so Debian's Python.
"""
# `measure` and h5py have no type annotations.
# mypy: allow-untyped-calls

import json
import random
import statistics
import subprocess
import tempfile
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import h5py  # type: ignore[import]
import measure
import numpy

PAGE = Path(measure.ROOT, "docs", "benchmarks", "attacks.md")
TRAINING_SEEDS = range(1, 2)
UNSEEN_SEEDS = range(2000001, 2000005)
NODES_PER_GROUP = 50
AMPLE_CORES = 256
FINALISTS = 3
COMBINATIONS = 16

Settings = dict[str, Any]


@dataclass(frozen=True)
class Condition:
    jobs: int = 50000
    load: float = 0.3
    run_times: tuple[str, str] = ("1m", "10m")
    wide_share: float = 0
    wide_shape: tuple[str, int] = ("cores", 4)
    trusted_cores: int = AMPLE_CORES
    has_churn: bool = False
    has_free_accounts: bool = False


CONDITIONS = {
    "base": Condition(),
    "a fifth of the jobs on 4 cores": Condition(wide_share=0.2, load=0.15),
    "a fifth of the jobs on 8 slots": Condition(wide_share=0.2, wide_shape=("slots", 8), load=0.15),
    "jobs of 1 s": Condition(run_times=("1s", "1s")),
    "jobs of 10 s to 10 h": Condition(run_times=("10s", "10h")),
    "load 0.1": Condition(load=0.1),
    "load 0.6": Condition(load=0.6),
    "load 0.9": Condition(load=0.9),
    "churn": Condition(has_churn=True),
    "4 trusted cores": Condition(trusted_cores=4),
    "no trusted tier": Condition(trusted_cores=0),
    "young mesh": Condition(jobs=10000),
    "free accounts": Condition(has_free_accounts=True)}
UNLIKE: list[Settings] = [{"cores": 1, "speed": 0.7}, {"cores": 2}, {"cores": 2, "speed": 1.3},
                          {"cores": 8}]
# The first kind is the steady one.
UNEVEN: list[Settings] = [
    {"cores": 4}, {"cores": 4, "speed": 0.5}, {"cores": 4, "speed": 2},
    *({"cores": 4, "behaviours": [{"kind": "straggler", "rate": rate, "slowdown": slowdown}]}
      for rate, slowdown in ((0.1, 3.5), (0.6, 2)))]
GREEDY: list[Settings] = [
    {"cores": 0.5}, {"cores": 1.5}, {"cores": 4}, {"cores": 2, "speed": 0.3}, {"rejoin_after": 10},
    {"cores": 2}, {"cores": 2, "delay": 2, "delays_checks": True}, {"lie_rate": 0.02},
    *({"delay": delay, "delayed": share, "delays_checks": checks}
      for delay, share in ((1.3, 1), (4, 1), (1.3, 0.3), (4, 0.3), (4, 0.03))
      for checks in (False, True)),
    {"delay": 3, "honest_results": 100}, {"delay": 3, "honest_results": 40, "rejoin_after": 60}]
HARMFUL: list[Settings] = [
    {"lie_rate": rate, "when_outvoted": then}
    for rate in (0.02, 0.06, 0.2) for then in ("stops", "rejoins")]


def combination(seed: int) -> tuple[str, Condition]:
    """Draws all conditions at once."""
    pick = random.Random(seed).choice
    has_churn = pick([False, False, True])
    # A job that outlasts its node's uptime costs more than it pays, and leaves no honest profit.
    lengths = [("1s", "1s"), ("1s", "3s"), ("1m", "10m")] + ([] if has_churn else [("10s", "10h")])
    one = Condition(jobs=pick([10000, 30000]), load=pick([0.1, 0.3, 0.6, 0.9]),
                    run_times=pick(lengths), wide_share=pick([0, 0.05, 0.2, 0.6]),
                    wide_shape=pick([("cores", 2), ("cores", 4), ("cores", 4), ("slots", 8)]),
                    trusted_cores=pick([0, 8, AMPLE_CORES]), has_churn=has_churn,
                    has_free_accounts=pick([False, False, True]))
    unit, count = one.wide_shape
    parts = [f"{one.jobs:,} jobs of " + " to ".join(dict.fromkeys(one.run_times)),
             f"{one.wide_share:.0%} on {count} {unit}" * (one.wide_share > 0),
             f"load {one.load}", f"{one.trusted_cores} trusted cores", "churn" * has_churn,
             "free accounts" * one.has_free_accounts]
    return ", ".join(filter(None, parts)), one


def paid_work(path: Path, column: str) -> tuple[Any, Any, Any, Any]:
    """Of the valid replicas on untrusted nodes: a column, its enum, the pay and the work."""
    with h5py.File(path) as file:
        replicas = file["replicas"]
        valid = h5py.check_enum_dtype(replicas["state"].dtype)["valid"]
        paid = (replicas["state"][:] == valid) & (replicas["trusted"][:] == 0)
        return (replicas[column][:][paid], h5py.check_enum_dtype(replicas[column].dtype),
                replicas["pay_microcredits"][:][paid], replicas["work_us"][:][paid])


def mean(runs: list[Settings], section: str, figure: str) -> float:
    return statistics.fmean(run[section][figure] or 0 for run in runs)


class Bench:
    def __init__(self, nexa: str, folder: Path, rules: str) -> None:
        self.nexa, self.folder, self.rules = str(Path(nexa).resolve()), folder, rules
        self.details: list[str] = []

    def scenario(self, condition: Condition, kinds: list[Settings]) -> Settings:
        """Also writes the platform."""
        groups = [{"name": f"g{number}", "count": NODES_PER_GROUP, "owners": NODES_PER_GROUP,
                   "owner": f"g{number}", "tier": "cpu", "memory": "8 GiB", "declared_speed": 1,
                   **kind} for number, kind in enumerate(kinds)]
        mix = [{"share": 1 - condition.wide_share},
               dict([("share", condition.wide_share), condition.wide_shape])]
        scenario: Settings = {
            "name": "mesh", "platform": "platform.yaml", "credits": {},
            "economy": {"cost": 0.5, "probation_jobs": 0, "registration_fee": 0},
            "validation": {"policy": "adaptive", "target_nresults": 1, "rules": self.rules},
            "workload": {"synthetic": {
                "jobs": condition.jobs, "load": condition.load, "limit": 4, "users": 3,
                "min_run_time": condition.run_times[0], "max_run_time": condition.run_times[1],
                "tier": "cpu", "mix": [kind for kind in mix if kind["share"]]}}}
        if condition.has_churn:
            scenario["availability"] = [{"group": group["name"], "mean_up": "4h", "mean_down": "1h"}
                                        for group in groups]
        if condition.trusted_cores:
            groups.append({"name": "office", "count": 2, "owner": "office", "tier": "hpc",
                           "cores": condition.trusted_cores // 2, "memory": "64 GiB"})
            scenario["validation"] |= {"policy": "arbitrated", "trusted_tier": "hpc"}
        (self.folder / "platform.yaml").write_text(json.dumps({"name": "mesh", "groups": groups}))
        return scenario

    def run(self, scenarios: list[Settings]) -> list[Settings]:
        files = [self.folder / f"{number}.yaml" for number in range(len(scenarios))]
        for file, scenario in zip(files, scenarios):
            file.write_text(json.dumps(scenario))
        document = json.loads(subprocess.check_output(
            [self.nexa, "sim", "run", *files, "--json", "--quiet"], cwd=self.folder))
        return [one["run"] for one in document["runs"]]

    def best_attack(self, condition: Condition, strategies: list[Settings],
                    figure: tuple[str, str], finalists: int = 1) -> list[Settings]:
        """The runs on unseen seeds of the finalist with the highest figure there."""
        base = self.scenario(condition, UNLIKE)
        shared = {"gang": 40, "keeps_owner": not condition.has_free_accounts}
        tried = [(strategy, seed) for strategy in strategies for seed in TRAINING_SEEDS]
        runs = self.run([base | {"attacker": shared | one, "seed": seed} for one, seed in tried])
        scores = [mean([run for run, (one, _) in zip(runs, tried) if one is strategy], *figure)
                  for strategy in strategies]
        finals = {number: self.run([base | {"attacker": shared | strategies[number], "seed": seed,
                                            "outputs": {"hdf5": f"{number}-{seed}.h5"}}
                                    for seed in UNSEEN_SEEDS])
                  for number in sorted(range(len(scores)), key=lambda i: -scores[i])[:finalists]}
        best = max(finals, key=lambda number: mean(finals[number], *figure))
        self.details.append(f"  {json.dumps(strategies[best])}, of "
                            + " ".join(f"{x:.3g}" for x in scores))
        return finals[best]

    def attacker_pay(self, runs: list[Settings]) -> float:
        """The attacker's pay per unit of work, relative to that of the other nodes."""
        totals = numpy.zeros((2, 2))
        for run in runs:
            behaviours, names, *amounts = paid_work(self.folder / run["files"][0], "behaviour")
            totals += [numpy.bincount(behaviours == names["attacker"], one, 2) for one in amounts]
        honest, attacker = totals[0] / totals[1]
        return float(attacker / honest)

    def honest(self, condition: Condition) -> tuple[float, float, int]:
        """The lowest relative pay for work, the 99.9th percentile of turnaround, convictions."""
        base = self.scenario(condition, UNEVEN)
        del base["economy"]  # or slow nodes would leave, for their costs
        runs = self.run([base | {"seed": seed, "outputs": {"hdf5": f"{seed}.h5"}}
                         for seed in UNSEEN_SEEDS])
        totals = numpy.zeros((2, len(UNEVEN)))
        turnarounds = []
        for seed in UNSEEN_SEEDS:
            machines, _, *amounts = paid_work(self.folder / f"{seed}.h5", "machine")
            totals += [numpy.bincount(machines // NODES_PER_GROUP, one, len(UNEVEN))
                       for one in amounts]
            with h5py.File(self.folder / f"{seed}.h5") as file:
                turnarounds.append(file["jobs/end_us"][:] - file["jobs/submit_us"][:])
        rates = totals[0] / totals[1]
        self.details.append(f"  credits per core hour of work: {(3600 * rates).round(3)}")
        return (float(rates[1:].min() / rates[0]),
                float(numpy.percentile(numpy.concatenate(turnarounds), 99.9)),
                sum(run["validation"]["honest_convicted"] for run in runs))

    def row(self, name: str, condition: Condition) -> list[str]:
        self.details.append(name)
        greedy = self.best_attack(condition, GREEDY, ("attack", "profit_ratio"), FINALISTS)
        attacker_pay = self.attacker_pay(greedy)
        harmful = self.best_attack(condition, HARMFUL, ("validation", "wrong_share"))
        pay, ample, convicted = self.honest(condition)
        _, scarce, more = self.honest(replace(condition, trusted_cores=2))
        if condition.trusted_cores != AMPLE_CORES:
            scarce, ample = ample, self.honest(replace(condition, trusted_cores=AMPLE_CORES))[1]
        convicted += more + sum(run["attack"]["honest_penalized"] for run in greedy + harmful)
        return [name, f"{mean(greedy, 'attack', 'profit_ratio'):.2f}", f"{attacker_pay:.2f}",
                f"{pay:.2f}", f"{scarce / ample:.2f}",
                f"{1e4 * mean(harmful, 'validation', 'wrong_share'):.0f}",
                f"{1e4 * mean(harmful, 'attack', 'wrong_floor'):.0f}", str(convicted)]


def main() -> None:
    conditions = CONDITIONS | dict(map(combination, range(COMBINATIONS)))
    parser = measure.parser(__doc__)
    parser.add_argument("--only", action="append", choices=conditions, help="do not publish")
    parser.add_argument("--rules", default="measured", help="any other is not published")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        bench = Bench(measure.nexa_of(arguments.build), Path(folder), arguments.rules)
        rows = [bench.row(name, replace(condition, jobs=1000) if arguments.quick else condition)
                for name, condition in conditions.items() if name in (arguments.only or conditions)]
    table = measure.table(["condition", "profit ratio", "attacker's pay", "lowest pay",
                           "turnaround", "wrong in 10,000", "floor", "honest penalized"], rows)
    is_partial = arguments.quick or arguments.only or arguments.rules != "measured"
    measure.publish("conditions", table, is_partial, bench.details, str(PAGE))


if __name__ == "__main__":
    measure.run_main(main)
