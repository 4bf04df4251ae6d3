"""What the programs that try the command `nexa` share.

They find the command in $NEXA and the sources in $SOURCE_DIR, and work in a folder of their own.
"""

import csv
import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

NEXA = os.environ["NEXA"]
SOURCES = Path(os.environ["SOURCE_DIR"])
TIERED = SOURCES / "configs/platforms/tiered.yaml"

# Progress is left out where CI is set.
ENVIRONMENT = {**os.environ, "CI": "", "NO_COLOR": "1"}


def copy_programs(directory):
    """Copies nexa and nexad, and the C++ runtime that they look for beside their directory."""
    for name in ("nexa", "nexad"):
        shutil.copy(Path(NEXA).with_name(name), directory / name)
    runtime = "../lib/nexapod/runtime"
    if (Path(NEXA).parent / runtime).is_dir():
        shutil.copytree(Path(NEXA).parent / runtime, os.path.normpath(directory / runtime))


class CommandTest(unittest.TestCase):
    """A test with an empty folder, in which the command runs."""

    maxDiff = None

    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(prefix="nexa-test-"))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)

    def nexa(self, *words, **options):
        """Runs `nexa WORD...` and returns what it said."""
        command = [NEXA, *map(str, words)]
        return subprocess.run(command, cwd=self.folder, env=ENVIRONMENT, capture_output=True,
                              text=True, timeout=300, check=False, **options)

    def start(self, *words, **options):
        """Starts `nexa WORD...` and returns the process."""
        command = [NEXA, *map(str, words)]
        return subprocess.Popen(command, cwd=self.folder, env=ENVIRONMENT, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options)

    def succeeds(self, *words, **options):
        done = self.nexa(*words, **options)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def mean_queue_wait(self, directory):
        """Until each job's first start, from the files of `sim run --csv`."""
        with open(self.folder / directory / "jobs.csv", encoding="utf-8") as file:
            waits = [float(job["waiting_time"]) for job in csv.DictReader(file)]
        return sum(waits) / len(waits)

    def document(self, *words, **options):
        return json.loads(self.succeeds(*words, "--json", **options))

    def fails(self, code, *words, says=(), **options):
        """Runs a command that must fail so, and say so on standard error."""
        done = self.nexa(*words, **options)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        for text in [says] if isinstance(says, str) else says:
            self.assertIn(text, done.stderr)
        self.assertEqual(done.stdout, "")
        return done.stderr

    def write(self, name, text):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if isinstance(text, bytes):
            path.write_bytes(text)
        else:
            path.write_text(text, encoding="utf-8")
        return path

    def command_for_all(self):
        """The command, with nexad beside it, where every user can start it.

        The sources may lie in a folder that is closed to others."""
        os.chmod(self.folder, 0o755)
        programs = self.folder / "programs-for-all/bin"
        if not programs.exists():
            programs.mkdir(mode=0o755, parents=True)
            copy_programs(programs)
        return programs / "nexa"

    def files(self):
        """Every file below the folder, by its path from there."""
        return sorted(str(path.relative_to(self.folder)) for path in self.folder.rglob("*")
                      if path.is_file())


def need_sandbox():
    """Skips the test unless bubblewrap works. A fault in nexapod's own probe must not skip it."""
    done = subprocess.run("bwrap --unshare-user --unshare-pid --ro-bind / / --proc /proc true",
                          shell=True, capture_output=True, check=False)
    if done.returncode != 0:
        raise unittest.SkipTest("jobs need bubblewrap and user namespaces")


def swf_line(number, submit, run, processors, limit=None, user=1):
    """A job line of the Standard Workload Format."""
    wanted = run if limit is None else limit
    return (f"{number} {submit} -1 {run} {processors} -1 -1 {processors} {wanted} -1 1 {user} "
            "-1 -1 -1 -1 -1 -1\n")


def swf(jobs):
    return "".join(swf_line(number + 1, *job) for number, job in enumerate(jobs))


main = unittest.main
