#!/usr/bin/env python3
"""What native replicas add to a job, and what the gateway's polling costs slurmctld.

usage: native.py BUILD [--quick]     as root, on a machine with Slurm's packages
"""
# The cluster and `measure` have no type annotations.
# mypy: allow-untyped-calls

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[2]
sys.path += [str(SOURCES / "bench"), str(SOURCES / "packaging/slurm")]

import measure  # noqa: E402
from nexapod_cluster import NexapodCluster  # noqa: E402

NOBODY = 65534
VERIFY = "--nexa-redundancy=2"
EVENT = re.compile(r"(?m)^\[(\S+)\] .*(?:(?:Allocate|Started) JobId=(\d+)|"
                   r"_job_complete: JobId=(\d+) done)")


def digest(path: Path) -> str:
    with open(path, "rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


class Bench:
    def __init__(self, folder: Path, build: str) -> None:
        self.folder = folder
        self.lab = NexapodCluster(folder / "cluster", build)
        self.lab.bring_up(validation=dict.fromkeys(["policy", "trusted_tier"]), spank_only=True,
                          settings=["MaxJobCount=100000",
                                    "SchedulerParameters=defer,sched_interval=2,bf_interval=2"])
        (folder / "client.yaml").write_text(json.dumps(
            {"nexad": self.lab.read_cluster()["slurm"]["listen"],
             "munge_socket": str(self.lab.munge_socket)}))

    def slurm(self, *words: str, user: int = 0) -> str:
        done = self.lab.call("env", f"NEXA_SOCKET={self.folder}/client.yaml", *words, user=user)
        if done.returncode != 0:
            raise measure.Failure(f"{' '.join(words)}: {done.stderr}")
        return str(done.stdout)

    def directory(self, files: int = 0) -> Path:
        path = Path(tempfile.mkdtemp(dir=self.folder))
        for number in range(files):
            (path / str(number % 100)).mkdir(exist_ok=True)
            (path / str(number % 100) / str(number)).write_bytes(os.urandom(1024))
        subprocess.run(["chown", "-R", str(NOBODY), path], check=True)
        os.sync()
        return path

    def run(self, directory: Path, script: str, *options: str) -> tuple[float, float]:
        """Seconds on a node, from slurmctld's log: of the longest job, which is a replica if there
        are any, and of the submitting job's two runs together."""
        job = self.slurm("sbatch", "--parsable", "--time=10", f"--chdir={directory}", *options,
                         f"--wrap={script}", user=NOBODY).strip()
        while self.slurm("squeue", "--noheader"):
            time.sleep(0.5)
        if self.slurm("squeue", "-h", "-tall", "-o%T", f"-j{job}").strip() != "COMPLETED":
            raise measure.Failure((directory / f"slurm-{job}.out").read_text())
        log = (self.lab.folder / "log/slurmctld.log").read_text()
        log = log.replace("Requeuing JobId=", "_job_complete: JobId=")
        began: dict[str, float] = {}
        took: dict[str, float] = {}
        for stamp, start, end in EVENT.findall(re.sub(r"(?m)(_job_complete: JobId=\d+)$",
                                                      r"\1 done", log)):
            now = datetime.fromisoformat(stamp).timestamp()
            if start:
                began[start] = now
            elif end in began and int(end) >= int(job):
                took[end] = took.get(end, 0) + now - began.pop(end)
        own = took.pop(job, 0)  # the log names an array task differently
        return (max(took.values()), own) if took else (own, 0)

    def large_output(self, seconds: int, mib: int) -> list[list[str]]:
        script = f"head -c {mib}M /dev/zero > out & sleep {seconds}; wait"
        directory = self.directory()
        plain, _ = self.run(directory, script)
        begin = time.perf_counter()
        with ThreadPoolExecutor() as pool:  # the two replicas hash at once, too
            list(pool.map(digest, [directory / "out"] * 2))
        hashing = time.perf_counter() - begin
        shutil.rmtree(directory)
        replica, _ = self.run(self.directory(), script, VERIFY)
        return [[f"a replica of a {seconds} s job that writes {mib} MiB, beyond hashing",
                 f"{plain:.2f} s + {hashing:.2f} s", f"{replica:.2f} s",
                 f"**{100 * (replica - plain - hashing) / plain:+.1f} %**"]]

    def many_files(self, files: int) -> list[list[str]]:
        empty = self.run(self.directory(), "echo 1 > out", VERIFY)
        full = self.run(self.directory(files), "echo 1 > out", VERIFY)
        return [[f"{files:,} files of 1 KiB in the working directory: {what}", f"{before:.2f} s",
                 f"{after:.2f} s", f"**{after - before:+.2f} s**"]
                for what, before, after in zip(("a replica", "the submitting job"), empty, full)]

    def monitored_calls(self, calls: int) -> list[list[str]]:
        """Each loop is timed by the script, and printed where it is not compared."""
        rows = []
        for what, loop in (("creations of a file", ": > /tmp/f"), ("lookups", "[ -e absent ]")):
            script = (f"echo 1 > out; a=$(date +%s%N); for i in $(seq {calls}); do {loop}; done; "
                      "echo $(($(date +%s%N) - a)) >&2")
            seconds = []
            for options in ((), (VERIFY,)):
                directory = self.directory()
                self.run(directory, script, "--array=1", "--error=time", *options)
                seconds.append(int((directory / "time").read_text().split()[0]) / 1e9)
            plain, verified = seconds
            rows.append([f"{calls:,} {what} in an array task", f"{plain:.2f} s",
                         f"{verified:.2f} s",
                         f"**{1e6 * (verified - plain) / calls:+.0f} µs each**"])
        return rows

    def polling(self, jobs: int, seconds: int) -> list[list[str]]:
        """The time that slurmctld spends on root's calls, all of which are the gateway's. A replica
        waits, and the queue keeps changing, so that no answer is 'unchanged'."""
        self.slurm("scontrol", "update", "PartitionName=main", "State=DOWN")
        submitter = self.folder / "submit_jobs"
        subprocess.run(["c++", "-std=c++23", SOURCES / "tests/slurm/submit_jobs.cpp", "-lslurm",
                        "-I", SOURCES, "-o", submitter], check=True)
        subprocess.run([submitter], input="0 - exit 0\n" * jobs, text=True, check=True,
                       stdout=subprocess.DEVNULL, env={"SLURM_CONF": str(self.lab.settings)})
        self.lab.succeeds("node", "screen", "n1")
        time.sleep(2)
        self.slurm("sdiag", "--reset")
        begin = time.monotonic()
        while time.monotonic() < begin + seconds:
            self.slurm("sbatch", "--output=/dev/null", "--wrap=true", user=NOBODY)
            time.sleep(0.5)
        spent = re.search(r"(?m)^\s*root\s.*total_time:(\d+)", self.slurm("sdiag", user=NOBODY))
        if spent is None:
            raise measure.Failure("sdiag has no calls of root")
        wall = time.monotonic() - begin
        busy = int(spent[1]) / 1e6
        return [[f"slurmctld's time left by the gateway's polling, {jobs:,} queued jobs",
                 f"{wall:.0f} s", f"{wall - busy:.1f} s", f"**{1 - busy / wall:.3f}**"]]


def main() -> None:
    arguments = measure.parser(__doc__).parse_args()
    facts = measure.machine(measure.nexa_of(arguments.build))
    with tempfile.TemporaryDirectory(prefix="nexa-native-", ignore_cleanup_errors=True) as folder:
        Path(folder).chmod(0o755)
        bench = Bench(Path(folder), arguments.build)
        try:
            if arguments.quick:
                rows = (bench.large_output(2, 16) + bench.many_files(100)
                        + bench.monitored_calls(1000) + bench.polling(500, 3))
            else:
                rows = (bench.many_files(10_000) + bench.large_output(60, 1024)
                        + bench.monitored_calls(100_000) + bench.polling(50_000, 60))
        finally:
            bench.lab.down()
    table = measure.table(["", "without", "with", "result"], rows)
    measure.publish("slurm-native", f"{table}\n\n{measure.machine_line(facts)}", arguments.quick)


if __name__ == "__main__":
    measure.run_main(main)
