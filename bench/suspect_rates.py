#!/usr/bin/env python3
"""The hits and false alarms of `nexa node suspects` on recorded workloads with injected faults.

usage: suspect_rates.py BUILD_DIRECTORY [--quick]     with the traces in $NEXA_TRACES_DIR/swf

The traces do not name nodes, so a simulation under EASY backfill starts and places the jobs.
"""
# `inputs` and `measure` have no type annotations.
# mypy: allow-untyped-calls

import csv
import gzip
import json
import math
import random
import tempfile
import time
from collections import Counter, defaultdict
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

import inputs
import measure

# The trace, its nodes, and the cores of each.
SITES = {"KTH-SP2": (inputs.KTH, 100, 1),
         "HPC2N": ("HPC2N-2002-2.1-cln", 120, 2),
         "SDSC-BLUE": ("SDSC-BLUE-2000-4.2-cln", 144, 8),
         "LLNL-Thunder": ("LLNL-Thunder-2007-1.1-cln", 1002, 4),
         "RICC": ("RICC-2010-2", 1024, 8)}
ENDINGS = {0: "FAILED|1:0", 1: "COMPLETED|0:0"}  # by SWF status
CANCELLED = "CANCELLED|0:0"
LISTED = ("suspect", "unclear")
MONTH = 30 * 86400
MONTHS_PER_SITE = 4
FAULTS_PER_MONTH = 8


@dataclass(frozen=True)
class Job:
    user: int
    program: int
    submit: int
    start: int
    elapsed: int
    limit: int
    cores: int
    nodes: str  # such as 5-7,9
    ending: str

    def ran_on(self, node: int) -> bool:
        ranges = (part.split("-") for part in self.nodes.split(","))
        return any(int(ends[0]) <= node <= int(ends[-1]) for ends in ranges)


def crashed(job: Job, draw: random.Random) -> Job:
    if draw.random() >= 0.1:
        return job
    return replace(job, elapsed=draw.randint(0, job.elapsed), ending="FAILED|0:11")


def slowed(job: Job, _: random.Random) -> Job:
    elapsed = round(1.3 * job.elapsed)
    if job.elapsed < job.limit < elapsed:
        return replace(job, elapsed=job.limit, ending="TIMEOUT|0:0")
    return job if 0 < job.limit <= job.elapsed else replace(job, elapsed=elapsed)


FAULTS: dict[str, Callable[[Job, random.Random], Job]] = {"crashing": crashed, "slow": slowed}


def placements(nexa: str, trace: str, nodes: int, cores: int) -> dict[str, tuple[int, str]]:
    """The wait and the nodes of each job, by its ID."""
    with tempfile.TemporaryDirectory(prefix="nexa-suspects-") as directory:
        platform = Path(directory, "platform.yaml")
        platform.write_text(f"name: site\ngroups: [{{name: n, count: {nodes}, tier: cpu, "
                            f"cores: {cores}, memory: 1 TiB}}]\n", encoding="ascii")
        measure.run([*measure.replay(nexa, trace, platform, "easy"), "--csv", directory])
        with open(Path(directory, "jobs.csv"), encoding="utf-8", newline="") as file:
            return {row["job_id"]: (round(float(row["waiting_time"])),
                                    row["allocated_resources"].replace(" ", ","))
                    for row in csv.DictReader(file) if row["allocated_resources"]}


def months_of(trace: str, placed: dict[str, tuple[int, str]]) -> list[list[Job]]:
    """Whole months, evenly spread over the trace."""
    months: dict[int, list[Job]] = defaultdict(list)
    with gzip.open(trace, "rt", encoding="latin-1") as file:
        for row in (line.split() for line in file):
            if not row or row[0] not in placed:
                continue
            submit, elapsed, cores, limit, status, user, program = (
                int(row[column]) for column in (1, 3, 4, 8, 10, 11, 13))
            wait, nodes = placed[row[0]]
            months[(submit + wait) // MONTH].append(
                Job(user, program, submit, submit + wait, elapsed, limit, cores, nodes,
                    ENDINGS.get(status, CANCELLED)))
    whole = sorted(months)[:-1]
    return [months[whole[len(whole) * part // MONTHS_PER_SITE]] for part in range(MONTHS_PER_SITE)]


def statuses(nexa: str, jobs: list[Job]) -> dict[int, str]:
    """What `nexa node suspects` says of each node that has run a job."""
    def date(seconds: int) -> str:
        return time.strftime("%FT%T", time.gmtime(1_793_491_200 + seconds))

    with tempfile.TemporaryDirectory(prefix="nexa-suspects-") as directory:
        path = Path(directory, "jobs.txt")
        with open(path, "w", encoding="ascii") as file:
            file.write("JobID|User|Submit|Start|ElapsedRaw|TimelimitRaw|State|ExitCode|NCPUS|"
                       "NodeList|JobName\n")
            for number, job in enumerate(jobs, 1):
                limit = math.ceil(job.limit / 60) if job.limit > 0 else "UNLIMITED"
                # nexa ignores the digits in a job's name.
                name = "".join(chr(ord("a") + int(digit)) for digit in str(job.program + 1))
                file.write(f"{number}|user{job.user}|{date(job.submit)}|{date(job.start)}|"
                           f"{job.elapsed}|{limit}|{job.ending}|{job.cores}|"
                           f"n[{job.nodes}]|{name}\n")
        document = json.loads(measure.run([nexa, "node", "suspects", "--json", str(path)]).output)
    return {int(node["name"][1:]): node["status"] for node in document["nodes"]}


def count_month(nexa: str, jobs: list[Job], faults: int, draw: random.Random) -> Counter[str]:
    healthy = statuses(nexa, jobs)
    counts = Counter(healthy.values()) + Counter(nodes=len(healthy), faults=faults)
    for kind, fault in FAULTS.items():
        for node in draw.sample(sorted(healthy), faults):
            found = statuses(nexa, [fault(job, draw) if job.ran_on(node) else job for job in jobs])
            status = found.pop(node)
            counts[kind] += status in LISTED
            counts["called normal"] += status == "normal"
            counts["others"] += sum(one in LISTED and healthy[other] not in LISTED
                                    for other, one in found.items())
    return counts


def row(name: str, counts: Counter[str]) -> list[str]:
    return [name, *(f"{counts[kind]} of {counts['faults']}" for kind in FAULTS),
            f"{counts['called normal']} of {len(FAULTS) * counts['faults']}", str(counts["others"]),
            f"{sum(counts[one] for one in LISTED)} in {counts['nodes']:,}"]


def main() -> None:
    given = measure.parser(__doc__).parse_args()
    nexa = measure.nexa_of(given.build)
    faults = 1 if given.quick else FAULTS_PER_MONTH
    sites: dict[str, Counter[str]] = {}
    for name, (log, nodes, cores) in SITES.items():
        try:
            trace = inputs.trace(log)
        except inputs.MissingTrace as error:
            print(f"skipped: {error}")
            continue
        months = months_of(trace, placements(nexa, trace, nodes, cores))
        draw = random.Random(name)
        sites[name] = sum((count_month(nexa, jobs, faults, draw) for jobs in months), Counter())
    is_partial = given.quick or len(sites) < len(SITES)
    sites["all"] = sum(sites.values(), Counter())
    table = measure.table(["workload", "crashing nodes listed", "slow nodes listed",
                           "faulty, but `normal`", "other nodes listed", "false alarms"],
                          [row(name, counts) for name, counts in sites.items()])
    measure.publish("suspect-rates", table, is_partial)


if __name__ == "__main__":
    measure.run_main(main)
