"""Runs the habits on any cluster with nexapod, plain and with options, and compares their files."""

import hashlib
import json
import os
import re
import shutil
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from habits import HABITS, IRREPRODUCIBLE, MPI_SUM
from slurm_lab import NOBODY

NOT_THE_JOBS = re.compile(r"(^|/)(\.nexapod|nexapod-unverified-[^/]*|slurm-[\d_]+\.out|\.git)(/|$)")
VARYING = re.compile(r"\.cache/|\.sitetool/|__pycache__/")
SEARCH_PATH = f"{os.environ['PATH']}:/opt/apptainer/bin"


def tree(root):
    """The mode and content of everything below a directory."""
    found = {}
    for path in root.rglob("*"):
        name = str(path.relative_to(root))
        if NOT_THE_JOBS.search(name):
            continue
        content = os.readlink(path) if path.is_symlink() else None
        if content is None and path.is_file() and not VARYING.search(name):
            content = hashlib.sha256(path.read_bytes()).hexdigest()[:16]
        found[name] = (oct(path.lstat().st_mode), content)
    return found


def log(root):
    return "".join(path.read_text() for path in sorted(root.glob("home/project/slurm-*.out")))


def missing_programs(habits):
    return {program for habit in habits for program in habit.needs.split()
            if not shutil.which(program, path=SEARCH_PATH)
            and not any(Path("/usr/lib").glob(f"*/slurm-wlm/{program}"))}


def make_tools(tools):
    """An MPI program, and a container image."""
    for name in ("bin", "dev", "etc", "proc", "sys", "tmp", "var/tmp", "mnt", "data"):
        (tools / "image" / name).mkdir(parents=True)
    for name in ("passwd", "group", "hosts", "resolv.conf", "localtime"):
        (tools / "image/etc" / name).touch()
    if shutil.which("busybox"):
        shutil.copy(shutil.which("busybox"), tools / "image/bin/sh")
    if shutil.which("mpicc"):
        subprocess.run(["mpicc", "-xc", "-o", tools / "sum", "-"], input=MPI_SUM, text=True,
                       check=True)


@dataclass
class Run:
    job: int
    root: Path
    before: dict  # the files when the job was submitted


class HabitRuns:
    """For a TestCase with the attributes `uid`, `tools` and `plain_runs`, and these methods:
    `call_as_user(*words)`, `new_root(name)`, `nexad_stopped()` and `node_list()`."""

    maxDiff = None
    longest_s = 600
    habits = HABITS

    def chosen(self, habits):
        """NEXA_HABITS selects some by name."""
        names = os.environ.get("NEXA_HABITS", "").split() or habits
        return {name: habit for name, habit in habits.items()
                if name in names and not missing_programs([habit])}

    def output(self, *words):
        done = self.call_as_user(*words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def start(self, name, habit, *options):
        root = self.new_root(name)
        for directory in ("home", "home/project", "scratch"):
            (root / directory).mkdir(parents=True)
            shutil.chown(root / directory, self.uid, self.uid)
        (root / "common").mkdir()
        (root / "common").chmod(0o1777)
        (root / "job.sh").write_text(f"#!/bin/bash\n{habit.script}\n")
        # Under `make test`, a job's make would print its directory.
        env = ("env", "--unset=MAKELEVEL", "--unset=MAKEFLAGS", f"--chdir={root}/home/project",
               f"HOME={root}/home", f"SCRATCH={root}/scratch", f"COMMON={root}/common",
               f"TOOLS={self.tools}", f"PATH={SEARCH_PATH}")
        self.output(*env, "bash", "-ec", f"seq 9 > in.dat; echo mine > notes.txt\n{habit.setup}")
        before = tree(root)
        own = habit.options.replace("$SCRATCH", f"{root}/scratch").split()
        job = self.output(*env, "sbatch", "--parsable", "--time=30", *own, *options,
                          str(root / "job.sh"))
        return Run(int(job), root, before)

    def ending(self, run):
        end = time.monotonic() + self.longest_s
        while queue := self.output("squeue", "-h", f"--job={run.job}"):
            self.assertLess(time.monotonic(), end, queue + log(run.root))
            time.sleep(self.longest_s / 2000)
        return set(self.output("squeue", "-h", "-tall", "-o%T", f"--job={run.job}").split())

    def rows_of(self, run):
        """Waits also for records that a node has yet to deliver."""
        end = time.monotonic() + self.longest_s / 5
        while True:
            done = self.call_as_user("nexa", "--json", "check", "--wait", str(run.job))
            rows = json.loads(done.stdout)["checks"]
            if all(row.get("check") for row in rows):
                return rows
            self.assertLess(time.monotonic(), end, rows)
            time.sleep(self.longest_s / 2000)

    def plain_run(self, name):
        """All tests of a class compare with one plain run."""
        if name not in self.plain_runs:
            self.plain_runs[name] = self.start(f"plain-{name}", self.habits[name])
        return self.plain_runs[name]

    def own_log(self, run):
        return log(run.root).replace(f"job {run.job} ", "job ID ")

    def assert_checks_change_nothing(self, most_unconfirmed):
        """`most_unconfirmed` is a share of the habits whose result is reproducible."""
        habits, random = self.chosen(self.habits), self.chosen(IRREPRODUCIBLE)
        with self.nexad_stopped():  # so that no replica runs yet
            plain = {name: self.plain_run(name) for name in habits}
            runs = {name: self.start(f"checked-{name}", habit, "--nexa-check")
                    for name, habit in (habits | random).items()}
            endings = {name: self.ending(run) for name, run in runs.items()}
            files = {name: (tree(run.root), log(run.root)) for name, run in runs.items()}
            for name, habit in habits.items():
                with self.subTest(name, when="before its check"):
                    self.assertEqual(self.ending(plain[name]), {habit.state}, log(plain[name].root))
                    self.assertEqual(endings[name], {habit.state}, log(runs[name].root))
                    self.assertEqual(tree(runs[name].root), tree(plain[name].root))
                    if not habit.log_varies:
                        self.assertEqual(self.own_log(runs[name]), self.own_log(plain[name]))
        rows = self.await_checks(runs)
        others = {}
        for name, run in runs.items():
            with self.subTest(name):
                self.assertLessEqual({row["outcome"] for row in rows[name]},
                                     {"varies", "unchecked"} if name in random
                                     else {"varies", "unchecked", "partly", "confirmed"},
                                     rows[name])
                self.assertEqual((tree(run.root), log(run.root)), files[name], rows[name])
                for left in run.root.rglob(".nexapod"):
                    self.assertEqual([path.name for path in left.rglob("*")],
                                     [f"key-{NOBODY}", "key"], left)
            if reasons := [row["reason"] for row in rows[name] if row["outcome"] != "confirmed"]:
                others[name] = reasons
        # The result of the others depends on the order in which their tasks run.
        reproducible = {name for name, habit in habits.items() if not habit.may_run_again}
        print(f"{len(reproducible - set(others))} of {len(reproducible)} reproducible habits are "
              "confirmed; not confirmed:", json.dumps(others, indent=1), flush=True)
        self.assertLessEqual(len(reproducible & set(others)), len(reproducible) * most_unconfirmed)
        self.assertEqual([name for name in habits if habits[name].is_essential and name in others],
                         [])
        self.assertNotRegex(self.node_list(), "suspect|quarantined|faulty")

    def await_checks(self, runs):
        return {name: self.rows_of(run) for name, run in runs.items()}

    def assert_verified_like_plain(self, names):
        runs = {name: (self.plain_run(name),
                       self.start(f"verified-{name}", habit, "--nexa-redundancy=2"))
                for name, habit in self.chosen(self.habits).items() if name in names}
        for name, (plain, verified) in runs.items():
            with self.subTest(name):
                self.compare_verified(self.habits[name], plain, verified)

    def compare_verified(self, habit, plain, run):
        root = run.root
        self.assertEqual(self.ending(plain), {habit.state}, log(plain.root))
        self.assertEqual(self.ending(run), {"FAILED" if habit.refused else habit.state}, log(root))
        self.assertEqual(tree(root), run.before if habit.refused else tree(plain.root), log(root))
        self.assertIn(habit.refused, log(root))
        if habit.refused or habit.state == "FAILED":
            return
        if not habit.may_run_again:
            self.assertNotIn("ran again", log(root))
        if not habit.log_varies:
            self.assertEqual(re.sub(r"(?m)^nexapod: .*\n", "", log(root)), log(plain.root))
        self.assertEqual([path for path in root.rglob(".nexapod/*")
                          if not path.name.startswith("backup-")], [])
        failed = self.output("squeue", "-h", "--states=failed", "-o%j")
        self.assertNotRegex(failed, rf"job\.sh-{run.job}[._]")
