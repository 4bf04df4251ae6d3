"""Configures, starts and stops the loopback Slurm cluster that a shape describes."""

# mypy: allow-untyped-calls

import os
import pwd
import re
import shlex
import socket
import stat
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from site_shape import Shape

sys.path.append(str(Path(__file__).resolve().parents[2] / "packaging/slurm"))

import cluster  # noqa: E402

HOST = socket.gethostname().split(".")[0]
# With these flags, the daemons bind to the address of the host name instead of all interfaces.
BINDING = "CommunicationParameters=NoCtldInAddrAny,NoInAddrAny"


def run(*arguments: str) -> str:
    return subprocess.run(arguments, check=True, text=True, stdout=subprocess.PIPE).stdout


def configure_nodes(shape: Shape, root: Path, port: int) -> list[str]:
    """Writes gres.conf and returns the NodeName lines of slurm.conf."""
    nodes: list[str] = []
    gres: list[str] = []
    for group in shape["nodes"]:
        names = f"NodeName={group['name']}[01-{group['count']:02}]"
        nodes.append(f"{names} {group['spec']} NodeHostname={HOST} NodeAddr=127.0.0.1 "
                     f"Port=[{port}-{port + group['count'] - 1}]")
        port += group["count"]
        for model, count in re.findall(r"gpu:(\w+):(\d+)", group["spec"]):
            for _ in range(int(count)):
                device = root / f"dev/gpu{len(gres)}"
                os.mknod(device, stat.S_IFCHR | 0o666, os.stat(os.devnull).st_rdev)
                gres.append(f"{names} Name=gpu Type={model} File={device}\n")
    (root / "etc/gres.conf").write_text("".join(gres))
    return nodes


def configure(shape: Shape, root: Path, port: int) -> None:
    for name in ("etc", "log", "spool", "state", "run", "dev", "jobs"):
        (root / name).mkdir()
    (root / "run/munge.key").touch(0o400)
    (root / "run/munge.key").write_bytes(os.urandom(128))
    (root / "etc/cgroup.conf").write_text("CgroupPlugin=cgroup/v1\n")
    common = f"""ClusterName={shape['name']}
SlurmctldHost={HOST}(127.0.0.1)
SlurmctldPort={port + 1}
SlurmUser=root
AuthInfo=socket={root}/run/munge.socket
{BINDING}
SlurmctldPidFile={root}/run/slurmctld.pid
SlurmdPidFile={root}/run/slurmd-%n.pid
SlurmdSpoolDir={root}/spool/%n
StateSaveLocation={root}/state
SlurmctldLogFile={root}/log/slurmctld.log
SlurmdLogFile={root}/log/slurmd-%n.log
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SlurmdParameters=config_overrides
MailProg=/bin/true
MessageTimeout=30
KillWait=2
AccountingStorageHost=127.0.0.1
AccountingStoragePort={port + 2}
AccountingStoragePass={root}/run/munge.socket
AccountingStorageType=accounting_storage/slurmdbd
AccountingStorageEnforce=associations,limits,qos"""
    nodes = configure_nodes(shape, root, port + 3)
    lines = [common, *shape["settings"], *nodes, *shape["partitions"], ""]
    (root / "etc/slurm.conf").write_text("\n".join(lines))
    cluster.Cluster(root).write_accounting_settings(HOST, port + 2)
    with open(root / "etc/slurmdbd.conf", "a") as settings:
        print(BINDING, file=settings)


@contextmanager
def running(shape: Shape, root: Path, port: int) -> Iterator[None]:
    """Runs the cluster in the empty directory `root`, and points SLURM_CONF at it."""
    if socket.gethostbyname(HOST) != "127.0.0.1":
        sys.exit(f"record_site: the host name {HOST} must resolve to 127.0.0.1")
    for user in sorted(set(shape["users"]) - {entry.pw_name for entry in pwd.getpwall()}):
        run("useradd", "--no-create-home", user)
    configure(shape, root, port)
    daemons = cluster.Cluster(root)
    os.environ["SLURM_CONF"] = str(daemons.settings)
    nodes = [f"{group['name']}{index + 1:02}"
             for group in shape["nodes"] for index in range(group["count"])]
    try:
        daemons.start("munged")
        daemons.start_accounting()
        # start_accounting() registers a cluster named lab.
        for command in ("delete cluster lab", f"add cluster {shape['name']}", *shape["sacctmgr"]):
            run("sacctmgr", "--quiet", "--immediate", *shlex.split(command))
        daemons.start("slurmctld")
        daemons.start(*nodes)
        yield
    finally:
        daemons.end(nodes)
        daemons.down()
