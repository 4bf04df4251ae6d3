"""What became of the same jobs on a real Slurm and in a simulation, side by side."""

import statistics
from collections import Counter
from dataclasses import dataclass, field
from itertools import combinations

import measure
from cluster import NODES

PAGE_ROWS = ("rank correlation of start times", "mean wait", "longest wait", "jobs accepted",
             "replicas", "credits paid to nodes")
TRUSTED = [node[0] for node in NODES if node[1] == "hpc"]


@dataclass
class Outcome:
    """Times are seconds since the first submission, in the order of submission."""

    submits: list
    replicas: list  # (position of the job, node, start)
    ends: list      # the verdicts
    verdicts: Counter
    paid: float     # credits, to nodes
    replayed: str = ""     # what `nexa replay` says of the engine's log on Slurm
    overhead: float = 0.0  # how long a replica holds its cores beyond the run time
    starts: list = field(init=False)     # of the first replicas
    followers: list = field(init=False)  # how much later second ones start, if not trusted copies

    def __post_init__(self):
        times = [[] for _ in self.submits]
        ordinary = [[] for _ in self.submits]
        for job, node, start in self.replicas:
            times[job].append(start)
            if node not in TRUSTED:
                ordinary[job].append(start)
        self.starts = [min(starts) for starts in times]
        self.followers = [sorted(starts)[1] - min(starts) for starts in ordinary if len(starts) > 1]

    def waits(self):
        return [start - submit for start, submit in zip(self.starts, self.submits)]


def ranks(values):
    order = sorted(range(len(values)), key=values.__getitem__)
    found = [0] * len(values)
    for rank, index in enumerate(order):
        found[index] = rank
    return found


def rank_correlation(first, second):
    """Spearman's."""
    return statistics.correlation(ranks(first), ranks(second))


def same_order(real, other):
    """The share of pairs of jobs that start in the same order: of all pairs, and of those that
    waited at the same time. Only these could have been turned round."""
    same = {"all": 0, "waiting": 0}
    count = {"all": 0, "waiting": 0}
    for i, j in combinations(range(len(real.starts)), 2):
        both_wait = max(real.submits[i], real.submits[j]) < min(real.starts[i], real.starts[j])
        is_same = (real.starts[i] < real.starts[j]) == (other.starts[i] < other.starts[j])
        for kind in ("all", "waiting") if both_wait else ("all",):
            count[kind] += 1
            same[kind] += is_same
    return {kind: same[kind] / max(count[kind], 1) for kind in count}


def replicas_on(column, value):
    """How many replicas ran on the nodes of a tier or an owner."""
    names = [node[0] for node in NODES if node[column] == value]
    return lambda one, _: sum(node in names for _, node, _ in one.replicas)


def figures():
    """What is compared, with its format. A figure is one of an outcome, beside the real one."""
    found = [
        ("rank correlation of start times", "{:.3f}", lambda one, real: rank_correlation(
            real.starts, one.starts)),
        ("pairs of jobs that start in the same order", "{:.1f} %",
         lambda one, real: 100 * same_order(real, one)["all"]),
        ("the same, among pairs that waited together", "{:.1f} %",
         lambda one, real: 100 * same_order(real, one)["waiting"]),
        ("mean wait", "{:.1f} s", lambda one, _: statistics.mean(one.waits())),
        ("median wait", "{:.1f} s", lambda one, _: statistics.median(one.waits())),
        ("longest wait", "{:.1f} s", lambda one, _: max(one.waits())),
        ("mean time from the first replica's start to the second's", "{:.1f} s",
         lambda one, _: statistics.mean(one.followers)),
        ("mean time from submission to verdict", "{:.1f} s",
         lambda one, _: statistics.mean(one.ends) - statistics.mean(one.submits)),
        ("last verdict", "{:.0f} s", lambda one, _: max(one.ends)),
        ("jobs accepted", "{:.0f}", lambda one, _: one.verdicts["accepted"]),
        ("replicas", "{:.0f}", lambda one, _: len(one.replicas))]
    for column, what in ((1, "tier"), (2, "owner")):
        found += [(f"replicas on {what} `{value}`", "{:.0f}", replicas_on(column, value))
                  for value in dict.fromkeys(node[column] for node in NODES)]
    return [*found, ("credits paid to nodes", "{:.2f}", lambda one, _: one.paid)]


def cell(form, values):
    """The median, and the range where there are several."""
    text = form.format(statistics.median(values))
    if len(values) == 1:
        return text
    return f"{text} ({form.format(min(values))} to {form.format(max(values))})"


def table(outcomes, only=None):
    """`outcomes` are lists by the name of their column; the first is that of the real run."""
    real, = next(iter(outcomes.values()))
    rows = [[what, *(cell(form, [figure(one, real) for one in column])
                     for column in outcomes.values())]
            for what, form, figure in figures() if only is None or what in only]
    return measure.table(["", *outcomes], rows)


def section(facts, outcomes):
    columns = {name: column for name, column in outcomes.items() if name != "simulated"}
    return f"{table(columns, PAGE_ROWS)}\n\n{measure.machine_line(facts)}"


def details(jobs, outcomes):
    real, = next(iter(outcomes.values()))
    runs = [job["run"] for job in jobs]
    work = sum(job["run"] * job["cores"] for job in jobs)
    replayed = "; ".join(one.replayed for column in outcomes.values() for one in column
                         if one.replayed)
    return [
        f"{len(jobs)} jobs, submitted within {real.submits[-1]:.0f} s; run times have a median of "
        f"{statistics.median(runs):.2f} s and a mean of {statistics.mean(runs):.2f} s, and "
        f"total {work:.0f} core-seconds without replication. On Slurm a replica held its cores "
        f"for {real.overhead:.2f} s longer than the job ran.",
        table(outcomes),
        f"`nexa replay` of the event log of `sched/nexapod` reports: {replayed}."]
