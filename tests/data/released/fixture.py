"""What the scripts in this directory share. Import it before the helpers of the tests."""

import os
import sys
import tarfile
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[3]
sys.path += [str(SOURCES / name) for name in ("tests/cli", "tests/slurm", "packaging/slurm")]
# The Slurm lab reads it when it is imported.
PATH = os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"

# With these periods, the recorded answers do not depend on the date of a test.
LONG = "18000d"
VALIDATION = dict.fromkeys(["epoch", "evidence_memory", "nondeterministic_for"], LONG)
CREDITS = dict.fromkeys(["dispute_window", "longest_vesting"], LONG)


def with_long_periods(cluster):
    """Adds the periods that the text of a cluster file does not set."""
    for section, periods in (("validation", VALIDATION), ("credits", CREDITS)):
        for key, period in periods.items():
            if f"{key}:" not in cluster:
                cluster = cluster.replace(f"{section}:\n", f"{section}:\n  {key}: {period}\n")
                cluster = cluster.replace(f"{section}: {{", f"{section}: {{{key}: {period}, ")
    return cluster


def clear_environment():
    """A fixture has the environment of a Slurm job, which must not be the developer's."""
    os.environ.clear()
    os.environ["PATH"] = PATH


def pack(output, files):
    """Writes a new archive. `files` maps the names of its members to files and directories."""
    def select(member):
        top, *below = Path(member.name).parts
        if "trial" in below:  # it has a copy of this machine's /etc
            return None
        if member.isfile() and bytes(SOURCES) in files[top].joinpath(*below).read_bytes():
            raise ValueError(f"{member.name} names the source directory")
        return member

    with tarfile.open(output, "x:gz") as archive:
        for name, path in files.items():
            archive.add(path, name, filter=select)
