#!/usr/bin/env python3
"""Searches the attacker's best strategies against the default rules, and runs them on unseen seeds.

    best_responses.py BUILD_DIR [--quick] [--journals DIR]
"""
# `measure` has no type annotations.
# mypy: allow-untyped-calls

import json
import re
import statistics
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import measure

STUDIES = Path(measure.ROOT, "configs", "attacks", "search")
PAGE = Path(measure.ROOT, "docs", "benchmarks", "attacks.md")
USERS = (1, 3, 30)
UNSEEN_SEEDS = ("--seed", "2000001", "--seeds", "4")

Run = dict[str, Any]


class Search:
    def __init__(self, nexa: str, folder: Path, quick: bool) -> None:
        self.nexa, self.folder, self.quick = str(Path(nexa).resolve()), folder, quick

    def call(self, *words: str) -> str:
        return subprocess.run([self.nexa, *words, "--quiet"], cwd=self.folder, check=True,
                              stdout=subprocess.PIPE, text=True).stdout

    def best_scenario(self, name: str, users: int) -> str:
        """Searches, or goes on with a search that the folder has the journal of."""
        text = (STUDIES / f"{name}.yaml").read_text().replace("../../", f"{STUDIES.parents[1]}/")
        text, count = re.subn(r"\busers: 3\b", f"users: {users}", text)
        if count != 1:
            raise measure.Failure("a search's workload must have 'users: 3'")
        text = text.replace(f"\nname: {name}\n", f"\nname: {name}-{users}\n")
        study = self.folder / f"{name}-{users}.yaml"
        study.write_text(re.sub(r"jobs: \d+", "jobs: 2000", text) if self.quick else text)
        self.call("tune", str(study), "--resume", "--accept-changes")
        self.call("tune", "apply", str(study), "--scenario", "best.yaml")
        return (self.folder / "best.yaml").read_text()

    def runs(self, scenario: str) -> list[Run]:
        (self.folder / "run.yaml").write_text(scenario)
        document = json.loads(self.call("sim", "run", "run.yaml", *UNSEEN_SEEDS, "--json"))
        return list(document["scenarios"][0]["summary"]["runs"])


def mean(runs: list[Run], section: str, figure: str) -> float:
    return statistics.fmean(run[section][figure] for run in runs)


def row(users: int, harmful: list[Run], greedy: list[Run]) -> list[str]:
    wrong = mean(harmful, "validation", "wrong_share")
    floor = mean(harmful, "attack", "wrong_floor")
    return [str(users), f"{mean(greedy, 'attack', 'profit_ratio'):.3f}", f"{1e4 * wrong:.1f}",
            f"{1e4 * floor:.1f}", f"{wrong / floor:.2f}",
            f"{mean(harmful, 'validation', 'copies_per_job_steady'):.3f}",
            str(sum(run["attack"]["honest_penalized"] for run in harmful + greedy))]


def report(search: Search) -> tuple[str, list[str]]:
    """The section of the page, and the strategies that it leaves out."""
    best = {(name, users): search.best_scenario(name, users)
            for name in ("profit", "wrong") for users in USERS}
    rows = [row(users, search.runs(best["wrong", users]), search.runs(best["profit", users]))
            for users in USERS]
    table = measure.table(["users", "profit ratio", "wrong in 10,000", "floor", "ratio to floor",
                           "replicas per job", "honest penalized"], rows)
    strategies = [(users, f"- With `users: {users}`, `{name}.yaml` finds `{line}`.")
                  for (name, users), scenario in best.items()
                  for line in scenario.splitlines() if line.startswith("attacker:")]
    return ("\n".join([table, "", *(line for users, line in strategies if users == 3)]),
            [line for users, line in strategies if users != 3])


def main() -> None:
    parser = measure.parser(__doc__)
    parser.add_argument("--journals", help="keep the studies' journals here, and go on with them")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(arguments.journals or temporary)
        folder.mkdir(parents=True, exist_ok=True)
        text, others = report(Search(measure.nexa_of(arguments.build), folder, arguments.quick))
    measure.publish("best-responses", text, arguments.quick, others, str(PAGE))


if __name__ == "__main__":
    measure.run_main(main)
