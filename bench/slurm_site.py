#!/usr/bin/env python3
"""Fidelity and speed of the policy `slurm` on an exported site.

usage: slurm_site.py BUILD fidelity SITE [SECOND_RECORDING]
       slurm_site.py BUILD windows SITE
       slurm_site.py BUILD speed SITE
       slurm_site.py BUILD reading SITE

SITE is a directory as `nexa site export` writes it. sacct.txt may be compressed with gzip.
"""
# `measure` has no type annotations.
# mypy: allow-untyped-calls

import argparse
import csv
import gzip
import json
import statistics
import tempfile
from collections import defaultdict
from datetime import datetime, timedelta
from pathlib import Path

import measure

Row = dict[str, str]
SEEDS = range(1, 6)
ROUNDS = 3


def sacct_file(site: Path) -> Path:
    return site / "sacct.txt" if (site / "sacct.txt").exists() else site / "sacct.txt.gz"


def sacct_rows(site: Path) -> list[Row]:
    data = sacct_file(site).read_bytes()
    text = (gzip.decompress(data) if sacct_file(site).suffix == ".gz" else data).decode()
    return list(csv.DictReader(text.splitlines(), delimiter="|", quoting=csv.QUOTE_NONE))


def jobs_in(site: Path) -> list[Row]:
    """The last run of each job that has started."""
    jobs = {row["JobID"]: row for row in sorted(sacct_rows(site), key=lambda row: row["Submit"])
            if "." not in row["JobID"] and row["AllocTRES"]}
    return sorted(jobs.values(), key=lambda row: tuple(map(int, row["JobID"].split("_"))))


def recorded_wait(job: Row) -> float:
    start, submit = (datetime.fromisoformat(job[name]) for name in ("Start", "Submit"))
    return (start - submit).total_seconds()


def simulate(nexa: str, site: Path, *more: object, workload: Path | None = None) -> measure.Cost:
    cost: measure.Cost = measure.run(measure.sim_run(
        nexa, "--workload", workload or sacct_file(site), "--platform", site / "slurm.conf",
        "--associations", site / "associations.txt", "--qos", site / "qos.txt", *more))
    return cost


def errors(jobs: list[Row], waits: list[float]) -> list[float]:
    """The errors of the mean wait, by partition and by user, and the correlation."""
    recorded = [recorded_wait(job) for job in jobs]
    figures = []
    for column in ("", "Partition", "User"):
        excess: dict[str, float] = defaultdict(float)
        for job, real, predicted in zip(jobs, recorded, waits, strict=True):
            excess[job.get(column, "")] += predicted - real
        figures.append(sum(abs(value) for value in excess.values()) / sum(recorded))
    return [*figures, statistics.correlation(recorded, waits)]


def simulated_waits(nexa: str, site: Path, *more: object, workload: Path | None = None,
                    seeds: range = SEEDS) -> list[dict[str, float]]:
    """For each seed, the waits of the reported jobs by their IDs."""
    runs = []
    for seed in seeds:
        with tempfile.TemporaryDirectory() as folder:
            simulate(nexa, site, "--seed", seed, "--csv", folder, *more, workload=workload)
            with open(Path(folder) / "jobs.csv", encoding="utf-8") as file:
                runs.append({row["job_id"]: float(row["waiting_time"])
                             for row in csv.DictReader(file) if row["reported"] == "1"})
    return runs


def simulated_errors(nexa: str, site: Path) -> list[float]:
    """The medians of `errors` over the seeds."""
    jobs = jobs_in(site)
    runs = [errors(jobs, [waits[job["JobID"]] for job in jobs])
            for waits in simulated_waits(nexa, site)]
    return [statistics.median(figure) for figure in zip(*runs)]


def fidelity(nexa: str, site: Path, second: Path | None) -> None:
    rows = {"simulation": simulated_errors(nexa, site)}
    if second is not None:
        rows["second recording"] = errors(jobs_in(site), list(map(recorded_wait, jobs_in(second))))
    print(measure.table(
        ["", "mean wait", "by partition", "by user", "correlation"],
        [[name, *(f"{100 * error:.1f} %" for error in row[:3]), f"{row[3]:.2f}"]
         for name, row in rows.items()]))


def write_window(site: Path, since: str, until: str, path: Path) -> None:
    """What `sacct --starttime --endtime` would list."""
    rows = sacct_rows(site)
    kept = [row.values() for row in rows if row["End"] >= since and row["Eligible"] <= until]
    path.write_text("".join("|".join(row) + "\n" for row in [rows[0], *kept]), encoding="utf-8")


def signed_error(jobs: list[Row], runs: list[dict[str, float]], end: str) -> float:
    simulated = recorded = 0.0
    for job in jobs:
        longest = recorded_wait(job | {"Start": end})
        simulated += statistics.fmean(min(waits[job["JobID"]], longest) for waits in runs)
        recorded += min(recorded_wait(job), longest)
    return simulated / recorded - 1


def window_errors(nexa: str, site: Path, minutes: int = 15) -> dict[int, list[float]]:
    """By the minute at which a window starts, signed errors of the mean wait of its jobs. In the
    whole run and in what `nexa site export` would write; then, with the waits cut off at the
    window's end, in the whole run and in the window's rows alone."""
    seeds = range(1, 21)
    jobs = jobs_in(site)
    first = datetime.fromisoformat(min(job["Submit"] for job in jobs))
    length = datetime.fromisoformat(max(job["Submit"] for job in jobs)) - first
    whole = simulated_waits(nexa, site, seeds=seeds)
    found = {}
    for start in range(5, round(length.total_seconds() / 60) - minutes + 1, 5):
        since, until = ((first + timedelta(minutes=at)).isoformat()
                        for at in (start, start + minutes))
        own = [job for job in jobs if job["Submit"] >= since and job["Eligible"] <= until]
        with tempfile.TemporaryDirectory() as folder:
            rows, usage = Path(folder, "sacct.txt"), Path(folder, "usage.txt")
            write_window(site, since, until, rows)
            alone = simulated_waits(nexa, site, workload=rows, seeds=seeds)
            write_window(site, since, max(job["Start"] for job in own), rows)
            write_window(site, "", since, usage)
            export = simulated_waits(nexa, site, "--since", since, "--until", until, "--usage",
                                     usage, workload=rows, seeds=seeds)
        own = [job for job in own if job["JobID"] in alone[0]]
        found[start] = [signed_error(own, runs, end) for runs, end in (
            (whole, "9999-01-01"), (export, "9999-01-01"), (whole, until), (alone, until))]
    return found


def windows(nexa: str, site: Path) -> None:
    print(measure.table(["window from", "whole run", "export", "whole, cut off", "rows alone"],
                        [[f"minute {start}", *(f"{100 * error:+.0f} %" for error in row)]
                         for start, row in window_errors(nexa, site).items()]))


def speed(nexa: str, site: Path) -> None:
    runs = [[simulate(nexa, site, "--policy", policy) for policy in ("easy", "slurm")]
            for _ in range(ROUNDS)]
    easy, slurm = (min(cost.wall for cost in costs) for costs in zip(*runs))
    simulated = json.loads(runs[0][1].output)["makespan_s"]
    print(f"easy {easy:.2f} s, slurm {slurm:.2f} s, ratio {slurm / easy:.1f}, "
          f"{simulated / slurm:,.0f} times real time")


def write_copies(site: Path, copies: int, path: Path) -> None:
    """Repeats the recording with new job IDs, one copy every three hours."""
    rows = sacct_rows(site)
    with open(path, "w", encoding="utf-8") as file:
        print(*rows[0], sep="|", file=file)
        for copy in range(copies):
            for row in rows:
                moved = {name: (datetime.fromisoformat(row[name]) +
                                timedelta(hours=3 * copy)).isoformat()
                         for name in ("Submit", "Eligible", "Start", "End")}
                for name in ("JobID", "JobIDRaw"):
                    number = row[name].replace("_", ".").partition(".")[0]
                    moved[name] = str(int(number) + copy * len(rows)) + row[name][len(number):]
                print(*(row | moved).values(), sep="|", file=file)


def reading(nexa: str, site: Path) -> None:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "sacct.txt"
        for copies in (30, 300):
            write_copies(site, copies, path)
            read = min(simulate(nexa, site, "--first", 1, workload=path).wall
                       for _ in range(ROUNDS))
            whole = simulate(nexa, site, workload=path)
            size = path.stat().st_size / 1e6
            print(f"{size:.0f} MB: read at {size / read:.0f} MB/s, simulated in {whole.wall:.2f} s "
                  f"and {whole.peak_kib / 1024:.0f} MiB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("build")
    parser.add_argument("what", choices=["fidelity", "windows", "speed", "reading"])
    parser.add_argument("site", type=Path)
    parser.add_argument("second", type=Path, nargs="?")
    given = parser.parse_args()
    nexa = measure.nexa_of(given.build)
    if given.what == "fidelity":
        fidelity(nexa, given.site, given.second)
    else:
        {"windows": windows, "speed": speed, "reading": reading}[given.what](nexa, given.site)


if __name__ == "__main__":
    measure.run_main(main)
