#!/usr/bin/env python3
"""Shows nexapod on a real Slurm: brings a cluster up on this machine, runs jobs on it, one of them
on a node that lies, shows verdicts and money, and takes everything down again."""

import json
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from cluster import ClusterError
from nexapod_cluster import NexapodCluster

SOURCES = Path(__file__).resolve().parents[2]
LIAR = "n4"
OPEN_STATES = ("held", "waiting", "running")
PI = """
name: pi
tier: consumer_gpu
script: |
  awk 'BEGIN { for (i = 0; i < 2000000; ++i) s += (i % 2 ? -4 : 4) / (2 * i + 1); print s }' > pi
outputs: [pi]
time_limit: 2m
resources: {cores: 1, memory: 100 MiB}
"""


def say(text):
    print(f"\n\033[1m{text}\033[0m" if sys.stdout.isatty() else f"\n{text}", flush=True)


def show(cluster, *words):
    print("$ nexa", *words)
    print(cluster.succeeds(*words), end="", flush=True)


def submit(cluster, job):
    """The numbers of the jobs that a file has become."""
    return [int(number) for number in cluster.succeeds("submit", "--parsable", job).split()]


def wait(cluster, states, seconds=300):
    """Until each job has ended, which must be in this state."""
    end = time.monotonic() + seconds
    for job, expected in states.items():
        while (state := json.loads(
                cluster.succeeds("--json", "job", "show", job))["state"]) in OPEN_STATES:
            if time.monotonic() > end:
                raise ClusterError(f"job {job} did not end: {cluster.succeeds('explain', job)}")
            time.sleep(0.2)
        if state != expected:
            raise ClusterError(f"job {job} is {state}, and not {expected}: "
                               + cluster.succeeds("job", "verdict", job))


def catch_liar(cluster, folder):
    """One job alone, so that it is this one that makes the liar suspect."""
    say(f"A job for nodes of the tier consumer_gpu, of which {LIAR} changes its results")
    file = folder / "pi.yaml"
    file.write_text(PI)
    job, = submit(cluster, file)
    wait(cluster, {job: "accepted"})
    show(cluster, "job", "verdict", job)
    say("Two owners had different results, and a trusted node has decided. "
        "The suspect gets a control job, whose answer is known")
    end = time.monotonic() + 120
    while json.loads(cluster.succeeds("--json", "node", "show", LIAR))["state"] == "up":
        if time.monotonic() > end:
            raise ClusterError(f"{LIAR} has lied, and was not convicted")
        time.sleep(0.2)
    show(cluster, "node", "show", LIAR)
    verdict = json.loads(cluster.succeeds("--json", "job", "verdict", job))
    states = {replica["node"]: replica["state"] for replica in verdict["replicas"]}
    if states.get(LIAR) != "invalid":
        raise ClusterError(f"{LIAR} has lied, and was not outvoted: {states}")


def run_examples(cluster):
    say("The jobs in examples/. One of them fails, as it should")
    states = {}
    for example in sorted(SOURCES.glob("examples/*/job.yaml")):
        if "mpi" in example.parent.name and shutil.which("mpicc") is None:
            print(f"{example.parent.name} needs MPI, which is not installed")
        else:
            ending = "failed" if "failing" in example.parent.name else "accepted"
            states |= dict.fromkeys(submit(cluster, example), ending)
    time.sleep(3)
    print("$ squeue")
    print(cluster.call("squeue", "--states=all", "--format=%.7i %.12j %.8u %.2t %.10M %R").stdout,
          end="")
    wait(cluster, states)
    show(cluster, "queue", "--all")
    say("The replicas were ordinary jobs of Slurm; the books of nexad say who was paid for them")
    show(cluster, "credit", "statement")


def main():
    build = Path(sys.argv[1] if len(sys.argv) > 1 else SOURCES / "build/release")
    folder = Path(tempfile.mkdtemp(prefix="nexa-slurm-demo-"))
    folder.chmod(0o755)
    cluster = NexapodCluster(folder / "cluster", build)
    try:
        say("A Slurm cluster of six nodes with slurmdbd, and nexad")
        cluster.bring_up(misbehaving={LIAR: {"as": "lies"}}, accounting=True)
        print(cluster.call("sinfo", "--Node", "--format=%N %t %f").stdout, end="")
        catch_liar(cluster, folder)
        run_examples(cluster)
    finally:
        try:
            cluster.down_or_fail()
        finally:
            shutil.rmtree(folder, ignore_errors=True)
    say("All of it is down again, and nothing is left")


if __name__ == "__main__":
    try:
        main()
    except (ClusterError, subprocess.TimeoutExpired) as error:
        sys.exit(f"slurm-demo: {error}")
