#!/usr/bin/env python3
"""Runs the simulations of `make demo`, summarizes them, and writes a page that links the reports.

Every number in the summary comes from the JSON output of nexa.
"""

import argparse
import html
import json
import os
import shlex
import string
import subprocess
import sys
import textwrap
from dataclasses import dataclass
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
SCENARIOS = Path(os.path.relpath(HERE.parents[1] / "configs/scenarios"))
DEFAULT_SCENARIO = SCENARIOS / "demo.yaml"
COMPARISON_SEEDS = 3
MATCHING = {"lowest_tier": "the simplest kind of node that fits",
            "fastest_first": "the fastest free node"}
# tests/cli/make_demo.py verifies this for the default scenario.
CAUSE = "CPU jobs then occupy the fast GPU nodes, and GPU jobs queue for them."

Document = dict[str, Any]


@dataclass
class Section:
    title: str
    text: str
    command: str
    name: str  # of the report and the JSON file
    data: tuple[str, ...] = ()


def duration(seconds: float) -> str:
    if seconds < 120:
        return f"{seconds:.0f} s"
    return f"{seconds / 60:.0f} minutes" if seconds < 7200 else f"{seconds / 3600:.1f} hours"


def describe_run(run: Document) -> str:
    finished = f"{run['jobs_finished']:,} of {run['jobs']:,} jobs finished"
    if repairs := [f"{repair['what']}, {repair['count']:,} times" for repair in run["repairs"]]:
        finished = f"The workload was repaired ({'; '.join(repairs)}). {finished}"
    validation = run.get("validation")
    if not validation:
        return f"{finished}. The scenario has no validation, so no result was verified."
    groups = validation["behaviours"]
    bad = [group for group in groups if group["intent"] != "honest"]
    nodes, bad_nodes = (sum(group["nodes"] for group in each) for each in (groups, bad))
    rejected = sum(group["replicas"]["invalid"] for group in bad)
    text = (f"{finished} on {nodes:,} nodes, of which {bad_nodes:,} were faulty or cheated. "
            f"nexapod rejected {rejected:,} of their results, and accepted "
            f"{validation['wrong_at_first']:,} wrong results, at "
            f"{validation['copies_per_job']:.2f} runs per job.")
    if validation["wrong_accepted"] != validation["wrong_at_first"]:
        text += f" After later audits, {validation['wrong_accepted']:,} remained wrong."
    convicted = sum(group["convicted"] for group in bad)
    # Convictions count identities, and a node that returns under a new name has several.
    if sum(group["identities"] for group in bad) > bad_nodes:
        text += f" It caught those nodes {convicted:,} times, as they returned under new names,"
    else:
        text += f" It caught {convicted:,} of those nodes,"
    if validation["undetected"]:
        text += f" missed {validation['undetected']:,},"
    text += f" and penalized {validation['honest_convicted']:,} honest nodes."
    if run["credits"]:
        honest = sum(group["earned"] for group in run["credits"]["behaviours"]
                     if group["intent"] == "honest")
        others = run["credits"]["paid"] - honest
        text += (f" Honest nodes earned {honest / 1e6:,.0f} credits, "
                 f"and the others {others / 1e6:,.0f}.")
    return text


def describe_comparison(comparison: Document, scores: list[str], cause: str) -> str:
    (variant,) = comparison["variants"]
    wait = variant["metrics"].get("wait_s.mean")
    if not wait:
        return "No job finished, so there are no waits to compare."
    own = "+".join(scores)
    text = (f"Jobs wait {duration(wait['baseline'])} on average if each takes "
            f"{MATCHING.get(own, f'a node by {own}')}, and {duration(wait['variant'])} if each "
            f"takes {MATCHING[variant['name']]} ({comparison['seeds']} seeds).")
    if wait["low"] is None or wait["low"] <= 0 <= wait["high"]:
        text += " These runs show no significant difference."
    elif wait["low"] > 0 and cause:
        text += f" {cause}"
    return text + "".join(f" Warning: {warning}." for warning in variant["warnings"])


def describe_replay(run: Document) -> str:
    match = run["site"]["fidelity"]
    return (f"On a real Slurm with emulated nodes, {match['jobs']:,} jobs waited "
            f"{duration(match['recorded_mean_wait_s'])} on average. The simulator's replay gives "
            f"{duration(match['mean_wait_s'])}, with a correlation of {match['correlation']:.2f} "
            "job by job. The model was developed with this recording, so expect larger errors "
            "elsewhere.")


class Demo:
    def __init__(self, nexa: Path, out: Path) -> None:
        self.nexa = nexa
        self.out = out

    def document(self, *arguments: str) -> Document:
        done = subprocess.run([self.nexa, *arguments, "--json"], stdout=subprocess.PIPE,
                              check=False)
        document: Document = json.loads(done.stdout or "{}")
        if done.returncode != 0:
            reason = document.get("error", {}).get("message", f"exit status {done.returncode}")
            sys.exit(f"demo: nexa failed: {reason}")
        return document

    def check(self, scenario: Path) -> None:
        """Runs without --json, so that nexa prints each error with its line."""
        if subprocess.call([self.nexa, "sim", "run", scenario, "--check"]) != 0:
            sys.exit(f"demo: cannot run {scenario}")

    def simulate(self, name: str, *arguments: object) -> tuple[Document, str]:
        """Writes NAME.html and NAME.json. Returns the results and the command."""
        words = ["sim", *map(str, arguments), "--report", str(self.out / f"{name}.html")]
        command = f"nexa {shlex.join(words)}"
        print(f"$ {command}", flush=True)
        results = self.document(*words)
        (self.out / f"{name}.json").write_text(json.dumps(results, indent=2), encoding="utf-8")
        return results, command

    def split_policy(self, policy: str) -> tuple[list[str], list[str]]:
        """The parts of a policy that rank nodes, and the other parts."""
        names = {entry["name"] for entry in self.document("policy", "list")["policies"]
                 if entry["kinds"] == ["score"]}
        parts = policy.split("+")
        scores = [part for part in parts if part.partition(":")[0] in names]
        return scores, [part for part in parts if part not in scores]

    def run_and_compare(self, scenario: Path) -> list[Section]:
        run, command = self.simulate("demo", "run", scenario, "--out", self.out / "demo.h5",
                                     "--csv", self.out / "demo")
        first = Section("Catching wrong results" if run.get("validation") else "The scenario",
                        describe_run(run), command, "demo", ("demo/jobs.csv", "demo.h5"))
        scores, rest = self.split_policy(run["policy"])
        other = "lowest_tier" if scores == ["fastest_first"] else "fastest_first"
        comparison, command = self.simulate(
            "matching", "compare", scenario, "--seeds", COMPARISON_SEEDS,
            "--variant", f"{other}:policy={'+'.join([*rest, other])}")
        cause = CAUSE if scenario.samefile(DEFAULT_SCENARIO) else ""
        return [first, Section("Matching jobs to nodes",
                               describe_comparison(comparison, scores, cause), command, "matching")]

    def replay_campus(self) -> Section:
        run, command = self.simulate("campus", "run", SCENARIOS / "campus.yaml")
        return Section("Replaying a real Slurm", describe_replay(run), command, "campus")

    def run_mesh(self) -> Section:
        run, command = self.simulate("mesh", "run", SCENARIOS / "mesh.yaml")
        return Section("A hostile mesh", describe_run(run), command, "mesh")


def index_page(sections: list[Section]) -> str:
    parts = []
    for section in sections:
        data = ", ".join(f'<a href="{name}">{name}</a>'
                         for name in (f"{section.name}.json", *section.data))
        parts.append(f"<section>\n<h2>{section.title}</h2>\n<p>{html.escape(section.text)}</p>\n"
                     f'<p><a class="report" href="{section.name}.html">Open the report</a> '
                     f"<small>Data: {data}</small></p>\n"
                     f"<pre>{html.escape(section.command)}</pre>\n</section>")
    template = string.Template((HERE / "index.html.in").read_text(encoding="utf-8"))
    return template.substitute(sections="\n".join(parts))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="build directory with cli/nexa")
    parser.add_argument("out", type=Path, help="directory for the reports")
    parser.add_argument("--scenario", type=Path, default=DEFAULT_SCENARIO,
                        help="scenario to run and compare (default: %(default)s)")
    arguments = parser.parse_args()
    arguments.out.mkdir(parents=True, exist_ok=True)
    # A failed run must not leave an old summary beside new reports.
    index = arguments.out / "index.html"
    index.unlink(missing_ok=True)

    demo = Demo(arguments.build / "cli/nexa", arguments.out)
    demo.check(arguments.scenario)
    summary = [*demo.run_and_compare(arguments.scenario), demo.replay_campus()]
    index.write_text(index_page([*summary, demo.run_mesh()]), encoding="utf-8")
    print("\nWhat the simulations show:")
    for section in summary:
        print("\n" + textwrap.fill(section.text, 80, initial_indent="* ", subsequent_indent="  "))
    print(f"\nOpen {index} for the charts, and for a larger mesh with many liars.")


if __name__ == "__main__":
    try:
        main()
    except OSError as failure:
        sys.exit(f"demo: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
