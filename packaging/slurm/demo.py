#!/usr/bin/env python3
"""Shows nexapod on a real Slurm that lives in one directory: an ordinary MPI script is checked and
verified, a faulty node is found and drained, and the jobs are billed."""

import json
import os
import pwd
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from cluster import ClusterError
from nexapod_cluster import NexapodCluster

SOURCES = Path(__file__).resolve().parents[2]
# Every system has it. Slurm 26.05 reserves the name "nobody".
USER = pwd.getpwnam("daemon")
FAULTY = "n4"
RATES = [{"tier": "cpu", "cpu": 360}, {"tier": "consumer_gpu", "cpu": 360, "gpu": 3600},
         {"tier": "hpc", "cpu": 720, "gpu": 7200}]

PROGRAM = r"""
#include <mpi.h>
#include <stdio.h>
int main(int argc, char** argv) {
  int rank, size;
  long part = 0, primes;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  for (int n = 2 + rank; n < 3000000; n += size) {
    int d = 2;
    while (d * d <= n && n % d != 0) ++d;
    part += d * d > n;
  }
  MPI_Reduce(&part, &primes, 1, MPI_LONG, MPI_SUM, 0, MPI_COMM_WORLD);
  if (rank == 0) printf("%ld primes\n", primes);
  return MPI_Finalize();
}
"""
# On some networks, the TCP transport of Open MPI 5 prints warnings that differ between runs.
SCRIPT = """#!/bin/bash
#SBATCH --ntasks=3 --account=physics --exclude=n4 --output=job.out
mpirun --bind-to none --mca btl ^tcp ./primes > primes.txt
"""


class Demo:
    def __init__(self, folder: Path, build: Path) -> None:
        self.cluster = NexapodCluster(folder / "cluster", build)
        self.home = folder / "home"
        self.client = folder / "client.yaml"

    def shell(self, command: str, user: int = 0) -> str:
        path = f"{self.cluster.programs}:/usr/sbin:/usr/bin"
        done = self.cluster.call("env", f"--chdir={self.home}", f"HOME={self.home}", f"PATH={path}",
                                 f"NEXA_SOCKET={self.client}", "sh", "-c", command, user=user,
                                 seconds=300)
        if done.returncode != 0:
            raise ClusterError(f"{command}: {done.stdout}{done.stderr}")
        return str(done.stdout)

    def show(self, command: str, user: int = 0) -> None:
        print(f"$ {command}\n{self.shell(command, user)}", end="", flush=True)

    def wait_for(self, what: str, condition: Callable[[], bool]) -> None:
        end = time.monotonic() + 300
        while not condition():
            if time.monotonic() > end:
                raise ClusterError(f"timed out waiting for {what}")
            time.sleep(0.3)

    def start(self) -> None:
        self.cluster.bring_up(
            misbehaving={FAULTY: {"as": "flips", "core": max(os.sched_getaffinity(0))}},
            validation=dict.fromkeys(["policy", "trusted_tier"]), accounting=True, spank_only=True,
            slurm={"billing": {"rates": RATES, "interval": "1s"}})
        self.client.write_text(json.dumps({"nexad": self.cluster.read_cluster()["slurm"]["listen"],
                                           "munge_socket": str(self.cluster.munge_socket)}))
        self.home.mkdir()
        shutil.chown(self.home, USER.pw_uid)
        (self.home / "primes.c").write_text(PROGRAM)
        (self.home / "job.sh").write_text(SCRIPT)
        self.shell("sacctmgr -i add account physics && "
                   f"sacctmgr -i add user {USER.pw_name} account=physics")
        self.shell("mpicc -o primes primes.c", USER.pw_uid)

    def check_a_script(self) -> None:
        self.show("cat job.sh")
        self.show("nexa check --wait $(sbatch --parsable --nexa-check job.sh)", USER.pw_uid)

    def verify_a_script(self) -> None:
        self.show("sbatch --nexa-redundancy=2 job.sh", USER.pw_uid)
        self.wait_for("the job", lambda: not self.shell("squeue --noheader"))
        self.show("cat job.out primes.txt")

    def find_the_faulty_node(self) -> None:
        screening = {"screening": {"share": 0.01, "period": "10s"}}
        self.cluster.change_cluster(self.cluster.read_cluster() | screening)
        self.wait_for("the drain", lambda: "drained" in self.shell("sinfo --format=%T"))
        self.show("sinfo --list-reasons --format='%N %T %E'")

    def show_the_bill(self) -> None:
        statement = "nexa credit statement --account physics"
        runs = self.shell("sacct -aXDn -A physics -o ElapsedRaw").split()
        self.wait_for("the bill", lambda: self.shell(statement).count("settle")
                      >= len([seconds for seconds in runs if seconds != "0"]))
        self.show(statement)


def say(text: str) -> None:
    print(f"\n\033[1m{text}\033[0m" if sys.stdout.isatty() else f"\n{text}", flush=True)


def main() -> None:
    build = Path(sys.argv[1] if len(sys.argv) > 1 else SOURCES / "build/release")
    folder = Path(tempfile.mkdtemp(prefix="nexa-slurm-demo-"))
    folder.chmod(0o755)
    demo = Demo(folder, build)
    try:
        print(f"Starting a Slurm of six nodes, of which {FAULTY} has a bad core", flush=True)
        demo.start()
        say("1. One option checks an ordinary MPI script")
        demo.check_a_script()
        say("2. Another holds its result back until two replicas agree")
        demo.verify_a_script()
        say("3. Screening finds the faulty node without any user's job")
        demo.find_the_faulty_node()
        say("4. Every job is charged to its account")
        demo.show_the_bill()
    finally:
        try:
            demo.cluster.down_or_fail()
        finally:
            shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    try:
        main()
    except (ClusterError, subprocess.TimeoutExpired) as error:
        sys.exit(f"slurm-demo: {error}")
