"""What nexapod's plugins cost Slurm, as ratios to the same Slurm without them.

usage: plugins.py BUILD [--quick]     as root, on a machine with Slurm's packages
"""

import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from argparse import Namespace
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import datetime
from functools import partial
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[2]
sys.path += [str(SOURCES / "bench"), str(SOURCES / "packaging/slurm")]

import measure  # noqa: E402
from cluster import SPANK_PLUGIN, Cluster, ClusterError  # noqa: E402

ROUNDS = 5
SIDE_BY_SIDE_ROUNDS = 3  # these are slow, and their ratios vary little
TIMED_RUNS = 3
REPLICAS_OF_A_JOB = 3
PLACED = re.compile(r"^\[(\S+)\] .*\b(?:Allocate|[Ss]tarted) JobId=")
CALL = re.compile(r"nexapod: (\w+) took (\d+) ns")
ENDED = re.compile(r"^\[(\S+)\] _job_complete: JobId=\d+ done")
# One pass of the main scheduler places as many as it can; the backfill scheduler stays out of it.
ONE_PASS = ["SchedulerParameters=default_queue_depth=10000,partition_job_depth=10000,"
            "max_sched_time=25,sched_interval=1,bf_interval=600"]


def times(cluster, pattern):
    """When slurmctld has written the lines of its log that begin like this."""
    with open(cluster.folder / "log/slurmctld.log", encoding="utf-8", errors="replace") as log:
        found = [pattern.match(line) for line in log]
    return [datetime.fromisoformat(match[1]).timestamp() for match in found if match]


def wait_for(cluster, pattern, count, seconds=900):
    """The time of the last of so many lines. The log is read, since questions would cost Slurm
    time."""
    end = time.monotonic() + seconds
    while len(found := times(cluster, pattern)) < count:
        if time.monotonic() > end:
            raise measure.Failure(f"{len(found)} of {count} jobs after {seconds} s")
        time.sleep(0.25)
    return max(found)


def check_plugins(cluster):
    """After an error a plugin leaves all to Slurm, whose speed would be taken for its own."""
    log = (cluster.folder / "log/slurmctld.log").read_text(errors="replace")
    if failure := re.search(r"nexapod: .* failed: .*", log):
        raise measure.Failure(failure[0])


def calls_of(cluster):
    """The microseconds of each timed call, by function."""
    calls = {}
    with open(cluster.folder / "log/slurmctld.log", encoding="utf-8", errors="replace") as log:
        for function, time_ns in CALL.findall(log.read()):
            calls.setdefault(function, []).append(int(time_ns) / 1000)
    return calls


def cpu_seconds(cluster):
    pid = cluster.daemon("slurmctld").pid
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / 100


def succeeds(cluster, *words):
    done = cluster.call(*words)
    if done.returncode != 0:
        raise measure.Failure(f"{' '.join(words)}: {done.stdout}{done.stderr}")


def show(what, figures):
    print(f"{what}: " + ", ".join(f"{value:.1f} {unit}" for unit, value in figures.items()
                                  if unit != "calls"), flush=True)


def mark(job, nodes):
    """Of a replica. Two tenths of the nodes rank before the rest, and fill up in turn."""
    tenth = nodes // 10
    return (f"nexapod:replica={1 + job // REPLICAS_OF_A_JOB}.{job % REPLICAS_OF_A_JOB}.0;"
            f"apart=machine,owner;of=1a2b3c4d;ranking=p[{tenth + 1}-{2 * tenth}]>p[1-{tenth}]")


@contextmanager
def timed_calls():
    """Lets plugins log how much processor time each call takes."""
    os.environ["NEXAPOD_TIME_CALLS"] = "1"
    try:
        yield
    finally:
        del os.environ["NEXAPOD_TIME_CALLS"]


class Plugins:
    def __init__(self, build, quick, folder):
        self.folder = Path(folder)
        self.all = Path(build) / "plugins/slurm"
        if not (self.all / SPANK_PLUGIN).exists():
            raise measure.Failure(f"{build} has no Slurm plugins: build them with 'make slurm'")
        self.spank = self.folder / "spank"
        self.spank.mkdir()
        shutil.copy(self.all / SPANK_PLUGIN, self.spank)
        self.rounds = 1 if quick else ROUNDS
        self.small, self.waiting, self.nodes, self.commands, self.most_nodes = (
            (100, 200, 100, 5, 200) if quick else (1000, 5000, 2000, 150, 5000))
        self.submitter = self.folder / "submit_jobs"
        subprocess.run(["c++", "-std=c++23", SOURCES / "tests/slurm/submit_jobs.cpp", "-lslurm",
                        "-I", SOURCES, "-o", self.submitter], check=True)

    @contextmanager
    def cluster(self, plugins=None, paper_nodes=None, settings=()):
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        folder.chmod(0o755)
        cluster = Cluster(folder / "cluster")
        cluster.up(Namespace(paper_nodes=paper_nodes, accounting=False, backup=False,
                             confined=False, spank_only=False,
                             plugins=plugins, spank=[], set=list(settings)))
        try:
            yield cluster
            check_plugins(cluster)
        finally:
            cluster.down()

    def submit(self, cluster, comments):
        """One job for each comment, as fast as one client can."""
        lines = "".join(f"0 {comment} exit 0\n" for comment in comments)
        done = subprocess.run([self.submitter], input=lines, capture_output=True, text=True,
                              env={"SLURM_CONF": str(cluster.settings)}, check=True)
        refused = [answer for answer in done.stdout.splitlines() if not answer.isdigit()]
        if refused:
            raise measure.Failure(f"Slurm does not take a job: {refused[0]}")

    def run_jobs(self, plugins):
        """Small jobs on the real nodes, from the first submission to the last end."""
        with self.cluster(plugins) as cluster:
            cpu, begin = cpu_seconds(cluster), time.time()
            self.submit(cluster, ["-"] * self.small)
            submitted = time.time()
            ended = wait_for(cluster, ENDED, self.small)
            return {"submitted/s": self.small / (submitted - begin),
                    "ended/s": self.small / (ended - begin),
                    "per CPU second": self.small / (cpu_seconds(cluster) - cpu),
                    "calls": calls_of(cluster)}

    def time_calls(self):
        """Microseconds of our code in each call of slurmctld, which holds its lock on jobs then, by
        function: replicas on more nodes, that are placed as others are."""
        calls = {}
        with timed_calls():
            for _ in range(TIMED_RUNS):
                run = self.place_jobs(self.all, True, self.most_nodes)["calls"]
                for function, times in run.items():
                    calls.setdefault(function, []).extend(times)
        return calls

    def time_shares(self):
        """Runs in which our calls are timed: what they do, the number of jobs, the figures."""
        places = f"{self.nodes:,} emulated nodes"
        with timed_calls():
            return [(f"{self.small:,} small jobs, 6 nodes", self.small, self.run_jobs(self.all)),
                    (f"{self.waiting:,} ordinary jobs, {places}", self.waiting,
                     self.place_jobs(self.all)),
                    (f"{self.waiting:,} replicas, {places}", self.waiting,
                     self.place_jobs(self.all, marked=True))]

    def place_jobs(self, plugins, marked=False, nodes=None, settings=(), meet=lambda: None):
        """Jobs that wait for a partition, from its opening until each has a node. `meet` is called
        before they are submitted, and before it is opened."""
        nodes = nodes or self.nodes
        comments = [mark(job, nodes) if marked else "-" for job in range(self.waiting)]
        with self.cluster(plugins, nodes, [*ONE_PASS, *settings]) as cluster:
            succeeds(cluster, "scontrol", "update", "partitionname=main", "state=down")
            meet()
            cpu = cpu_seconds(cluster)
            self.submit(cluster, comments)
            submitted = cpu_seconds(cluster) - cpu
            meet()
            cpu, begin = cpu_seconds(cluster), time.time()
            succeeds(cluster, "scontrol", "update", "partitionname=main", "state=up")
            placed = wait_for(cluster, PLACED, self.waiting)
            return {"submitted per CPU second": self.waiting / submitted,
                    "placed/s": self.waiting / (placed - begin),
                    "per CPU second": self.waiting / (cpu_seconds(cluster) - cpu),
                    "calls": calls_of(cluster)}

    def alternate(self, what, kinds):
        """The figures of each kind by round. Each round begins with another kind, so that none is
        always the first."""
        found = {name: [] for name in kinds}
        names = list(kinds)
        for number in range(self.rounds):
            first = number % len(names)
            for name in names[first:] + names[:first]:
                found[name].append(kinds[name]())
                show(f"{what} {number + 1}, {name}", found[name][-1])
        return found

    def side_by_side(self, what, kinds):
        """The same, of kinds that run at once on one core, so that whatever slows the machine
        slows them all. Only their processor times tell them apart."""
        core = max(os.sched_getaffinity(0))
        barrier = threading.Barrier(len(kinds), timeout=900)

        def run(kind):
            os.sched_setaffinity(0, {core})  # of this thread, and of what it starts
            return kind(meet=barrier.wait)
        found = {name: [] for name in kinds}
        for number in range(min(self.rounds, SIDE_BY_SIDE_ROUNDS)):
            with ThreadPoolExecutor(len(kinds)) as pool:
                for name, figures in zip(kinds, pool.map(run, kinds.values())):
                    found[name].append(figures)
                    show(f"{what} {number + 1}, {name}", figures)
        return found

    def commands_of_users(self):
        """Seconds of srun and sbatch, with the SPANK plugin alone and without, in turn."""
        commands = {"srun true": ("srun", "true"),
                    "sbatch": ("sbatch", "--hold", "--output=/dev/null", "--wrap=true")}
        found = {name: {"stock": [], "plugins": []} for name in commands}
        with self.cluster() as stock, self.cluster(self.spank) as plugged:
            clusters = [("stock", stock), ("plugins", plugged)]
            for number in range(self.commands):
                for name, words in commands.items():
                    for kind, cluster in clusters[::-1 if number % 2 else 1]:
                        begin = time.perf_counter()
                        succeeds(cluster, *words)
                        found[name][kind].append(time.perf_counter() - begin)
        return found


def ratio_row(what, unit, stock, other):
    """A row of the table, from the figures of the same rounds."""
    ratios = [b[unit] / a[unit] for a, b in zip(stock, other)]
    return [what, f"{statistics.median(run[unit] for run in stock):,.0f}",
            f"{statistics.median(run[unit] for run in other):,.0f}",
            f"**{statistics.median(ratios):.2f}**",
            f"{min(ratios):.2f} to {max(ratios):.2f}"]


def command_row(name, found):
    stock, plugged = found["stock"], found["plugins"]
    added = [1e3 * (b - a) for a, b in zip(stock, plugged)]
    low, _, high = statistics.quantiles(added, n=4)
    return [f"`{name}`", f"{1e3 * statistics.median(stock):.1f} ms",
            f"{1e3 * statistics.median(plugged):.1f} ms", f"**{statistics.median(added):+.1f} ms**",
            f"{low:+.1f} to {high:+.1f} ms"]


def call_rows(plugins, calls):
    """A row for each function, and one with all calls of a job. Jobs are submitted and placed in
    the same order."""
    def row(name, count, times):
        slow = statistics.quantiles(times, n=100)[98]
        return [name, f"{count:.1f}", f"{statistics.median(times):.0f} µs", f"**{slow:.0f} µs**",
                f"{max(times):.0f} µs"]

    jobs = TIMED_RUNS * plugins.waiting
    rows, of_jobs = [], [0] * jobs
    for function, times in calls.items():
        count = len(times) / jobs
        rows.append(row(f"`{function}`", count, times))
        for number, time_us in enumerate(times):
            of_jobs[int(number / count)] += time_us
    count = sum(map(len, calls.values())) / jobs
    return rows + [row("all calls of a job", count, of_jobs)]


def share_row(what, jobs, run):
    """How much of the processor time that slurmctld takes for a job is ours. No noise of the
    machine is in it, since both are of one run."""
    ours = sum(map(sum, run["calls"].values())) / jobs
    whole = 1e6 / run["per CPU second"]
    share = 100 * ours / whole
    return [what, f"{whole:,.0f} µs", f"{ours:.0f} µs", f"**{share:.1f} %**"]


def section(facts, plugins, results):
    small, placed = results["small"], results["placed"]
    rows = [ratio_row(f"small jobs {text}", unit, small["stock"], small["plugins"])
            for text, unit in (("submitted per second", "submitted/s"),
                               ("completed per second", "ended/s"))]
    rows += [ratio_row(f"{what} placed per CPU second", "per CPU second", placed["stock"],
                       placed[kind])
             for kind, what in (("plugins", "ordinary jobs"), ("replicas", "replicas"))]
    share = share_row(*results["shares"][-1])[-1].strip("*")
    _, _, median, slow, most = call_rows(plugins, results["calls"])[-1]
    added = command_row("sbatch", results["commands"]["sbatch"])[3].strip("*")
    return "\n\n".join([
        measure.table(["throughput", "stock", "with plugins", "ratio", "range"], rows),
        f"The plugins take {share} of slurmctld's CPU time for a replica, and hold its job lock "
        f"for {median} (p99 {slow.strip('*')}, at most {most}). "
        f"The time of `sbatch` changes by {added}.",
        measure.machine_line(facts)])


def detail_tables(plugins, results):
    small, placed = results["small"], results["placed"]
    rows = [ratio_row("small jobs completed", "per CPU second", small["stock"], small["plugins"])]
    rows += [ratio_row(f"{what} submitted", "submitted per CPU second", placed["stock"],
                       placed[kind])
             for kind, what in (("plugins", "ordinary jobs"), ("replicas", "replicas"))]
    return [
        measure.table(["per CPU second", "stock", "with plugins", "ratio", "range"], rows),
        measure.table(["CPU time of `slurmctld` per job", "total", "in plugins", "share"],
                      [share_row(*run) for run in results["shares"]]),
        measure.table(["command latency", "stock", "with the SPANK plugin", "added",
                       "interquartile range"],
                      [command_row(*item) for item in results["commands"].items()]),
        measure.table([f"plugin time under the job lock, {plugins.waiting:,} replicas, "
                       f"{plugins.most_nodes:,} emulated nodes", "calls per job", "median", "p99",
                       "maximum"], call_rows(plugins, results["calls"]))]


def main():
    arguments = measure.parser(re.sub(r"\n.*", "", __doc__)).parse_args()
    facts = measure.machine(measure.nexa_of(arguments.build))
    with tempfile.TemporaryDirectory(prefix="nexa-plugins-", ignore_cleanup_errors=True) as folder:
        Path(folder).chmod(0o755)
        plugins = Plugins(arguments.build, arguments.quick, folder)
        results = {"commands": plugins.commands_of_users()}
        results["small"] = plugins.alternate("small jobs", {
            "stock": lambda: plugins.run_jobs(None),
            "plugins": lambda: plugins.run_jobs(plugins.all)})
        results["placed"] = plugins.side_by_side("placements", {
            "stock": partial(plugins.place_jobs, None),
            "plugins": partial(plugins.place_jobs, plugins.all),
            "replicas": partial(plugins.place_jobs, plugins.all, marked=True)})
        results["shares"] = plugins.time_shares()
        results["calls"] = plugins.time_calls()
    facts["load_after"] = round(os.getloadavg()[0], 2)
    measure.keep(arguments.build, "slurm", {"machine": facts, **results})
    measure.publish("slurm", section(facts, plugins, results), arguments.quick,
                    detail_tables(plugins, results))


if __name__ == "__main__":
    try:
        measure.run_main(main)
    except ClusterError as error:
        sys.exit(f"plugins.py: {error}")
