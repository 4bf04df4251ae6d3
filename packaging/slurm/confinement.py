"""Sets a test cluster up as sites do: with cgroups, and a SlurmUser that is not root."""

import os
import shutil
import subprocess
from pathlib import Path

CGROUPS = Path("/sys/fs/cgroup")
# Not the memory controller, which may hold the limit of the machine itself.
CONTROLLERS = ("freezer", "cpuset", "devices")
SLURM_USER = "daemon"


def has_cgroups() -> bool:
    """Whether this machine has writable cgroup v1 hierarchies."""
    return all(os.access(CGROUPS / name / "tasks", os.W_OK) for name in CONTROLLERS)


def subtree(folder: Path, controller: str) -> Path:
    return CGROUPS / controller / ("nexa-lab" + str(folder).replace("/", "-"))


def confine(folder: Path) -> dict[str, str]:
    """Prepares the cluster in `folder`, and returns its settings for slurm.conf."""
    for name in ("log/slurmctld.log", "run/slurmctld.pid"):
        (folder / name).touch()
    for name in ("state", "completions", "log/slurmctld.log", "run/slurmctld.pid"):
        shutil.chown(folder / name, SLURM_USER)
    if not has_cgroups():
        return {"SlurmUser": SLURM_USER}
    for controller in CONTROLLERS:
        own, mounted = subtree(folder, controller), folder / "cgroup" / controller
        own.mkdir()
        mounted.mkdir(parents=True)
        if controller == "cpuset":
            for name in ("cpuset.cpus", "cpuset.mems"):
                (own / name).write_text((own.parent / name).read_text())
        subprocess.run(["mount", "--bind", own, mounted], check=True)
    (folder / "etc/cgroup.conf").write_text(
        f"CgroupPlugin=cgroup/v1\nCgroupMountpoint={folder}/cgroup\nConstrainCores=yes\n")
    return {"SlurmUser": SLURM_USER, "ProctrackType": "proctrack/cgroup",
            "TaskPlugin": "task/cgroup"}


def release(folder: Path) -> None:
    """Removes the cgroups of a cluster that is down."""
    for mounted in (folder / "cgroup").glob("*"):
        subprocess.run(["umount", mounted], check=False)
        subprocess.run(["find", subtree(folder, mounted.name), "-depth", "-type", "d", "-delete"],
                       check=False)
        mounted.rmdir()
