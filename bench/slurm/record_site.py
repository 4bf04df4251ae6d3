#!/usr/bin/env python3
"""Runs a workload on a real Slurm on loopback, in real time, and exports its accounting data.

Writes slurm.conf, associations.txt, qos.txt and sacct.txt. Prints each action with Slurm's
response, since sacct shows neither rejected jobs nor #SBATCH lines. Requires root, and creates the
shape's Unix users if they are missing. site_shape.py describes the shape file.
"""

import argparse
import json
import os
import pwd
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from site_cluster import HOST, run, running
from site_shape import Command, Job, Shape, timeline

SACCT_FIELDS = ("JobID,User,Account,Partition,QOS,Submit,Eligible,Start,End,ElapsedRaw,Suspended,"
                "Timelimit,State,NNodes,NCPUS,NodeList,ReqMem,ReqTRES,AllocTRES,Reservation,"
                "Constraints,JobIDRaw,JobName,ExitCode,SubmitLine")
ASSOCIATION_FIELDS = ("Cluster,Account,User,ParentName,Partition,Share,MaxJobs,GrpTRES,QOS,"
                      "DefaultQOS")
DRAIN_TIMEOUT_S = 900
ACCOUNTING_LAG_S = 10


def submit(shape: Shape, job: Job, previous: str, directory: Path) -> str:
    """Returns the job ID, or an empty string if Slurm rejects the job."""
    options = job.options.format(previous=previous)
    lines, arguments = ["#!/bin/sh", "#SBATCH --output=/dev/null"], []
    if shape.get("directives"):
        lines.append(f"#SBATCH {options}")
    else:
        arguments = shlex.split(options)
    # A single sleep would keep counting while the job is suspended.
    lines.append(f"for i in $(seq {job.run_s}); do sleep 1; done"
                 if any("GANG" in line.upper() for line in shape["settings"])
                 else f"sleep {job.run_s}")
    script = directory / f"{job.name}.sh"
    script.write_text("\n".join([*lines, ""]))
    user = pwd.getpwnam(job.user)
    done = subprocess.run(["sbatch", *arguments, script.name], cwd=directory, user=user.pw_uid,
                          group=user.pw_gid, extra_groups=[], capture_output=True, text=True)
    report(job, f"{job.user} {script.name} {options}", done)
    return done.stdout.split()[-1] if done.returncode == 0 else ""


def execute(action: Command) -> None:
    command = action.command
    if action.select:
        jobs = run("squeue", "--noheader", "--format=%F", *shlex.split(action.select)).split()
        if not jobs:
            print(f"{action.at_s:.0f} s: {command}: no job matches {action.select}", flush=True)
            return
        command = command.format(job=max(jobs, key=int))
    report(action, command, subprocess.run(shlex.split(command), capture_output=True, text=True))


def report(action: Job | Command, text: str, done: subprocess.CompletedProcess[str]) -> None:
    print(f"{action.at_s:.0f} s: {text}: {done.stdout}{done.stderr}".rstrip(), flush=True)


def play(shape: Shape, directory: Path) -> None:
    start, previous = time.monotonic(), ""
    for action in timeline(shape):
        time.sleep(max(0, start + action.at_s - time.monotonic()))
        if isinstance(action, Job):
            previous = submit(shape, action, previous, directory) or previous
        else:
            execute(action)


def drain() -> bool:
    deadline = time.monotonic() + DRAIN_TIMEOUT_S
    while (queue := run("squeue", "--noheader")) and time.monotonic() < deadline:
        time.sleep(5)
    time.sleep(ACCOUNTING_LAG_S)
    return not queue


def export(root: Path, output: Path) -> None:
    settings = (root / "etc/slurm.conf").read_text().replace(str(root), "/var/lib/slurm")
    for key in ("SlurmctldHost", "NodeHostname"):
        settings = settings.replace(f"{key}={HOST}", f"{key}=head")
    files = {
        "slurm.conf": settings,
        "associations.txt": run("sacctmgr", "--parsable2", "show", "association",
                                f"format={ASSOCIATION_FIELDS}"),
        "qos.txt": run("sacctmgr", "--parsable2", "show", "qos"),
        # The default start time would omit the jobs that ended before midnight.
        "sacct.txt": run("sacct", "--allusers", "--allocations", "--duplicates", "--parsable2",
                         "--noconvert", "--starttime=2000-01-01", f"--format={SACCT_FIELDS}"),
    }
    for name, text in files.items():
        (output / name).write_text(text)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("shape", type=Path, help="JSON file with the cluster and its workload")
    parser.add_argument("output", type=Path, help="directory for the exported files")
    parser.add_argument("--port", type=int, default=18000,
                        help="first of 3 ports plus one per node (default: %(default)s)")
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("slurmd requires root")
    shape = json.loads(options.shape.read_text())
    options.output.mkdir(parents=True, exist_ok=True)
    os.environ["TZ"] = "UTC"
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # unwinds, which stops the daemons
    with tempfile.TemporaryDirectory(prefix="record-site-") as directory:
        root = Path(directory).resolve()
        root.chmod(0o755)  # all users read slurm.conf and connect to munged
        with running(shape, root, options.port):
            print(f"export SLURM_CONF={os.environ['SLURM_CONF']}", flush=True)
            play(shape, root / "jobs")
            drained = drain()
            export(root, options.output)
    if not drained:
        sys.exit(f"record_site: jobs were still queued {DRAIN_TIMEOUT_S} s after the last action")


if __name__ == "__main__":
    main()
