#!/usr/bin/env python3
"""What replicas cost on a Slurm cluster: time added to a short job, and results taken per second.

usage: replicas.py BUILD [--quick]     as root, on a machine with Slurm's packages

A job that writes 1 MiB runs as a plain job of Slurm, as one in a sandbox of its own, and as a
replica, in turn. Between the last two lie the way to nexad and back, the copy and the digests of
its outputs, and the signature. Nodes keep what they work on in memory: on a cluster they do not
share nexad's disk, which it waits for.

For the rate, a stand-in for Slurm's gateway says at once where each replica runs. All of them run,
and then the nodes hand in all results together: as after nexad was away.
"""

import json
import re
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[2]
sys.path += [str(SOURCES / "bench"), str(SOURCES / "packaging/slurm")]

import measure  # noqa: E402
from cluster import NODES, ClusterError  # noqa: E402
from nexapod_cluster import NexapodCluster  # noqa: E402

SCRIPT = "head -c 1048576 /dev/zero > out"
# What a replica's sandbox does at least.
SANDBOX = "bwrap --unshare-all --ro-bind /usr /usr --symlink usr/bin /bin --symlink usr/lib /lib " \
          "--symlink usr/lib64 /lib64 --proc /proc --dev /dev --tmpfs /work --chdir /work"
EVENT = re.compile(r"^\[(\S+)\] .*(?:(?:Allocate|Started) JobId=(\d+)|"
                   r"_job_complete: JobId=(\d+) done)")
# One copy is enough of nodes with a record, under a policy that audits next to nothing.
ONE_REPLICA = {"policy": "adaptive", "target_nresults": 1, "min_quorum": 1, "newcomer_results": 1,
               "audit_numerator": 0, "p_min": 0.0001, "p_trusted": 0, "p_trusted_newcomers": 0,
               "trusted_tier": None}
TWO_REPLICAS = {"policy": "fixed", "target_nresults": 2, "min_quorum": 2, "trusted_tier": None,
                "in_flight_at_first": 1_000_000}
# Of different owners each.
OWNERS = {node[2]: node[0] for node in NODES}
# Says that each replica runs at once, on another node than its sibling, and writes that down.
GATEWAY = f"""#!/usr/bin/python3 -u
import json, pathlib, sys
nodes = {list(OWNERS.values())!r}
known = set()
placed = open(pathlib.Path(__file__).parent / "placed", "a", buffering=1)
print('{{"known":{{"jobs":[]}}}}')
for number, line in enumerate(sys.stdin, 1):
    key = json.loads(line).get("submit", {{}}).get("key")
    if key and key not in known:
        known.add(key)
        job, replica, _ = map(int, key.split("."))
        node = nodes[(2 * job + replica) % len(nodes)]
        job = {{"key": key, "id": number, "state": "running", "node": node}}
        print(json.dumps({{"submitted": {{"key": key, "id": number}}}}))
        print(json.dumps({{"job": job}}))
        print(key, node, file=placed)
"""


class CheapCluster(NexapodCluster):
    """One where nodes can hold any number of replicas at a time."""

    def write_cluster(self, document):
        document["credits"]["stake_per_replica"] = 0
        document["welcome"] = 10 ** 9
        super().write_cluster(document)


class ClusterWithoutSlurm(CheapCluster):
    """One whose replicas Slurm never sees."""

    def take_programs(self):
        super().take_programs()
        gateway = self.programs / "nexa-slurm"
        gateway.write_text(GATEWAY)
        gateway.chmod(0o755)


@contextmanager
def open_folder(**options):
    """One that all users can enter."""
    with tempfile.TemporaryDirectory(prefix="nexa-replicas-", ignore_cleanup_errors=True,
                                     **options) as name:
        Path(name).chmod(0o755)
        yield Path(name)


@contextmanager
def running(kind, build, rules):
    with open_folder() as folder, open_folder(dir="/dev/shm") as memory:
        cluster = kind(folder / "cluster", build)
        cluster.spools = memory
        cluster.bring_up(validation=rules)
        try:
            yield cluster
        finally:
            cluster.down()


def job(**more):
    return json.dumps({"name": "one", "script": SCRIPT, "outputs": ["out"], "time_limit": "1m",
                       "resources": {"cores": 1, "memory": "64 MiB", "disk": "16 MiB"}, **more})


def submit(cluster, folder, text):
    (folder / "job.yaml").write_text(text)
    cluster.succeeds("submit", folder / "job.yaml")


def seconds_of_jobs(cluster):
    """How long each job of Slurm ran that has ended; slurmctld's log has milliseconds."""
    text = (cluster.folder / "log/slurmctld.log").read_text(errors="replace")
    begun, ended = {}, []
    for match in filter(None, map(EVENT.match, text.splitlines())):
        at = datetime.fromisoformat(match[1]).timestamp()
        if match[2]:
            begun[match[2]] = at
        else:
            ended.append(at - begun[match[3]])
    return ended


def seconds_of_next(cluster, start):
    """The same of the job that this call starts; None if it became two replicas."""
    before = len(seconds_of_jobs(cluster))
    start()
    end = time.monotonic() + 60
    while time.monotonic() < end:
        ended = seconds_of_jobs(cluster)[before:]
        if ended and not cluster.call("squeue", "--noheader").stdout:
            return ended[0] if len(ended) == 1 else None
        time.sleep(0.05)
    raise measure.Failure("a job has not ended")


def added_to_a_job(build, rounds):
    """Seconds of plain jobs, of those in a sandbox, and of replicas, by round."""
    found = {"plain": [], "sandboxed": [], "replica": []}
    with running(CheapCluster, build, ONE_REPLICA) as cluster, open_folder() as folder:

        def start(command):
            done = cluster.call("sbatch", "--output=/dev/null", "--chdir=/tmp", "--wrap", command)
            if done.returncode != 0:
                raise measure.Failure(done.stderr)

        starts = {"plain": lambda: start(SCRIPT.replace("> out", "> $(mktemp)")),
                  "sandboxed": lambda: start(f"{SANDBOX} /bin/sh -c '{SCRIPT}'"),
                  "replica": lambda: submit(cluster, folder, job())}
        while len(found["replica"]) < rounds:
            order = sorted(starts, reverse=len(found["plain"]) % 2 == 1)
            times = {kind: seconds_of_next(cluster, starts[kind]) for kind in order}
            if None not in times.values():
                for kind, seconds in times.items():
                    found[kind].append(seconds)
    return found


def results_taken(build, program, count):
    """Results per second until nexad has all on its disk, and until all jobs are decided."""
    with running(ClusterWithoutSlurm, build, TWO_REPLICAS) as cluster, open_folder() as folder:
        submit(cluster, folder, job(array=f"1-{count // 2}", script="seq 9 > out"))
        placed = cluster.programs / "placed"
        placed.touch()
        while len(lines := placed.read_text().splitlines()) < count:
            time.sleep(0.1)
        done = subprocess.run([program, cluster.own / "node.yaml"], input="\n".join(lines),
                              capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise measure.Failure(done.stderr)
        taken = float(done.stdout)
        begin = time.monotonic()
        while json.loads(cluster.succeeds("queue", "--json"))["jobs"]:
            time.sleep(0.1)
        return {"taken": count / taken, "decided": count / (taken + time.monotonic() - begin)}


def added_row(what, before, after):
    """A line of the table on how much longer jobs run, each compared with that of its round."""
    low, middle, high = statistics.quantiles([b - a for a, b in zip(before, after)], n=4)
    return [what, f"**{measure.seconds(middle)}**", f"{1e3 * low:.0f} to {1e3 * high:.0f} ms"]


def main():
    arguments = measure.parser(__doc__).parse_args()
    facts = measure.machine(measure.nexa_of(arguments.build))
    program = measure.program(arguments.build, "bench", "hand_in_replicas")
    rounds, count, runs = (5, 300, 1) if arguments.quick else (50, 3000, 3)
    added = added_to_a_job(arguments.build, rounds)
    rates = [results_taken(arguments.build, program, count) for _ in range(runs)]
    measure.keep(arguments.build, "replicas", {"machine": facts, "jobs": added, "rates": rates})
    rows = [["plain Slurm job that writes 1 MiB",
             measure.seconds(statistics.median(added["plain"])), ""],
            added_row("added by a sandbox", added["plain"], added["sandboxed"]),
            added_row("added by a replica, beyond the sandbox", added["sandboxed"],
                      added["replica"]),
            added_row("added by a replica in total", added["plain"], added["replica"])]
    for key, verb in (("taken", "received"), ("decided", "decided")):
        values = [run[key] for run in rates]
        rows.append([f"results {verb} per second, in a burst of {count:,}",
                     f"**{statistics.median(values):,.0f}**",
                     f"{min(values):,.0f} to {max(values):,.0f}"])
    median = {row[0]: row[1].strip("*") for row in rows}
    received, decided = (statistics.median(run[key] for run in rates)
                         for key in ("taken", "decided"))
    text = (f"A sandboxed replica adds {median['added by a replica in total']} to a Slurm job that "
            f"writes 1 MiB, and the sandbox alone {median['added by a sandbox']}.\n"
            f"In a burst of {count:,} results, nexad receives {received:,.0f} per second and "
            f"decides {decided:,.0f}.\n\n{measure.machine_line(facts)}")
    measure.publish("replicas", text, arguments.quick, [
        f"Times: {rounds} rounds, with the interquartile range. Rates: {runs} runs, with the full "
        "range.", measure.table(["measurement", "median", "range"], rows)])


if __name__ == "__main__":
    try:
        measure.run_main(main)
    except ClusterError as error:
        sys.exit(f"replicas.py: {error}")
